package meridian.federation.proxy;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Supplier;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.commit.TxnStatus;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.Decision;
import meridian.entry.LogEntry;
import meridian.federation.entry.MemberTxnIds;
import meridian.federation.entry.Request;
import meridian.federation.entry.TxnFormats;
import meridian.federation.replica.FederatedReplica;
import meridian.model.AbortReason;
import meridian.model.BatchedProgram;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.program.Inputs;
import meridian.state.ProgramEffects;
import meridian.state.ShardState;
import meridian.storage.ShardMetadata;
import meridian.storage.TxnRecord;
import meridian.validation.LogTail;
import meridian.validation.PrepareTimeReads;

/// Turns coordinators' vote requests and status queries into shard requests, and reports their
/// status in the applied chain. It never reports an outcome that the chain might not contain (rules
/// U2, Y3). It adds the member's number to transaction ids for the replica, and removes it in
/// replies.
final class VoteProxy {
  private static final long RETRY_MICROS = 100_000;

  /// A waiter expires after this long. A coordinator that still needs an answer retries sooner.
  private static final long WAITER_TIMEOUT_MICROS = 10_000_000;

  /// A coordinator that is waiting for a transaction's status.
  ///
  /// @param hash the hash of the tagged part that the coordinator sent, if any
  private record Waiter(OptionalLong hash, long sinceMicros) {}

  private final FederatedReplica replica;
  private final ShardId shard;
  private final int member;
  private final Ballot ballot;

  /// Supplies the read proxy, which holds the reply budget of the current event-loop turn.
  private final Supplier<ReadProxy> reads;

  private final Map<TxnId, Map<NodeId, Waiter>> waiters = new LinkedHashMap<>();

  /// The reasons for which awaited transactions were cancelled. They are reported to the clients,
  /// which would otherwise retry in vain.
  private final Map<TxnId, AbortReason> refusals = new TreeMap<>();

  private FormerTxnIds formerIds = new FormerTxnIds(List.of());

  VoteProxy(FederatedReplica replica, int member, Ballot ballot, Supplier<ReadProxy> reads) {
    this.reads = reads;
    this.replica = replica;
    this.shard = replica.state().shard();
    this.member = member;
    this.ballot = ballot;
  }

  void setFormerIds(FormerTxnIds ids) {
    formerIds = ids;
  }

  void prepare(TxnPart untagged, NodeId from, Now now, Effects out) {
    TxnPart part = tagged(untagged);
    if (formerIds.overlap(part, replica.state())) {
      sendUnknown(untagged.txn(), from, out);
    } else if (!await(part.txn(), OptionalLong.of(part.hash()), from, now, out)) {
      replica
          .submit(new Request.Vote(part), now)
          .ifPresent(refusal -> refused(part, refusal, from, now, out));
    }
  }

  /// Handles the local replica's refusal of a part. An earlier copy of the request may still
  /// commit, so even a permanent refusal is reported as an abort only after a logged NO.
  private void refused(TxnPart part, AbortReason refusal, NodeId from, Now now, Effects out) {
    if (part.participants().size() > TxnFormats.PARTICIPANTS_MAX) {
      // No block can hold this request or its cancellation, so the abort needs no logged NO.
      sendStatus(part.txn(), new TxnStatus.Settled(new Decision.Abort(refusal)), out);
    } else if (refusal.kind() == AbortReason.Kind.INVALID || refusal.isQuotaSpent()) {
      refusals.put(part.txn(), refusal);
      cancel(part.txn(), part.participants(), now);
    } else {
      out.send(
          from,
          new CoordinatorMessage.Busy(
              shard, MemberTxnIds.untag(part.txn()), RETRY_MICROS, refusal.detail()));
    }
  }

  void resolve(ParticipantMessage.QueryOrFence query, NodeId from, Now now, Effects out) {
    TxnId txn = MemberTxnIds.tag(query.txn(), member);
    if (formerIds.contain(txn, replica.state())) {
      sendUnknown(query.txn(), from, out);
    } else if (!await(txn, OptionalLong.empty(), from, now, out)) {
      cancel(txn, query.participants(), now);
    }
  }

