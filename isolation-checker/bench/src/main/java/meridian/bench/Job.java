package meridian.bench;

import java.util.EnumSet;
import java.util.Set;
import meridian.bench.load.Plan;
import meridian.bench.load.Workload;

/// One thing to measure on a cluster.
record Job(Plan plan, Access access) {
  private static final Set<Workload> WITH_PROGRAMS =
      EnumSet.of(Workload.TRANSFER, Workload.HOT, Workload.TPCC);

  Job {
    if (access.mode() == Access.Mode.PROGRAMS && !WITH_PROGRAMS.contains(plan.workload())) {
      throw new IllegalArgumentException(
          "--mode programs supports the workloads %s, not %s"
              .formatted(WITH_PROGRAMS, plan.workload()));
    }
  }

  /// After a measurement code is compiled; what is left is to get going.
  private static final long GET_GOING_MILLIS = 3_000;

  /// The same on a cluster that has done it before.
  Job warmedUp() {
    long warmUp = Math.min(plan.warmUpMillis(), GET_GOING_MILLIS);
    return new Job(
        new Plan(
            plan.workload(), plan.clients(), plan.warehouses(), warmUp, plan.millis(), plan.seed()),
        access);
  }
}
