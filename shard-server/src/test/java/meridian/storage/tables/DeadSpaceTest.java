package meridian.storage.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.storage.Samples;
import meridian.storage.SnapshotRow;
import meridian.storage.StateFlush;
import meridian.storage.StateModel;
import meridian.storage.StoredRows;
import meridian.storage.Version;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.memory.MemoryDisk;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests that garbage takes bounded space under any workload. Apart from versions newer than the
/// horizon, it does not exceed the live data.
class DeadSpaceTest {
  private static final ShardId SHARD = Samples.shard(1);
  private static final int FLUSHES = 150;
  private static final int STEPS_PER_FLUSH = 200;

  /// How far the horizon trails, in slots.
  private static final long KEPT_SLOTS = 4L * STEPS_PER_FLUSH;

  /// Application workloads, each defined by the writes of one step.
  enum Use {
    /// A queue beside many permanent keys: each step adds a job, and deletes the one from 100 steps
    /// earlier.
    QUEUE {
      @Override
      void step(int i, Writes writes) {
        writes.put("job%08d".formatted(i), 100);
        if (i >= 100) {
          writes.delete("job%08d".formatted(i - 100));
        }
      }
    },
    /// A time series, from which all but the newest entries are periodically deleted at once.
    WINDOW {
      @Override
      void step(int i, Writes writes) {
        writes.put("at%08d".formatted(i), 100);
        for (int old = i - 1_099; i % 1_000 == 999 && old < i - 100; old++) {
          writes.delete("at%08d".formatted(old));
        }
      }
    },
    /// A sequence of counters, each updated often for a while and then never again.
    COUNTERS {
      @Override
      void step(int i, Writes writes) {
        writes.put("count%08d".formatted(i / 500), 8);
      }
    },
    /// Large values that are later permanently replaced by short ones.
    NOTES {
      @Override
      void step(int i, Writes writes) {
        if (i % 10 == 0) {
          writes.put("note%08d".formatted(i), 9_000);
          writes.put("note%08d".formatted(i - 50), 10);
        }
      }
    },
    /// Repeated updates of all keys in turn.
    UPDATES {
      @Override
      void step(int i, Writes writes) {
        writes.put("stay%08d".formatted(i * 7 % STAY), 100);
      }
    };

    abstract void step(int i, Writes writes);
  }

  private static final int STAY = 20_000;

  /// Collects the versions for the next flush, and tracks the sizes of the live values.
  static final class Writes {
    final SortedMap<Key, List<Version>> flush = new TreeMap<>();
    final Map<Key, Integer> liveBytes = new HashMap<>();
    long slot = 1;

    void put(String key, int bytes) {
      add(Key.utf8(key), Optional.of(Value.wrap(new byte[bytes])));
      liveBytes.put(Key.utf8(key), bytes);
    }

    void delete(String key) {
      add(Key.utf8(key), Optional.empty());
      liveBytes.remove(Key.utf8(key));
    }

    private void add(Key key, Optional<Value> value) {
      flush
          .computeIfAbsent(key, _ -> new ArrayList<>())
          .addFirst(new Version(new Timestamp(++slot), slot, value));
    }

    StateFlush take(long horizonSlot) {
      List<SnapshotRow> rows = new ArrayList<>();
      flush.forEach((key, versions) -> rows.add(new SnapshotRow(key, versions)));
      flush.clear();
      return new StateFlush(
          SHARD, rows, List.of(), List.of(), Samples.tables(slot, Math.max(0, horizonSlot)));
    }
  }

  /// A long-running snapshot reader blocks garbage collection, which must catch up afterwards.
  @Test
  void whatWasHeldBackForLongIsMadeUpFor() {
    Writes writes = new Writes();
    try (TableStore store = open()) {
      for (int i = 0; i < 30_000; i++) {
        Use.QUEUE.step(i, writes);
        if (i % 5_000 == 4_999) {
          store.flush(writes.take(0));
        }
      }
      for (int i = 0; i < 5; i++) {
        writes.put("another", 10);
        store.flush(writes.take(writes.slot - 1));
      }
      assertEquals(
          writes.liveBytes.size(),
          StoredRows.of(store, SHARD, KeyRange.ALL, false, Integer.MAX_VALUE).size());
    }
  }

