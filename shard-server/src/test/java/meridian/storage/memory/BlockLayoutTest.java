package meridian.storage.memory;

import static meridian.storage.memory.BlockSamples.DISSOLVED;
import static meridian.storage.memory.BlockSamples.OTHER;
import static meridian.storage.memory.BlockSamples.SHARD;
import static meridian.storage.memory.BlockSamples.flush;
import static meridian.storage.memory.BlockSamples.outcome;
import static meridian.storage.memory.BlockSamples.outcomes;
import static meridian.storage.memory.BlockSamples.row;
import static meridian.storage.memory.BlockSamples.rows;
import static meridian.storage.memory.BlockSamples.tables;
import static meridian.storage.memory.BlockSamples.version;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.storage.CorruptRecord;
import meridian.storage.ShardMetadata;
import meridian.storage.SnapshotRow;
import meridian.storage.StateFlush;
import meridian.storage.StateStore;
import meridian.storage.StoreUnusable;
import meridian.storage.TxnRecord;
import meridian.storage.Version;
import meridian.storage.cells.CellNames;
import meridian.storage.cells.CellStateStore;
import meridian.storage.cells.Cells;
import meridian.storage.lmdb.WireRecordFormat;
import org.junit.jupiter.api.Test;

class BlockLayoutTest {
  private static final Key KEY = Key.utf8("k");

  private final MemoryDisk disk = new MemoryDisk(new WireRecordFormat());
  private final StateStore store = disk.openState();
  private int seeks;

  private int cellsOfKey() {
    return disk.state().names((name, _) -> CellNames.isVersionOf(name, SHARD, KEY)).size();
  }

  private void write(SnapshotRow row, long horizon) {
    store.flush(
        flush(List.of(row), List.of(), tables(row.versions().getFirst().slot(), horizon, 0, 0)));
  }

  @Test
  void aKeyOfTheReleasedLayoutShrinksToOneCell() {
    store.flush(
        new StateFlush(SHARD, List.of(row(KEY, 1, 50)), List.of(), List.of(), tables(50, 0, 0, 0)));
    assertEquals(50, cellsOfKey());
    write(row(KEY, 51, 51), 0);
    assertEquals(1, cellsOfKey());
    assertEquals(List.of(row(KEY, 1, 51)), rows(store));
  }

  @Test
  void aFlushThatOthersWaitForCollectsLessOfTheBacklog() {
    var deletion = new Version(new Timestamp(1), 1, Optional.empty());
    List<SnapshotRow> deleted =
        IntStream.range(0, 10_000)
            .mapToObj(i -> new SnapshotRow(Key.utf8("deleted/" + i), List.of(deletion)))
            .toList();
    store.flush(flush(deleted, List.of(), tables(1, 0, 0, 0)));
    StateFlush collecting = flush(List.of(), List.of(), tables(2, 2, 0, 0));
    store.flush(collecting.aheadOf(50));
    int left = store.rows(SHARD, KeyRange.ALL, false, 10_000).size();
    assertTrue(left > 5_000 && left < 10_000, left + " keys are left");
    store.flush(collecting);
    assertEquals(List.of(), rows(store));
  }

  @Test
  void aBlockStaysUntilTheHorizonReachesItsLastOverwrite() {
    write(row(KEY, 1, 3), 0);
    store.flush(flush(List.of(), List.of(), tables(3, 2, 0, 0)));
    assertEquals(Optional.of(version(2)), store.version(SHARD, KEY, version(2).ts()));
    store.flush(flush(List.of(), List.of(), tables(3, 3, 0, 0)));
    write(row(KEY, 4, 4), 3);
    assertEquals(List.of(row(KEY, 3, 4)), rows(store));
  }

  @Test
  void aLargeValueIsNotCopied() {
    var large = new Version(version(1).ts(), 1, Optional.of(Value.wrap(new byte[3_000])));
    write(new SnapshotRow(KEY, List.of(large)), 0);
    write(row(KEY, 2, 2), 0);
    assertEquals(2, cellsOfKey());
    write(row(KEY, 3, 3), 2);
    assertEquals(1, cellsOfKey());
  }

  @Test
  void aTransferUnpacksOnlyWhatItOverlaps() {
    write(row(KEY, 1, 1_000), 0);
    ShardMetadata pieced = tables(1_000, 0, 0, 0).withWholeFrom(1_010);
    store.flush(flush(List.of(row(KEY, 991, 1_010)), List.of(), pieced));
    assertEquals(21, cellsOfKey());
    store.flush(flush(List.of(row(KEY, 971, 990)), List.of(), pieced));
    assertEquals(41, cellsOfKey());
    assertEquals(List.of(row(KEY, 1, 1_010)), rows(store));
  }

  @Test
  void aRepairUnpacksOnlyWhatThePeerSends() {
    write(row(KEY, 1, 1_000), 0);
    ShardMetadata tables = tables(1_000, 0, 0, 0);
    List<SnapshotRow> lagging = List.of(row(KEY, 1, 10));
    store.flush(
        new StateFlush(SHARD, List.of(), List.of(), List.of(), tables, List.of(), lagging)
            .inBlocks(Optional.empty()));
    assertEquals(1, cellsOfKey());
    List<SnapshotRow> newest = List.of(row(KEY, 991, 1_000));
    ShardMetadata raised = tables.withHorizon(version(991).ts());
    store.flush(
        new StateFlush(SHARD, newest, List.of(), List.of(), raised, List.of(KEY), List.of())
            .inBlocks(Optional.empty()));
    assertEquals(List.of(row(KEY, 990, 1_000)), rows(store));
  }

