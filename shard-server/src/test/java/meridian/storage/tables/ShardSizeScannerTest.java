package meridian.storage.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.Value;
import meridian.storage.StateStoreContract;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.memory.MemoryDisk;
import org.junit.jupiter.api.Test;

class ShardSizeScannerTest {
  private static final ShardId SHARD = new ShardId(1);
  private static final int KEYS = 2_500;

  /// Uses more keys than one scan step visits.
  @Test
  void countsWhatLiesInOneShard() {
    var store = new MemoryDisk(new WireRecordFormat()).openState();
    ShardSizeScanner stored = new ShardSizeScanner(store);
    assertEquals(0, stored.of(SHARD));
    Value value = Value.wrap(new byte[1_000]);
    for (int i = 0; i < KEYS; i++) {
      StateStoreContract.flush(store, i + 1, 0, Key.tuple("order", i), Optional.of(value));
    }
    long all = stored.of(SHARD);
    assertTrue(all > KEYS * 1_000 && all < KEYS * 1_100, all + " bytes");
    assertEquals(0, stored.of(new ShardId(2)));
    var looks = new AtomicInteger(1);
    long some = stored.live(SHARD, KeyRange.ALL, () -> looks.getAndDecrement() > 0).bytes();
    assertTrue(some > 0 && some < all, some + " bytes");
  }

  @Test
  void findsTheMiddleOfWhatLivesInARange() {
    var store = new MemoryDisk(new WireRecordFormat()).openState();
    for (int i = 0; i < 1_200; i++) {
      StateStoreContract.flush(
          store,
          i + 1,
          0,
          Key.tuple(i % 1_000),
          i < 1_000 ? Optional.of(Value.wrap(new byte[1_000])) : Optional.empty());
    }
    LiveSizeCounter live =
        new ShardSizeScanner(store).live(SHARD, KeyRange.of(Key.EMPTY, Key.tuple(800)), () -> true);
    assertEquals(615_000, (double) live.bytes(), 15_000);
    assertEquals(500, ((Long) live.middle().orElseThrow().toTuple().getFirst()).doubleValue(), 5);
    assertEquals(
        Optional.empty(),
        new ShardSizeScanner(store)
            .live(SHARD, KeyRange.point(Key.tuple(300)), () -> true)
            .middle());
  }
}
