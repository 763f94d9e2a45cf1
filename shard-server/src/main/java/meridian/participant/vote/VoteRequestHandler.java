package meridian.participant.vote;

import java.util.List;
import java.util.Optional;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.commit.TxnStatus;
import meridian.entry.Command;
import meridian.entry.LogEntry;
import meridian.model.AbortReason;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.TxnPart;
import meridian.model.Write;
import meridian.node.Effects;
import meridian.participant.group.Group;
import meridian.participant.group.RebuiltShardReadGuard;
import meridian.participant.group.Settings;
import meridian.state.KeyOwnership;
import meridian.state.ShardState;
import meridian.storage.CorruptRecord;
import meridian.storage.RowSpan;
import meridian.storage.StateExtent;
import meridian.validation.PrepareTimeReads;

/// Handles coordinators' vote requests. It repeats a recorded vote, passes the request to the
/// [Voter] or the [Elector], or tells the coordinator to retry later, which changes nothing.
public final class VoteRequestHandler {
  private static final long BUSY_RETRY_MICROS = 50_000;

  private final ShardId shard;
  private final Settings settings;
  private final Group group;
  private final ShardState shardState;
  private final Leadership leadership;
  private final Elector elector;
  private final TxnLookup lookup;
  private final StatusReplies statuses;

  /// The shard's latest entry in this node's map; empty before the first message.
  private Optional<ShardMap.Shard> owned = Optional.empty();

  private Optional<CorruptRecord> damage = Optional.empty();

  public VoteRequestHandler(
      ShardId shard,
      Settings settings,
      Group group,
      ShardState shardState,
      Leadership leadership,
      Elector elector,
      TxnLookup lookup,
      StatusReplies statuses) {
    this.shard = shard;
    this.settings = settings;
    this.group = group;
    this.shardState = shardState;
    this.leadership = leadership;
    this.elector = elector;
    this.lookup = lookup;
    this.statuses = statuses;
  }

  public void owned(ShardMap.Shard present) {
    owned = Optional.of(present);
  }

  /// Returns and clears a damaged record that was found since the last call.
  public Optional<CorruptRecord> takeDamage() {
    Optional<CorruptRecord> met = damage;
    damage = Optional.empty();
    return met;
  }

  /// Answers with the recorded vote or outcome, or else votes as the leader or as an elector.
  public void on(ParticipantMessage.PrepareTxn m, NodeId from, Timestamp clock, Effects out) {
    TxnPart part = m.part();
    if (part.hash() != part.expectedHash()) {
      busy(part, from, "the part does not match its hash", out);
      return;
    }
    if (answerFromRecord(part, from, out)) {
      return;
    }
    Optional<AbortReason> foreign = foreign(part);
    if (leadership.active().isEmpty()) {
      boolean predatesKeys = shardState.ownership().hasMovedSinceBegin(part);
      if (m.fast() && elector.mayVote() && foreign.isEmpty() && !predatesKeys) {
        elector.vote(part, from, group.blockingFullDisks().isEmpty(), clock, out);
      } else {
        out.send(
            from,
            new CoordinatorMessage.NotLeader(shard, group.promised(), Optional.of(part.txn()), 0));
      }
      return;
    }
    Voter leading = leadership.active().get();
    if (leading.isWaiting(part.txn())) {
      return;
    }
    // The transaction may have committed and been forgotten since, so it must not be reported as
    // refused (rule L2).
    if (!part.txn().begin().isAfter(shardState.watermark())) {
      out.send(from, new CoordinatorMessage.Status(shard, part.txn(), new TxnStatus.Forgotten()));
      return;
    }
    if (leading.tail().ownership().lacks(part) || shardState.ownership().lacks(part)) {
      redirect(leading, part, from, out);
      return;
    }
    // Check for migrated keys before refusing keys of other shards. Until a new leader has applied
    // a migration's plan, the keys received through it appear to belong to another shard.
    if (leading.tail().ownership().hasMovedSinceBegin(part)) {
      leaveToFormerOwner(leading, part, from, out);
      return;
    }
    if (foreign.isPresent()) {
      leading.refuse(part, foreign.get(), out);
      return;
    }
    List<NodeId> full = group.blockingFullDisks();
    if (!full.isEmpty() && !FullDiskPolicy.admits(shard, part.writes())) {
      leading.refuse(part, FullDiskPolicy.reason(shard, full), out);
    } else if (group.log().slotLast() - shardState.slot() > settings.unappliedMax()) {
      busy(part, from, "the shard has too much work in progress", out);
    } else if (!group.hasMemoryForEntries()) {
      busy(part, from, "its replicas do not keep up with its log", out);
    } else if (!group.hasMemoryForWrites() && Write.needRoom(part.writes())) {
      busy(part, from, "the disk of its leader does not keep up with the writes", out);
    } else if (!leading.bulkWrites().tryAdmit(m, clock)) {
      busy(part, from, "a split or merge does not keep up with the writes", out);
    } else {
      vote(leading, m, from, clock, out);
    }
  }

  /// Handles a part with keys that have migrated away, or have not arrived yet. The leader votes NO
  /// only if no coordinator can commit the transaction without this shard (rule H7).
  private void redirect(Voter leading, TxnPart part, NodeId from, Effects out) {
    KeyOwnership logged = leading.tail().ownership();
    ShardMap map = logged.map().orElseThrow();
    boolean takesPart =
        !part.isOfClient()
            || part.keys()
                .anyMatch(
                    keys ->
                        map.ownerAt(keys.start(), part.txn().begin()).equals(Optional.of(shard)));
    if (logged.touchesMigratedKeys(part)) {
      group.sendMap(from, out);
      if (takesPart) {
        leading.refuse(part, Voter.MOVING, out);
        return;
      }
    }
    busy(part, from, "its keys are moving between shards", out);
  }

