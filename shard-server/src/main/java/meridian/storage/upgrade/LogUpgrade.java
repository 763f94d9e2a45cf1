package meridian.storage.upgrade;

import java.util.List;
import java.util.SortedMap;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import meridian.model.ShardId;
import meridian.storage.RecoveredLog;
import meridian.storage.cells.Cells;
import meridian.storage.cells.RecordFormat;
import meridian.storage.wal.LogFiles;
import meridian.storage.wal.LogImport;
import meridian.storage.wal.LogOptions;
import meridian.storage.wal.SegmentLog;

/// Converts a log in LMDB to segments. The creation of the file HEAD is the atomic switch between
/// the two (rule M20).
public final class LogUpgrade {
  /// The label with which `FORMAT` allows segments.
  public static final String SEGMENTS_LABEL = "segment-log";

  /// The files of the legacy log, its data first.
  private static final List<String> LEGACY_FILES = List.of("data.mdb", "lock.mdb", "UNCLEAN");

  private final LegacyLog legacy;
  private final SortedMap<ShardId, RecoveredLog> logs;

  LogUpgrade(LegacyLog legacy, ToLongFunction<ShardId> storedSlot) {
    this.legacy = legacy;
    this.logs = legacy.logs(storedSlot);
  }

  /// Reads a legacy log, and changes nothing.
  ///
  /// @param storedSlot returns the slot of a shard's stored state; called only if there is damage
  /// @throws meridian.storage.StoreUnusable if it has damage that peers cannot repair
  public static LogUpgrade read(
      Cells cells, RecordFormat format, ToLongFunction<ShardId> storedSlot) {
    return new LogUpgrade(
        cells.read(reader -> new LegacyLog(format, cells.location()).readCells(reader)),
        storedSlot);
  }

  public static boolean hasLmdbLog(LogFiles files) {
    return files.list().contains(LEGACY_FILES.getFirst());
  }

  /// Describes the damaged records. Shards that need them remain marked as damaged in the segments.
  public List<String> damage() {
    return List.copyOf(legacy.findings);
  }

  /// Opens a directory's segment log, after converting its legacy log if that is still the valid
  /// one.
  ///
  /// @param reader reads the legacy log, and marks the directory so that its release refuses it
  /// @throws meridian.storage.LogStore.NoSpace if the segments do not fit; the legacy log remains
  ///   valid
  public static SegmentLog open(
      LogFiles files,
      LogOptions options,
      Supplier<LogUpgrade> reader,
      ToLongFunction<ShardId> storedSlot) {
    if (hasLmdbLog(files) && !files.list().contains(SegmentLog.HEAD_FILE)) {
      LogUpgrade found = reader.get();
      LogImport.write(found.legacy.clockBound, found.logs, files, options);
    }
    SegmentLog log = SegmentLog.open(files, options, storedSlot);
    deleteLmdbLog(files);
    return log;
  }

  /// Deletes the legacy log durably, after the segments have been opened and before their first
  /// commit. Otherwise the loss of HEAD could bring that outdated log back.
  public static void deleteLmdbLog(LogFiles files) {
    LEGACY_FILES.forEach(files::delete);
    files.syncDirectory();
  }
}
