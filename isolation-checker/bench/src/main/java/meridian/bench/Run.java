package meridian.bench;

import java.util.Optional;
import java.util.OptionalDouble;
import meridian.bench.load.Plan;
import meridian.bench.load.Tally;

/// One measurement.
///
/// @param store whose
/// @param round from 1
/// @param variant which cluster of ours it was done on; nothing for others
/// @param access how clients asked; nothing for a peer
/// @param costs of a committed transaction
/// @param wideRoundTrips that one takes on average, where that was measured
/// @param leastMillis that one can take on average over such distances, where there are any
record Run(
    String store,
    int round,
    Optional<Variant> variant,
    Plan plan,
    Optional<Access> access,
    Tally tally,
    Costs costs,
    OptionalDouble wideRoundTrips,
    OptionalDouble leastMillis,
    Conditions conditions) {
  /// The state of the cluster during the measurement, as far as it is known.
  ///
  /// @param leaders groups led by each server; `2/1/1>4/0/0` if that changed
  /// @param versionGc the fraction of the time in which old versions became due for collection
  /// @param outcomeGc the same for transaction outcomes
  record Conditions(String leaders, OptionalDouble versionGc, OptionalDouble outcomeGc) {
    private static final double STEADY_SHARE = 0.8;

    Conditions(String leaders) {
      this(leaders, OptionalDouble.empty(), OptionalDouble.empty());
    }

    boolean lacksCollection() {
      return Math.min(versionGc.orElse(1), outcomeGc.orElse(1)) < STEADY_SHARE;
    }
  }

  private static final double MILLIS_PER_SECOND = 1e3;

  /// Throughput as a share of what distance allows so many clients, each of which waits for its
  /// answer; nothing where it allows anything.
  OptionalDouble ofBound() {
    return leastMillis.isPresent() && leastMillis.getAsDouble() > 0
        ? OptionalDouble.of(
            tally.perSecond() * leastMillis.getAsDouble() / MILLIS_PER_SECOND / tally.clients())
        : OptionalDouble.empty();
  }
}
