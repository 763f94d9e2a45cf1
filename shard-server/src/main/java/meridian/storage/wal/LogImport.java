package meridian.storage.wal;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.storage.LogStore;
import meridian.storage.RecoveredLog;
import meridian.storage.cells.ShardLogMetadata;

/// Writes the first segments of a log, in batches of bounded size.
public final class LogImport {
  private final Appender appender;
  private Batch batch = new Batch();
  private boolean isUnused;

  private LogImport(Appender appender) {
    this.appender = appender;
  }

  /// Atomically creates a log with the given content, for [SegmentLog#open].
  ///
  /// @throws LogStore.NoSpace if it does not fit; no segment remains
  public static void write(
      Timestamp clockBound,
      SortedMap<ShardId, RecoveredLog> logs,
      LogFiles files,
      LogOptions options) {
    copy(
            sink -> {
              sink.isUnused = logs.isEmpty() && clockBound.equals(Timestamp.ZERO);
              sink.batch.clockBound(clockBound);
              logs.forEach((shard, log) -> sink.add(shard, log, options.codec()));
            },
            files,
            options)
        .stop();
  }

  /// Creates a log, and returns it open.
  static SegmentLog copy(Consumer<LogImport> content, LogFiles files, LogOptions options) {
    files.syncDirectory(); // The files of an interrupted attempt become spares.
    SegmentIndex index = new SegmentIndex(options.budgetBytes());
    Appender appender = new Appender(files, options, index, Optional.empty());
    try {
      LogImport sink = new LogImport(appender);
      content.accept(sink);
      appender.append(sink.batch);
      appender.activate(sink.isUnused);
      return new SegmentLog(files, options.codec(), index, appender);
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

  private void add(ShardId shard, RecoveredLog log, LogRecordCodec codec) {
    batchWithSpace()
        .group(
            shard,
            new ShardLogMetadata(
                log.promised(),
                log.logBallot(),
                log.slotLast() - log.entries().size(),
                log.damaged(),
                log.configuration()));
    log.entries().forEach(entry -> batchWithSpace().entry(shard, codec.encode(entry)));
    log.tentatives()
        .forEach(vote -> batchWithSpace().vote(shard, vote.part().txn(), codec.encode(vote)));
  }

  private Batch batchWithSpace() {
    if (batch.bytes() >= LogFiles.TRANSFER_BYTES_MAX) {
      appender.append(batch);
      batch = new Batch();
    }
    return batch;
  }
}
