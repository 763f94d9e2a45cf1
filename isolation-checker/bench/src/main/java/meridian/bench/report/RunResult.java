package meridian.bench.report;

import java.util.Optional;
import java.util.OptionalDouble;
import meridian.bench.AccessOptions;
import meridian.bench.ClusterVariant;
import meridian.bench.load.Plan;
import meridian.bench.load.Tally;
import org.HdrHistogram.Histogram;

/// The parameters and results of one measurement.
///
/// @param store the name of the measured store
/// @param round counted from 1
/// @param variant the configuration of a Meridian cluster that the benchmark started; otherwise
///   empty
/// @param access the clients' options; empty for other stores
/// @param costs the costs per committed transaction
/// @param wideRoundTrips the mean wide-area round trips per transaction, if measured
/// @param leastMillis the mean lower bound on latency from emulated delays, if there are any
public record RunResult(
    String store,
    int round,
    Optional<ClusterVariant> variant,
    Plan plan,
    Optional<AccessOptions> access,
    Tally tally,
    Costs costs,
    OptionalDouble wideRoundTrips,
    OptionalDouble leastMillis,
    Conditions conditions) {
  /// The state of the cluster during the measurement, as far as it is known.
  ///
  /// @param leaders the number of replication groups that each server leads; a change is written as
  ///   `2/1/1>4/0/0`
  /// @param versionGc the fraction of the time in which old versions became due for garbage
  ///   collection
  /// @param outcomeGc the corresponding fraction for transaction outcomes
  /// @param phase the preceding load, if the benchmark controlled it
  public record Conditions(
      String leaders, OptionalDouble versionGc, OptionalDouble outcomeGc, Optional<Phase> phase) {
    private static final double STEADY_SHARE = 0.8;

    public Conditions(String leaders) {
      this(leaders, OptionalDouble.empty(), OptionalDouble.empty(), Optional.empty());
    }

    boolean lacksCollection() {
      return Math.min(versionGc.orElse(1), outcomeGc.orElse(1)) < STEADY_SHARE;
    }
  }

  private static final double MILLIS_PER_SECOND = 1e3;
  private static final double SUSTAINED_SHARE = 0.98;

  /// Returns throughput as a fraction of the maximum that network distance allows this number of
  /// closed-loop clients; empty if distance imposes no limit.
  OptionalDouble ofBound() {
    return leastMillis.isPresent() && leastMillis.getAsDouble() > 0
        ? OptionalDouble.of(
            tally.perSecond() * leastMillis.getAsDouble() / MILLIS_PER_SECOND / tally.clients())
        : OptionalDouble.empty();
  }

  /// Returns the latencies free of coordinated omission. Those of a fixed rate need no correction.
  Histogram correctedLatencies() {
    return plan.rate().isPresent() ? tally.latencies() : tally.corrected();
  }

  /// Whether the store committed noticeably less than the fixed rate.
  boolean missedRate() {
    return tally.perSecond() < SUSTAINED_SHARE * plan.rate().orElse(0);
  }
}
