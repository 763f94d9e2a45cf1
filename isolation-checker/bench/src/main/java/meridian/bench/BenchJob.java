package meridian.bench;

import java.util.EnumSet;
import java.util.OptionalInt;
import java.util.Set;
import meridian.bench.load.Plan;
import meridian.bench.load.Workload;

/// A measurement to run on a cluster: a load plan and the clients' options.
public record BenchJob(Plan plan, AccessOptions access) {
  private static final Set<Workload> WITH_PROGRAMS =
      EnumSet.of(Workload.TRANSFER, Workload.HOT, Workload.TPCC);

  public BenchJob {
    if (access.mode() == AccessOptions.Mode.PROGRAMS && !WITH_PROGRAMS.contains(plan.workload())) {
      throw new IllegalArgumentException(
          "--mode programs supports the workloads %s, not %s"
              .formatted(WITH_PROGRAMS, plan.workload()));
    }
  }

  public BenchJob lasting(long warmUpMillis, long millis) {
    return new BenchJob(
        new Plan(
            plan.workload(),
            plan.clients(),
            plan.warehouses(),
            warmUpMillis,
            millis,
            plan.seed(),
            plan.rate()),
        access);
  }

  /// The same job with another random sequence of operations.
  public BenchJob reseeded(long offset) {
    return new BenchJob(
        new Plan(
            plan.workload(),
            plan.clients(),
            plan.warehouses(),
            plan.warmUpMillis(),
            plan.millis(),
            plan.seed() + offset,
            plan.rate()),
        access);
  }

  /// The same job at a fixed rate.
  public BenchJob atRate(int perSecond) {
    return new BenchJob(
        new Plan(
            plan.workload(),
            plan.clients(),
            plan.warehouses(),
            plan.warmUpMillis(),
            plan.millis(),
            plan.seed(),
            OptionalInt.of(perSecond)),
        access);
  }
}
