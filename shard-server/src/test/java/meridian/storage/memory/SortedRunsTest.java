package meridian.storage.memory;

import static meridian.storage.memory.BlockSamples.SHARD;
import static meridian.storage.memory.BlockSamples.row;
import static meridian.storage.memory.BlockSamples.version;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.storage.CorruptRecord;
import meridian.storage.LogStore;
import meridian.storage.ShardMetadata;
import meridian.storage.SnapshotRow;
import meridian.storage.StateFlush;
import meridian.storage.StateModel;
import meridian.storage.StateStore;
import meridian.storage.Version;
import meridian.storage.cells.CellNames;
import meridian.storage.cells.CellStateStore;
import meridian.storage.cells.Cells;
import meridian.storage.cells.RunPolicy;
import meridian.storage.lmdb.WireRecordFormat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Compares a store that has sorted runs with a map of all versions (rules M21, M22).
class SortedRunsTest {
  private static final int STEPS = 80;

  private final MemoryDisk disk = new MemoryDisk(new WireRecordFormat());
  private final NavigableMap<Key, NavigableMap<Timestamp, Version>> model = new TreeMap<>();
  private final Random random = new Random();
  private final List<Key> keys = new ArrayList<>();
  private StateStore store = open(RunPolicy.TINY);
  private long slot = 1;
  private long horizon;

  @Test
  void readsAgreeWithTheModel() {
    for (long seed : LongStream.rangeClosed(1, Integer.getInteger("runs.seeds", 4)).toArray()) {
      assertDoesNotThrow(() -> new SortedRunsTest().run(seed, false), "seed " + seed);
      assertDoesNotThrow(() -> new SortedRunsTest().run(seed, true), "alternating, seed " + seed);
    }
  }

  /// The feature is enabled after a few flushes, as in an upgrade.
  ///
  /// @param alternates whether some later flushes add no runs, as while scans outnumber writes, and
  ///   some delete a range of keys, as after a split
  private void run(long seed, boolean alternates) {
    random.setSeed(seed);
    // With slow merging, runs pile up and absorb each other.
    RunPolicy policy = seed % 2 == 0 ? RunPolicy.TINY : new RunPolicy(1, 0, 600, 1, 150, 1, 64);
    for (int i = 0; i < 60; i++) {
      keys.add(Key.utf8("k".repeat(i % 30 == 0 ? 239 : 1) + i));
    }
    // The empty key, the key with the longest name, and one that continues in a deeper layer.
    Stream.of(0, 240, 241).forEach(zeros -> keys.add(Key.wrap(new byte[zeros])));
    int stepsWithRuns = 0;
    for (int step = 0; step < STEPS; step++) {
      store = step % 7 == 0 ? open(policy) : store;
      horizon = Math.min(slot, horizon + (seed % 3 == 0 ? 0 : random.nextInt(20)));
      boolean usesRuns = step >= 5 && (!alternates || random.nextBoolean());
      if (alternates && random.nextInt(10) == 0) {
        flush(deletionsFrom(key()), usesRuns);
      } else {
        flush(random.nextInt(6) == 0 ? olderVersion() : newVersions(), usesRuns);
      }
      assertTrue(step >= 5 || !disk.hasRuns());
      stepsWithRuns += disk.hasRuns() ? 1 : 0;
      compare();
    }
    assertTrue(stepsWithRuns > STEPS / (alternates ? 4 : 2), stepsWithRuns + " steps had runs");
    MemoryDisk erased = disk.copy();
    for (StateStore copy = erased.openState(); copy.tables(SHARD).isPresent(); ) {
      copy.flush(StateFlush.erasure(SHARD));
    }
    assertEquals(0, erased.state().names().size());
    long liveBytes = liveBytes();
    store = open(RunPolicy.DEFAULT);
    flush(List.of(), true);
    flush(List.of(), true);
    assertFalse(disk.hasRuns(), "idle flushes merge all runs");
    compare();
    assertEquals(liveBytes, liveBytes());
  }

