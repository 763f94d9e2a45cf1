package meridian.federation.replica;

import java.util.Collections;
import meridian.federation.agreement.Agreement;
import meridian.model.NodeId;
import meridian.node.NearbyServers;
import meridian.node.Now;

/// Lets requests accumulate while a block is in progress, if a quorum of servers is nearby (rule
/// V8). Throughput is then limited by the CPU cost of each block's signatures, not by the network.
/// Pipelining would only spread the same requests over more blocks, and so cost more signatures.
final class BatchingPolicy {
  static final long NEAR_MICROS = 3_000;

  /// The longest that a leader delays a block. Stale or falsified round-trip times can make a
  /// leader wait for a quorum that is in fact distant. The limit is far below the view-change
  /// timeouts (rule V3), so that such a wait does not get the leader replaced.
  private static final long BLOCK_INTERVAL_MICROS_MAX = 100_000;

  private static final long BATCH_INTERVAL_MICROS_MAX = 50_000;

  private final NodeId self;
  private final SigningQueue signing;
  private final NearbyServers nearby = new NearbyServers(NEAR_MICROS, Collections.emptySortedMap());

  private long blockDueMicros;
  private long batchDueMicros;

  /// The certified height when this server last signed requests.
  private long batchHeight;

  BatchingPolicy(NodeId self, SigningQueue signing) {
    this.signing = signing;
    this.self = self;
  }

  void measured(NodeId peer, long roundTripMicros) {
    nearby.measured(peer, roundTripMicros);
  }

  /// Whether the leader waits for its previous block to commit, or for its server's next round.
  boolean delaysBlock(Agreement agreement, long tipHeight, Now now) {
    if (!signing.plan(agreement.committee()).proposes()) {
      return true;
    }
    return tipHeight > agreement.applied().height()
        && now.monotonicMicros() < blockDueMicros
        && hasNearbyQuorum(agreement);
  }

  void proposed(Now now) {
    blockDueMicros = now.monotonicMicros() + BLOCK_INTERVAL_MICROS_MAX;
  }

  /// Whether this server waits to sign its requests. A follower sends one batch with each commit
  /// vote, which is just in time for the next block.
  boolean delaysRequests(Agreement agreement, long tipHeight, Now now) {
    return switch (signing.plan(agreement.committee()).requests()) {
      case NOW -> false;
      case LATER -> true;
      case WHEN_DUE -> awaitsBlock(agreement, tipHeight, now);
    };
  }

  /// Whether requests get a signature of their own, so that this turn's block can contain them.
  boolean signsRequestsAlone(Agreement agreement) {
    return agreement.leader().equals(self)
        && signing.plan(agreement.committee()).requests() == RoundPlan.Requests.WHEN_DUE;
  }

  private boolean awaitsBlock(Agreement agreement, long tipHeight, Now now) {
    if (now.monotonicMicros() >= batchDueMicros) {
      return false;
    }
    if (agreement.leader().equals(self)) {
      return delaysBlock(agreement, tipHeight, now);
    }
    long certified = agreement.certifiedHeight();
    return (tipHeight > certified || certified == batchHeight)
        && nearby.contains(agreement.leader())
        && hasNearbyQuorum(agreement);
  }

  void signed(Agreement agreement, Now now) {
    batchHeight = agreement.certifiedHeight();
    batchDueMicros = now.monotonicMicros() + BATCH_INTERVAL_MICROS_MAX;
  }

  private boolean hasNearbyQuorum(Agreement agreement) {
    int count = 0;
    for (NodeId replica : agreement.committee().replicas()) {
      if (replica.equals(self) || nearby.contains(replica)) {
        count++;
      }
    }
    return count >= agreement.committee().quorum();
  }
}
