package meridian.storage.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.storage.Samples;
import meridian.storage.SnapshotRow;
import meridian.storage.StateFlush;
import meridian.storage.StateStore;
import meridian.storage.StateStoreContract;
import meridian.storage.Version;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.memory.MemoryDisk;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShardSizeScannerTest {
  private static final ShardId SHARD = new ShardId(1);
  private static final int KEYS = 2_500;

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
    assertEquals(all, stored.live(SHARD, KeyRange.ALL, () -> true).bytes());
  }

  /// The first quarter of the keys is deleted, and the second has three versions of each.
  @ParameterizedTest
  @CsvSource({"400000, 20", "20000, 1000", "400, 100000"})
  @Tag("slow")
  void aLargeShardIsEstimatedFromAFewMegabytes(int keys, int valueBytes) {
    var disk = new MemoryDisk(new WireRecordFormat());
    disk.configure(TableOptions.DEFAULT, () -> false);
    var store = disk.openState();
    Optional<Value> value = Optional.of(Value.wrap(new byte[valueBytes]));
    flush(store, 1, IntStream.range(0, keys), value);
    flush(store, 2, IntStream.range(0, keys / 4), Optional.empty());
    flush(store, 3, IntStream.range(keys / 4, keys / 2), value);
    flush(store, 4, IntStream.range(keys / 4, keys / 2), value);
    var scanner = new ShardSizeScanner(store);
    var samples = new AtomicInteger();

    LiveSizeCounter live = scanner.live(SHARD, KeyRange.ALL, () -> samples.incrementAndGet() > 0);

    double rowBytes = Row.of(key(0), new Version(Timestamp.ZERO, 1, value)).sizeBytes();
    assertEquals(0.75, live.bytes() / rowBytes / keys, 0.03);
    assertTrue(live.middle().orElseThrow().compareTo(key(keys * 60 / 100)) > 0);
    assertTrue(live.middle().orElseThrow().compareTo(key(keys * 65 / 100)) < 0);
    assertTrue(samples.get() > 32 && samples.get() <= 129, samples + " samples");
    KeyRange third = KeyRange.of(key(keys / 4), key(keys / 4 * 3));
    assertEquals(0.5, scanner.live(SHARD, third, () -> true).bytes() / rowBytes / keys, 0.03);
    assertEquals(0, scanner.live(SHARD, KeyRange.ALL, () -> false).bytes());
  }

  private static Key key(int number) {
    return Key.utf8("k%07d".formatted(number));
  }

  private static void flush(StateStore store, long slot, IntStream keys, Optional<Value> value) {
    List<Version> versions = List.of(new Version(new Timestamp(slot), slot, value));
    List<SnapshotRow> rows = keys.mapToObj(i -> new SnapshotRow(key(i), versions)).toList();
    store.flush(new StateFlush(SHARD, rows, List.of(), List.of(), Samples.tables(slot, 0)));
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
