package meridian.storage.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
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
import meridian.txn.RangeSizes;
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

  @Test
  @Tag("slow")
  void theIndexesEstimateTheSizesWithinARange() {
    var disk = new MemoryDisk(new WireRecordFormat());
    disk.configure(TableOptions.DEFAULT, () -> false);
    var store = disk.openState();
    Optional<Value> value = Optional.of(Value.wrap(new byte[200]));
    flush(store, 1, IntStream.range(0, 30_000), value);
    flush(store, 2, IntStream.range(30_000, 40_000), value);
    double rowBytes = Row.of(key(0), new Version(Timestamp.ZERO, 1, value)).sizeBytes();
    KeyRange range = KeyRange.of(key(15_000), key(35_000));

    RangeSizes sizes = store.sizes(SHARD, range);

    assertEquals(20_000, sizes.bytes() / rowBytes, 600);
    assertTrue(sizes.pieces().size() > 16 && sizes.pieces().size() < 100);
    assertTrue(sizes.pieces().stream().allMatch(piece -> range.contains(piece.from())));
    assertTrue(
        KeyRange.of(key(24_000), key(26_500)).contains(sizes.inPieces(2).pieces().get(1).from()));
    assertEquals(0, store.sizes(SHARD, KeyRange.from(key(50_000))).bytes());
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

  /// The history is three times as large as the live keys.
  @ParameterizedTest
  @CsvSource({"100, 1", "7777, 1", "19999, 1", "12345, 3"})
  @Tag("slow")
  void aLongHistoryOfOneKeyIsNotLive(int hot, int flushes) {
    var disk = new MemoryDisk(new WireRecordFormat());
    disk.configure(TableOptions.DEFAULT, () -> false);
    var store = disk.openState();
    Optional<Value> value = Optional.of(Value.wrap(new byte[500]));
    int keys = 20_000;
    int versions = 3 * keys / flushes;
    flush(store, 1, IntStream.range(0, keys), value);
    for (long slot = 1L + versions; slot <= 1 + (long) flushes * versions; slot += versions) {
      List<Version> history =
          LongStream.iterate(slot, at -> at - 1)
              .limit(versions)
              .mapToObj(at -> new Version(new Timestamp(at), at, value))
              .toList();
      List<SnapshotRow> rows = new ArrayList<>();
      // With several flushes, the hot key's block begins far before it.
      if (flushes > 1) {
        rows.add(new SnapshotRow(key(3_000), history.subList(0, 1)));
      }
      rows.add(new SnapshotRow(key(hot), history));
      store.flush(new StateFlush(SHARD, rows, List.of(), List.of(), Samples.tables(slot, 0)));
    }

    var scanner = new ShardSizeScanner(store);
    LiveSizeCounter live = scanner.live(SHARD, KeyRange.ALL, () -> true);

    double rowBytes = Row.of(key(0), new Version(Timestamp.ZERO, 1, value)).sizeBytes();
    assertEquals(1, live.bytes() / rowBytes / keys, 0.05);
    assertTrue(live.middle().orElseThrow().compareTo(key(keys * 45 / 100)) > 0);
    assertTrue(live.middle().orElseThrow().compareTo(key(keys * 55 / 100)) < 0);
    Key half = key(keys / 2);
    for (KeyRange part : List.of(KeyRange.of(Key.EMPTY, half), KeyRange.from(half))) {
      assertEquals(0.5, scanner.live(SHARD, part, () -> true).bytes() / rowBytes / keys, 0.03);
    }
  }

  /// Every thousandth key has a history, the keys are long, and the last tenth has large values.
  @Test
  @Tag("slow")
  void skewedSizesAndHistoriesInOneTableAreEstimated() {
    var disk = new MemoryDisk(new WireRecordFormat());
    disk.configure(TableOptions.DEFAULT, () -> false);
    var store = disk.openState();
    List<SnapshotRow> rows = new ArrayList<>();
    for (int i = 0; i < 50_000; i++) {
      Optional<Value> value = Optional.of(Value.wrap(new byte[i < 45_000 ? 10 : 2_000]));
      rows.add(
          new SnapshotRow(
              Key.utf8(key(i).toUtf8() + "x".repeat(200)),
              LongStream.iterate(i % 1_000 == 500 ? 500 : 1, at -> at > 0, at -> at - 1)
                  .mapToObj(at -> new Version(new Timestamp(at), at, value))
                  .toList()));
    }
    store.flush(new StateFlush(SHARD, rows, List.of(), List.of(), Samples.tables(500, 0)));

    LiveSizeCounter live = new ShardSizeScanner(store).live(SHARD, KeyRange.ALL, () -> true);

    Key middle = live.middle().orElseThrow();
    ToDoubleFunction<SnapshotRow> size =
        row -> Row.of(row.key(), row.versions().getFirst()).sizeBytes();
    double bytes = rows.stream().mapToDouble(size).sum();
    assertEquals(1, live.bytes() / bytes, 0.05);
    assertEquals(
        0.5,
        rows.stream().filter(row -> row.key().compareTo(middle) < 0).mapToDouble(size).sum()
            / bytes,
        0.05);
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
