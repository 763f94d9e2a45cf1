package meridian.storage.lmdb;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.concurrent.ConcurrentSkipListMap;
import meridian.files.DirectorySync;
import meridian.storage.Feature;
import meridian.storage.LogStore;
import meridian.storage.records.RecordStore;
import meridian.storage.tables.TableRecordStore;
import meridian.storage.wal.JournaledRecords;
import meridian.storage.wal.LogFiles;
import meridian.storage.wal.LogOptions;

/// Creates and opens a [RecordStore] in a folder of tables.
public final class LmdbRecords {
  private static final long BLOCK_CACHE_BYTES = 8 << 20;
  private static final String JOURNAL = "journal";
  private static final int SEGMENT_BYTES = 4 << 20;
  private static final long UNMERGED_BYTES_MAX = 2 << 20;

  private LmdbRecords() {}

  /// Creates an empty store, replacing any that the directory has.
  public static void create(Path folder) throws IOException {
    StateFolder.ofRecords(Files.createDirectories(folder)).create();
  }

  /// Opens an existing store, after any [meridian.storage.upgrade.StateFileConversion].
  ///
  /// @throws meridian.storage.StoreUnusable if the store is missing or damaged
  public static RecordStore open(Path folder, DataDirectory directory) {
    return new TableRecordStore(
        StateFolder.ofRecords(folder)
            .openIn(directory, MapLimits.DEFAULT, BLOCK_CACHE_BYTES)
            .start());
  }

  /// Opens an existing store with its journal, which it creates once the directory has that
  /// feature.
  ///
  /// @throws meridian.storage.StoreUnusable if the store or its journal is missing or damaged
  public static RecordStore openWithJournal(Path folder, DataDirectory directory)
      throws IOException {
    var files =
        new DiskLogFiles(
            Files.createDirectories(folder.resolve(JOURNAL)), DiskLogFiles.Channels.REAL);
    DirectorySync.sync(folder);
    var log =
        new LogOptions(
            new WireRecordFormat(),
            SEGMENT_BYTES,
            SEGMENT_BYTES,
            () -> 0,
            new SecureRandom(),
            directory.cipher());
    RecordStore indexed = open(folder, directory);
    try {
      return new JournaledRecords(
          indexed,
          files,
          new JournaledRecords.Options(
              log,
              UNMERGED_BYTES_MAX,
              () -> directory.uses(Feature.RECORD_JOURNAL),
              ConcurrentSkipListMap::new));
    } catch (RuntimeException failure) {
      indexed.close();
      files.close();
      throw failure instanceof LogStore.NoSpace || failure instanceof LogFiles.Failure
          ? LmdbStores.unopenable(files, failure)
          : failure;
    }
  }
}