  @Test
  void thePastOfAHotKeyTakesFewSearches() {
    write(row(KEY, 1, 20_000), 0);
    StateStore counted =
        new CellStateStore(countingSeeks(disk.state().new Handle(true)), new WireRecordFormat());
    for (long slot = 1; slot <= 20_000; slot += 200) {
      assertEquals(Optional.of(version(slot)), counted.version(SHARD, KEY, version(slot).ts()));
      assertEquals(Optional.of(version(slot)), counted.oldestSince(SHARD, KEY, version(slot).ts()));
    }
    assertTrue(seeks > 200 && seeks < 200 * 50, seeks + " searches for 200 reads");
  }

  @SuppressWarnings("unchecked") // Only `read` is called.
  private Cells countingSeeks(Cells cells) {
    return (Cells)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {Cells.class},
            (_, _, query) ->
                cells.read(
                    reader -> ((Function<Cells.Reader, ?>) query[0]).apply(countingSeeks(reader))));
  }

  private Cells.Reader countingSeeks(Cells.Reader reader) {
    return (Cells.Reader)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {Cells.Reader.class},
            (_, method, arguments) -> {
              seeks += method.getName().equals("seek") ? 1 : 0;
              return method.invoke(reader, arguments);
            });
  }

  @Test
  void anOutcomeStaysWhileAParticipantMayAsk() {
    TxnRecord shared = outcome(2, 9, SHARD, OTHER);
    TxnRecord young = outcome(6, 9, SHARD);
    List<TxnRecord> all =
        List.of(outcome(1, 9, SHARD), shared, outcome(5, 9, SHARD, DISSOLVED), young);
    store.flush(flush(List.of(), all, tables(1, 0, 5, 1)));
    assertEquals(List.of(shared, young), outcomes(store));
    store.flush(flush(List.of(), List.of(), tables(2, 0, 6, 1)));
    assertEquals(List.of(shared), outcomes(store));
    store.flush(flush(List.of(), List.of(), tables(3, 0, 6, 2)));
    assertEquals(List.of(), outcomes(store));
  }

  @Test
  void forgettingPassesOutcomesThatMustStay() {
    List<TxnRecord> all =
        LongStream.rangeClosed(1, 60_000)
            .mapToObj(i -> outcome(i, i, i <= 25_000 ? OTHER : SHARD))
            .toList();
    store.flush(flush(List.of(), all, tables(1, 0, 0, 0)));
    assertTrue(disk.state().names().size() < all.size() / 40);
    store.flush(flush(List.of(), List.of(), tables(2, 0, 60_000, 0)));
    store.flush(flush(List.of(), List.of(), tables(3, 0, 60_000, 0)));
    assertEquals(25_000, outcomes(store).size());
    store.flush(flush(List.of(), List.of(), tables(4, 0, 60_000, 60_000)));
    assertEquals(List.of(), outcomes(store));
  }

  /// Later writes move the damaged record before it is repaired, and must not hide the damage.
  @Test
  void everyFlippedBitIsCorrectedOrReportedAndRepaired() {
    List<TxnRecord> ended =
        List.of(outcome(1, 9, SHARD), outcome(2, 9, SHARD), outcome(3, 9, OTHER));
    ShardMetadata tables = tables(4, 0, 0, 0);
    store.flush(flush(List.of(row(KEY, 1, 3)), ended.subList(1, 3), tables));
    List<SnapshotRow> all = List.of(row(KEY, 1, 4));
    int repairs = 0;
    for (byte[] name : disk.state().names()) {
      for (int bit = -name.length * Byte.SIZE; bit < disk.state().bitsOf(name); bit++) {
        MemoryDisk copy = disk.copy();
        if (bit < 0) {
          copy.state().flipName(name, ~bit);
        } else {
          copy.state().flip(name, bit);
        }
        StateStore damaged = copy.openState();
        damaged.flush(flush(List.of(row(KEY, 4, 4)), ended.subList(0, 1), tables));
        try {
          assertEquals(all, rows(damaged));
          assertEquals(ended, outcomes(damaged));
        } catch (CorruptRecord found) {
          repairs++;
          var lost =
              ended.stream().filter(one -> found.txn().equals(Optional.of(one.txn()))).toList();
          List<Key> keys = found.key().stream().toList();
          StateFlush repair =
              bit % 2 == 0
                  ? new StateFlush(SHARD, all, lost, List.of(), tables, keys, List.of())
                  : new StateFlush(SHARD, List.of(), lost, List.of(), tables, List.of(), all);
          damaged.flush(repair.inBlocks(Optional.empty()));
          assertEquals(all, rows(damaged));
          assertEquals(ended, outcomes(damaged));
        }
      }
    }
    assertTrue(repairs > 500, repairs + " repairs");
  }

  @Test
  void worseDamageToAnIndexHidesNoOutcome() {
    TxnRecord first = outcome(1, 9, SHARD);
    store.flush(flush(List.of(), List.of(first, outcome(2, 9, SHARD)), tables(1, 0, 0, 0)));
    byte[] block = disk.state().names((name, _) -> CellNames.isOutcome(name)).getFirst();
    disk.state().flip(block, 200);
    disk.state().flip(block, 201);
    assertThrows(StoreUnusable.class, () -> store.outcome(SHARD, first.txn()));
  }
}
