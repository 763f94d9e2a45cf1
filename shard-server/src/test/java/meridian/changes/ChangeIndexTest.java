package meridian.changes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeSet;
import meridian.model.ChangeCursor;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.participant.LeaderBench;
import meridian.state.VersionStore;
import meridian.storage.RangeTombstone;
import meridian.storage.Version;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;

/// Backlogs that are much larger than the index (rule W11).
class ChangeIndexTest {
  private static final int KEYS = 20_000;

  private final VersionStore versions = new LeaderBench().shardState().versions();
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

  @RepeatedTest(10)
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
      if (random.nextInt(4) == 0) {
        read(1 + random.nextInt(40));
      }
    }
    assertCatchesUpWithin(1_000_000);
  }

  private ChangeIndex index(int positions) {
    return new ChangeIndex(
        KeyRange.ALL,
        ChangeCursor.after(ts),
        versions,
        new ChangeIndex.Budget(() -> 170L * positions, new IndexMemory(0)));
  }

  private static Key key(int number) {
    return Key.utf8(String.valueOf(2_000_000 + number));
  }

  private void put(Key key) {
    ts = ts.next();
    versions.put(key, new Version(ts, ts.packed(), Optional.of(Value.EMPTY)));
    index.add(key, ts);
    present.add(key);
    expected.add(ChangeCursor.after(ts, key));
  }

  private void delete(KeyRange keys) {
    ts = ts.next();
    versions.tombstones().add(new RangeTombstone(keys, ts, ts.packed(), keys, 0));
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
