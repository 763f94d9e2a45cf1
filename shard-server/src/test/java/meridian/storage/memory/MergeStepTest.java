package meridian.storage.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.storage.LogStore;
import meridian.storage.Samples;
import meridian.storage.SnapshotRow;
import meridian.storage.StateFlush;
import meridian.storage.StateStoreContract;
import meridian.storage.Version;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.tables.BlockCache;
import meridian.storage.tables.BlockCodec;
import meridian.storage.tables.Merge;
import meridian.storage.tables.TableFiles;
import meridian.storage.tables.TableOptions;
import meridian.storage.tables.TableStore;
import org.junit.jupiter.api.Test;

/// Drives merges step by step, as the thread of a real store does (rule M29).
class MergeStepTest {
  private static final ShardId SHARD = Samples.shard(1);

  private final BufferedFiles files = new BufferedFiles();
  private final TableStore store =
      new TableStore(
          new MemoryCells().new Handle(true),
          files,
          BlockCodec.PLAIN,
          BlockCache.NONE,
          new WireRecordFormat(),
          new TableOptions(256, 4_000, 1.0 / 3));
  private long slot;

  @Test
  void aTableThatCouldNotBeSyncedDoesNotReplaceItsInputs() {
    for (int run = 0; run < 4; run++) {
      put(run, run + 10);
    }
    files.isFull = true;
    Merge step = store.beginMerge().orElseThrow();

    assertThrows(LogStore.NoSpace.class, () -> step.write(() -> {}));
    var _ = store.endMerge();

    assertEquals(13, keyCount());
    files.isFull = false;
    merge();
    assertEquals(1, store.usage().runsMax());
    assertEquals(13, keyCount());
  }

  @Test
  void largeTablesAfterARewrittenOneAreStillMoved() {
    put(0, 50);
    put(40, 90);
    put(100, 150);
    put(200, 250);
    List<Long> disjoint = files.list().subList(2, 4);

    merge();

    assertEquals(1, store.usage().runsMax());
    assertEquals(190, keyCount());
    assertTrue(files.list().containsAll(disjoint), files.list() + " lacks " + disjoint);
  }

  /// The large slice ends with the newest version of its last key. Moved alone, it would leave the
  /// older version to a step that cannot see what hides it.
  @Test
  void aSliceIsNotMovedAwayFromTheOlderVersionsOfItsLastKey() {
    put(49, 51);
    put(0, 50);
    store.flush(new StateFlush(SHARD, List.of(), List.of(), List.of(), Samples.tables(slot, slot)));
    store.compact(KeyRange.ALL);
    merge();

    assertEquals(Optional.empty(), store.version(SHARD, Key.utf8("k049"), new Timestamp(1)));
    assertEquals(51, keyCount());
  }

  /// The large slice starts with an old version. If it counted as movable, the step before it would
  /// end before that key, and so never advance.
  @Test
  void aSliceIsNotMovedAwayFromTheDeletionOfItsFirstKey() {
    put(0, 50);
    Key key = Key.utf8("k000");
    StateStoreContract.flush(store, 2, 2, key, Optional.empty());
    store.compact(KeyRange.ALL);
    merge();

    assertEquals(Optional.empty(), store.version(SHARD, key, Timestamp.MAX));
    assertEquals(49, keyCount());
  }

  @Test
  void aCompactionThatLacksSpaceIsReportedAndLetsTheNextBegin() {
    put(0, 5);
    put(0, 5);
    var row = store.piece(SHARD, KeyRange.ALL, Timestamp.MAX, 1).rows();
    store.flush(new StateFlush(Samples.shard(2), row, List.of(), List.of(), Samples.tables(2, 0)));
    store.compact(KeyRange.ALL);
    assertEquals(new TableStore.Compactions(2, 0), store.compactions());

    files.isFull = true;
    Merge step = store.beginMerge().orElseThrow();
    assertThrows(LogStore.NoSpace.class, () -> step.write(() -> {}));
    var _ = store.endMerge();
    assertEquals(new TableStore.Compactions(1, 1), store.compactions());

    files.isFull = false;
    merge();
    assertEquals(new TableStore.Compactions(0, 1), store.compactions());
    assertEquals(5, keyCount());
  }

  private void put(int from, int to) {
    slot++;
    var version = new Version(new Timestamp(slot), slot, Optional.of(Value.number(slot)));
    List<SnapshotRow> rows =
        IntStream.range(from, to)
            .mapToObj(key -> new SnapshotRow(Key.utf8("k%03d".formatted(key)), List.of(version)))
            .toList();
    store.flush(new StateFlush(SHARD, rows, List.of(), List.of(), Samples.tables(slot, 0)));
  }

  private void merge() {
    int steps = 0;
    for (var step = store.beginMerge(); step.isPresent(); step = store.beginMerge()) {
      assertTrue(++steps < 100, "the merge does not advance");
      step.get().write(() -> {});
      assertEquals(Optional.empty(), store.endMerge());
    }
  }

  private int keyCount() {
    return store.piece(SHARD, KeyRange.ALL, Timestamp.MAX, Long.MAX_VALUE).rows().size();
  }

  /// Reports a full disk only when a file is synced, as buffered writes do.
  private static final class BufferedFiles implements TableFiles {
    private final MemoryTableFiles stored = new MemoryTableFiles();
    private boolean isFull;

    @Override
    public Output create(long file) {
      Output out = stored.create(file);
      return new Output() {
        @Override
        public void append(byte[] bytes, int length) {
          out.append(bytes, length);
        }

        @Override
        public void finish() {
          if (isFull) {
            throw new LogStore.NoSpace("the simulated disk is full");
          }
          out.finish();
        }

        @Override
        public void close() {}
      };
    }

    @Override
    public List<Long> list() {
      return stored.list();
    }

    @Override
    public byte[] read(long file, long position, int length) {
      return stored.read(file, position, length);
    }

    @Override
    public Source device() {
      return stored.device();
    }

    @Override
    public void awaitRetry() {}

    @Override
    public void delete(long file) {
      stored.delete(file);
    }

    @Override
    public long reserveBytes() {
      return stored.reserveBytes();
    }

    @Override
    public void growReserve(long bytes) {
      stored.growReserve(bytes);
    }

    @Override
    public void shrinkReserve(long bytes) {
      stored.shrinkReserve(bytes);
    }

    @Override
    public String describe(long file) {
      return stored.describe(file);
    }

    @Override
    public void close() {}
  }
}