  @Tag("slow")
  @Test
  void noFlippedBitYieldsAStaleValue() {
    List<SnapshotRow> newest = writeRun();
    int repairs = 0;
    for (byte[] name : disk.state().names((name, _) -> CellNames.isOfRuns(name))) {
      byte[] content = disk.state().content(name);
      for (int bit = 0; bit < disk.state().bitsOf(name); bit++) {
        // Every set bit, since only losing those can mislead a filter, and a sample of the others.
        if ((content[bit / 8] & (1 << (bit % 8))) != 0 || bit % 17 == 0) {
          MemoryDisk damaged = disk.copy();
          damaged.state().flip(name, bit);
          damaged.setRunPolicy(RunPolicy.DEFAULT);
          repairs += readAndRepair(damaged.openState(), newest, bit % 3);
        }
      }
    }
    assertTrue(repairs > 0);
  }

  /// @param variant 0 merges the run first, 1 repairs with rows, and 2 with substitutes
  private int readAndRepair(StateStore damaged, List<SnapshotRow> newest, int variant) {
    if (variant == 0) {
      damaged.flush(BlockSamples.flush(List.of(), List.of(), tables()));
    }
    int repairs = 0;
    for (SnapshotRow row : newest) {
      Optional<Version> read;
      try {
        read = damaged.version(SHARD, row.key(), Timestamp.MAX);
      } catch (CorruptRecord found) {
        assertEquals(Optional.of(row.key()), found.key());
        damaged.flush(
            variant == 2
                ? new StateFlush(
                    SHARD, List.of(), List.of(), List.of(), tables(), List.of(), List.of(row))
                : new StateFlush(
                    SHARD,
                    List.of(row),
                    List.of(),
                    List.of(),
                    tables(),
                    List.of(row.key()),
                    List.of()));
        repairs++;
        read = damaged.version(SHARD, row.key(), Timestamp.MAX);
      }
      assertEquals(row.versions(), read.stream().toList());
    }
    return repairs;
  }

  @Test
  void aFlippedBitInANameHidesNoRun() {
    List<SnapshotRow> newest = writeRun();
    for (byte[] name : disk.state().names((name, _) -> CellNames.isOfRuns(name))) {
      for (int bit = 0; bit < name.length * Byte.SIZE; bit++) {
        MemoryDisk damaged = disk.copy();
        damaged.state().flipName(name, bit);
        assertEquals(0, readAndRepair(damaged.openState(), newest, bit % 2));
      }
    }
  }

  @Test
  void aDeletionSucceedsWithoutSpaceForAMerge() {
    Key key = writeRun().getFirst().key();
    Cells cells = disk.state().new Handle(true);
    var updates = new AtomicInteger();
    InvocationHandler fullOnce =
        (_, method, arguments) -> {
          if (method.getName().equals("update") && updates.getAndIncrement() == 0) {
            throw new LogStore.NoSpace("full");
          }
          return method.invoke(cells, arguments);
        };
    Class<?>[] types = {Cells.class};
    store =
        new CellStateStore(
            (Cells) Proxy.newProxyInstance(Cells.class.getClassLoader(), types, fullOnce),
            new WireRecordFormat());
    var deletion = new Version(version(++slot).ts(), slot, Optional.empty());
    flush(List.of(new SnapshotRow(key, List.of(deletion))), true);
    assertEquals(Optional.of(deletion), store.version(SHARD, key, Timestamp.MAX));
    assertTrue(disk.hasRuns());
  }

  @Test
  void denseRowsGoToTheBase() {
    store = open(RunPolicy.DEFAULT);
    flush(List.of(), true);
    flush(everyNthKey(1), true);
    flush(everyNthKey(2), true);
    assertFalse(disk.hasRuns());
    flush(everyNthKey(10), true);
    assertTrue(disk.hasRuns());
  }

  private List<SnapshotRow> everyNthKey(int step) {
    slot++;
    return IntStream.iterate(1_000, i -> i < 2_000, i -> i + step)
        .mapToObj(i -> row(Key.utf8("k" + i), slot, slot))
        .toList();
  }

  private List<SnapshotRow> writeRun() {
    flush(everyNthKey(400), false);
    List<SnapshotRow> newest = everyNthKey(400);
    flush(newest, true);
    assertTrue(disk.hasRuns());
    return newest;
  }

  private StateStore open(RunPolicy policy) {
    disk.setRunPolicy(policy);
    return disk.openState();
  }

  private Key key() {
    return keys.get(random.nextInt(keys.size()));
  }

