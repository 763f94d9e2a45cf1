package meridian.bench.load;

/// How a run goes.
///
/// @param clients that ask at once, each waiting for its answer before it asks again; 1 or more
/// @param warehouses that are there for TPC-C
/// @param warmUpMillis that are not measured, at the start
/// @param millis that are measured
/// @param seed of what clients ask
public record Plan(
    Workload workload,
    int clients,
    Warehouses warehouses,
    long warmUpMillis,
    long millis,
    long seed) {
  /// What there is where no other number was asked for.
  public static final Warehouses ONE = new Warehouses(1);

  /// Of anything but TPC-C, or with one warehouse.
  public Plan(Workload workload, int clients, long warmUpMillis, long millis, long seed) {
    this(workload, clients, ONE, warmUpMillis, millis, seed);
  }

  public Plan {
    if (clients < 1 || warmUpMillis < 0 || millis < 1) {
      throw new IllegalArgumentException(
          "expected at least one client, a positive duration and no negative warm-up; clients: "
              + clients);
    }
  }
}
