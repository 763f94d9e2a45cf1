package meridian.storage.lmdb;

import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import meridian.client.Version;
import meridian.model.ShardId;
import meridian.storage.Feature;
import meridian.storage.StoreUnusable;
import meridian.storage.upgrade.LogUpgrade;
import meridian.storage.wal.LogOptions;
import meridian.storage.wal.SegmentLog;

/// Opens a log that may still be a single LMDB file, and records that only releases within the
/// support window may open the directory from then on.
final class LogFileConversion {
  private static final System.Logger LOG = System.getLogger("meridian.storage");

  private LogFileConversion() {}

  /// Whether a folder has a log that is yet to be converted.
  static boolean isDue(DiskLogFiles files) {
    return LogUpgrade.hasLmdbLog(files);
  }

  /// Whether a folder has an LMDB log that has had a commit.
  ///
  /// @param ifMissing the answer for a file that is missing or incomplete
  static boolean isSourceUsed(Path folder, boolean ifMissing) {
    var source = new LmdbFile(folder);
    return ifMissing ? source.mayBeUsed() : source.isUsed();
  }

  static void deleteSource(DiskLogFiles files) {
    LogUpgrade.deleteLmdbLog(files);
  }

  static SegmentLog open(
      DataDirectory directory,
      DiskLogFiles files,
      LogOptions options,
      MapLimits limits,
      ToLongFunction<ShardId> storedSlot) {
    refuseUnrecordedSegments(directory);
    SegmentLog log =
        LogUpgrade.open(
            files, options, () -> readLmdbLog(directory, limits, storedSlot), storedSlot);
    recordVersion(directory);
    return log;
  }

  /// Refuses a directory that has log segments although `FORMAT` does not list the segment log. No
  /// crash can cause this, because the label is added to `FORMAT` before the segments receive any
  /// data. A release without segments accepts such a directory, and may have written to the LMDB
  /// log. Opening the segments would delete that log, and lose those writes.
  private static void refuseUnrecordedSegments(DataDirectory directory) {
    if (!directory.lists(LogUpgrade.SEGMENTS_LABEL)
        && Files.exists(directory.log().resolve(SegmentLog.HEAD_FILE))
        && LmdbStores.isLogUsed(directory.log(), true)) {
      throw new StoreUnusable(
          directory.log()
              + " holds log segments, but FORMAT does not list '"
              + LogUpgrade.SEGMENTS_LABEL
              + "': the data directory mixes files from different times. Restore a complete copy"
              + " from the node's last stop into an empty directory, or "
              + StoreUnusable.START_EMPTY);
    }
  }

  private static LogUpgrade readLmdbLog(
      DataDirectory directory, MapLimits limits, ToLongFunction<ShardId> storedSlot) {
    LmdbCells cells = LmdbCells.open(directory.log(), limits);
    LogUpgrade upgrade =
        reading(
            directory.log(),
            cells,
            () -> LogUpgrade.read(cells, new WireRecordFormat(), storedSlot));
    cells.close();
    upgrade.damage().forEach(finding -> LOG.log(Level.WARNING, "in the log: {0}", finding));
    recordVersion(directory);
    return upgrade;
  }

  private static void recordVersion(DataDirectory directory) {
    if (!directory.uses(Feature.OLDEST_VERSION)) {
      directory.use(Feature.OLDEST_VERSION, Version.CURRENT);
    }
  }

  /// Runs a store's startup reads, and distinguishes damage from other failures.
  private static <S> S reading(Path folder, LmdbCells cells, Supplier<S> start) {
    try {
      return start.get();
    } catch (UncheckedIOException failure) {
      cells.close();
      new LmdbFile(folder).checkPages();
      throw new StoreUnusable(
          Objects.requireNonNullElse(failure.getCause(), failure).getMessage()
              + ". All of its file can be read, so the next start may succeed. If it does not, "
              + StoreUnusable.START_EMPTY,
          failure);
    } catch (RuntimeException refused) {
      cells.close();
      throw refused;
    }
  }
}
