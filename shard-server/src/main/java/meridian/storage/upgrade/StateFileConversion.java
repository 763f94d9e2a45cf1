package meridian.storage.upgrade;

import java.util.List;
import java.util.Optional;
import meridian.storage.StoreUnusable;
import meridian.storage.cells.Cells;
import meridian.storage.tables.Scrub;
import meridian.storage.tables.TableStore;

/// Converts a state, or a federated server's records, from a single LMDB file to tables in the same
/// folder.
///
/// While that file exists, it is the state, and any tables are an unfinished copy. Deleting it
/// commits the conversion (rule M30).
public record StateFileConversion(SourceFolder folder, Tables tables, Conversion conversion) {
  public static final long BATCH_BYTES = 12 << 20;

  private static final String SOURCE = "data.mdb";

  /// Names the commit of the LMDB file that the tables are a copy of.
  private static final String CONVERTING = "CONVERTING";

  /// The folder `downgrade` remains of an interrupted command of release 0.5.0.
  private static final List<String> LEFTOVERS =
      List.of(CONVERTING, "lock.mdb", "UNCLEAN", "downgrade");

  /// The tables that receive the copy.
  public interface Tables {
    /// Replaces the tables with empty ones.
    void create();

    boolean canOpen();

    TableStore open(long cacheBytes);

    void delete();

    /// Makes a release without tables refuse the data directory.
    void addLabel();
  }

  /// Converts the file, if it exists.
  ///
  /// @throws StoreUnusable if it cannot be converted; it is then unchanged
  public void run() {
    if (!folder.hasLmdbFile()) {
      return;
    }
    long bytes = folder.lmdbBytes();
    folder.inform(
        "Converting the state in %s (%d MiB) to tables.".formatted(folder.location(), bytes >> 20));
    try (Cells source = folder.openLmdbFile()) {
      copy(source);
    } catch (RuntimeException failure) {
      if (!folder.isOutOfSpace(failure)) {
        throw failure;
      }
      folder.delete(CONVERTING);
      tables.delete();
      throw new StoreUnusable(
          "The disk has too little free space to convert the state in %s, which is unchanged. That needs up to %d MiB, and %d MiB are free. Enlarge the disk, and start the server again."
              .formatted(folder.location(), (bytes >> 20) + 1, folder.freeBytes() >> 20),
          failure);
    }
    tables.addLabel();
    folder.delete(SOURCE);
    folder.sync();
  }

  /// Deletes the files that only the LMDB file or its conversion needed.
  public void deleteLeftovers() {
    LEFTOVERS.forEach(folder::delete);
  }

  private void copy(Cells source) {
    String commit = folder.lmdbCommit() + "\n";
    if (!canResume(commit)) {
      forgetCopy();
      tables.create();
      folder.create(CONVERTING, commit);
    }
    try (TableStore target = tables.open(BATCH_BYTES)) {
      target.deleteUnlistedFiles();
      conversion.upgrade(source, target, folder::countProgress);
      checkOnDevice(target);
    }
  }

  private boolean canResume(String commit) {
    return folder.read(CONVERTING).orElse("").equals(commit) && tables.canOpen();
  }

  /// The conversion has compared the copy in the page cache. The checksums show whether the disk
  /// has the same bytes.
  private void checkOnDevice(TableStore target) {
    Scrub scrub = target.newScrub();
    do {
      Optional<Scrub.Finding> damage = scrub.step(Long.MAX_VALUE, _ -> {});
      if (damage.isPresent()) {
        forgetCopy();
        throw new StoreUnusable(
            "The disk has not stored the converted state in %s correctly: %s. The original is unchanged. Check the disk, and start the server again."
                .formatted(folder.location(), damage.get().describe()));
      }
    } while (!scrub.isBetweenPasses());
  }

  /// Keeps a later start from resuming with the present tables.
  private void forgetCopy() {
    folder.delete(CONVERTING);
    folder.sync();
  }
}
