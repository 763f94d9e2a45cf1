package meridian.bench.load;

import java.util.OptionalInt;

/// The parameters of one run.
///
/// @param clients the number of concurrent clients; at least 1
/// @param warehouses the data set for TPC-C
/// @param warmUpMillis the unmeasured time at the start
/// @param millis the measured time
/// @param seed the random seed of the clients' operations
/// @param rate the operations that become due per second, for all clients together; empty for a
///   closed loop
public record Plan(
    Workload workload,
    int clients,
    Warehouses warehouses,
    long warmUpMillis,
    long millis,
    long seed,
    OptionalInt rate) {
  public static final int RATE_MAX = 1_000_000;

  /// The default: a single warehouse.
  public static final Warehouses ONE = new Warehouses(1);

  /// Creates a closed-loop plan with one warehouse, which only TPC-C uses.
  public Plan(Workload workload, int clients, long warmUpMillis, long millis, long seed) {
    this(workload, clients, ONE, warmUpMillis, millis, seed, OptionalInt.empty());
  }

  public Plan {
    if (rate.isPresent() && (rate.getAsInt() < 1 || rate.getAsInt() > RATE_MAX)) {
      throw new IllegalArgumentException(
          "--rate must be 1 to %d operations per second, not %d"
              .formatted(RATE_MAX, rate.getAsInt()));
    }
    if (clients < 1 || warmUpMillis < 0 || millis < 1) {
      throw new IllegalArgumentException(
          "expected at least one client, a positive duration and no negative warm-up; clients: "
              + clients);
    }
  }
}
