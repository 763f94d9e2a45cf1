package meridian.storage.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.random.RandomGenerator;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.storage.CorruptRecord;
import meridian.storage.Samples;
import meridian.storage.ShardMetadata;
import meridian.storage.StateFlush;
import meridian.storage.StateStore;
import meridian.storage.StateStoreContract;
import meridian.storage.StoreUnusable;
import meridian.storage.lmdb.WireRecordFormat;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class MemoryStoresTest {
  private static final ShardId SHARD = Samples.shard(1);
  private final MemoryDisk disk = new MemoryDisk(new WireRecordFormat());
  private final RandomGenerator random = new Random(1);

  @Nested
  class State extends StateStoreContract {
    @Override
    protected StateStore reopen() {
      return disk.openState();
    }

    @Test
    void aDamagedVersionIsNeverAnsweredAndARepairReplacesIt() {
      Key key = Key.utf8("a");
      StateStore store = reopen();
      flush(store, 1, 0, key, Optional.of(Value.utf8("one")));
      flush(store, 2, 0, Key.utf8("b"), Optional.of(Value.utf8("two")));
      assertTrue(disk.corruptVersion(SHARD, key, random));

      assertThrows(CorruptRecord.class, () -> store.version(SHARD, key, Timestamp.MAX));
      assertEquals(2, store.version(SHARD, Key.utf8("b"), Timestamp.MAX).orElseThrow().slot());

      flush(store, 1, 0, key, Optional.of(Value.utf8("one")));
      assertEquals(
          Optional.of(Value.utf8("one")),
          store.version(SHARD, key, Timestamp.MAX).orElseThrow().value());
    }

    /// A peer that has collected a version has no copy of it to send.
    @Test
    void aRepairDropsWhatIsDamagedAndNotBroughtBack() {
      Key key = Key.utf8("a");
      StateStore store = reopen();
      flush(store, 1, 0, key, Optional.of(Value.utf8("one")));
      assertTrue(disk.corruptVersion(SHARD, key, random));
      flush(store, 2, 0, key, Optional.of(Value.utf8("two")));
      assertThrows(CorruptRecord.class, () -> store.rows(SHARD, KeyRange.ALL, false, 9));

      store.flush(
          new StateFlush(
              SHARD,
              List.of(),
              List.of(),
              List.of(),
              ShardMetadata.empty(),
              List.of(key),
              List.of()));
      var rows = store.rows(SHARD, KeyRange.ALL, false, 9);
      assertEquals(1, rows.size());
      assertEquals(
          List.of(2L), rows.getFirst().versions().stream().map(version -> version.slot()).toList());
    }

    /// A peer that has collected the deletion has also collected every version below it.
    @Test
    void aRepairDropsWhatADamagedDeletionHides() {
      Key key = Key.utf8("a");
      StateStore store = reopen();
      flush(store, 2, 0, key, Optional.empty());
      assertTrue(disk.corruptVersion(SHARD, key, random));
      flush(store, 1, 0, key, Optional.of(Value.utf8("one")));
      store.flush(
          new StateFlush(
              SHARD,
              List.of(),
              List.of(),
              List.of(),
              ShardMetadata.empty(),
              List.of(key),
              List.of()));
      assertEquals(List.of(), store.rows(SHARD, KeyRange.ALL, false, 9));
    }

    /// A peer that received the value without its deletion would resurrect the key.
    @Test
    void whatADamagedDeletionMayHideIsNotShown() {
      Key key = Key.utf8("a");
      StateStore store = reopen();
      flush(store, 2, 0, key, Optional.empty());
      assertTrue(disk.corruptVersion(SHARD, key, random));
      flush(store, 1, 0, key, Optional.of(Value.utf8("one")));
      assertEquals(List.of(), store.intactVersions(SHARD, key, Long.MAX_VALUE).versions());
    }

    /// Peers have collected the damaged version and cannot send it, but it needs no repair.
    @Test
    void aDamagedVersionIsCollectedOnceANewerOneHidesIt() {
      Key key = Key.utf8("a");
      StateStore store = reopen();
      flush(store, 1, 0, key, Optional.of(Value.utf8("one")));
      assertTrue(disk.corruptVersion(SHARD, key, random));
      flush(store, 2, 1, key, Optional.of(Value.utf8("two")));
      assertThrows(CorruptRecord.class, () -> store.rows(SHARD, KeyRange.ALL, false, 9));
      assertEquals(
          2, store.intactVersions(SHARD, key, Long.MAX_VALUE).versions().getFirst().slot());

      flush(store, 3, 2, key, Optional.of(Value.utf8("three")));
      assertEquals(
          List.of(3L, 2L),
          store.rows(SHARD, KeyRange.ALL, false, 9).getFirst().versions().stream()
              .map(version -> version.slot())
              .toList());
    }
  }

  @Test
  void aVersionInTheWrongPlaceIsDamaged() {
    StateStore store = disk.openState();
    StateStoreContract.flush(store, 1, 0, Key.utf8("a"), Optional.of(Value.utf8("one")));
    assertFalse(disk.misdirectVersion(random));
    StateStoreContract.flush(store, 2, 0, Key.utf8("b"), Optional.of(Value.utf8("two")));
    assertTrue(disk.misdirectVersion(random));
    assertThrows(StoreUnusable.class, () -> store.rows(SHARD, KeyRange.ALL, false, 9));
    assertTrue(assertThrows(StoreUnusable.class, disk::openState).isDamage());
  }
}
