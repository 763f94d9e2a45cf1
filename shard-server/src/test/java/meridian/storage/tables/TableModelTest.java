package meridian.storage.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.entry.Command;
import meridian.entry.Parcel;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.storage.CorruptRecord;
import meridian.storage.LogStore;
import meridian.storage.RowPosition;
import meridian.storage.RowSpan;
import meridian.storage.Samples;
import meridian.storage.ShardMetadata;
import meridian.storage.SnapshotRow;
import meridian.storage.StateExtent;
import meridian.storage.StateFlush;
import meridian.storage.Version;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.memory.MemoryDisk;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Compares the store with a model while flushes, replacements, merges, compactions and restarts
/// interleave (rules M5, M29).
class TableModelTest {
  private static final ShardId SHARD = Samples.shard(1);
  private static final int KEYS = 40;

  private final MemoryDisk disk = new MemoryDisk(new WireRecordFormat());
  private final NavigableMap<RowPosition, Version> model = new TreeMap<>();
  private TableStore store = disk.openState();
  private long slot;
  private long horizon;

  @Test
  void readsAgreeWithTheModel() {
    for (long seed = 1; seed <= 6; seed++) {
      new TableModelTest().run(seed, 80);
    }
  }

  @Test
  @Tag("slow")
  void readsAgreeWithTheModelWithFurtherSeeds() {
    for (long seed = 7; seed <= 40; seed++) {
      new TableModelTest().run(seed, 200);
    }
  }

  @Test
  void aChunkDoesNotBringBackWhatACollectedDeletionHid() {
    Key key = key(1);
    var deletion = new Version(new Timestamp(20), 2, Optional.empty());
    var value = new Version(new Timestamp(10), 1, Optional.of(Value.EMPTY));
    RowPosition between = new RowPosition(key, deletion.ts()).next();
    slot = horizon = 2;

    store.flush(
        flush(new TreeMap<>(Map.of(key, List.of(deletion))))
            .replacing(new StateExtent.Versions(new RowSpan(RowPosition.START, between))));
    assertEquals(Optional.empty(), store.version(SHARD, key, Timestamp.MAX));
    store.flush(
        flush(new TreeMap<>(Map.of(key, List.of(value))))
            .replacing(new StateExtent.Versions(new RowSpan(between, RowPosition.END))));

    assertEquals(Optional.empty(), store.version(SHARD, key, Timestamp.MAX));
  }

  /// The table whose span includes the collected deletion is unreadable only during the flush.
  @Test
  void aReadErrorDoesNotBringBackWhatACollectedDeletionHid() {
    Key key = key(1);
    var deletion = new Version(new Timestamp(20), 2, Optional.empty());
    var value = List.of(new Version(new Timestamp(10), 1, Optional.of(Value.EMPTY)));
    RowPosition between = new RowPosition(key, deletion.ts()).next();
    slot = horizon = 2;
    store.flush(flush(new TreeMap<>(Map.of(Key.utf8("a"), value, Key.utf8("z"), value))));

    disk.failNextReads(5);
    var rest = new RowSpan(between, RowPosition.before(key.next()));
    store.flush(flush(new TreeMap<>(Map.of(key, value))).replacing(new StateExtent.Versions(rest)));

    assertThrows(CorruptRecord.class, () -> store.version(SHARD, key, Timestamp.MAX));
    var whole = new StateExtent.Versions(RowSpan.of(KeyRange.point(key)));
    assertEquals(List.of(whole), store.damage(SHARD).stream().map(CorruptRecord::extent).toList());
    store.flush(flush(new TreeMap<>()).replacing(whole));
    assertEquals(Optional.empty(), store.version(SHARD, key, Timestamp.MAX));
    assertEquals(List.of(), store.damage(SHARD));
  }

  @Test
  void aFileOutlastsTheFirstOfTheShardsThatShareIt() {
    var version = new Version(new Timestamp(10), 1, Optional.of(Value.number(1)));
    slot = 1;
    store.flush(flush(new TreeMap<>(Map.of(key(1), List.of(version)))));
    ShardId target = Samples.shard(2);
    var seal = new Command.Seal(1, target, 0, KeyRange.ALL);
    var parcel = new Parcel(seal, slot, version.ts(), Timestamp.ZERO, false, List.of());
    ShardMetadata source = store.tables(SHARD).orElseThrow();
    store.flush(StateFlush.of(SHARD, source, new StateFlush.Effect.Seals(parcel, List.of())));
    store.flush(
        StateFlush.of(target, ShardMetadata.empty(), new StateFlush.Effect.Attaches(parcel, 1)));
    store.flush(StateFlush.erasure(SHARD));
    store = disk.openState();
    assertEquals(Optional.of(version), store.version(target, key(1), Timestamp.MAX));
  }

