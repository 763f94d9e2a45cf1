package meridian.bench.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.bench.AccessOptions;
import meridian.bench.load.Op;
import meridian.bench.load.Ops;
import meridian.bench.load.Plan;
import meridian.bench.load.Records;
import meridian.bench.load.Rows;
import meridian.bench.load.Store;
import meridian.bench.load.Workload;
import meridian.bench.load.Zipf;
import meridian.client.Options;
import meridian.paxos.FastPathSettings;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that the program and transaction variants of a workload have the same effects, so that
/// comparing them is fair.
@Tag("slow")
final class ProgramOperationsTest {
  private static final int OPERATIONS = 40;
  private static final Records RECORDS = new Records(100, Records.NUMBER_DIGITS);

  @TempDir private Path folder;

  @Test
  void programsDoWhatTransactionsDo() throws Exception {
    try (InProcessCluster cluster =
            InProcessCluster.start(
                new ClusterSize(1, 3), FastPathSettings.OFF, Optional.empty(), folder);
        MeridianStore store = MeridianStore.connect(cluster.endpoints(), Options.defaults())) {
      for (Workload workload : List.of(Workload.HOT, Workload.TPCC)) {
        Plan plan = new Plan(workload, 1, 0, 1, 1);
        Rows rows = workload == Workload.TPCC ? plan.warehouses() : RECORDS;
        Map<String, String> before = run(store, AccessOptions.Mode.INTERACTIVE, plan, rows, 0);
        Map<String, String> done =
            run(store, AccessOptions.Mode.INTERACTIVE, plan, rows, OPERATIONS);
        assertNotEquals(before, done);
        assertEquals(done, run(store, AccessOptions.Mode.PROGRAMS, plan, rows, OPERATIONS));
      }
    }
  }

  /// Runs the first `count` operations of a plan.
  ///
  /// @return the resulting values of all keys that any of the tested operations writes
  private static Map<String, String> run(
      MeridianStore store, AccessOptions.Mode mode, Plan plan, Rows rows, int count)
      throws InterruptedException {
    store.fill(rows);
    Map<String, String> held = new TreeMap<>();
    Ops ops = new Ops(plan, RECORDS, new Zipf(RECORDS.loaded()), 1);
    List<Op> all = Stream.generate(ops::next).limit(OPERATIONS).toList();
    for (Op op : all.subList(0, count)) {
      Store.Done done = store.in(AccessOptions.DEFAULT.in(mode)).run(op);
      assertEquals(Store.Ending.COMMITTED, done.ending());
    }
    for (Op op : all) {
      // Programs write numbers without leading zeros.
      store.read(written(op)).forEach((key, value) -> held.put(key, value.replaceFirst("^0+", "")));
    }
    return held;
  }

  private static List<String> written(Op op) {
    return switch (op) {
      case Op.Transfer transfer -> List.of(transfer.from(), transfer.to());
      case Op.Payment payment ->
          List.of(payment.warehouse(), payment.district(), payment.customer());
      case Op.Order order ->
          Stream.concat(
                  Stream.of(order.next(), order.order()),
                  order.lines().stream().map(Op.Line::stock))
              .toList();
      default -> throw new IllegalArgumentException("not tested here: " + op);
    };
  }
}
