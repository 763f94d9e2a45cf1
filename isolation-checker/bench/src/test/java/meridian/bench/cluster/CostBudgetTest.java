package meridian.bench.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToDoubleFunction;
import meridian.bench.ClusterVariant;
import meridian.bench.load.Ops;
import meridian.bench.load.Plan;
import meridian.bench.load.Records;
import meridian.bench.load.Store;
import meridian.bench.load.Workload;
import meridian.bench.load.Zipf;
import meridian.bench.report.Cost;
import meridian.bench.report.Costs;
import meridian.bench.suite.WorkerThreads;
import meridian.client.Options;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/// Bounds the counted work per transaction of three real nodes and 64 clients.
///
/// No bound depends on speed. A sample has a fixed number of operations, timer-driven work has an
/// allowance per second, and preemptions are not counted. Scheduling and cold code can still spoil
/// a sample, so each count need meet its bound in only one; a regression exceeds it in all.
/// Occasional work, such as state flushes, is therefore not covered.
///
/// `-Dmeridian.figures` takes and prints all samples.
@Tag("slow")
@Isolated("allocation, context switches and writes are counted for the whole process")
final class CostBudgetTest {
  private static final int CLIENTS = 64;
  private static final int OPERATIONS = 2_000;
  private static final int SAMPLES_MAX = 40;
  private static final boolean PRINTS = System.getProperty("meridian.figures") != null;
  private static final Records RECORDS = new Records(10_000, 100);
  private static final Zipf ZIPF = new Zipf(RECORDS.loaded());

  /// @param perSecond the allowance for heartbeats, ticks and closed timestamps
  private record Budget(Cost cost, double put, double transfer, double get, double perSecond) {}

  private static final List<Budget> BUDGETS =
      List.of(
          new Budget(Cost.FRAMES, 0.3, 0.6, 0.4, 200),
          new Budget(Cost.MESSAGES, 2, 4, 1.8, 400),
          new Budget(Cost.LOG_RECORDS, 1, 2.5, 0, 300),
          new Budget(Cost.SYNCS_PER_NODE, 0.03, 0.06, 0, 30),
          new Budget(Cost.WAITS, 0.7, 1.5, 0.5, 1_500),
          new Budget(Cost.WRITTEN_BYTES, 3_000, 12_000, 0, 2_000_000),
          new Budget(Cost.ALLOCATED_BYTES, 42_000, 110_000, 26_000, 5_000_000));

  @Test
  void transactionsStayWithinTheirBudgets(@TempDir Path folder) throws Exception {
    try (var cluster =
            InProcessCluster.start(
                new ClusterSize(3, 4),
                ClusterVariant.DEFAULT.fastPath(),
                Optional.empty(),
                folder);
        var store = MeridianStore.shared(cluster.endpoints(), Options.defaults())) {
      store.fill(RECORDS);
      check(cluster, store, Workload.TRANSFER, Budget::transfer); // before puts overwrite balances
      check(cluster, store, Workload.PUT, Budget::put);
      check(cluster, store, Workload.GET, Budget::get);
    }
  }

  private static void check(
      TargetCluster cluster, Store store, Workload workload, ToDoubleFunction<Budget> bound)
      throws Exception {
    Map<Cost, Double> least = new EnumMap<>(Cost.class);
    List<Budget> exceeded = new ArrayList<>(BUDGETS);
    for (int seed = 0; seed < SAMPLES_MAX && (PRINTS || !exceeded.isEmpty()); seed++) {
      Map<Cost, Double> sample = sample(cluster, store, new Plan(workload, CLIENTS, 0, 1, seed));
      sample.forEach((cost, count) -> least.merge(cost, count, Math::min));
      // Only Linux counts context switches and writes.
      exceeded.removeIf(
          budget -> least.getOrDefault(budget.cost, 0.0) <= bound.applyAsDouble(budget));
      if (PRINTS) {
        System.out.println(workload + " " + cluster.leaders() + " " + sample);
      }
    }
    assertEquals(List.of(), exceeded, () -> "the lowest counts per " + workload + " were " + least);
  }

  private static Map<Cost, Double> sample(TargetCluster cluster, Store store, Plan plan)
      throws Exception {
    var left = new AtomicInteger(OPERATIONS);
    var seeds = new AtomicInteger((int) plan.seed() * CLIENTS);
    var committed = new AtomicInteger();
    long start = System.nanoTime();
    ResourceUsage before = ResourceUsage.of(cluster);
    new WorkerThreads(
            CLIENTS,
            () -> {
              var ops = new Ops(plan, RECORDS, ZIPF, seeds.getAndIncrement());
              while (left.getAndDecrement() > 0) {
                committed.addAndGet(
                    store.run(ops.next()).ending() == Store.Ending.COMMITTED ? 1 : 0);
              }
            })
        .await();
    Costs costs = Costs.between(before, ResourceUsage.of(cluster), committed.get());
    double secondsEach = (System.nanoTime() - start) / 1e9 / OPERATIONS;
    Map<Cost, Double> counts = new EnumMap<>(Cost.class);
    for (Budget budget : BUDGETS) {
      costs
          .get(budget.cost)
          .ifPresent(
              count ->
                  counts.put(
                      budget.cost,
                      Math.round(1e3 * (count - budget.perSecond * secondsEach)) / 1e3));
    }
    return counts;
  }
}
