package meridian.storage.lmdb;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import meridian.client.Version;
import meridian.files.FileTrees;
import meridian.storage.Feature;
import meridian.storage.LogStore;
import meridian.storage.StoreUnusable;
import meridian.storage.cells.StorageCipher;
import meridian.storage.tables.TableOptions;
import meridian.storage.upgrade.Conversion;

/// The folder of a node's state, or of a federated server's records: the catalog, the tables, and
/// the conversion from the single LMDB file of release 0.4.0 and earlier.
///
/// While that file exists, it is the state, and any tables are an unfinished copy. Deleting it
/// commits the conversion (rule M30).
public final class StateFolder {
  private static final System.Logger LOG = System.getLogger("meridian.storage");

  /// The label in `FORMAT` that makes earlier releases refuse the directory. It describes only this
  /// node's files, so it is no [Feature].
  static final String LABEL = "table-state";

  private static final long FIRST_MAP_BYTES = 64 * 1024;
  private static final long BATCH_BYTES = 12 << 20;
  private static final long PROGRESS_NANOS = 5_000_000_000L;

  private final Path folder;
  private final Path catalog;
  private final Path tables;
  private final LmdbFile legacy;

  /// Names the commit of the earlier format that the tables are a copy of.
  private final Path converting;

  private final Conversion conversion;

  StateFolder(Path folder) {
    this(folder, Conversion.ofState(new WireRecordFormat(), BATCH_BYTES));
  }

  static StateFolder ofRecords(Path folder) {
    return new StateFolder(folder, Conversion.ofRecords(BATCH_BYTES));
  }

  StateFolder(Path folder, Conversion conversion) {
    this.conversion = conversion;
    this.folder = folder;
    this.catalog = folder.resolve("catalog");
    this.tables = folder.resolve("tables");
    this.legacy = new LmdbFile(folder);
    this.converting = folder.resolve("CONVERTING");
  }

  /// Creates an empty store, in place of what an interrupted attempt has left.
  void create() throws IOException {
    legacy.delete();
    createTables();
  }

  private void createTables() throws IOException {
    FileTrees.delete(tables);
    FileTrees.delete(catalog);
    Files.createDirectories(tables);
    LmdbCells.create(catalog, FIRST_MAP_BYTES);
    DataDirectory.sync(catalog);
    DataDirectory.sync(folder);
  }

  /// Whether the store holds data.
  ///
  /// @param ifUnreadable the answer for a store that is missing or unreadable
  boolean isUsed(boolean ifUnreadable) {
    LmdbFile root = legacy.exists() ? legacy : new LmdbFile(catalog);
    return ifUnreadable ? root.mayBeUsed() : root.isUsed();
  }

  /// Returns the size of the data on the disk.
  long bytesUsed() throws IOException {
    if (legacy.exists() || Files.notExists(tables)) {
      return legacy.bytesUsed();
    }
    try (var files = new DiskTableFiles(tables)) {
      return files.sizeBytes();
    }
  }

  static DiskTableStore open(DataDirectory directory, MapLimits limits, long cacheBytes) {
    return new StateFolder(directory.state()).openIn(directory, limits, cacheBytes);
  }

  /// Opens the store, after converting that of an earlier release. The caller starts it.
  ///
  /// @throws StoreUnusable if it is missing or damaged, or cannot be converted
  DiskTableStore openIn(DataDirectory directory, MapLimits limits, long cacheBytes) {
    try {
      if (legacy.exists()) {
        upgrade(directory, limits);
      }
      DiskTableStore store = openTables(limits, directory.cipher(), cacheBytes);
      try {
        directory.addLabel(LABEL, Version.CURRENT);
        deleteLeftovers();
        return store;
      } catch (IOException | RuntimeException failure) {
        store.close();
        throw failure;
      }
    } catch (StorageCipher.Undecryptable failure) {
      throw DataKey.mismatch(folder, failure);
    } catch (IOException | UncheckedIOException failure) {
      throw new StoreUnusable(
          "Cannot open the state in %s (%s). Check that the disk is mounted for writing, has free space, and that this user owns the directory."
              .formatted(folder, failure.getMessage()),
          failure);
    }
  }

  private DiskTableStore openTables(MapLimits limits, StorageCipher cipher, long cacheBytes)
      throws IOException {
    NativeLibraries.load(folder);
    LmdbCells cells = LmdbCells.openChecked(catalog, limits);
    try {
      // Without this folder, all tables are missing, and peers repair them.
      return new DiskTableStore(
          cells,
          new DiskTableFiles(Files.createDirectories(tables)),
          new ZstdCodec(),
          cipher,
          cacheBytes,
          TableOptions.DEFAULT);
    } catch (IOException | RuntimeException failure) {
      cells.close();
      throw failure;
    }
  }

  private void deleteLeftovers() throws IOException {
    Files.deleteIfExists(converting);
    Files.deleteIfExists(folder.resolve("lock.mdb"));
    Files.deleteIfExists(folder.resolve(UncleanExitCounter.FILE));
    FileTrees.delete(folder.resolve("downgrade")); // of an interrupted command of release 0.5.0
  }

  private void upgrade(DataDirectory directory, MapLimits limits) throws IOException {
    long bytes = legacy.bytesUsed();
    LOG.log(Level.INFO, "Converting the state in {0} ({1} MiB) to tables.", folder, bytes >> 20);
    try (LmdbCells source = LmdbCells.openChecked(folder, limits)) {
      String commit = legacy.check().txn() + "\n";
      if (!canResume(commit, limits, directory.cipher())) {
        Files.deleteIfExists(converting);
        DataDirectory.sync(folder);
        createTables();
        Files.writeString(
            converting, commit, StandardOpenOption.CREATE_NEW, StandardOpenOption.SYNC);
      }
      try (DiskTableStore target = openTables(limits, directory.cipher(), BATCH_BYTES)) {
        target.deleteUnlistedFiles();
        conversion.upgrade(source, target, progress(line -> LOG.log(Level.INFO, line)));
      }
    } catch (LogStore.NoSpace | IOException failure) {
      if (failure instanceof IOException other && !DiskLogFiles.isOutOfSpace(folder, other)) {
        throw other;
      }
      deleteTables();
      throw new StoreUnusable(
          "The disk has too little free space to convert the state in %s, which is unchanged. That needs up to %d MiB, and %d MiB are free. Enlarge the disk, and start the server again."
              .formatted(folder, (bytes >> 20) + 1, DataDirectory.freeBytes(folder) >> 20),
          failure);
    }
    directory.addLabel(LABEL, Version.CURRENT);
    legacy.delete();
    DataDirectory.sync(folder);
  }

  private boolean canResume(String commit, MapLimits limits, StorageCipher cipher) {
    try {
      if (!Files.readString(converting, StandardCharsets.ISO_8859_1).equals(commit)) {
        return false;
      }
      openTables(limits, cipher, 0).close();
      return true;
    } catch (IOException | StoreUnusable incomplete) {
      return false;
    }
  }

  private void deleteTables() throws IOException {
    Files.deleteIfExists(converting);
    FileTrees.delete(catalog);
    FileTrees.delete(tables);
  }

  private LongConsumer progress(Consumer<String> report) {
    var total = new AtomicLong();
    var reportedNanos = new AtomicLong(System.nanoTime());
    return bytes -> {
      total.addAndGet(bytes);
      if (System.nanoTime() - reportedNanos.get() >= PROGRESS_NANOS) {
        reportedNanos.set(System.nanoTime());
        report.accept("Converted %d MiB of the state in %s.".formatted(total.get() >> 20, folder));
      }
    };
  }
}
