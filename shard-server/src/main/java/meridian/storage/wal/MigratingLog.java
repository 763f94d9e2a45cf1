package meridian.storage.wal;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import meridian.entry.EntryFormat;
import meridian.entry.LogEntry;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.storage.LogArchive;
import meridian.storage.LogStore;
import meridian.storage.LogWrite;
import meridian.storage.RecoveredLog;
import meridian.storage.cells.SingleWriterVariable;
import meridian.storage.legacylog.LegacyLog;

/// A legacy log that becomes a [SegmentLog] at the first commit after the feature is enabled. The
/// creation of the file HEAD is the atomic switch between the two (rule M20).
public final class MigratingLog implements LogStore, LogArchive {
  /// The files of the legacy log, its data first.
  private static final List<String> LEGACY_FILES = List.of("data.mdb", "lock.mdb", "UNCLEAN");

  /// The number of commits before a migration that ran out of space is retried.
  static final int RETRY_COMMITS = 1_000;

  private final LogFiles files;
  private final LogOptions options;
  private final BooleanSupplier isEnabled;
  private final SingleWriterVariable<LogStore> current;
  private final List<String> damage;
  private final Timestamp recoveredClockBound;
  private int commitsUntilRetry;

  private MigratingLog(
      LogFiles files, LogOptions options, LegacyLog legacy, BooleanSupplier isEnabled) {
    this.files = files;
    this.options = options;
    this.isEnabled = isEnabled;
    this.current = files.publish(legacy);
    this.damage = legacy.damage();
    this.recoveredClockBound = legacy.recoveredClockBound();
  }

  /// Opens whichever log the directory holds.
  ///
  /// @param isEnabled whether the directory is durably marked, so that earlier releases refuse it
  public static LogStore open(
      LogFiles files, LogOptions options, Supplier<LegacyLog> legacy, BooleanSupplier isEnabled) {
    List<String> names = files.list();
    boolean hasOnlySegments =
        !names.contains(LEGACY_FILES.getFirst()) && !Segment.filesIn(files).isEmpty();
    if (!names.contains(HeadFile.FILE) && !hasOnlySegments) {
      return new MigratingLog(files, options, legacy.get(), isEnabled);
    }
    SegmentLog log = SegmentLog.open(files, options);
    deleteLegacy(files);
    return log;
  }

  /// Deletes the legacy log durably. Otherwise the loss of HEAD could bring that outdated log back.
  private static void deleteLegacy(LogFiles files) {
    LEGACY_FILES.forEach(files::delete);
    files.syncDirectory();
  }

  @Override
  public void commit(List<LogWrite> batch) {
    if (current.get() instanceof LegacyLog legacy
        && isEnabled.getAsBoolean()
        && commitsUntilRetry-- == 0) {
      migrate(legacy);
    }
    current.get().commit(batch);
  }

  private void migrate(LegacyLog legacy) {
    try {
      current.set(LogImport.copy(legacy::exportTo, files, options));
    } catch (NoSpace full) {
      commitsUntilRetry = RETRY_COMMITS;
      return;
    } catch (RuntimeException failure) {
      legacy.close(); // HEAD may exist, and then a commit to the legacy log would be lost.
      throw failure;
    }
    legacy.close();
    try {
      deleteLegacy(files);
    } catch (NoSpace | LogFiles.Failure failure) {
      close();
      throw failure;
    }
  }

  @Override
  public void idle() {
    current.get().idle();
  }

  @Override
  public SortedMap<ShardId, RecoveredLog> recovered() {
    return current.get().recovered();
  }

  @Override
  public Timestamp recoveredClockBound() {
    return recoveredClockBound;
  }

  @Override
  public List<String> damage() {
    return damage;
  }

  @Override
  public LogArchive archive() {
    return this;
  }

  @Override
  public Optional<EntryFormat> format() {
    return Optional.of(options.format());
  }

  @Override
  public long cutThrough(ShardId shard) {
    return current.get().archive().cutThrough(shard);
  }

  @Override
  public long droppedThrough(ShardId shard) {
    return current.get().archive().droppedThrough(shard);
  }

  @Override
  public List<LogEntry> read(ShardId shard, long slot, int entriesMax, long bytesMax) {
    LogStore store = current.get();
    try {
      return store.archive().read(shard, slot, entriesMax, bytesMax);
    } catch (IllegalStateException closed) {
      if (store.equals(current.get())) {
        throw closed;
      }
      return List.of(); // The switch to segments has just dropped the archive.
    }
  }

  @Override
  public void close() {
    try (files) {
      current.get().close();
    }
  }
}
