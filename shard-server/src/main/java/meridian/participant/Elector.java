package meridian.participant;

import java.util.Optional;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.log.Ballot;
import meridian.log.Electorate;
import meridian.log.Tentative;
import meridian.model.NodeId;
import meridian.model.Observed;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.state.ShardState;
import meridian.storage.CorruptRecord;
import meridian.validation.ScanBudget;

/// A replica as a member of its group's electorate: it votes on transactions that the log knows
/// nothing of yet, so that they are prepared without a round from the leader (rules E1 to E5).
final class Elector {
  private final ShardId shard;
  private final Settings settings;
  private final Group group;
  private final ShardState shardState;
  private final Records records;
  private final Tentatives tentatives;

  /// What could not be voted for.
  private final Unvoted unvoted = new Unvoted();

  private final Electorates electorates;
  private final Unreported unreported;

  Elector(
      ShardId shard,
      Settings settings,
      Group group,
      ShardState shardState,
      Records records,
      Tentatives tentatives,
      Unreported unreported) {
    this.shard = shard;
    this.settings = settings;
    this.group = group;
    this.shardState = shardState;
    this.records = records;
    this.tentatives = tentatives;
    this.electorates = new Electorates(group, shardState);
    this.unreported = unreported;
  }

  /// The electorate of the ballot that the log is of; empty if it is unknown.
  Electorate electorate() {
    return electorates.present().orElse(Electorate.EMPTY);
  }

  /// Queues a vote in the log's ballot for a coordinator. A report names the electorate, so there
  /// is none while a damaged log lacks its barrier (rule M2).
  void report(NodeId to, CoordinatorMessage.Vote vote) {
    electorates.present().ifPresent(known -> unreported.add(to, group.logBallot(), known, vote));
  }

  /// Whether this replica may vote as a member of the electorate (rules E1 and P4). Between a
  /// promise and the log that belongs to it it may not: whoever got the promise counts on having
  /// seen all votes. A leader that restarted has forgotten what it said of its own ballot.
  boolean mayVote() {
    return group.logBallot().equals(group.promised())
        && electorate().contains(group.self())
        && !group.logBallot().leader().equals(group.self())
        && !group.isDamaged();
  }

  /// Votes on a transaction that the log knows nothing of (rules E2 to E4). A member that cannot
  /// vote says nothing: the leader is asked, too.
  ///
  /// @param hasRoom whether the disk has
  void vote(TxnPart part, NodeId from, boolean hasRoom, Timestamp clock, Effects out) {
    boolean isTimely =
        part.txn().begin().isAfter(shardState.watermark())
            && !part.ts().isAfter(clock.plusMillis(settings.aheadMillisMax()));
    Optional<Tentative> before = tentatives.of(part.txn());
    if (before.isEmpty()
        && (!isTimely
            || !hasRoom
            || ReadSlots.areLost(part, group)
            || !isQuickToValidate(part)
            || !tentatives.vote(group.logBallot(), part, out))) {
      unvoted.add(part);
      return;
    }
    TxnPart held = before.map(Tentative::part).orElse(part);
    if (held.hash() == part.hash()) {
      // Its timestamp may be another than the one asked for now: what was said first is repeated.
      report(from, Votes.tentative(held));
    }
  }

  /// Whether a part's ranges take one step to validate. A candidate validates tentative votes
  /// without a pause, so a longer scan would outlast every election (rule S12).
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

  /// What was sent here of a transaction, as far as it is still here.
  Optional<TxnPart> content(TxnId txn, long hash) {
    return tentatives
        .of(txn)
        .map(Tentative::part)
        .or(() -> unvoted.of(txn))
        .filter(part -> part.hash() == hash);
  }

  /// The log tells of a transaction (rule P3).
  void drop(TxnId txn, Effects out) {
    tentatives.drop(txn, out);
    unvoted.drop(txn);
  }

  /// The log is a higher ballot's (rule P3).
  void moved(Ballot ballot, Effects out) {
    tentatives.dropIf(vote -> vote.tag().isBelow(ballot), out);
  }

  /// The watermark has risen (rule P3), or keys were ceded (rule H7).
  void collected(Effects out) {
    tentatives.dropIf(this::isCollected, out);
  }

  private boolean isCollected(Tentative vote) {
    return !vote.part().txn().begin().isAfter(shardState.watermark())
        || shardState.ownership().hasCeded(vote.part());
  }

  /// Drops every vote of which the log or the state tells, after one of them was replaced as a
  /// whole (rule P3).
  void dropSuperfluous(Effects out) {
    tentatives.dropIf(
        vote ->
            vote.tag().isBelow(group.logBallot())
                || isCollected(vote)
                || isRecorded(vote.part().txn()),
        out);
  }

  /// Where damage keeps that from being told, the vote stays: it does no harm.
  private boolean isRecorded(TxnId txn) {
    try {
      return records.unapplied(txn).isPresent() || records.isChosen(txn);
    } catch (CorruptRecord damaged) {
      return false;
    }
  }

  /// Tells the leader of votes that nothing has become of (rule E5): a coordinator that died when
  /// it had reached nobody else would keep others off the fast path for ever.
  void reportStale(Now now, Effects out) {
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
