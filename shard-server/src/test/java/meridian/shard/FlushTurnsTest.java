package meridian.shard;

import static meridian.shard.TransferFixture.A;
import static meridian.shard.TransferFixture.B;
import static meridian.shard.TransferFixture.C;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import meridian.model.NodeId;
import org.junit.jupiter.api.Test;

/// Tests that the replicas of a shard take turns with their periodic flushes.
class FlushTurnsTest {
  private static final long PERIOD_MICROS = 900_000;
  private static final long STEP_MICROS = 100_000;

  private final TransferFixture fixture =
      new TransferFixture(Tuning.builder().flushMicros(PERIOD_MICROS).build());

  @Test
  void eachReplicaFlushesOncePerPeriodAndAlone() {
    fixture.run(1_000_000, A, B, C);
    flushersDuring(2 * PERIOD_MICROS);

    List<List<NodeId>> turns = flushersDuring(3 * PERIOD_MICROS);

    for (NodeId node : List.of(A, B, C)) {
      assertEquals(3, Collections.frequency(turns, List.of(node)), turns::toString);
    }
  }

  /// Writes steadily, and returns the replicas that flushed in each step.
  private List<List<NodeId>> flushersDuring(long micros) {
    List<List<NodeId>> turns = new ArrayList<>();
    for (long passed = 0; passed < micros; passed += STEP_MICROS) {
      fixture.machines.values().forEach(machine -> machine.isStuck = true);
      long end = fixture.micros + STEP_MICROS;
      fixture.write(A, "key", 1, A, B, C);
      fixture.run(end - fixture.micros, A, B, C);
      List<NodeId> flushers =
          Stream.of(A, B, C).filter(id -> !fixture.machines.get(id).flushes.isEmpty()).toList();
      flushers.forEach(fixture::endFlush);
      turns.add(flushers);
    }
    return turns;
  }
}