  /// Handles a part whose keys belonged to another shard when its transaction began, which can
  /// happen after that shard's rebuild. A client's transaction gets `Busy` instead of a NO, since
  /// the other shard may have committed it. A batch of programs gets a NO (rules H7, N11).
  private void leaveToFormerOwner(Voter leading, TxnPart part, NodeId from, Effects out) {
    if (part.isOfClient()) {
      busy(part, from, "another shard had its keys when it began", out);
    } else {
      leading.refuse(part, Voter.MOVING, out);
    }
  }

  /// Returns an abort reason if a part reads or writes keys of another shard, which means that its
  /// coordinator has a different map (rule L9).
  private Optional<AbortReason> foreign(TxnPart part) {
    return owned
        .filter(here -> !part.isWithin(here.range()))
        .flatMap(
            here ->
                part.keys()
                    .filter(keys -> !here.owns(keys))
                    .findFirst()
                    .map(
                        keys ->
                            AbortReason.at(
                                AbortReason.Kind.TOO_OLD,
                                keys.start(),
                                shard + " does not own it: another shard does")));
  }

  /// Votes as the leader. A transaction that waits for a lock is answered later.
  public void vote(
      Voter leading, ParticipantMessage.PrepareTxn m, NodeId from, Timestamp clock, Effects out) {
    TxnPart part = m.part();
    try {
      if (leading.vote(part, m.fast(), clock, out) == Voter.Answer.FULL) {
        leading.wakeBehind(part);
        busy(
            part,
            from,
            "too many transactions wait for locks of the shard, its undecided ones are too large,"
                + " or its range deletions or large transactions are not stored yet",
            out);
      }
      if (PrepareTimeReads.readsAtVote(part)) {
        sendVoteReads(leading, part, from, out);
      }
    } catch (CorruptRecord damaged) {
      damage = Optional.of(damaged);
      leading.wakeBehind(part);
      // Damage can also be met after the vote, which must then stand (rule L1).
      boolean hasVoted = leading.tail().lastEntryOf(part.txn()).isPresent();
      if (damaged.extent() instanceof StateExtent.Versions(RowSpan span)
          && !hasVoted
          && group.isUnrepairable(damaged.extent())) {
        leading.refuse(part, damageReason(part, span.keys()), out);
      } else {
        busy(part, from, CoordinatorMessage.ReadRefused.DAMAGED, out);
      }
    }
  }

  /// Names only a single client's own keys, since it may lack the right to read others. Clients do
  /// not retry this kind by themselves (rule M33).
  private AbortReason damageReason(TxnPart part, KeyRange damaged) {
    Optional<KeyRange> own =
        part.keys().filter(damaged::overlaps).findFirst().filter(_ -> part.isOfClient());
    return new AbortReason(
        AbortReason.Kind.DEADLINE,
        own.map(KeyRange::start),
        Optional.empty(),
        "stored keys of %s%s are damaged on %s, whose log names the range: %s"
            .formatted(
                shard,
                own.map(keys -> " within " + keys).orElse(""),
                group.self(),
                CoordinatorMessage.ReadRefused.REMEDY));
  }

  /// Sends the values that a YES vote has read. They may precede the vote, since the coordinator
  /// uses them only once the vote is chosen.
  private void sendVoteReads(Voter leading, TxnPart part, NodeId to, Effects out) {
    Optional<LogEntry> entry = leading.tail().lastEntryOf(part.txn());
    if (entry.isPresent()) {
      long slot = entry.get().slot();
      long marked = RebuiltShardReadGuard.marked(slot, group.logBallot());
      Optional<PrepareTimeReads.Found> read =
          switch (entry.get().command()) {
            case Command.Prepare p ->
                PrepareTimeReads.read(shard, generation(), marked, part, leading.tail());
            case Command.OnePhase o when part.hasPrograms() ->
                Optional.of(PrepareTimeReads.of(shard, generation(), marked, o));
            default -> Optional.empty();
          };
      read.ifPresent(
          found ->
              out.send(
                  to,
                  new CoordinatorMessage.ReadAtVote(
                      shard,
                      part.txn(),
                      group.leading().orElseThrow(),
                      slot,
                      found.pages(),
                      found.deletion())));
    }
  }

  private int generation() {
    return owned.map(ShardMap.Shard::generation).orElse(0);
  }

  private void busy(TxnPart part, NodeId to, String why, Effects out) {
    out.send(to, new CoordinatorMessage.Busy(shard, part.txn(), BUSY_RETRY_MICROS, why));
  }

  /// Answers with a transaction's recorded vote or outcome, which a retry never changes (rule L1).
  /// A chosen record is proof by itself; an entry that is only accepted counts as this replica's
  /// vote.
  ///
  /// @return whether a record exists
  private boolean answerFromRecord(TxnPart part, NodeId from, Effects out) {
    if (lookup.isOtherContent(part)) {
      busy(part, from, "its id was used with other content before", out);
      return true;
    }
    Optional<TxnStatus> chosen = lookup.chosen(part.txn());
    if (chosen.isPresent()) {
      statuses.send(from, part.txn(), chosen.get(), out);
      return true;
    }
    if (shardState.prepared().containsKey(part.txn())) {
      return true; // The programs' inputs are not available yet, but the shard must not vote twice.
    }
    Optional<LogEntry> entry = lookup.unapplied(part.txn());
    // A rebuilt shard repeats no vote, since its keys may have migrated. Its leader answers once
    // the entry is applied (rule N21).
    entry
        .filter(held -> !group.configuration().isAfterRebuild())
        .flatMap(Votes::of)
        .ifPresent(voted -> elector.report(from, leadership.withFastFlag(voted)));
    return entry.isPresent();
  }
}
