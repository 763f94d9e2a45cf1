package meridian.storage.wal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import meridian.model.ShardId;
import org.junit.jupiter.api.Test;

/// The limits that the archives of one node share (rule M13).
class ArchiveIndexTest {
  private static final ShardId MANY = new ShardId(1);
  private static final ShardId LARGE = new ShardId(2);

  private final ArchiveIndex index =
      ArchiveIndex.EMPTY
          .with(100, new ArchiveIndex.Run(MANY, new long[10], 10))
          .with(110, new ArchiveIndex.Run(MANY, new long[10], 10))
          .with(200, new ArchiveIndex.Run(LARGE, new long[1], 500))
          .with(201, new ArchiveIndex.Run(LARGE, new long[1], 500));

  @Test
  void aReadSpansRuns() {
    ArchiveIndex.ArchivedLog log =
        ArchiveIndex.EMPTY
            .with(100, new ArchiveIndex.Run(MANY, new long[] {1, 2}, 10))
            .with(102, new ArchiveIndex.Run(MANY, new long[] {3}, 10))
            .with(103, new ArchiveIndex.Run(MANY, new long[] {4, 5}, 10))
            .of(MANY);

    assertEquals(List.of(2L, 3L, 4L), log.cellsFrom(102, 3));
    assertEquals(List.of(5L), log.cellsFrom(105, 3));
    assertEquals(List.of(), log.cellsFrom(100, 3));
    assertEquals(List.of(), log.cellsFrom(106, 3));
  }

  @Test
  void withinTheLimitsNothingIsDropped() {
    assertEquals(index, index.within(1_020, 22));
  }

  @Test
  void theShardWithMostBytesLosesItsOldestRun() {
    ArchiveIndex limited = index.within(1_019, 22);

    assertEquals(100, limited.of(MANY).droppedThrough());
    assertEquals(201, limited.of(LARGE).droppedThrough());
  }

  @Test
  void theShardWithMostEntriesLosesItsOldestRun() {
    ArchiveIndex limited = index.within(1_020, 21);

    assertEquals(110, limited.of(MANY).droppedThrough());
    assertEquals(200, limited.of(LARGE).droppedThrough());
  }
}
