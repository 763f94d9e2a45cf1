package meridian.shard;

import static meridian.shard.TransferBench.A;
import static meridian.shard.TransferBench.B;
import static meridian.shard.TransferBench.C;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import meridian.commit.CoordinatorMessage;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.Value;
import meridian.model.Write;
import org.junit.jupiter.api.Test;

/// What waits for the state store is bounded, however slow that is (rule M7).
class WriteBufferTest {
  private static final long MIB = 1 << 20;
  private static final Value LARGE = Value.wrap(new byte[(int) MIB]);

  private final TransferBench bench = new TransferBench();

  WriteBufferTest() {
    bench.run(1_000_000, A, B, C);
    assertTrue(bench.leads(A));
  }

  @Test
  void aLeaderWhoseFlushesDoNotEndTakesOnlyDeletionsUntilTheyDo() {
    bench.machines.get(A).isStuck = true;
    write(70);
    assertEquals(64, buffered(A) / MIB);
    assertEquals(6, refusals());

    bench.delete(A, "k0", A, B, C);
    assertEquals(6, refusals());

    bench.machines.get(A).isStuck = false;
    bench.run(200_000, A, B, C);
    write(1);
    assertEquals(6, refusals());
  }

  @Test
  void aFollowerWhoseFlushesDoNotEndFallsBehindAndCatchesUpLater() {
    bench.machines.get(C).isStuck = true;
    write(135);
    assertEquals(0, refusals());
    assertEquals(129, buffered(C) / MIB, "128, and what it had accepted by then");
    assertTrue(bench.leads(A));

    bench.machines.get(C).isStuck = false;
    bench.catchUp(A);
  }

  private void write(int times) {
    for (int i = 0; i < times; i++) {
      bench.write(A, new Write.Put(Key.utf8("k" + i), LARGE), A, B, C);
      bench.run(50_000, A, B, C);
    }
  }

  private long buffered(NodeId node) {
    return bench.machines.get(node).replica().bufferedBytes();
  }

  private long refusals() {
    return bench.delivered.stream()
        .filter(letter -> letter.message() instanceof CoordinatorMessage.Busy)
        .count();
  }
}