  @Test
  void anOldRowDoesNotOutlastItsDeletionInAYoungRun() {
    Writes writes = new Writes();
    try (TableStore store = open()) {
      writes.put("gone", 10);
      store.flush(writes.take(writes.slot));
      long beforeDeletion = writes.slot;
      // The deletion's run is of a larger size class, so it joins none of the small runs.
      writes.delete("gone");
      writes.put("large", 1 << 20);
      writes.delete("large");
      long afterDeletion = writes.slot;
      store.flush(writes.take(beforeDeletion));
      for (int i = 0; i < 3; i++) {
        writes.put("young" + i, 10);
        store.flush(writes.take(beforeDeletion));
      }

      store.flush(writes.take(afterDeletion));

      assertEquals(
          List.of(Key.utf8("young0"), Key.utf8("young1"), Key.utf8("young2")),
          StoredRows.of(store, SHARD, KeyRange.ALL, false, Integer.MAX_VALUE).stream()
              .map(SnapshotRow::key)
              .toList());
    }
  }

  /// The horizon passes no run until the small ones have been combined.
  @Test
  void aSmallOldRunDoesNotJoinYoungerOnesThanItsDeletion() {
    Writes writes = new Writes();
    try (TableStore store = open()) {
      writes.put("gone", 10);
      store.flush(writes.take(0));
      writes.delete("gone");
      for (int i = 0; i < 4; i++) {
        writes.put("large", 1 << 20);
        writes.delete("large");
        store.flush(writes.take(0));
      }
      long afterDeletion = writes.slot;
      for (int i = 0; i < 3; i++) {
        writes.put("young" + i, 10);
        store.flush(writes.take(0));
      }

      store.flush(writes.take(afterDeletion));

      assertEquals(
          List.of(Key.utf8("young0"), Key.utf8("young1"), Key.utf8("young2")),
          StoredRows.of(store, SHARD, KeyRange.ALL, false, Integer.MAX_VALUE).stream()
              .map(SnapshotRow::key)
              .toList());
    }
  }

  @ParameterizedTest
  @EnumSource
  @Tag("slow")
  void whatIsDeadCostsBoundedRoom(Use use) {
    Writes writes = new Writes();
    long bytesMax = 0;
    try (TableStore store = open()) {
      for (int i = 0; i < STAY; i++) {
        writes.put("stay%08d".formatted(i), 100);
      }
      store.flush(writes.take(0));
      for (int i = 0; i < FLUSHES * STEPS_PER_FLUSH; i++) {
        use.step(i, writes);
        if (i % STEPS_PER_FLUSH == STEPS_PER_FLUSH - 1) {
          store.flush(writes.take(writes.slot - KEPT_SLOTS));
        }
        bytesMax = Math.max(bytesMax, store.uncompressedBytes());
      }
      long live = writes.liveBytes.values().stream().mapToLong(bytes -> bytes).sum();
      long dead = 0;
      int keysDead = 0;
      long retained = 0;
      for (SnapshotRow row : StoredRows.of(store, SHARD, KeyRange.ALL, false, Integer.MAX_VALUE)) {
        SnapshotRow alive = StateModel.collected(row, writes.slot - KEPT_SLOTS);
        dead += bytes(row) - bytes(alive);
        retained += bytes(alive) + 30L * alive.versions().size();
        keysDead += alive.versions().isEmpty() ? 1 : 0;
      }
      assertTrue(dead <= live, dead + " bytes are dead, " + live + " live");
      assertTrue(keysDead <= 2 * STEPS_PER_FLUSH, keysDead + " keys are dead");
      assertTrue(bytesMax < 2 * retained, bytesMax + " bytes for " + retained);
    }
  }

  private static long bytes(SnapshotRow row) {
    return row.versions().stream().mapToLong(v -> v.value().map(Value::size).orElse(0)).sum();
  }

  private static TableStore open() {
    var disk = new MemoryDisk(new WireRecordFormat());
    disk.configure(TableOptions.DEFAULT, () -> false);
    return disk.openState();
  }
}
