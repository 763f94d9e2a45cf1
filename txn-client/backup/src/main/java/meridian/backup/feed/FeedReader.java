package meridian.backup.feed;

import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Optional;
import meridian.backup.BackupException;
import meridian.backup.ProgressReporter;
import meridian.backup.RequestRetrier;
import meridian.backup.Ticker;
import meridian.client.Database;
import meridian.client.From;
import meridian.client.PermanentException;
import meridian.client.ReadOptions;
import meridian.client.RetriableException;
import meridian.client.Revision;
import meridian.client.UnknownOutcomeException;
import meridian.client.Watch;
import meridian.exit.ExitCode;
import meridian.model.ChangeFeed;
import meridian.model.ErrorReason;
import meridian.model.KeyRange;
import meridian.model.Timestamp;

/// Passes a watch's revisions to a command's output, and advances the change feed once that output
/// is durable.
public final class FeedReader {
  private static final Duration SILENCE_MAX = Duration.ofMinutes(1);

  /// How long a wait for revisions may delay a stop.
  private static final Duration WAIT_MAX = Duration.ofMillis(250);

  /// Receives the revisions.
  public interface Sink {
    void add(Revision revision) throws IOException;

    /// Whether to sync before the interval is over.
    default boolean isFull() {
      return false;
    }

    /// Whether to sync what has been added, and then to return.
    default boolean isStopped() {
      return false;
    }

    /// Called when no further revision has arrived yet.
    default void idle() throws IOException {}

    /// Makes all added revisions durable.
    ///
    /// @param through the timestamp of the last complete revision
    /// @param token resumes the watch after the added revisions
    void sync(Timestamp through, String token) throws IOException;
  }

  private final Database database;
  private final Watch watch;
  private final Optional<ChangeFeed> feed;
  private final Ticker ticker;
  private final PrintWriter err;
  private Timestamp through;
  private long heardNanos;

  /// @param through all changes up to this timestamp are durable already
  public FeedReader(
      Database database,
      Watch watch,
      Optional<ChangeFeed> feed,
      Timestamp through,
      Ticker ticker,
      PrintWriter err) {
    this.database = database;
    this.watch = watch;
    this.feed = feed;
    this.through = through;
    this.ticker = ticker;
    this.heardNanos = ticker.nanos();
    this.err = err;
  }

  /// Starts a watch. Resuming scans the range, which takes minutes on a large cluster, because
  /// scans are throttled to keep them from stalling a node (rule W18).
  public static Watch open(
      Database database, KeyRange keys, From from, Ticker ticker, PrintWriter err) {
    var progress = new ProgressReporter(err, "read");
    return new RequestRetrier(ticker)
        .retryWhileAnswered(
            () -> database.watch(keys, from),
            () -> {
              var _ = database.scan(keys, ReadOptions.NEAREST).limit(1).list();
              progress.warnOnce(
                  "still waiting for changes: the servers are scanning the keys, or a shard is unavailable");
            });
  }

  /// Returns once all changes up to `end` are durable, or the sink has stopped.
  public void copy(Sink sink, Duration interval, Timestamp end) throws IOException {
    while (through.isBefore(end) && !sink.isStopped()) {
      if (fill(sink, ticker.nanos() + interval.toNanos(), end)) {
        heardNanos = ticker.nanos();
        // Sync the output before confirming the position to the feed. The cluster may discard
        // confirmed changes, so a crash would lose any that were not yet durable (rule W13).
        sink.sync(through, watch.token());
        feed.ifPresent(this::confirm);
      } else if (ticker.nanos() - heardNanos > SILENCE_MAX.toNanos()) {
        heardNanos = ticker.nanos();
        warn("no progress for a minute: the cluster or one of its shards is unavailable");
      }
    }
  }

  /// @return whether any revision has arrived
  private boolean fill(Sink sink, long dueNanos, Timestamp end) throws IOException {
    boolean hasAny = false;
    while (dueNanos - ticker.nanos() > 0
        && !sink.isFull()
        && !sink.isStopped()
        && through.isBefore(end)) {
      Optional<Revision> next = watch.poll();
      if (next.isEmpty()) {
        sink.idle();
        next =
            watch.poll(Duration.ofNanos(Math.min(dueNanos - ticker.nanos(), WAIT_MAX.toNanos())));
      }
      if (next.isPresent()) {
        sink.add(next.get());
        hasAny = true;
        through = next.get().isComplete() ? next.get().timestamp() : through;
      }
    }
    return hasAny;
  }

  private void confirm(ChangeFeed named) {
    try {
      database.feeds().confirm(named, through);
    } catch (RetriableException | UnknownOutcomeException notNow) {
      warn("the feed %s may not have advanced: %s".formatted(named.name(), notNow.getMessage()));
    }
  }

  private void warn(String what) {
    err.println("warning: " + what);
    err.flush();
  }

  /// Maps the error for garbage-collected history to a failure with its own exit code, since a
  /// retry cannot help. Returns other errors unchanged.
  public static RuntimeException explained(PermanentException why, String remedy) {
    return why.errorReason() == ErrorReason.SNAPSHOT_TOO_OLD
        ? new BackupException(
            ExitCode.GONE,
            "the cluster no longer has the next changes: %s (%s)"
                .formatted(remedy, why.getMessage()))
        : why;
  }
}
