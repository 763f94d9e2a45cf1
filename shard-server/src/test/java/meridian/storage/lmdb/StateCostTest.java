package meridian.storage.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import meridian.entry.Command;
import meridian.entry.Parcel;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.storage.Samples;
import meridian.storage.ShardMetadata;
import meridian.storage.SnapshotRow;
import meridian.storage.StateFlush;
import meridian.storage.Version;
import meridian.storage.tables.Merge;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Counts what the state store writes and occupies, with the options that ship. Flushes have 1,000
/// puts, old versions are retained for nine flushes, and values compress by half.
@Tag("slow")
class StateCostTest {
  private static final ShardId SHARD = Samples.shard(1);
  private static final int PUTS_PER_FLUSH = 1_000;

  @TempDir private Path folder;
  private final SplittableRandom random = new SplittableRandom(1);
  private long slot;

  private record Cost(long bytesPerPut, double diskPerUserByte) {}

  @Test
  void aPutOfOneHundredBytesWritesAtMostOneThousand() {
    Cost cost = measure(500_000, 100);
    assertTrue(cost.bytesPerPut <= 1_000 && cost.diskPerUserByte <= 1.1, cost::toString);
  }

  @Test
  void compressibleValuesTakeLessThanTheirSize() {
    Cost cost = measure(100_000, 1_000);
    assertTrue(cost.bytesPerPut <= 6_000 && cost.diskPerUserByte <= 0.9, cost::toString);
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void aSplitThatMoves150MegabytesWritesLessThanOne() throws IOException {
    try (DataDirectory directory = DataDirectory.open(folder, LmdbStoresTest.NODE);
        DiskTableStore store = StateFolder.open(directory, MapLimits.DEFAULT, 32 << 20)) {
      for (int first = 0; first < 30_000; first += PUTS_PER_FLUSH) {
        flush(store, IntStream.range(first, first + PUTS_PER_FLUSH), 10_000);
      }
      long before = writtenByThisThread();
      ShardId target = Samples.shard(2);
      KeyRange moved = KeyRange.from(key(15_000));
      var parcel =
          new Parcel(
              new Command.Seal(1, target, 0, moved),
              slot,
              new Timestamp(slot),
              Timestamp.ZERO,
              false,
              List.of());
      ShardMetadata source = store.tables(SHARD).orElseThrow();
      ShardMap map =
          new ShardMap(1, List.of(new ShardMap.Shard(SHARD, KeyRange.ALL, 1, List.of())));

      store.flush(StateFlush.of(SHARD, source, new StateFlush.Effect.Seals(parcel, List.of())));
      store.flush(
          StateFlush.of(target, ShardMetadata.empty(), new StateFlush.Effect.Attaches(parcel, 1)));
      store.flush(StateFlush.of(SHARD, source, new StateFlush.Effect.Settles(map, List.of(moved))));
      merge(store);

      long written = writtenByThisThread() - before;
      System.out.println("a split wrote " + written + " bytes");
      assertTrue(written < 1_000_000, written + " bytes");
      for (int number : List.of(0, 14_999, 15_000, 29_999)) {
        assertEquals(number < 15_000, store.version(SHARD, key(number), Timestamp.MAX).isPresent());
        assertEquals(
            number >= 15_000, store.version(target, key(number), Timestamp.MAX).isPresent());
      }
    }
  }

  /// Returns the bytes that this thread has passed to the kernel, including those of the catalog.
  private static long writtenByThisThread() throws IOException {
    return Long.parseLong(
        Files.readAllLines(Path.of("/proc/thread-self/io")).get(1).substring("wchar: ".length()));
  }

  /// Loads keys in order, and then overwrites as many at random. The space is the mean over that.
  private Cost measure(int keys, int valueBytes) {
    try (DataDirectory directory = DataDirectory.open(folder, LmdbStoresTest.NODE);
        DiskTableStore store = StateFolder.open(directory, MapLimits.DEFAULT, 32 << 20)) {
      for (int first = 0; first < keys; first += PUTS_PER_FLUSH) {
        flush(store, IntStream.range(first, first + PUTS_PER_FLUSH), valueBytes);
      }
      long loaded = store.statistics().writtenBytes();
      double space = 0;
      for (int done = 0; done < keys; done += PUTS_PER_FLUSH) {
        flush(store, random.ints(0, keys).distinct().limit(PUTS_PER_FLUSH), valueBytes);
        space += (double) store.statistics().fileBytes() * PUTS_PER_FLUSH / keys;
      }
      var cost =
          new Cost(
              (store.statistics().writtenBytes() - loaded) / keys,
              space / keys / (key(0).size() + valueBytes));
      System.out.println(keys + " values of " + valueBytes + " bytes: " + cost);
      return cost;
    }
  }

  private static Key key(int number) {
    return Key.utf8("key" + (1_000_000_000_000L + number));
  }

  private void flush(DiskTableStore store, IntStream keys, int valueBytes) {
    List<SnapshotRow> rows = new ArrayList<>();
    for (int number : keys.toArray()) {
      byte[] half = new byte[valueBytes / 2];
      random.nextBytes(half);
      var value = Optional.of(Value.wrap(Arrays.copyOf(half, valueBytes)));
      rows.add(
          new SnapshotRow(key(number), List.of(new Version(new Timestamp(++slot), slot, value))));
    }
    store.flush(
        new StateFlush(
            SHARD,
            rows,
            List.of(),
            List.of(),
            Samples.tables(slot, Math.max(0, slot - 9 * PUTS_PER_FLUSH))));
    merge(store);
  }

  private static void merge(DiskTableStore store) {
    for (Optional<Merge> step = store.beginMerge(); step.isPresent(); step = store.beginMerge()) {
      step.get().write(() -> {});
      assertEquals(Optional.empty(), store.endMerge());
    }
  }
}
