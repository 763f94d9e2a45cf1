package meridian.simulate.fixed;

import static meridian.simulate.fixed.ThreeRegions.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import meridian.model.Key;
import meridian.node.ClockBound;
import meridian.shard.Tuning;
import meridian.txn.CallbackResult;
import meridian.txn.Entry;
import meridian.txn.TxnEnd;
import meridian.txn.TxnOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Counts what 64 clients in two regions spend on transactions that each increment two of ten keys.
@Tag("slow")
class HotKeysTest {
  private final ThreeRegions cluster = new ThreeRegions(2, Tuning.DEFAULT, ClockBound.NONE, true);
  private final Random random = new Random(1);
  private long commits;
  private long attempts;
  private long slowestMicros;
  private int running;
  private boolean isOver;

  @Test
  void aRetryWaitsInLine() {
    run(false);
    assertTrue(attempts <= 2 * commits, this::figures);
  }

  @Test
  void aReadForUpdateNeedsNoRetry() {
    run(true);
    assertTrue(attempts <= 1.05 * commits, this::figures);
  }

  private void run(boolean locks) {
    IntStream.range(0, 64).forEach(client -> increment(client % 2, locks));
    cluster.run(20 * SECONDS);
    isOver = true;

    assertTrue(commits >= 20 * 8, this::figures);
    cluster.run(15 * SECONDS);
    assertEquals(0, running);
    assertTrue(slowestMicros < 15 * SECONDS, this::figures);
    assertEquals(2 * commits, cluster.sum());
  }

  private void increment(int place, boolean locks) {
    List<Key> keys =
        random
            .ints(0, 10)
            .distinct()
            .limit(2)
            .mapToObj(n -> Key.utf8((n % 2 == 0 ? "a" : "z") + n))
            .toList();
    long began = cluster.world.nowMicros();
    running++;
    cluster.transact(
        place,
        TxnOptions.within(60 * SECONDS),
        tx -> {
          Consumer<CallbackResult<List<Optional<Entry>>>> write =
              _ -> {
                keys.forEach(key -> tx.add(key, 1, _ -> {}));
                tx.commit();
              };
          if (locks) {
            tx.getAllForUpdate(keys, write);
          } else {
            tx.getAll(keys, write);
          }
        },
        result -> {
          assertInstanceOf(TxnEnd.Committed.class, result.end());
          running--;
          commits++;
          attempts += result.attempts();
          slowestMicros = Math.max(slowestMicros, cluster.world.nowMicros() - began);
          if (!isOver) {
            increment(place, locks);
          }
        });
  }

  private String figures() {
    return "%d commits, %d attempts, slowest %d ms"
        .formatted(commits, attempts, slowestMicros / 1_000);
  }
}
