package meridian.storage.lmdb;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import meridian.client.Version;
import meridian.files.FileTrees;
import meridian.storage.LogStore;
import meridian.storage.StoreUnusable;
import meridian.storage.cells.StorageCipher;
import meridian.storage.tables.Scrub;
import meridian.storage.upgrade.Conversion;

/// Converts a state, or a federated server's records, from a single LMDB file to the tables of a
/// [StateFolder].
///
/// While that file exists, it is the state, and any tables are an unfinished copy. Deleting it
/// commits the conversion (rule M30).
final class StateFileConversion {
  static final long BATCH_BYTES = 12 << 20;

  private static final System.Logger LOG = System.getLogger("meridian.storage");
  private static final long PROGRESS_NANOS = 5_000_000_000L;

  private final Path folder;
  private final StateFolder tables;
  private final Conversion conversion;
  private final LmdbFile file;

  /// Names the commit of the LMDB file that the tables are a copy of.
  private final Path converting;

  StateFileConversion(Path folder, StateFolder tables, Conversion conversion) {
    this.folder = folder;
    this.tables = tables;
    this.conversion = conversion;
    this.file = new LmdbFile(folder);
    this.converting = folder.resolve("CONVERTING");
  }

  /// Returns the LMDB file, as long as it holds the state.
  Optional<LmdbFile> source() {
    return Optional.of(file).filter(LmdbFile::exists);
  }

  long sourceBytes() throws IOException {
    return file.bytesUsed();
  }

  void deleteSource() throws IOException {
    file.delete();
  }

  /// Converts the file, if it exists.
  void run(DataDirectory directory, MapLimits limits) throws IOException {
    if (!file.exists()) {
      return;
    }
    long bytes = file.bytesUsed();
    LOG.log(Level.INFO, "Converting the state in {0} ({1} MiB) to tables.", folder, bytes >> 20);
    try (LmdbCells source = LmdbCells.openChecked(folder, limits)) {
      String commit = file.check().txn() + "\n";
      if (!canResume(commit, limits, directory.cipher())) {
        Files.deleteIfExists(converting);
        DataDirectory.sync(folder);
        tables.createTables();
        Files.writeString(
            converting, commit, StandardOpenOption.CREATE_NEW, StandardOpenOption.SYNC);
      }
      try (DiskTableStore target = tables.openTables(limits, directory.cipher(), BATCH_BYTES)) {
        target.deleteUnlistedFiles();
        conversion.upgrade(source, target, progress());
        checkOnDevice(target);
      }
    } catch (LogStore.NoSpace | IOException failure) {
      if (failure instanceof IOException other && !DiskLogFiles.isOutOfSpace(folder, other)) {
        throw other;
      }
      Files.deleteIfExists(converting);
      tables.deleteTables();
      throw new StoreUnusable(
          "The disk has too little free space to convert the state in %s, which is unchanged. That needs up to %d MiB, and %d MiB are free. Enlarge the disk, and start the server again."
              .formatted(folder, (bytes >> 20) + 1, DataDirectory.freeBytes(folder) >> 20),
          failure);
    }
    directory.addLabel(StateFolder.LABEL, Version.CURRENT);
    file.delete();
    DataDirectory.sync(folder);
  }

  /// The conversion has compared the copy in the page cache. The checksums show whether the disk
  /// has the same bytes.
  private void checkOnDevice(DiskTableStore target) throws IOException {
    Scrub scrub = target.newScrub();
    do {
      Optional<Scrub.Finding> damage = scrub.step(Long.MAX_VALUE, _ -> {});
      if (damage.isPresent()) {
        Files.delete(converting);
        DataDirectory.sync(folder);
        throw new StoreUnusable(
            "The disk has not stored the converted state in %s correctly: %s. The original is unchanged. Check the disk, and start the server again."
                .formatted(folder, damage.get().describe()));
      }
    } while (!scrub.isBetweenPasses());
  }

  void deleteLeftovers() throws IOException {
    Files.deleteIfExists(converting);
    Files.deleteIfExists(folder.resolve("lock.mdb"));
    Files.deleteIfExists(folder.resolve(UncleanExitCounter.FILE));
    FileTrees.delete(folder.resolve("downgrade")); // of an interrupted command of release 0.5.0
  }

  private boolean canResume(String commit, MapLimits limits, StorageCipher cipher) {
    try {
      if (!Files.readString(converting, StandardCharsets.ISO_8859_1).equals(commit)) {
        return false;
      }
      tables.openTables(limits, cipher, 0).close();
      return true;
    } catch (IOException | StoreUnusable incomplete) {
      return false;
    }
  }

  private LongConsumer progress() {
    var total = new AtomicLong();
    var reportedNanos = new AtomicLong(System.nanoTime());
    return bytes -> {
      total.addAndGet(bytes);
      if (System.nanoTime() - reportedNanos.get() >= PROGRESS_NANOS) {
        reportedNanos.set(System.nanoTime());
        LOG.log(
            Level.INFO,
            "Converted %d MiB of the state in %s.".formatted(total.get() >> 20, folder));
      }
    };
  }
}
