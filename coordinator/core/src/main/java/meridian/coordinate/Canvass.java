package meridian.coordinate;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import meridian.commit.LeaderlessMessage;
import meridian.commit.ParticipantMessage;
import meridian.commit.TxnStatus;
import meridian.log.LeaderlessVote;
import meridian.model.Hlc;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnPart;
import meridian.node.ClockBound;
import meridian.node.Effects;
import meridian.node.Now;

/// Asks shards for their votes: their leaders, and beside them the electorates where that pays; and
/// learns from what comes of it when and whom to ask (rule C1).
final class Canvass {
  /// Well below the lead that shards refuse (rule K6).
  private static final long PROOF_MICROS_MAX = 500_000;

  private final Hlc hlc;
  private final MachineClock machineClock;
  private final Router router;
  private final TimestampLead ahead;
  private final FastGain gain = new FastGain();
  private final LoadCount load;

  Canvass(Hlc hlc, MachineClock machineClock, Router router, LoadCount load, ClockBound bound) {
    this.ahead = new TimestampLead(bound.aheadMillis());
    this.hlc = hlc;
    this.machineClock = machineClock;
    this.router = router;
    this.load = load;
  }

  void goBy(ClockBound bound) {
    ahead.closedAhead(bound.aheadMillis());
  }

  /// The clock, and ahead of it as much as the fast path wants.
  Timestamp proposed(Collection<ShardId> participants, Now now) {
    long millis = 0;
    for (ShardId shard : participants) {
      if (router.leaderless().isUsable(shard, now)) {
        millis = Math.max(millis, ahead.millis(shard, proofMicros(shard, now)));
      } else if (!router.electorate(shard).isEmpty()) {
        millis = Math.max(millis, ahead.millis(shard, router.wayMicros(router.leader(shard))));
      }
    }
    // Without participants, no shard would refuse the reading of a wrong clock.
    Timestamp floor = participants.isEmpty() ? Timestamp.ZERO : machineClock.floor(now);
    return Timestamp.max(hlc.tick(now.wallMicros()), floor).plusMillis(millis);
  }

  /// The round trip to the nearest majority. With less of a lead, a claim of the past could
  /// overtake the proof.
  private long proofMicros(ShardId shard, Now now) {
    List<NodeId> nearest = router.nearest(shard, now.monotonicMicros());
    return nearest.isEmpty()
        ? 0
        : Math.min(2 * router.wayMicros(nearest.get(nearest.size() / 2)), PROOF_MICROS_MAX);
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

  /// Asks the leader of a participant.
  ///
  /// @param fast whether the members of the electorate are asked too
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
    return !router.electorate(part.shard()).isEmpty()
        && gain.isWorthwhile(part.shard(), now.monotonicMicros())
        && (!part.isOnlyParticipant() || router.isFarFrom(part.shard()));
  }

  /// The votes on a part prove something.
  ///
  /// @param asked whether the electorate was asked, and `fast` whether its votes came first
  void proven(TxnPart part, TxnStatus status, boolean asked, boolean fast, Now now) {
    if (status instanceof TxnStatus.Prepared prepared) {
      ahead.prepared(part.shard(), part.ts(), prepared.ts());
      if (asked) {
        gain.proven(part.shard(), fast, now.monotonicMicros());
      }
    }
  }
}
