package meridian.coordinate.commit;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import meridian.commit.LeaderlessMessage;
import meridian.commit.ParticipantMessage;
import meridian.commit.TxnStatus;
import meridian.coordinate.clock.MinimumProposalTimestamp;
import meridian.coordinate.clock.ProposalLeadTimeEstimator;
import meridian.coordinate.routing.LoadReporter;
import meridian.coordinate.routing.Router;
import meridian.entry.LeaderlessVote;
import meridian.model.Hlc;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnPart;
import meridian.model.Write;
import meridian.node.ClockBound;
import meridian.node.Effects;
import meridian.node.Now;

/// Requests votes from shard leaders, and also from their electorates if the fast path is
/// worthwhile. Proposes timestamps no earlier than the clock, so that a later write is not ordered
/// first (rule C1). Adapts both choices to past results.
public final class VoteRequester {
  /// The upper limit of [#proofMicros], which moves a leaderless commit's proposed timestamp into
  /// the future. Shards refuse a timestamp too far in the future, since it would delay other
  /// clients (rule K6). This limit keeps proposals well short of that point.
  private static final long PROOF_MICROS_MAX = 500_000;

  private final Hlc hlc;
  private final MinimumProposalTimestamp machineClock;
  private final Router router;
  private final ProposalLeadTimeEstimator ahead;
  private final FastPathHeuristic gain = new FastPathHeuristic();
  private final LoadReporter load;

  public VoteRequester(
      Hlc hlc,
      MinimumProposalTimestamp machineClock,
      Router router,
      LoadReporter load,
      ClockBound bound) {
    this.ahead = new ProposalLeadTimeEstimator(bound.aheadMillis());
    this.hlc = hlc;
    this.machineClock = machineClock;
    this.router = router;
    this.load = load;
  }

  public void setClockBound(ClockBound bound) {
    ahead.closedAhead(bound.aheadMillis());
  }

  /// Returns the timestamp to propose: the current time plus the margin that the fast path or a
  /// leaderless commit needs. Other commits get none, since watches wait until that time.
  public Timestamp proposeTimestamp(Collection<ShardId> participants, Now now) {
    long millis = 0;
    for (ShardId shard : participants) {
      if (router.leaderless().isUsable(shard, now)) {
        millis = Math.max(millis, ahead.millis(shard, proofMicros(shard, now), now));
      } else if (isFast(shard, participants.size() == 1, now)) {
        long wayMicros = router.oneWayMicros(router.leader(shard));
        millis = Math.max(millis, ahead.millis(shard, wayMicros, now));
      }
    }
    // Apply the clock-based minimum only if there are participants. They reject the timestamp if
    // this clock is far ahead; without them, nothing would detect that error.
    Timestamp floor = participants.isEmpty() ? Timestamp.ZERO : machineClock.floor(now);
    return Timestamp.max(hlc.tick(now.wallMicros()), floor).plusMillis(millis);
  }

  /// Returns the round-trip time to the nearest majority. A timestamp proposed less far ahead could
  /// be closed before the vote is proven.
  private long proofMicros(ShardId shard, Now now) {
    List<NodeId> nearest = router.nearest(shard, now.monotonicMicros());
    return nearest.isEmpty()
        ? 0
        : Math.min(2 * router.oneWayMicros(nearest.get(nearest.size() / 2)), PROOF_MICROS_MAX);
  }

  /// Sends a part to the nearest replica if it can commit without the leader, and returns that
  /// replica.
  Optional<NodeId> propose(TxnPart part, Now now, Effects out) {
    if (!router.leaderless().isUsable(part.shard(), now) || !LeaderlessVote.isPossibleFor(part)) {
      return Optional.empty();
    }
    load.asked(part.shard());
    NodeId proposer = router.nearest(part.shard(), now.monotonicMicros()).getFirst();
    out.send(proposer, new LeaderlessMessage.Propose(part));
    return Optional.of(proposer);
  }

  /// Requests a vote from a participant's leader.
  ///
  /// @param fast whether to ask the electorate too
  void ask(TxnPart part, boolean fast, Effects out) {
    NodeId leader = router.leader(part.shard());
    load.asked(part.shard());
    out.send(leader, new ParticipantMessage.PrepareTxn(part, fast));
    if (fast) {
      for (NodeId member : router.electorate(part.shard()).members()) {
        if (!member.equals(leader)) {
          out.send(member, new ParticipantMessage.PrepareTxn(part, true));
        }
      }
    }
  }

  /// Whether the electorate of a participant, if it has one, is worth asking.
  boolean isFast(TxnPart part, Now now) {
    return Write.staged(part.writes()).isEmpty()
        && !part.isPlainPut()
        && isFast(part.shard(), part.isOnlyParticipant(), now);
  }

  private boolean isFast(ShardId shard, boolean isOnlyParticipant, Now now) {
    return !router.electorate(shard).isEmpty()
        && gain.isWorthwhile(shard, now.monotonicMicros())
        && (!isOnlyParticipant || router.isFarFrom(shard));
  }

  /// Adapts the timestamp lead and fast-path statistics to a proven vote.
  ///
  /// @param asked whether the electorate was asked
  /// @param fast whether the electorate's votes were the first proof
  void proven(TxnPart part, TxnStatus status, boolean asked, boolean fast, Now now) {
    if (status instanceof TxnStatus.Prepared prepared) {
      // A proposal without a lead says nothing about the margin.
      if (asked || router.leaderless().isUsable(part.shard(), now)) {
        ahead.prepared(part.shard(), part.ts(), prepared.ts(), now);
      }
      if (asked) {
        gain.proven(part.shard(), fast, now.monotonicMicros());
      }
    }
  }
}
