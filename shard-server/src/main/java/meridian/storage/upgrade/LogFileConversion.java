package meridian.storage.upgrade;

import java.util.function.ToLongFunction;
import meridian.model.ShardId;
import meridian.storage.StoreUnusable;
import meridian.storage.wal.LogFiles;
import meridian.storage.wal.LogOptions;
import meridian.storage.wal.SegmentLog;

/// Runs the [LogUpgrade] of a data directory, and keeps its `FORMAT` file in step with the log.
public record LogFileConversion(SourceFolder folder, Directory directory) {
  /// What the conversion needs of the data directory.
  public interface Directory {
    /// Whether `FORMAT` has a label.
    boolean lists(String label);

    /// Whether the log has segments, and may have had a commit in either form.
    boolean hasUsedSegments();

    /// Makes releases outside the support window refuse the directory.
    void recordVersion();
  }

  /// Opens the segments, after converting the log if it is still a single LMDB file.
  public SegmentLog open(LogFiles files, LogOptions options, ToLongFunction<ShardId> storedSlot) {
    refuseUnrecordedSegments();
    SegmentLog log =
        LogUpgrade.open(files, options, () -> readLmdbLog(options, storedSlot), storedSlot);
    directory.recordVersion();
    return log;
  }

  /// Refuses a directory that has log segments although `FORMAT` does not list the segment log. No
  /// crash can cause this, because the label is added to `FORMAT` before the segments receive any
  /// data. A release without segments accepts such a directory, and may have written to the LMDB
  /// log. Opening the segments would delete that log, and lose those writes.
  private void refuseUnrecordedSegments() {
    if (!directory.lists(LogUpgrade.SEGMENTS_LABEL) && directory.hasUsedSegments()) {
      throw new StoreUnusable(
          folder.location()
              + " holds log segments, but FORMAT does not list '"
              + LogUpgrade.SEGMENTS_LABEL
              + "': the data directory mixes files from different times. Restore a complete copy"
              + " from the node's last stop into an empty directory, or "
              + StoreUnusable.START_EMPTY);
    }
  }

  private LogUpgrade readLmdbLog(LogOptions options, ToLongFunction<ShardId> storedSlot) {
    LogUpgrade upgrade =
        folder.readLmdbFile(cells -> LogUpgrade.read(cells, options.format(), storedSlot));
    upgrade.damage().forEach(finding -> folder.warn("in the log: " + finding));
    directory.recordVersion();
    return upgrade;
  }
}