  private void sendUnknown(TxnId untagged, NodeId coordinator, Effects out) {
    out.send(
        coordinator, new CoordinatorMessage.Status(shard, untagged, new TxnStatus.Forgotten()));
  }

  private void cancel(TxnId txn, List<ShardId> participants, Now now) {
    var _ =
        replica.submit(
            new Request.Cancel(txn, participants),
            now); // If the cancellation is refused, the coordinator retries.
  }

  /// Acknowledges a coordinator's decision once the shard has decided. Shards decide only from
  /// certified receipts, so a coordinator cannot impose an outcome (rule Z1).
  void acknowledge(TxnId untagged, NodeId from, Now now, Effects out) {
    TxnId txn = MemberTxnIds.tag(untagged, member);
    register(txn, OptionalLong.empty(), from, now);
    // Do not reply while the transaction is still prepared. The reply would repeat the YES vote,
    // and the coordinator would react by resending its decision immediately, because it needs a
    // program's result before it may report the commit (rule Q14).
    if (!replica.state().prepared().containsKey(txn)) {
      report(txn, out);
    }
  }

  private void register(TxnId txn, OptionalLong hash, NodeId from, Now now) {
    waiters
        .computeIfAbsent(txn, _ -> new TreeMap<>())
        .put(from, new Waiter(hash, now.monotonicMicros()));
  }

  /// Registers a coordinator, and returns whether the shard has voted already.
  private boolean await(TxnId txn, OptionalLong hash, NodeId from, Now now, Effects out) {
    register(txn, hash, from, now);
    return report(txn, out);
  }

  void applied(LogEntry entry, Effects out) {
    if (!(entry.command() instanceof Command.OfTxn step) || !waiters.containsKey(step.txn())) {
      return;
    }
    if (step instanceof Command.OnePhase done && !done.part().isOfClient()) {
      // Reply from the log entry instead of the stored outcome. The coordinator computes a batch's
      // results from the values that its programs read, and the stored outcome omits those values.
      sendStatus(
          done.txn(), new TxnStatus.Settled(new Decision.Commit(done.ts(), done.inputs())), out);
    } else {
      report(step.txn(), out);
    }
  }

  /// Reports a fast vote to the coordinators that have sent this part.
  void learned(TxnPart part, Decision.Commit yes, Effects out) {
    var message =
        new CoordinatorMessage.Status(
            shard, MemberTxnIds.untag(part.txn()), statusAfter(part, yes));
    Map<NodeId, Waiter> waiting = waiters.getOrDefault(part.txn(), Collections.emptySortedMap());
    for (NodeId coordinator : List.copyOf(waiting.keySet())) {
      if (Objects.requireNonNull(waiting.get(coordinator))
          .hash
          .equals(OptionalLong.of(part.hash()))) {
        waiting.remove(coordinator);
        out.send(coordinator, message);
      }
    }
  }

  /// Returns the status that [#applied] would report for the same vote.
  private static TxnStatus statusAfter(TxnPart part, Decision.Commit yes) {
    if (!part.isOnlyParticipant()) {
      return new TxnStatus.Prepared(yes.ts(), yes.inputs());
    }
    if (part.hasPrograms() && part.isOfClient()) {
      var end = ProgramEffects.of(part, yes.inputs()).ends().getFirst();
      return new TxnStatus.Settled(new Decision.Commit(yes.ts(), Inputs.NONE, Optional.of(end)));
    }
    return new TxnStatus.Settled(yes);
  }

  /// Sends the transaction's status to the waiting coordinators, and returns whether the applied
  /// state has one.
  private boolean report(TxnId txn, Effects out) {
    ShardState state = replica.state();
    ShardMetadata.Prepared prepared = state.prepared().get(txn);
    if (prepared != null) {
      take(txn)
          .forEach(
              (coordinator, waiter) -> {
                // Do not report the YES to a coordinator that sent different content under the same
                // id. Two different transactions could otherwise commit on one vote (rule L7).
                if (waiter.hash.isEmpty() || waiter.hash.getAsLong() == prepared.part().hash()) {
                  sendPrepared(prepared, coordinator, out);
                }
              });
      return true;
    }
    Optional<TxnStatus> end =
        state
            .versions()
            .outcome(txn)
            .map(this::statusOf)
            .or(
                () ->
                    txn.begin().isAfter(state.watermark())
                        ? Optional.empty()
                        : Optional.of(new TxnStatus.Forgotten()));
    end.ifPresent(status -> sendStatus(txn, status, out));
    return end.isPresent();
  }

