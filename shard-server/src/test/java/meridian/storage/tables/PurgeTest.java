package meridian.storage.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import meridian.model.HiddenKeys;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.storage.CorruptRecord;
import meridian.storage.RangeTombstone;
import meridian.storage.RowSpan;
import meridian.storage.Samples;
import meridian.storage.ShardMetadata;
import meridian.storage.SnapshotRow;
import meridian.storage.StateExtent;
import meridian.storage.StateFlush;
import meridian.storage.StateFlush.Effect;
import meridian.storage.Version;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.memory.MemoryDisk;
import org.junit.jupiter.api.Test;

/// The store's part in rules M39 and M40. Key `n` is written at timestamp and slot `n`.
class PurgeTest {
  private static final ShardId SHARD = new ShardId(1);
  private static final ShardMap MAP =
      new ShardMap(1, List.of(new ShardMap.Shard(SHARD, KeyRange.ALL, 0, List.of(new NodeId(1)))));

  private final MemoryDisk disk = new MemoryDisk(new WireRecordFormat());
  private TableStore store;

  PurgeTest() {
    disk.configure(new TableOptions(1, 1 << 20, 1), () -> true);
    store = disk.openState();
    List<SnapshotRow> rows =
        IntStream.rangeClosed(1, 8)
            .mapToObj(
                n ->
                    new SnapshotRow(
                        key(n),
                        List.of(new Version(new Timestamp(n), n, Optional.of(Value.number(n))))))
            .toList();
    store.flush(new StateFlush(SHARD, rows, List.of(), List.of(), metadata(8)));
  }

  @Test
  void aTableKeepsItsLaterRowsAndThoseOutsideTheRange() {
    purge(2, 8, 5);
    assertEquals(List.of(1, 5, 6, 7, 8), keys());

    store = disk.openState();
    assertEquals(List.of(1, 5, 6, 7, 8), keys());
    assertEquals(Optional.empty(), store.version(SHARD, key(3), Timestamp.MAX));
  }

  /// The timestamps of staged rows are the numbers of their blocks (rule L49).
  @Test
  void stagedRowsStay() {
    Key staged = HiddenKeys.ALL.start().next();
    var rows =
        List.of(
            new SnapshotRow(
                staged, List.of(new Version(new Timestamp(1), 9, Optional.of(Value.EMPTY)))));
    store.flush(new StateFlush(SHARD, rows, List.of(), List.of(), metadata(9)));
    var all = new RangeTombstone(KeyRange.ALL, new Timestamp(10), 10);
    store.flush(
        StateFlush.of(SHARD, metadata(10), new Effect.Settles(MAP, List.of(), List.of(all))));

    assertEquals(List.of(9), keys());
  }

  @Test
  void aCompactionFreesThePurgedRows() {
    disk.configure(new TableOptions(1, 8, 1), () -> false);
    store = disk.openState();
    purge(0, 9, 8);
    assertEquals(List.of(8), keys());
    assertEquals(1, store.versionRuns(SHARD).getFirst().slices().getFirst().table().rows());
  }

  @Test
  void aGapThatMayLackLaterRowsBecomesOrdinaryDamage() {
    assertTrue(disk.corruptVersion(SHARD, key(6), new Random(1)));
    var all = new StateExtent.Versions(RowSpan.ALL);
    store.flush(StateFlush.of(SHARD, metadata(8), new Effect.DeclaresGaps(all)));
    assertFalse(store.gaps(SHARD).isEmpty());
    purge(2, 8, 5);

    assertEquals(List.of(), store.gaps(SHARD));
    assertThrows(CorruptRecord.class, () -> store.version(SHARD, key(6), Timestamp.MAX));
  }

  @Test
  void damageFromAnEarlierFormatCanBeDeleted() {
    store.markDamaged(SHARD, new StateExtent.Versions(RowSpan.of(KeyRange.point(key(3)))));
    store.flush(StateFlush.of(SHARD, metadata(8), new Effect.Settles(MAP, List.of())));
    purge(2, 8, 9);

    assertEquals(List.of(1, 8), keys());
  }

  @Test
  void aReplayedLossDoesNotUncoverTheValuesBeforeALaterOne() {
    for (int ts : List.of(9, 2)) {
      var loss = new Effect.Loses(List.of(key(3)), new Timestamp(ts));
      store.flush(StateFlush.of(SHARD, metadata(8), loss));
    }
    assertThrows(CorruptRecord.class, () -> store.version(SHARD, key(3), Timestamp.MAX));
  }

  private void purge(int from, int to, int ts) {
    var tombstone = new RangeTombstone(KeyRange.of(key(from), key(to)), new Timestamp(ts), ts);
    store.flush(
        StateFlush.of(SHARD, metadata(10), new Effect.Settles(MAP, List.of(), List.of(tombstone))));
  }

  private List<Integer> keys() {
    return store.piece(SHARD, KeyRange.ALL, Timestamp.MAX, Long.MAX_VALUE).rows().stream()
        .map(row -> (int) row.versions().getFirst().slot())
        .toList();
  }

  private static ShardMetadata metadata(int slot) {
    return Samples.tables(slot, 0).toBuilder().ctsMax(new Timestamp(slot)).wholeFromSlot(0).build();
  }

  private static Key key(int number) {
    return Key.utf8("key" + number);
  }
}
