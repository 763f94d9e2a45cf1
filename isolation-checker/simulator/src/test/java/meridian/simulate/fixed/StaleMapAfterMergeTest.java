package meridian.simulate.fixed;

import static meridian.simulate.fixed.ThreeRegions.A;
import static meridian.simulate.fixed.ThreeRegions.LAYOUT;
import static meridian.simulate.fixed.ThreeRegions.SECONDS;
import static meridian.simulate.fixed.ThreeRegions.SERVERS;
import static meridian.simulate.fixed.ThreeRegions.Z;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import meridian.model.Migrations;
import meridian.model.ShardMap;
import meridian.model.Value;
import meridian.node.ClockBound;
import meridian.node.Input;
import meridian.shard.Tuning;
import meridian.txn.TxnEnd;
import meridian.txn.TxnOptions;
import org.junit.jupiter.api.Test;

/// A coordinator that has missed a merge divides a transaction between the source and the target.
/// The target votes YES, and the source may not vote NO (rules H7, H8).
class StaleMapAfterMergeTest {
  private final ThreeRegions cluster = new ThreeRegions(1, Tuning.DEFAULT, ClockBound.NONE);

  @Test
  void theTransactionDoesNotWaitForTheOrphanTimeout() {
    ShardMap map = LAYOUT.map();
    var merge =
        new Migrations.Plan(map.owner(A).id(), map.owner(Z).id(), map.owner(A).range(), List.of());
    var planned = new Input.Mapped(map.planning(merge), SERVERS);
    SERVERS.forEach(server -> cluster.world.machine(server).arrive(planned));
    cluster.run(3 * SECONDS);

    long startMicros = cluster.world.nowMicros();
    List<Long> latencies = new ArrayList<>();
    cluster.transact(
        0,
        TxnOptions.within(5 * SECONDS),
        attempt -> {
          attempt.put(A, Value.number(1));
          attempt.put(Z, Value.number(1));
          attempt.commit();
        },
        result -> {
          assertInstanceOf(TxnEnd.Committed.class, result.end());
          assertEquals(2, result.attempts(), "the first attempt uses the outdated map");
          latencies.add(cluster.world.nowMicros() - startMicros);
        });
    cluster.run(5 * SECONDS);
    System.out.println("microseconds until the commit: " + latencies);
    assertTrue(latencies.getFirst() < 3 * SECONDS / 2, latencies::toString);
  }
}
