package meridian.storage.lmdb;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BooleanSupplier;
import meridian.files.DirectorySync;
import meridian.storage.LogStore;
import meridian.storage.cells.CellRecordStore;
import meridian.storage.records.RecordStore;
import meridian.storage.wal.JournaledRecords;
import meridian.storage.wal.LogFiles;
import meridian.storage.wal.LogOptions;

/// Creates and opens a [RecordStore] in its own LMDB environment.
public final class LmdbRecords {
  private static final long FIRST_MAP_BYTES = 64 * 1024;
  private static final String JOURNAL = "journal";
  private static final int SEGMENT_BYTES = 4 << 20;
  private static final long UNMERGED_BYTES_MAX = 2 << 20;

  private LmdbRecords() {}

  /// Creates an empty store, replacing any that the directory has.
  public static void create(Path folder) throws IOException {
    LmdbCells.create(folder, FIRST_MAP_BYTES);
  }

  /// Opens an existing store.
  ///
  /// @throws meridian.storage.StoreUnusable if the store is missing or damaged
  public static RecordStore open(Path folder) {
    return new CellRecordStore(LmdbCells.open(folder, MapLimits.DEFAULT));
  }

  /// Opens an existing store with its journal, which it creates once `isEnabled` holds.
  ///
  /// @param isEnabled whether the data directory is durably marked, so that earlier releases refuse
  ///   it
  /// @throws meridian.storage.StoreUnusable if the store or its journal is missing or damaged
  public static RecordStore openWithJournal(Path folder, BooleanSupplier isEnabled)
      throws IOException {
    var files =
        new DiskLogFiles(
            Files.createDirectories(folder.resolve(JOURNAL)), DiskLogFiles.Channels.REAL);
    DirectorySync.sync(folder);
    var log =
        new LogOptions(
            new WireRecordFormat(), SEGMENT_BYTES, SEGMENT_BYTES, () -> 0, new SecureRandom());
    RecordStore indexed = open(folder);
    try {
      return new JournaledRecords(
          indexed,
          files,
          new JournaledRecords.Options(
              log, UNMERGED_BYTES_MAX, isEnabled, ConcurrentSkipListMap::new));
    } catch (RuntimeException failure) {
      indexed.close();
      files.close();
      throw failure instanceof LogStore.NoSpace || failure instanceof LogFiles.Failure
          ? LmdbStores.unopenable(files, failure)
          : failure;
    }
  }
}
