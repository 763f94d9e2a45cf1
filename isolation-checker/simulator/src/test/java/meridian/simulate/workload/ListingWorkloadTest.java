package meridian.simulate.workload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import meridian.node.ClockBound;
import meridian.shard.Tuning;
import meridian.simulate.fixed.ThreeRegions;
import meridian.simulate.kernel.SeededRandom;
import meridian.txn.TxnEnd;
import meridian.txn.TxnOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ListingWorkloadTest {
  private static final int ROUNDS = 300;

  private final ThreeRegions cluster = new ThreeRegions(2, Tuning.DEFAULT, ClockBound.NONE);
  private int commits;

  @Test
  void countsAndListingsAgreeWithScans() {
    var workload = new ListingWorkload();
    var chance = new SeededRandom(1);
    for (int round = 0; round < ROUNDS; round++) {
      Workload.Script script = workload.next(chance);
      cluster.transact(
          round % 2,
          TxnOptions.within(5 * ThreeRegions.SECONDS),
          attempt -> script.run(new RecordingTransaction(attempt)),
          result -> {
            if (result.end() instanceof TxnEnd.Committed) {
              script.committed();
              commits++;
            }
          });
      cluster.run(ThreeRegions.SECONDS / 5);
    }
    assertEquals(Optional.empty(), workload.violation());
    assertTrue(commits > ROUNDS * 3 / 4, commits + " commits");
  }
}