  private void run(long seed, int steps) {
    var random = new Random(seed);
    disk.configure(
        new TableOptions(random.nextInt(1, 300), random.nextInt(200, 3_000), 1.0 / 3),
        () -> random.nextInt(3) > 0);
    store = disk.openState();
    for (int step = 0; step < steps; step++) {
      horizon = Math.min(slot, horizon + random.nextInt(random.nextBoolean() ? 5 : 25));
      switch (random.nextInt(10)) {
        case 0 -> store = disk.openState();
        case 1, 2 -> transfer(random);
        case 3 -> writeOnFullDisk(random);
        default -> store.flush(write(random));
      }
      if (step % 7 == 6) {
        store.compact(
            step % 2 == 0
                ? KeyRange.from(key(step % KEYS))
                : KeyRange.of(Key.EMPTY, key(step % KEYS)));
      }
      check(random, "seed " + seed + ", step " + step);
    }
  }

  private static Key key(int number) {
    return Key.utf8("k".repeat(number % 3) + number);
  }

  private ShardMetadata metadata() {
    return Samples.tables(slot, horizon);
  }

  private StateFlush write(Random random) {
    NavigableMap<Key, List<Version>> rows = new TreeMap<>();
    int first = random.nextInt(KEYS);
    int width = random.nextInt(1, KEYS);
    for (int left = random.nextInt(20); left > 0; left--) {
      Key key = key((first + random.nextInt(width)) % KEYS);
      var version =
          new Version(
              new Timestamp(10 * ++slot),
              slot,
              Optional.of(Value.number(slot)).filter(_ -> random.nextInt(3) > 0));
      rows.computeIfAbsent(key, _ -> new ArrayList<>()).addFirst(version);
      model.put(new RowPosition(key, version.ts()), version);
    }
    return flush(rows);
  }

  private StateFlush flush(NavigableMap<Key, List<Version>> rows) {
    return new StateFlush(
        SHARD,
        rows.entrySet().stream().map(row -> new SnapshotRow(row.getKey(), row.getValue())).toList(),
        List.of(),
        List.of(),
        metadata());
  }

  private void writeOnFullDisk(Random random) {
    StateFlush flush = write(random);
    long before = disk.digest();
    disk.setFull(true);
    assertThrows(LogStore.NoSpace.class, () -> store.flush(flush));
    assertEquals(before, disk.digest());
    disk.setFull(false);
    store.flush(flush);
  }

  /// Stores some chunks of a peer that has collected nothing, and in which one key has no history.
  private void transfer(Random random) {
    RowPosition from = RowPosition.before(key(random.nextInt(KEYS)));
    model.subMap(from, RowPosition.before(from.key().next())).clear();
    for (int chunks = random.nextInt(1, 5);
        chunks > 0 && from.isBefore(RowPosition.END);
        chunks--) {
      NavigableMap<Key, List<Version>> rows = new TreeMap<>();
      RowPosition to = RowPosition.END;
      for (var row :
          model.tailMap(from, true).entrySet().stream().limit(random.nextInt(1, 12)).toList()) {
        rows.computeIfAbsent(row.getKey().key(), _ -> new ArrayList<>()).add(row.getValue());
        to = row.getKey().next();
      }
      store.flush(flush(rows).replacing(new StateExtent.Versions(new RowSpan(from, to))));
      from = to;
    }
  }

  private Optional<Version> expected(Key key, Timestamp at) {
    return Optional.ofNullable(model.ceilingEntry(new RowPosition(key, at)))
        .filter(row -> row.getKey().key().equals(key))
        .map(Map.Entry::getValue)
        .filter(this::isRetained);
  }

  private boolean isRetained(Version version) {
    return version.value().isPresent() || version.slot() > horizon;
  }

  private void check(Random random, String where) {
    var at = new Timestamp(10 * random.nextLong(horizon, slot + 1));
    SortedMap<Key, Version> newest = new TreeMap<>();
    SortedMap<Key, Version> then = new TreeMap<>();
    for (int number = 0; number < KEYS; number++) {
      Key key = key(number);
      expected(key, Timestamp.MAX).ifPresent(version -> newest.put(key, version));
      expected(key, at).ifPresent(version -> then.put(key, version));
      assertEquals(
          expected(key, at), store.version(SHARD, key, at).filter(this::isRetained), where);
      var since = new RowPosition(key, at);
      assertEquals(
          List.copyOf(model.subMap(RowPosition.before(key), since).values()).reversed(),
          store.versionsSince(SHARD, key, at.next(), Integer.MAX_VALUE),
          where);
    }
    SortedMap<Key, Version> scannedNewest = new TreeMap<>();
    SortedMap<Key, Version> scannedThen = new TreeMap<>();
    for (SnapshotRow row :
        store.page(SHARD, KeyRange.ALL, random.nextBoolean(), at, KEYS, Long.MAX_VALUE).rows()) {
      Optional.of(row.versions().getFirst())
          .filter(this::isRetained)
          .ifPresent(version -> scannedNewest.put(row.key(), version));
      Optional.of(row.versions().getLast())
          .filter(version -> isRetained(version) && !version.ts().isAfter(at))
          .ifPresent(version -> scannedThen.put(row.key(), version));
    }
    assertEquals(newest, scannedNewest, where);
    assertEquals(then, scannedThen, where);
    assertTrue(store.usage().runsMax() <= 30, where);
  }
}
