package meridian.participant.vote;

import java.util.List;
import java.util.Optional;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.commit.TxnStatus;
import meridian.entry.Command;
import meridian.entry.Decision;
import meridian.entry.LogEntry;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.node.Effects;
import meridian.state.ShardState;
import meridian.storage.TxnRecord;

/// Handles the decisions of coordinators. The leader logs each one, and acknowledges it once it is
/// applied. Any replica acknowledges a decision that it has already applied.
public final class DecisionHandler {
  private final ShardId shard;
  private final ShardState shardState;
  private final Leadership leadership;
  private final StatusReplies statuses;

  public DecisionHandler(
      ShardId shard, ShardState shardState, Leadership leadership, StatusReplies statuses) {
    this.shard = shard;
    this.shardState = shardState;
    this.leadership = leadership;
    this.statuses = statuses;
  }

  public void on(ParticipantMessage.Decided m, NodeId from, Timestamp clock, Effects out) {
    Optional<TxnRecord> known = shardState.versions().outcome(m.txn());
    if (known.isPresent()) {
      checkAgreement(m.txn(), known.get().decision(), m.decision(), out);
      out.send(
          from,
          new CoordinatorMessage.Status(
              shard, m.txn(), new TxnStatus.Settled(known.get().decision())));
      return;
    }
    // Only the active leader logs a decision (rule C4).
    if (leadership.active().isEmpty()) {
      return;
    }
    Voter leading = leadership.active().get();
    Optional<LogEntry> logged = leading.tail().lastEntryOf(m.txn());
    if (logged.isPresent() && leading.tail().decision(m.txn()).isPresent()) {
      // Check for agreement only if the entry is a `Decide`. A vote that ends the transaction, such
      // as a NO, may legitimately disagree: this leader may have been deposed without knowing it,
      // and its successor may have voted differently (rule G2).
      if (logged.get().command() instanceof Command.Decide decide) {
        checkAgreement(m.txn(), decide.decision(), m.decision(), out);
      }
      return;
    }
    if (m.decision() instanceof Decision.Abort abort) {
      leading
          .pending(m.txn())
          .ifPresent(part -> leading.attemptAborted(part, abort.reason(), clock));
    }
    boolean isPrepared = leading.tail().undecided(m.txn()).isPresent();
    if (isPrepared) {
      leading.decide(m.txn(), m.decision(), out);
    } else if (m.decision() instanceof Decision.Abort abort) {
      // Log the abort of an unknown transaction as a NO, so that a late request cannot prepare it
      // (rule G4).
      if (m.txn().begin().isAfter(leading.tail().watermark())) {
        leading.fence(m.txn(), List.of(shard), NodeId.NONE, abort.reasonForOthers(), out);
      }
    }
    // Ignore the commit of a transaction that this log lacks: this leader may have been deposed
    // (rule G2).
  }

  public void acknowledge(TxnPart part, Command.Decide d, Effects out) {
    // The stored outcome includes a program's result, which the logged decision lacks.
    Decision known = shardState.versions().outcome(d.txn()).orElseThrow().decision();
    statuses.send(part.coordinator(), d.txn(), new TxnStatus.Settled(known), out);
  }

  private void checkAgreement(TxnId txn, Decision known, Decision told, Effects out) {
    if (!known.agreesWith(told)) {
      out.contradiction(
          txn, "%s: %s is decided as %s, and now as %s".formatted(shard, txn, known, told));
    }
  }
}
