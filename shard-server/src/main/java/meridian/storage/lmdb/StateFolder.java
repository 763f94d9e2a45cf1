package meridian.storage.lmdb;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import meridian.client.Version;
import meridian.files.FileTrees;
import meridian.storage.Feature;
import meridian.storage.StoreUnusable;
import meridian.storage.cells.StorageCipher;
import meridian.storage.tables.TableOptions;
import meridian.storage.tables.TableStore;
import meridian.storage.upgrade.Conversion;
import meridian.storage.upgrade.StateFileConversion;

/// The folder of a node's state, or of a federated server's records: the catalog and the tables.
/// Until a [StateFileConversion] has run, the data may be in a single file instead.
final class StateFolder {

  /// The label in `FORMAT` that makes a release without tables refuse the directory. It describes
  /// only this node's files, so it is no [Feature].
  static final String LABEL = "table-state";

  private static final long FIRST_MAP_BYTES = 64 * 1024;

  private final Path folder;
  private final Path catalog;
  private final Path tables;
  private final Conversion conversion;

  /// The source of the conversion. The questions that precede it must count this file as data.
  private final LmdbFile source;

  StateFolder(Path folder) {
    this(folder, Conversion.ofState(new WireRecordFormat(), StateFileConversion.BATCH_BYTES));
  }

  static StateFolder ofRecords(Path folder) {
    return new StateFolder(folder, Conversion.ofRecords(StateFileConversion.BATCH_BYTES));
  }

  StateFolder(Path folder, Conversion conversion) {
    this.folder = folder;
    this.catalog = folder.resolve("catalog");
    this.tables = folder.resolve("tables");
    this.conversion = conversion;
    this.source = new LmdbFile(folder);
  }

  /// Creates an empty store, in place of what an interrupted attempt has left.
  void create() throws IOException {
    source.delete();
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
    LmdbFile root = source.exists() ? source : new LmdbFile(catalog);
    return ifUnreadable ? root.mayBeUsed() : root.isUsed();
  }

  /// Returns the size of the data on the disk.
  long bytesUsed() throws IOException {
    if (source.exists() || Files.notExists(tables)) {
      return source.bytesUsed();
    }
    try (var files = new DiskTableFiles(tables)) {
      return files.sizeBytes();
    }
  }

  static DiskTableStore open(DataDirectory directory, MapLimits limits, long cacheBytes) {
    return new StateFolder(directory.state()).openIn(directory, limits, cacheBytes);
  }

  /// Opens the store, after any [StateFileConversion]. The caller starts it.
  ///
  /// @throws StoreUnusable if it is missing or damaged, or cannot be converted
  DiskTableStore openIn(DataDirectory directory, MapLimits limits, long cacheBytes) {
    var upgrade =
        new StateFileConversion(
            new DiskSourceFolder(folder, limits), new Target(directory, limits), conversion);
    try {
      upgrade.run();
      DiskTableStore store = openTables(limits, directory.cipher(), cacheBytes);
      try {
        directory.addLabel(LABEL, Version.CURRENT);
        upgrade.deleteLeftovers();
        return store;
      } catch (RuntimeException failure) {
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

  /// This folder's tables, as the target of a conversion.
  private final class Target implements StateFileConversion.Tables {
    private final DataDirectory directory;
    private final MapLimits limits;

    Target(DataDirectory directory, MapLimits limits) {
      this.directory = directory;
      this.limits = limits;
    }

    @Override
    public void create() {
      try {
        createTables();
      } catch (IOException failure) {
        throw DiskSourceFolder.unchecked(failure);
      }
    }

    @Override
    public boolean canOpen() {
      StorageCipher cipher = directory.cipher();
      try {
        openTables(limits, cipher, 0).close();
        return true;
      } catch (IOException | StoreUnusable incomplete) {
        return false;
      }
    }

    @Override
    public TableStore open(long cacheBytes) {
      try {
        return openTables(limits, directory.cipher(), cacheBytes);
      } catch (IOException failure) {
        throw DiskSourceFolder.unchecked(failure);
      }
    }

    @Override
    public void delete() {
      try {
        FileTrees.delete(catalog);
        FileTrees.delete(tables);
      } catch (IOException failure) {
        throw DiskSourceFolder.unchecked(failure);
      }
    }

    @Override
    public void addLabel() {
      directory.addLabel(LABEL, Version.CURRENT);
    }
  }
}
