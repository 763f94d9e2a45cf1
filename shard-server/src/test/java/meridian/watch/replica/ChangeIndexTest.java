package meridian.watch.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.IntStream;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.LogEntry;
import meridian.model.ChangeCursor;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.participant.LeaderFixture;
import meridian.state.ShardState;
import meridian.state.VersionStore;
import meridian.storage.RangeTombstone;
import meridian.storage.ShardMetadata;
import meridian.storage.StateFlush;
import meridian.storage.StateStore;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.memory.MemoryDisk;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Backlogs that are much larger than the index (rule W11).
class ChangeIndexTest {
  private static final int KEYS = 20_000;

  private final StateStore store = new MemoryDisk(new WireRecordFormat()).openState();
  private final VersionStore versions = new VersionStore(LeaderFixture.SHARD, store);
  private final ShardState state =
      new ShardState(LeaderFixture.SHARD, versions, ShardMetadata.empty());
  private final NavigableSet<Key> present = new TreeSet<>();
  private final List<ChangeCursor> expected = new ArrayList<>();
  private final List<ChangeCursor> found = new ArrayList<>();
  private Timestamp ts = Timestamp.ZERO;
  private ChangeIndex index = index(400);

  @Test
  void aBulkLoadAndItsDeletionTakeLinearTime() {
    for (int i = 0; i < KEYS; i++) {
      put(key(i));
    }
    assertCatchesUpWithin(10 * KEYS);
    delete(KeyRange.ALL);
    assertCatchesUpWithin(6 * KEYS);
  }

  @Test
  void repeatedRangeDeletionsShareAScan() {
    for (int i = 0; i < 100; i++) {
      put(key(i));
      delete(KeyRange.ALL);
    }
    assertCatchesUpWithin(1_000);
  }

  /// Each queued scan costs a visit, even of an empty range.
  @Test
  void scansBeyondTheLimitAreMergedAndMissNothing() {
    List.of(2, 9_000, 19_998).forEach(number -> put(key(number)));
    assertCatchesUpWithin(100);
    // In this order, the merged scan has to grow in both directions.
    for (int i = 0; i < 10_000; i++) {
      int first = 2 * ((i + 5_000) % 10_000);
      KeyRange keys = KeyRange.of(key(first), key(first + 1));
      if (present.contains(key(first))) {
        delete(keys);
      } else {
        ts = ts.next();
        index.scanLater(keys, ts);
      }
    }
    assertCatchesUpWithin(2_200);
  }

  @RepeatedTest(10)
  @Tag("slow")
  void writesAndRangeDeletionsDuringScansAreFoundInOrder(RepetitionInfo repetition) {
    var random = new SplittableRandom(repetition.getCurrentRepetition());
    index = index(random.nextInt(60));
    for (int i = 0; i < 1_500; i++) {
      int number = random.nextInt(8) > 0 ? i : random.nextInt(1 + i);
      if (random.nextInt(50) == 0) {
        delete(KeyRange.of(key(number - random.nextInt(200)), key(number + 1)));
      } else {
        put(key(number));
      }
      if (random.nextInt(40) == 0) {
        flush();
      }
      if (random.nextInt(4) == 0) {
        read(1 + random.nextInt(40));
      }
    }
    assertCatchesUpWithin(1_000_000);
  }

  /// Each scan of all keys takes as long as 1,000 writes, and fills the index with 100.
  @Test
  void scatteredWritesThatOutrunScansAreCaughtUpWith() {
    startAfter(10_000, 100);
    var random = new SplittableRandom(1);
    for (int i = 0; i < 8_000; i++) {
      put(key(random.nextInt(10_000)));
      if (i % 30 == 0) {
        flush();
      }
      if (i > 300) {
        read(10);
      }
    }
    assertCatchesUpWithin(1_000);
  }

  /// Without the lists, each hundred changes would take a scan of all keys.
  @Test
  void theScatteredBacklogOfAFeedTakesAFewScans() {
    startAfter(10_000, 100);
    versions.journal().retainForFeed(true);
    var random = new SplittableRandom(1);
    for (int i = 0; i < 4_000; i++) {
      store(key(random.nextInt(10_000)));
      if (i % 30 == 0) {
        flush();
      }
    }
    assertCatchesUpWithin(60_000);
  }

  @Test
  void aMissingListIsReplacedByAScan() {
    startAfter(1_000, 20);
    IntStream.range(0, 100).forEach(i -> put(key(i * 379 % 1_000)));
    StateFlush flush = versions.flush(state.tables());
    assertTrue(flush.listsAllKeys());
    store.flush(new StateFlush(flush.shard(), flush.rows(), List.of(), List.of(), flush.tables()));
    versions.flushed();
    assertCatchesUpWithin(20_000);
    assertFalse(versions.flush(state.tables()).listsAllKeys());
  }

  private void startAfter(int keys, int positions) {
    IntStream.range(0, keys).forEach(i -> put(key(i)));
    index.close();
    flush();
    expected.clear();
    index = index(positions);
  }

  private void flush() {
    store.flush(versions.flush(state.tables()));
    versions.flushed();
  }

  private ChangeIndex index(int positions) {
    return new ChangeIndex(
        KeyRange.ALL,
        ChangeCursor.after(ts),
        versions,
        new ChangeIndex.Budget(() -> 170L * positions, new IndexMemory(0), 8));
  }

  private static Key key(int number) {
    return Key.utf8(String.valueOf(2_000_000 + number));
  }

  private void put(Key key) {
    store(key);
    index.add(key, ts);
  }

  private void store(Key key) {
    ts = ts.next();
    var row = new Command.Import.Row(key, ts, Optional.of(Value.EMPTY));
    state.apply(
        new LogEntry(
            state.slot() + 1, Ballot.ZERO, new Command.Import(List.of(row), Timestamp.ZERO)));
    present.add(key);
    expected.add(ChangeCursor.after(ts, key));
  }

  private void delete(KeyRange keys) {
    ts = ts.next();
    versions.tombstones().add(new RangeTombstone(keys, ts, ts.packed(), keys, 0, 0));
    index.scanLater(keys, ts);
    present.stream()
        .filter(keys::contains)
        .forEach(key -> expected.add(ChangeCursor.after(ts, key)));
    present.removeIf(keys::contains);
  }

  private void read(int visits) {
    index.scan(visits);
    ChangeCursor through = ChangeCursor.min(index.completeThrough(), ChangeCursor.after(ts));
    found.addAll(index.positions().headSet(through, true));
    index.advanceTo(ChangeCursor.max(index.after(), through));
  }

  private void assertCatchesUpWithin(int visitsMax) {
    int visits = 0;
    while (!index.after().covers(ts) && visits <= visitsMax) {
      read(100);
      visits += 100;
    }
    assertTrue(visits <= visitsMax, "found only " + found.size() + " of " + expected.size());
    assertEquals(expected, found);
  }
}
