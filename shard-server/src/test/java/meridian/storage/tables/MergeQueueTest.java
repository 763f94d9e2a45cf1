package meridian.storage.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.storage.RowPosition;
import meridian.storage.RowSpan;
import org.junit.jupiter.api.Test;

/// No order of merges postpones the collection of garbage for long.
class MergeQueueTest {
  private static final long HORIZON = 100;
  private static final long LARGE = 100L << 20;

  private final MergeQueue queue = new MergeQueue(new MergePolicy(TableOptions.DEFAULT));
  private final List<Run> runs = new ArrayList<>();

  private void add(long bytes, long rows, long deletions, long slot) {
    var tree = new Table.Tree(new BlockRef(0, 1, 0), 0);
    long id = runs.size() + 1L;
    var table =
        new Table(
            id,
            tree,
            Optional.empty(),
            bytes,
            0,
            rows,
            deletions,
            slot,
            slot,
            slot,
            false,
            false,
            Optional.empty());
    runs.add(new Run(id, List.of(new Slice(table, RowSpan.ALL, bytes))));
  }

  private void addFourRuns(long bytes) {
    for (int i = 0; i < 4; i++) {
      add(bytes, 1_000, 0, 1);
    }
  }

  private Optional<MergeJob> next(long horizonSlot) {
    return queue.next(new RowSet(runs, List.of()), horizonSlot);
  }

  private void finish(MergeJob job, long keptBytes) {
    queue.advanced(job, RowPosition.END, keptBytes);
    queue.flushed(Optional.empty());
  }

  @Test
  void aCollectionWaitsForOldRunsThatAreBeingCombined() {
    addFourRuns(LARGE);
    MergeJob combination = next(0).orElseThrow();
    add(LARGE + 1, 1_000, 1_000, 2);
    assertEquals(Optional.of(combination), next(HORIZON));
    finish(combination, 0);
    assertEquals(MergeJob.Purpose.COLLECT, next(HORIZON).orElseThrow().purpose());
  }

  @Test
  void aWaitingCollectionReservesItsIdleRunsUntilTheyAreMany() {
    addFourRuns(LARGE);
    MergeJob combination = next(0).orElseThrow();
    add(LARGE + 1, 1_000, 1_000, 2);
    addFourRuns(1);
    assertEquals(Optional.of(combination), next(HORIZON));

    for (int i = 0; i < 3; i++) {
      addFourRuns(1);
    }
    assertEquals(16, next(HORIZON).orElseThrow().runs().size());
  }

  @Test
  void aCompactionTakesAllRunsFromOtherJobs() {
    addFourRuns(LARGE);
    assertEquals(MergeJob.Purpose.COMBINE, next(0).orElseThrow().purpose());
    add(1, 1, 0, HORIZON + 1);
    queue.compact(new RowSet(runs, List.of()), RowSpan.ALL);
    assertEquals(5, next(0).orElseThrow().runs().size());
  }

  @Test
  void withoutDeletionsOldAndYoungRunsAreCombined() {
    add(4 * 4 * LARGE, 1_000, 0, 1);
    for (long slot : List.of(1L, 2L, HORIZON + 1, HORIZON + 2)) {
      add(LARGE, 1_000, 0, slot);
    }
    assertEquals(4, next(HORIZON).orElseThrow().runs().size());
  }

  @Test
  void smallMergesDoNotStarveALargeOne() {
    addFourRuns(LARGE);
    MergeJob large = next(0).orElseThrow();
    addFourRuns(1);
    List<MergeJob> advanced = new ArrayList<>();
    for (int step = 0; step < 3; step++) {
      advanced.add(next(0).orElseThrow());
      finish(advanced.getLast(), 0); // its runs remain, like those of further flushes
    }
    assertEquals(2, advanced.indexOf(large));
  }

  @Test
  void deletionsThatAPartialCollectionKeepsDoNotDelayTheWholeOne() {
    add(LARGE, 1_000_000, 0, 1);
    add(LARGE / 10, 1_000, 1_000, 2);
    MergeJob partial = next(HORIZON).orElseThrow();
    assertEquals(List.of(2L), partial.runs());
    finish(partial, LARGE / 10);
    add(LARGE / 2, 500_000, 500_000, 3);
    assertEquals(3, next(HORIZON).orElseThrow().runs().size());
  }
}
