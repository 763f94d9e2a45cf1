package meridian.federation.replica;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import meridian.federation.agreement.Agreement;
import meridian.federation.membership.Committee;
import meridian.federation.membership.View;
import meridian.model.NodeId;
import meridian.node.Now;

/// Detects a leader that avoids the timeouts, but takes much longer than the network explains (rule
/// V11).
final class SlowLeaderDetector {
  private static final long CHECK_MICROS = 25_000;

  /// The time that a commit may take beyond its two round trips, for syncs, signatures and batches.
  private static final long PROCESSING_MICROS = 50_000;

  private static final long LATE_FACTOR = 3;

  /// A longer gap between blocks is left to the timeouts, which adapt to slow links (rule V3).
  private static final long GAP_MICROS_MAX = 2_500_000;

  private static final long DEBT_MICROS_MAX = 4_000_000;
  private static final long REPAYMENT_DIVISOR = 8;

  /// How long a slow leader is reported, and a raised tolerance lasts.
  private static final long MEMORY_MICROS = 600_000_000;

  private record Progress(long height, long atMicros, long debtMicros) {}

  private final NodeId self;
  private final DelaySampler sampler;
  private final RoundTrips roundTrips;
  private final Map<NodeId, Long> replacedAtMicros = new TreeMap<>();
  private Optional<Long> quorumMicros = Optional.empty();
  private View view;
  private NodeId leader = NodeId.NONE;
  private long checkedAtMicros;

  /// How long the leader has been late, less a fraction of the time in which it was not.
  private long debtMicros;

  private Progress lastBlock = new Progress(0, 0, 0);
  private int consecutiveSlowViews;
  private long tolerance = 1;
  private long raisedAtMicros;

  SlowLeaderDetector(NodeId self, View view, DelaySampler sampler) {
    this.self = self;
    this.roundTrips = new RoundTrips(self);
    this.view = view;
    this.sampler = sampler;
  }

  void measured(NodeId peer, long roundTripMicros, Committee committee) {
    roundTrips.measured(peer, roundTripMicros);
    quorumMicros = roundTrips.microsToQuorum(committee);
  }

  void tick(Agreement agreement, Now now) {
    long micros = now.monotonicMicros();
    // A pause of this server is not the leader's fault.
    long elapsed = Math.min(micros - checkedAtMicros, 4 * CHECK_MICROS);
    if (elapsed < CHECK_MICROS
        || quorumMicros.isEmpty()
        || !agreement.committee().configuration().replacesSlowLeaders()) {
      return;
    }
    checkedAtMicros = micros;
    if (!view.equals(agreement.view())) {
      endView(agreement.committee(), micros);
      view = agreement.view();
    }
    if (micros - raisedAtMicros > MEMORY_MICROS) {
      tolerance = 1;
    }
    if (!agreement.applied().header().view().equals(view)) {
      return;
    }
    leader = agreement.leader();
    if (agreement.applied().height() != lastBlock.height()) {
      lastBlock = new Progress(agreement.applied().height(), micros, debtMicros);
    }
    if (micros - lastBlock.atMicros() > GAP_MICROS_MAX) {
      // Earlier debt stays, or a leader could cancel it by stalling.
      debtMicros = lastBlock.debtMicros();
      sampler.clear();
      return;
    }
    long expected = tolerance * (PROCESSING_MICROS + 2 * quorumMicros.get());
    // A leader holds some requests back on purpose, and only a follower's copy ends that wait.
    long delay =
        leader.equals(self)
            ? sampler.blockDelayMicros(micros)
            : sampler.longestDelayMicros(expected, now);
    charge(delay, expected, elapsed);
  }

  private void charge(long delayMicros, long expectedMicros, long elapsedMicros) {
    if (delayMicros > LATE_FACTOR * expectedMicros) {
      debtMicros = Math.min(debtMicros + elapsedMicros, 2 * DEBT_MICROS_MAX);
    } else {
      debtMicros = Math.max(0, debtMicros - elapsedMicros / REPAYMENT_DIVISOR);
    }
  }

  private void endView(Committee committee, long micros) {
    // Other replicas may have reached the limit first.
    if (debtMicros > DEBT_MICROS_MAX * 2 / 3) {
      replacedAtMicros.put(leader, micros);
      consecutiveSlowViews++;
    } else {
      consecutiveSlowViews = 0;
    }
    // One of f + 1 leaders is honest, so the cause is load or the network.
    if (consecutiveSlowViews >= committee.weakQuorum()) {
      tolerance *= 2;
      raisedAtMicros = micros;
      replacedAtMicros.clear();
    }
    debtMicros = 0;
    sampler.clear();
  }

  boolean isLeaderSlow() {
    return debtMicros > DEBT_MICROS_MAX;
  }

  /// Returns the leaders that were slow when their recent views ended.
  List<NodeId> replacedLeaders() {
    replacedAtMicros.values().removeIf(micros -> checkedAtMicros - micros > MEMORY_MICROS);
    return List.copyOf(replacedAtMicros.keySet());
  }
}
