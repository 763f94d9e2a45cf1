package meridian.participant.vote;

import java.util.Optional;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.entry.Ballot;
import meridian.entry.Electorate;
import meridian.entry.Tentative;
import meridian.model.NodeId;
import meridian.model.Observed;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.participant.group.Group;
import meridian.participant.group.RebuiltShardReadGuard;
import meridian.participant.group.Settings;
import meridian.state.ShardState;
import meridian.storage.CorruptRecord;
import meridian.validation.ScanBudget;

/// Casts a replica's fast-path votes. It votes on transactions that are not in the log yet, so that
/// they are prepared without waiting for the leader to replicate its vote (rules E1 to E5).
public final class Elector {
  private final ShardId shard;
  private final Settings settings;
  private final Group group;
  private final ShardState shardState;
  private final TxnLookup lookup;
  private final TentativeVotes tentatives;

  /// The received parts that this elector could not vote for.
  private final UnvotedPartCache unvoted = new UnvotedPartCache();

  private final ElectorateCache electorates;
  private final VoteOutbox outbox;

  public Elector(
      ShardId shard,
      Settings settings,
      Group group,
      ShardState shardState,
      TxnLookup lookup,
      TentativeVotes tentatives,
      VoteOutbox outbox) {
    this.shard = shard;
    this.settings = settings;
    this.group = group;
    this.shardState = shardState;
    this.lookup = lookup;
    this.tentatives = tentatives;
    this.electorates = new ElectorateCache(group, shardState);
    this.outbox = outbox;
  }

  /// Returns the electorate of the log's ballot; empty if it is unknown.
  public Electorate electorate() {
    return electorates.present().orElse(Electorate.EMPTY);
  }

  /// Queues a vote in the log's ballot for a coordinator. The report must name the electorate, so
  /// nothing is queued while a damaged log lacks the barrier entry that defines it (rule M2).
  public void report(NodeId to, CoordinatorMessage.Vote vote) {
    electorates.present().ifPresent(known -> outbox.add(to, group.logBallot(), known, vote));
  }

  /// Returns whether this replica may vote as an elector (rules E1 and P4). It may not between
  /// promising a ballot and receiving its log, since the candidate relies on having seen all votes.
  /// Nor may a restarted leader in its own ballot, since it has forgotten how it voted.
  boolean mayVote() {
    return group.logBallot().equals(group.promised())
        && electorate().contains(group.self())
        && !group.logBallot().leader().equals(group.self())
        && !group.isDamaged();
  }

  /// Votes on a transaction that is not in the log (rules E2 to E4). An elector that cannot vote
  /// does not reply, since the leader gets the request too.
  ///
  /// @param hasRoom whether the disk has space for the vote
  void vote(TxnPart part, NodeId from, boolean hasRoom, Timestamp clock, Effects out) {
    boolean isTimely =
        part.txn().begin().isAfter(shardState.watermark())
            && !part.ts().isAfter(clock.plusMillis(settings.aheadMillisMax()));
    Optional<Tentative> before = tentatives.of(part.txn());
    if (before.isEmpty()
        && (!isTimely
            || !hasRoom
            || RebuiltShardReadGuard.areLost(part, group)
            || !isQuickToValidate(part)
            || !tentatives.vote(group.logBallot(), part, out))) {
      unvoted.add(part);
      return;
    }
    TxnPart held = before.map(Tentative::part).orElse(part);
    if (held.hash() == part.hash()) {
      // Repeat the first vote, even if this request proposes another timestamp.
      report(from, Votes.tentative(held));
    }
  }

  /// Returns whether a part's read ranges can be validated within one scan budget. An elector votes
  /// only on such parts. A candidate must validate all tentative votes in a single step before it
  /// can lead, so a long scan would make every election time out (rule S12).
  private boolean isQuickToValidate(TxnPart part) {
    ScanBudget budget = new ScanBudget(settings.budgets());
    try {
      for (Observed read : part.reads()) {
        if (!read.range().isPoint() && !budget.isSpent()) {
          budget.visited(0);
          shardState.scan(
              read.range(),
              false,
              budget.metering(
                  (key, version) -> {
                    budget.visited(key, version);
                    return !budget.isSpent();
                  }));
        }
      }
    } catch (CorruptRecord damaged) {
      return false;
    }
    return !budget.isSpent();
  }

  /// Returns the part with this id and hash that a coordinator has sent, if this replica still has
  /// it.
  public Optional<TxnPart> content(TxnId txn, long hash) {
    return tentatives
        .of(txn)
        .map(Tentative::part)
        .or(() -> unvoted.of(txn))
        .filter(part -> part.hash() == hash);
  }

  /// Drops the tentative vote on a transaction that is now in the log (rule P3).
  public void drop(TxnId txn, Effects out) {
    tentatives.drop(txn, out);
    unvoted.drop(txn);
  }

  /// Drops the votes of earlier ballots, after the log has moved to a higher one (rule P3).
  public void moved(Ballot ballot, Effects out) {
    tentatives.dropIf(vote -> vote.tag().isBelow(ballot), out);
  }

  /// Drops the votes on transactions that are too old to be prepared (rule P3), or whose keys have
  /// migrated (rule H7).
  public void collected(Effects out) {
    tentatives.dropIf(this::isCollected, out);
  }

  private boolean isCollected(Tentative vote) {
    return !vote.part().txn().begin().isAfter(shardState.watermark())
        || shardState.ownership().touchesMigratedKeys(vote.part());
  }

  /// Drops every vote that the log or the state makes obsolete, after either was replaced as a
  /// whole (rule P3).
  public void dropObsoleteVotes(Effects out) {
    tentatives.dropIf(
        vote ->
            vote.tag().isBelow(group.logBallot())
                || isCollected(vote)
                || isRecorded(vote.part().txn()),
        out);
  }

  /// Returns whether the log or the state has a transaction. A damaged record counts as absent,
  /// since keeping the vote is harmless.
  private boolean isRecorded(TxnId txn) {
    try {
      return lookup.unapplied(txn).isPresent() || lookup.isChosen(txn);
    } catch (CorruptRecord damaged) {
      return false;
    }
  }

  /// Reports stale tentative votes to the leader (rule E5). Otherwise a coordinator that died after
  /// reaching only this elector would block the fast path for those keys permanently.
  public void reportStale(Now now, Effects out) {
    for (Tentative vote : tentatives.stale(now.monotonicMicros(), settings.orphanMicros())) {
      out.send(
          group.promised().leader(),
          new ParticipantMessage.QueryOrFence(
              shard,
              vote.part().txn(),
              vote.part().participants(),
              shard,
              shardState.ownership().migrations().count()));
    }
  }
}
