package meridian.storage.wal;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.storage.LogStore;
import meridian.storage.cells.ShardLogMetadata;
import meridian.storage.legacylog.LegacyLog;

/// Copies a legacy log into segments, in batches of bounded size.
final class LogImport implements LegacyLog.Sink {
  private final Appender appender;
  private Batch batch = new Batch();

  private LogImport(Appender appender) {
    this.appender = appender;
  }

  /// Copies a legacy log, and returns the segment log that replaces it.
  ///
  /// @throws LogStore.NoSpace if the copy does not fit; the legacy log remains valid
  static SegmentLog copy(Consumer<LegacyLog.Sink> legacy, LogFiles files, LogOptions options) {
    files.syncDirectory(); // The files of an interrupted attempt become spares.
    SegmentIndex index = new SegmentIndex(options.budgetBytes());
    Appender appender = new Appender(files, options, index, Optional.empty());
    try {
      LogImport sink = new LogImport(appender);
      legacy.accept(sink);
      appender.append(sink.batch);
      appender.activate();
      return new SegmentLog(files, options.format(), index, appender);
    } catch (RuntimeException failure) {
      appender.close();
      if (failure instanceof LogStore.NoSpace) {
        // Queue behind any pending deletion, which must not remove a file of the next attempt.
        var _ = files.inBackground(() -> deleteSegments(files)).get();
      }
      throw failure;
    }
  }

  private static List<Long> deleteSegments(LogFiles files) {
    List<Long> found = Segment.filesIn(files);
    found.forEach(file -> files.delete(Segment.name(file)));
    return found;
  }

  @Override
  public void clockBound(Timestamp bound) {
    batchWithSpace().clockBound(bound);
  }

  @Override
  public void group(ShardId shard, ShardLogMetadata group) {
    batchWithSpace().group(shard, group);
  }

  @Override
  public void entry(ShardId shard, byte[] body) {
    batchWithSpace().entry(shard, body);
  }

  @Override
  public void vote(ShardId shard, TxnId txn, byte[] body) {
    batchWithSpace().vote(shard, txn, body);
  }

  private Batch batchWithSpace() {
    if (batch.bytes() >= LogFiles.TRANSFER_BYTES_MAX) {
      appender.append(batch);
      batch = new Batch();
    }
    return batch;
  }
}
