package meridian.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.model.Key;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.storage.EmptyStateReader;
import meridian.storage.RowSpan;
import meridian.storage.ShardMetadata;
import meridian.storage.SnapshotRow;
import meridian.storage.StateExtent;
import meridian.storage.StateFlush;
import meridian.storage.StateStore;
import meridian.storage.StateStoreContract;
import meridian.storage.Version;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.memory.MemoryDisk;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests that the cache reduces reads of the store without changing any result.
@Tag("slow")
class CachedStateStoreTest extends StateStoreContract {
  private static final ShardId SHARD = new ShardId(1);
  private static final Key KEY = Key.utf8("k");
  private final MemoryDisk disk = new MemoryDisk(new WireRecordFormat());

  @Override
  protected StateStore reopen() {
    return new CachedStateStore(disk.openState(), 1 << 20);
  }

  @Test
  void asksTheStoreOnceForWhatIsReadOften() {
    Counting below = new Counting();
    CachedStateStore cache = new CachedStateStore(below, 1 << 20);
    for (int i = 0; i < 10; i++) {
      cache.version(SHARD, KEY, Timestamp.MAX);
    }
    assertEquals(List.of("read"), below.calls);
  }

  @Test
  void aFlushBringsTheCacheUpToDate() {
    Counting below = new Counting();
    CachedStateStore cache = new CachedStateStore(below, 1 << 20);
    cache.version(SHARD, KEY, Timestamp.MAX);
    cache.flush(flush(3));
    assertEquals(3, cache.version(SHARD, KEY, Timestamp.MAX).orElseThrow().slot());
    assertEquals(List.of("read", "flush"), below.calls);
  }

  /// A snapshot chunk may contain older versions than the cache has.
  @Test
  void aFlushOfAnOlderVersionLeavesTheNewestInPlace() {
    Counting below = new Counting();
    CachedStateStore cache = new CachedStateStore(below, 1 << 20);
    cache.version(SHARD, KEY, Timestamp.MAX);
    cache.flush(flush(3));
    cache.flush(flush(2));
    assertEquals(3, cache.version(SHARD, KEY, Timestamp.MAX).orElseThrow().slot());
  }

  @Test
  void asksAgainAfterAFlushHasDeletedTheKey() {
    Counting below = new Counting();
    CachedStateStore cache = new CachedStateStore(below, 1 << 20);
    cache.version(SHARD, KEY, Timestamp.MAX);
    cache.flush(flush(new Version(new Timestamp(2), 2, Optional.empty())));
    assertEquals(2, cache.version(SHARD, KEY, Timestamp.MAX).orElseThrow().slot());
    assertEquals(List.of("read", "flush", "read"), below.calls);
  }

  /// If the cache kept a collected deletion, a state transfer would assume that it is stored, and
  /// the deleted value would return.
  @Test
  void aDeletionThatWasReadIsGoneOnceItIsCollected() {
    StateStore below = disk.openState();
    StateStore cache = new CachedStateStore(below, 1 << 20);
    flush(cache, 1, 0, KEY, Optional.of(Value.EMPTY));
    flush(cache, 2, 0, KEY, Optional.empty());
    assertEquals(2, cache.version(SHARD, KEY, Timestamp.MAX).orElseThrow().slot());

    flush(cache, 2, 2, KEY, Optional.empty());
    assertEquals(Optional.empty(), below.version(SHARD, KEY, Timestamp.MAX));
    assertEquals(Optional.empty(), cache.version(SHARD, KEY, Timestamp.MAX));
  }

  /// The flush begins after the read has looked at the store and ends before it returns.
  @Test
  void keepsNothingThatWasReadWhileAFlushPassedBy() {
    Counting below = new Counting();
    CachedStateStore cache = new CachedStateStore(below, 1 << 20);
    below.duringRead = () -> cache.flush(flush(2));
    assertEquals(1, cache.version(SHARD, KEY, Timestamp.MAX).orElseThrow().slot());
    assertEquals(2, cache.version(SHARD, KEY, Timestamp.MAX).orElseThrow().slot());
  }

  /// No in-memory version hides the rows of a chunk or repair, so the cache must show them at once.
  /// The shard state skips a write that is already stored, and would otherwise build on the stale
  /// cached version.
  @Test
  void aPieceOrARepairShowsAsSoonAsTheStoreHasIt() {
    List<SnapshotRow> rows = flush(2).rows();
    for (StateFlush fromPeer :
        List.of(
            new StateFlush(
                SHARD, rows, List.of(), List.of(), ShardMetadata.empty().withWholeFrom(2)),
            new StateFlush(SHARD, rows, List.of(), List.of(), ShardMetadata.empty())
                .replacing(new StateExtent.Versions(RowSpan.ALL)))) {
      Counting below = new Counting();
      CachedStateStore cache = new CachedStateStore(below, 1 << 20);
      cache.version(SHARD, KEY, Timestamp.MAX);
      List<Long> slots = new ArrayList<>();
      below.afterFlush =
          () -> slots.add(cache.version(SHARD, KEY, Timestamp.MAX).orElseThrow().slot());
      cache.flush(fromPeer);
      assertEquals(List.of(2L), slots);
    }
  }

  private static StateFlush flush(long slot) {
    return flush(new Version(new Timestamp(slot), slot, Optional.of(Value.number(slot))));
  }

  private static StateFlush flush(Version version) {
    SnapshotRow row = new SnapshotRow(KEY, List.of(version));
    return new StateFlush(SHARD, List.of(row), List.of(), List.of(), ShardMetadata.empty());
  }

  /// A store with one key that records its calls. The key's version has slot 1 until the first
  /// flush.
  private static final class Counting extends EmptyStateReader implements StateStore {
    private final List<String> calls = new ArrayList<>();
    private Runnable duringRead = () -> {};
    private Runnable afterFlush = () -> {};
    private Version version = new Version(new Timestamp(1), 1, Optional.of(Value.number(1)));

    @Override
    public Optional<Version> version(ShardId shard, Key key, Timestamp atMost) {
      calls.add("read");
      Version found = version;
      Runnable meanwhile = duringRead;
      duringRead = () -> {};
      meanwhile.run();
      return Optional.of(found);
    }

    @Override
    public void flush(StateFlush flush) {
      calls.add("flush");
      version = flush.rows().getFirst().versions().getFirst();
      afterFlush.run();
    }

    @Override
    public void close() {}
  }
}
