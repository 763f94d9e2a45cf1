package meridian.storage.wal;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import meridian.model.Invariant;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.storage.LogArchive;
import meridian.storage.LogStore;
import meridian.storage.LogWrite;
import meridian.storage.RecoveredLog;

/// The log of all shards of a node in segment files. A commit is one synchronous write.
public final class SegmentLog implements LogStore {
  /// The file that exists once a directory holds a segment log.
  public static final String HEAD_FILE = HeadFile.FILE;

  /// The log shrinks after this many calls of `idle`, unless it was busy in between.
  static final int IDLE_CALLS = 16;

  private static final long BUSY_BYTES = 4L * IDLE_CALLS * LogFiles.BLOCK_BYTES;

  private final LogFiles files;
  private final LogRecordCodec codec;
  private final SegmentIndex index;
  private final Appender appender;
  private final Timestamp recoveredClockBound;
  private List<String> damage = List.of();

  /// Cleared at the first commit, so that the recovered entries do not stay in memory.
  private Optional<SortedMap<ShardId, RecoveredLog>> recovered = Optional.empty();

  private int idleCalls;
  private long recentBytes;

  /// Set by `close`, and by a failure after which the durable content is unknown.
  private boolean isStopped;

  SegmentLog(LogFiles files, LogRecordCodec codec, SegmentIndex index, Appender appender) {
    this.files = files;
    this.codec = codec;
    this.index = index;
    this.appender = appender;
    this.recoveredClockBound = index.clockBound;
  }

  /// Creates an empty log, for [#open].
  public static void create(LogFiles files, LogOptions options) {
    LogImport.write(Timestamp.ZERO, new TreeMap<>(), files, options);
  }

  /// Whether a directory holds any part of a log.
  public static boolean hasFiles(LogFiles files) {
    return files.list().contains(HEAD_FILE) || !Segment.filesIn(files).isEmpty();
  }

  /// Whether a log from [#create] has had no commit. Changes nothing.
  public static boolean isUnused(LogFiles files) {
    return HeadFile.read(files).filter(head -> head.sequence() == HeadFile.UNUSED).isPresent();
  }

  /// Recovers the log of a directory.
  ///
  /// @throws StoreUnusable if the log has damage that peers cannot repair
  public static SegmentLog open(LogFiles files, LogOptions options) {
    return open(files, options, _ -> 0);
  }

  /// Recovers a log, and drops the damaged entries that the state no longer needs.
  ///
  /// @param storedSlot returns the slot of a shard's stored state; called only if there is damage
  public static SegmentLog open(
      LogFiles files, LogOptions options, ToLongFunction<ShardId> storedSlot) {
    SegmentIndex index = new SegmentIndex(options.budgetBytes());
    HeadFile head = SegmentRecovery.recover(files, index);
    LiveRecordLoader records = new LiveRecordLoader(files, index, options.codec(), storedSlot);
    Appender appender = new Appender(files, options, index, Optional.of(head));
    SegmentLog log = new SegmentLog(files, options.codec(), index, appender);
    log.recovered = Optional.of(records.logs);
    log.damage = List.copyOf(records.damage);
    return log;
  }

  @Override
  public SortedMap<ShardId, RecoveredLog> recovered() {
    Invariant.check(recovered.isPresent(), "recovered logs of %s asked for late", files.location());
    return recovered.orElseThrow();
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
  public void commit(List<LogWrite> writes) {
    if (writes.isEmpty()) {
      return;
    }
    writes.forEach(new LogWriteValidator(index)::check);
    append(Batch.of(writes, codec));
  }

  void append(Batch batch) {
    writing(() -> appender.append(batch));
    recentBytes += batch.bytes();
    recovered = Optional.empty();
  }

  @Override
  public void idle() {
    try {
      writing(appender::seal);
      if (++idleCalls == IDLE_CALLS) {
        boolean wasBusy = recentBytes > BUSY_BYTES;
        idleCalls = 0;
        recentBytes = 0;
        writing(appender::recordEnd);
        if (!wasBusy) {
          writing(appender::shrink);
        }
      }
    } catch (NoSpace full) {
      // The next commit reports the full disk.
    }
  }

  private void writing(Runnable step) {
    if (isStopped) {
      throw new LogFiles.Failure(
          "the log in " + files.location() + " is closed or has failed before");
    }
    try {
      step.run();
    } catch (RuntimeException | Error failure) {
      isStopped = !(failure instanceof NoSpace);
      throw failure;
    }
  }

  @Override
  public LogArchive archive() {
    return appender.archive();
  }

  /// Stops writing, but leaves the directory open.
  void stop() {
    isStopped = true;
    appender.close();
  }

  @Override
  public void close() {
    try (files;
        appender) {
      writing(appender::seal);
      writing(appender::recordEnd);
    } catch (NoSpace | LogFiles.Failure unsealed) {
      // All commits are durable, and the next start proceeds as after a crash.
    } finally {
      isStopped = true;
    }
  }
}
