package meridian.storage.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.storage.LogStore;
import meridian.storage.LogWrite;
import meridian.storage.Samples;
import meridian.storage.SnapshotRow;
import meridian.storage.StateFlush;
import meridian.storage.StoreUnusable;
import meridian.storage.Version;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests short writes on a full disk, and a read-only disk. These need a dedicated file system, so
/// the tests are skipped if none can be mounted.
class FullDiskTest {
  private static final ShardId SHARD = Samples.shard(1);
  private static final int DISK_BYTES = 6 * 1024 * 1024;
  private static final int ENTRY_BYTES = 100_000;
  private static final int INODES = 200;

  private @TempDir Path folder;

  @BeforeEach
  void mount() throws Exception {
    assumeTrue(
        run("mount", "-t", "tmpfs", "-o", "size=" + DISK_BYTES, "tmpfs", folder.toString()),
        "only who may mount can try this");
  }

  @AfterEach
  void unmount() throws Exception {
    run("umount", folder.toString());
  }

  @Test
  void refusesWhatDoesNotFitAndGoesOnWhenThereIsRoom() throws IOException {
    Path ballast = Files.write(folder.resolve("ballast"), new byte[DISK_BYTES / 4]);
    try (DataDirectory directory =
        DataDirectory.open(folder.resolve("data"), LmdbStoresTest.NODE)) {
      long slot = 1;
      try (LogStore log = LmdbStores.openLog(directory, MapLimits.DEFAULT)) {
        while (fits(log, slot)) {
          slot++;
        }
        for (int again = 0; again < 3; again++) {
          long refused = slot;
          assertThrows(LogStore.NoSpace.class, () -> log.commit(entry(refused)));
        }
        Files.delete(ballast);
        log.commit(entry(slot));
      }
      try (LogStore log = LmdbStores.openLog(directory, MapLimits.DEFAULT)) {
        assertEquals(slot, Samples.recovered(log, SHARD).slotLast());
      }
    }
  }

  @Test
  void aFirstStartWithoutRoomIsRefusedAndCanBeRepeated() throws IOException {
    Path data = folder.resolve("data");
    Path ballast = Files.write(folder.resolve("ballast"), new byte[DISK_BYTES - 12 * 1024]);
    var refusal =
        assertThrows(
            StoreUnusable.class, () -> DataDirectory.open(data, LmdbStoresTest.NODE).close());
    assertTrue(refusal.toString().contains("free space"), refusal.toString());

    Files.delete(ballast);
    try (DataDirectory directory = DataDirectory.open(data, LmdbStoresTest.NODE);
        LogStore log = LmdbStores.openLog(directory, MapLimits.DEFAULT)) {
      assertTrue(fits(log, 1));
    }
  }

  @Test
  void refusesToStartOnADiskThatIsReadOnly() throws Exception {
    Path data = folder.resolve("data");
    DataDirectory.open(data, LmdbStoresTest.NODE).close();
    run("mount", "-o", "remount,ro", folder.toString());
    var refusal =
        assertThrows(
            StoreUnusable.class, () -> DataDirectory.open(data, LmdbStoresTest.NODE).close());
    assertTrue(refusal.toString().contains("mounted read-only"), refusal.toString());
  }

  /// Rule M34.
  @Test
  @Timeout(60)
  void deletionsFreeAVolumeWithoutInodes() throws Exception {
    try (DataDirectory directory = DataDirectory.open(folder.resolve("data"), LmdbStoresTest.NODE);
        DiskTableStore state = LmdbStores.openState(directory, MapLimits.DEFAULT)) {
      state.flush(flushOfAKey(1, Optional.of(Value.utf8("value"))));
      assertFalse(state.lacksFiles());
      takeAllInodes();

      state.flush(flushOfAKey(2, Optional.empty()));
      assertTrue(state.lacksFiles());
      state.flush(new StateFlush(SHARD, List.of(), List.of(), List.of(), Samples.tables(3, 2)));
      state.compact(KeyRange.ALL);
      while (state.statistics().fileBytes() > 0) {
        Thread.sleep(10);
      }
      assertFalse(state.lacksFiles());
    }
  }

  @Test
  void flushesLeaveSpareFilesForMerges() throws Exception {
    try (var files = new DiskTableFiles(Files.createDirectory(folder.resolve("tables")))) {
      files.spares().start();
      takeAllInodes();
      for (int file = 1; file <= SpareFiles.COUNT - SpareFiles.FOR_MERGES; file++) {
        files.create(file).close();
      }
      assertThrows(LogStore.NoSpace.class, () -> files.create(100));
      files.createForMerge(101).close();

      files.delete(1);
      assertThrows(LogStore.NoSpace.class, () -> files.create(102));
    }
  }

  private void takeAllInodes() throws Exception {
    assertTrue(run("mount", "-o", "remount,nr_inodes=" + INODES, folder.toString()));
    assertThrows(
        IOException.class,
        () -> {
          for (int number = 0; number < INODES; number++) {
            Files.createFile(folder.resolve("ballast" + number));
          }
        });
  }

  private static StateFlush flushOfAKey(long slot, Optional<Value> value) {
    var row =
        new SnapshotRow(Key.utf8("key"), List.of(new Version(new Timestamp(slot), slot, value)));
    return new StateFlush(SHARD, List.of(row), List.of(), List.of(), Samples.tables(slot, 0));
  }

  private static boolean fits(LogStore log, long slot) {
    try {
      log.commit(entry(slot));
      return true;
    } catch (LogStore.NoSpace full) {
      return false;
    }
  }

  private static List<LogWrite> entry(long slot) {
    return List.of(new LogWrite.Append(SHARD, Samples.entryOf(slot, 1, ENTRY_BYTES)));
  }

  private static boolean run(String... command) throws IOException, InterruptedException {
    return new ProcessBuilder(command).inheritIO().start().waitFor() == 0;
  }
}
