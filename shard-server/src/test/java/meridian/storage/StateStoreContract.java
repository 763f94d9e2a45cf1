package meridian.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that every implementation of [StateStore] must pass.
public abstract class StateStoreContract {
  protected static final ShardId SHARD = Samples.shard(1);

  /// Opens the store again, after closing it if it was open.
  protected abstract StateStore reopen();

  @Test
  void holdsNothingAtFirst() {
    StateStore store = reopen();
    assertEquals(Optional.empty(), store.tables(SHARD));
    assertEquals(List.of(), StoredRows.of(store, SHARD, KeyRange.ALL, false, 9));
    assertEquals(List.of(), StoredRows.of(store, SHARD, KeyRange.ALL, true, 9));
    assertEquals(Optional.empty(), store.version(SHARD, Key.utf8("a"), Timestamp.MAX));
    assertEquals(List.of(), store.outcomesAfter(SHARD, Optional.empty(), 9, 9));
  }

  @ParameterizedTest
  @Tag("extended")
  @ValueSource(longs = {3, 4, 5, 6})
  void readsWhatWasFlushedWithFurtherSeeds(long seed) {
    readsWhatWasFlushedAfterEveryStep(seed);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void readsWhatWasFlushedAfterEveryStep(long seed) {
    RandomGenerator random = new Random(seed);
    StateModel model = new StateModel();
    for (int step = 0; step < 40; step++) {
      StateFlush flush = model.nextFlush(random, 0);
      StateStore store = reopen();
      store.flush(flush);
      model.take(flush);
      if (random.nextBoolean()) {
        store = reopen();
      }
      String where = "seed " + seed + ", step " + step;
      assertEquals(Optional.of(flush.tables()), store.tables(SHARD), where);
      assertReadsLike(model, store, random, where);
    }
    assertTrue(model.rows.size() > 60, "too few keys to prove anything: " + model.rows.size());
  }

  /// With an advancing horizon, a store returns no obsolete version, except perhaps a deletion.
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  void dropsExactlyWhatNobodyWillReadAgain(long seed) {
    RandomGenerator random = new Random(seed);
    StateModel model = new StateModel();
    StateStore store = reopen();
    long horizon = 0;
    for (int step = 0; step < 60; step++) {
      horizon += random.nextInt(15);
      StateFlush flush = model.nextFlush(random, horizon);
      store.flush(flush);
      model.take(flush);
      String where = "seed " + seed + ", step " + step;
      for (SnapshotRow all : model.rows(KeyRange.ALL, false, Integer.MAX_VALUE)) {
        SnapshotRow least = StateModel.collected(all, horizon);
        List<Version> stored = versionsOf(store, all.key());
        assertTrue(all.versions().containsAll(stored), where);
        assertTrue(stored.containsAll(least.versions()), where + ": lost of " + all.key());
        assertEquals(
            least.versions(),
            stored.stream()
                .filter(v -> v.value().isPresent() || v.slot() > flush.tables().horizonSlot())
                .toList(),
            where);
      }
    }
  }

  @Test
  void holdsTheLargestValueUnderTheLargestKey() {
    byte[] bytes = new byte[1024 * 1024];
    new Random(3).nextBytes(bytes);
    byte[] keyBytes = new byte[4_096];
    new Random(4).nextBytes(keyBytes);
    Key key = Key.wrap(keyBytes);
    flush(reopen(), 1, 0, key, Optional.of(Value.of(bytes)));

    StateStore store = reopen();
    Version expected = new Version(new Timestamp(1), 1, Optional.of(Value.wrap(bytes)));
    assertEquals(Optional.of(expected), store.version(SHARD, key, Timestamp.MAX));
    assertEquals(
        List.of(new SnapshotRow(key, List.of(expected))),
        StoredRows.of(store, SHARD, KeyRange.point(key), false, 2));
  }

  @Test
  void erasesAShard() {
    RandomGenerator random = new Random(5);
    StateModel model = new StateModel();
    StateStore store = reopen();
    for (int i = 0; i < 30; i++) {
      StateFlush flush = model.nextFlush(random, i);
      store.flush(flush);
      model.take(flush);
    }
    ShardId other = Samples.shard(2);
    Version kept = new Version(new Timestamp(3), 1, Optional.of(Value.utf8("kept")));
    var row = new SnapshotRow(Key.utf8("a"), List.of(kept));
    store.flush(new StateFlush(other, List.of(row), List.of(), List.of(), Samples.tables(1, 0)));

    store.flush(StateFlush.erasure(SHARD));
    store = reopen();
    assertEquals(Optional.empty(), store.tables(SHARD));
    assertEquals(List.of(), StoredRows.of(store, SHARD, KeyRange.ALL, false, 9));
    assertEquals(List.of(), store.outcomesAfter(SHARD, Optional.empty(), 9, 9));
    assertEquals(List.of(row), StoredRows.of(store, other, KeyRange.ALL, false, 9));

    // A new replica of the shard may later start from the first slot.
    flush(store, 1, 0, Key.utf8("b"), Optional.of(Value.utf8("new")));
    assertEquals(1, StoredRows.of(store, SHARD, KeyRange.ALL, false, 9).size());
  }

  @Test
  void keepsShardsApart() {
    StateStore store = reopen();
    ShardId other = Samples.shard(2);
    Key longKey = Key.wrap(new byte[300]);
    flush(store, 1, 0, longKey, Optional.of(Value.EMPTY));

    assertEquals(Optional.empty(), store.version(other, longKey, Timestamp.MAX));
    assertEquals(List.of(), StoredRows.of(store, other, KeyRange.ALL, false, 9));
    assertEquals(List.of(), StoredRows.of(store, Samples.shard(0), KeyRange.ALL, true, 9));
    assertEquals(Optional.empty(), store.tables(other));
  }

  public static void flush(
      StateStore store, long slot, long horizon, Key key, Optional<Value> value) {
    var version = new Version(new Timestamp(slot), slot, value);
    store.flush(
        new StateFlush(
            SHARD,
            List.of(new SnapshotRow(key, List.of(version))),
            List.of(),
            List.of(),
            Samples.tables(slot, horizon)));
  }

  private static void assertReadsLike(
      StateModel model, StateStore store, RandomGenerator random, String where) {
    for (int i = 0; i < 20; i++) {
      Key a = model.keyOldOrNew(random);
      Key b = model.keyOldOrNew(random);
      KeyRange range =
          switch (random.nextInt(4)) {
            case 0 -> KeyRange.ALL;
            case 1 -> KeyRange.from(a);
            case 2 -> KeyRange.prefix(a);
            default -> KeyRange.of(a.compareTo(b) < 0 ? a : b, a.compareTo(b) < 0 ? b : a);
          };
      boolean reverse = random.nextBoolean();
      int keysMax = random.nextInt(1, 100);
      assertEquals(
          model.rows(range, reverse, keysMax),
          StoredRows.of(store, SHARD, range, reverse, keysMax),
          where);
      assertEquals(model.rows(range, false, keysMax), inPieces(store, range, keysMax), where);
      Timestamp atMost = new Timestamp(random.nextLong(2_000));
      var versions = Optional.ofNullable(model.rows.get(a));
      assertEquals(
          versions.flatMap(all -> all.tailMap(atMost).values().stream().findFirst()),
          store.version(SHARD, a, atMost),
          where);
      assertEquals(
          versions.map(all -> all.floorEntry(atMost)).map(Map.Entry::getValue),
          store.versionsSince(SHARD, a, atMost, 1).stream().findFirst(),
          where);
      List<SnapshotRow> all = model.rows(range, reverse, Integer.MAX_VALUE);
      assertEquals(
          new StateChunk(
              all.stream().limit(4).map(row -> newestAnd(row, atMost)).toList(), all.size() <= 4),
          store.page(SHARD, range, reverse, atMost, 4, Long.MAX_VALUE),
          where);
      assertEquals(
          Math.min(1, all.size()), store.page(SHARD, range, reverse, atMost, 9, 1).rows().size());
    }
    Optional<TxnId> after = Optional.of(Samples.txn(random)).filter(_ -> random.nextBoolean());
    List<TxnRecord> expected = new ArrayList<>(model.outcomes.values());
    after.ifPresent(id -> expected.removeIf(outcome -> outcome.txn().compareTo(id) <= 0));
    assertEquals(
        expected.stream().limit(7).toList(),
        store.outcomesAfter(SHARD, after, 7, Long.MAX_VALUE),
        where);
    assertEquals(
        expected.stream().limit(1).toList(), store.outcomesAfter(SHARD, after, 7, 1), where);
    model
        .outcomes
        .keySet()
        .forEach(
            txn -> assertTrue(txn.compareTo(store.newestOutcome(SHARD).orElseThrow()) <= 0, where));
    for (TxnRecord outcome : expected) {
      assertEquals(Optional.of(outcome), store.outcome(SHARD, outcome.txn()), where);
    }
  }

  /// Returns the first rows of a range, assembled from chunks.
  private static List<SnapshotRow> inPieces(StateStore store, KeyRange range, int bytesMax) {
    NavigableMap<Key, List<Version>> found = new TreeMap<>();
    KeyRange rest = range;
    Timestamp atMost = Timestamp.MAX;
    while (true) {
      StateChunk piece = store.piece(SHARD, rest, atMost, bytesMax);
      piece
          .rows()
          .forEach(
              row ->
                  found.computeIfAbsent(row.key(), _ -> new ArrayList<>()).addAll(row.versions()));
      if (piece.isLast() || found.size() > bytesMax) {
        return found.entrySet().stream()
            .limit(bytesMax)
            .map(entry -> new SnapshotRow(entry.getKey(), entry.getValue()))
            .toList();
      }
      SnapshotRow last = piece.rows().getLast();
      rest = new KeyRange(last.key(), range.end());
      atMost = new Timestamp(last.versions().getLast().ts().packed() - 1);
    }
  }

  private static List<Version> versionsOf(StateStore store, Key key) {
    return StoredRows.of(store, SHARD, KeyRange.point(key), false, 2).stream()
        .flatMap(row -> row.versions().stream())
        .toList();
  }

  private static SnapshotRow newestAnd(SnapshotRow row, Timestamp at) {
    Stream<Version> then =
        row.versions().stream().filter(version -> !version.ts().isAfter(at)).limit(1);
    return new SnapshotRow(
        row.key(), Stream.concat(row.versions().stream().limit(1), then).distinct().toList());
  }
}