  private List<SnapshotRow> newVersions() {
    Map<Key, List<Version>> written = new TreeMap<>();
    for (int i = random.nextInt(24); i > 0; i--) {
      byte[] bytes = new byte[random.nextInt(random.nextInt(20) == 0 ? 5_000 : 60)];
      random.nextBytes(bytes);
      Optional<Value> value = Optional.of(Value.wrap(bytes)).filter(_ -> random.nextInt(8) > 0);
      written
          .computeIfAbsent(key(), _ -> new ArrayList<>())
          .addFirst(new Version(version(++slot).ts(), slot, value));
    }
    return written.entrySet().stream().map(e -> new SnapshotRow(e.getKey(), e.getValue())).toList();
  }

  private List<SnapshotRow> deletionsFrom(Key first) {
    var deletion = new Version(version(++slot).ts(), slot, Optional.empty());
    return model.tailMap(first).keySet().stream()
        .map(key -> new SnapshotRow(key, List.of(deletion)))
        .toList();
  }

  /// Returns a version between stored ones, as after a state transfer.
  private List<SnapshotRow> olderVersion() {
    long older = random.nextLong(horizon, ++slot) + 1;
    return List.of(row(key(), older, older));
  }

  private ShardMetadata tables() {
    return ShardMetadata.builder()
        .slot(slot)
        .ctsMax(version(slot).ts())
        .horizonSlot(horizon)
        .build();
  }

  private void flush(List<SnapshotRow> rows, boolean usesRuns) {
    StateFlush flush = BlockSamples.flush(rows, List.of(), tables());
    store.flush(usesRuns ? flush.inRuns() : flush);
    for (SnapshotRow row : rows) {
      row.versions()
          .forEach(
              one ->
                  model
                      .computeIfAbsent(row.key(), _ -> new TreeMap<>())
                      .putIfAbsent(one.ts(), one));
    }
  }

  private void compare() {
    List<SnapshotRow> all =
        live(
            model.entrySet().stream()
                .map(
                    e ->
                        new SnapshotRow(
                            e.getKey(), List.copyOf(e.getValue().descendingMap().values())))
                .toList());
    assertEquals(all, live(BlockSamples.rows(store)));
    assertEquals(all.reversed(), live(store.rows(SHARD, KeyRange.ALL, true, keys.size())));
    assertEquals(all, live(store.piece(SHARD, KeyRange.ALL, Timestamp.MAX, Long.MAX_VALUE).rows()));
    for (int i = 0; i < 4; i++) {
      Key key = key();
      var at = new Timestamp(5 * random.nextLong(2 * horizon + 1, 2 * slot + 3));
      List<SnapshotRow> own = all.stream().filter(row -> row.key().equals(key)).toList();
      assertEquals(own, live(List.of(store.intactVersions(SHARD, key, Long.MAX_VALUE))));
      assertEquals(
          valuesAt(own, at),
          store.version(SHARD, key, at).flatMap(Version::value).stream().toList());
      assertEquals(
          Optional.ofNullable(model.get(key))
              .map(versions -> versions.ceilingEntry(at))
              .map(Map.Entry::getValue),
          store.oldestSince(SHARD, key, at));
      KeyRange range = i < 2 ? KeyRange.from(key) : KeyRange.of(Key.EMPTY, key);
      List<Value> expected =
          valuesAt(all.stream().filter(row -> range.contains(row.key())).toList(), at);
      boolean reverse = i % 2 == 0;
      assertEquals(
          reverse ? expected.reversed() : expected,
          valuesAt(store.page(SHARD, range, reverse, at, keys.size(), Long.MAX_VALUE).rows(), at));
    }
  }

  private static List<Value> valuesAt(List<SnapshotRow> rows, Timestamp at) {
    return rows.stream()
        .flatMap(row -> row.versions().stream().filter(one -> !one.ts().isAfter(at)).limit(1))
        .flatMap(one -> one.value().stream())
        .toList();
  }

  private List<SnapshotRow> live(List<SnapshotRow> rows) {
    return rows.stream()
        .map(row -> StateModel.collected(row, horizon))
        .filter(row -> !row.versions().isEmpty())
        .toList();
  }

  private long liveBytes() {
    return ((CellStateStore) store).storedBytes().live(SHARD, KeyRange.ALL, () -> true).bytes();
  }
}