  private TxnStatus statusOf(TxnRecord outcome) {
    if (!(outcome.decision() instanceof Decision.Abort(AbortReason logged))) {
      return new TxnStatus.Settled(outcome.decision());
    }
    AbortReason reason = refusals.getOrDefault(outcome.txn(), logged);
    Optional<TxnId> holder =
        reason
            .holder()
            .map(id -> MemberTxnIds.memberOf(id) == member ? MemberTxnIds.untag(id) : id);
    return new TxnStatus.Settled(
        new Decision.Abort(
            new AbortReason(
                reason.kind(), reason.key(), holder, reason.detail(), reason.isQuotaSpent())));
  }

  /// Sends a prepared part's YES with the values that it read. Its locks keep those values
  /// unchanged in the current state.
  private void sendPrepared(ShardMetadata.Prepared prepared, NodeId coordinator, Effects out) {
    TxnPart part = prepared.part();
    TxnId txn = MemberTxnIds.untag(part.txn());
    if (part.hasPrograms() || !PrepareTimeReads.readsAtVote(part)) {
      out.send(
          coordinator,
          new CoordinatorMessage.Status(
              shard,
              txn,
              new TxnStatus.Prepared(
                  prepared.ts(), PrepareTimeReads.lockedInputs(part, replica.state()))));
      return;
    }
    var found =
        reads.get().hasRoom()
            ? PrepareTimeReads.read(
                    shard,
                    RequestProxy.GENERATION,
                    prepared.slot(),
                    part,
                    new LogTail(replica.state()))
                .orElseThrow()
            : PrepareTimeReads.declined(
                shard, RequestProxy.GENERATION, prepared.slot(), part.reads().getFirst().range());
    reads.get().served(found.pages());
    out.send(
        coordinator,
        new CoordinatorMessage.ReadAtVote(
            shard, txn, ballot, prepared.slot(), found.pages(), found.deletion()));
    var vote =
        new CoordinatorMessage.Vote(
            prepared.slot(), txn, 0, new CoordinatorMessage.Choice.Yes(prepared.ts()));
    out.send(coordinator, new CoordinatorMessage.Voted(shard, ballot, List.of(vote)));
  }

  private void sendStatus(TxnId txn, TxnStatus status, Effects out) {
    var message = new CoordinatorMessage.Status(shard, MemberTxnIds.untag(txn), status);
    take(txn).keySet().forEach(coordinator -> out.send(coordinator, message));
  }

  private Map<NodeId, Waiter> take(TxnId txn) {
    return Objects.requireNonNullElse(waiters.remove(txn), Collections.emptySortedMap());
  }

  void expire(Now now) {
    waiters
        .values()
        .forEach(
            some ->
                some.values()
                    .removeIf(
                        waiter ->
                            now.monotonicMicros() - waiter.sinceMicros > WAITER_TIMEOUT_MICROS));
    waiters.values().removeIf(Map::isEmpty);
    refusals.keySet().retainAll(waiters.keySet());
  }

  private TxnPart tagged(TxnPart part) {
    TxnPart plain =
        TxnPart.of(
            MemberTxnIds.tag(part.txn(), member),
            shard,
            part.ts(),
            part.deadline(),
            part.coordinator(),
            part.participants(),
            part.isolation(),
            part.snapshot(),
            part.reads(),
            part.writes());
    return part.hasPrograms()
        ? plain.running(
            part.programs().stream()
                .map(
                    program ->
                        new BatchedProgram(
                            MemberTxnIds.tag(program.txn(), member),
                            program.participants(),
                            program.code()))
                .toList())
        : plain;
  }
}
