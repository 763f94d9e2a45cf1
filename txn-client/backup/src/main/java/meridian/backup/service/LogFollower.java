package meridian.backup.service;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import meridian.backup.BackupException;
import meridian.backup.Ticker;
import meridian.backup.format.Backup;
import meridian.backup.format.BackupSeries.Generation;
import meridian.backup.job.ContinuousBackupRun;
import meridian.client.Database;
import meridian.client.PermanentException;
import meridian.client.RetriableException;
import meridian.client.UnknownOutcomeException;
import meridian.exit.ExitCode;
import meridian.model.Timestamp;

/// Extends the log of one generation on its own thread, and resumes it after outages.
final class LogFollower implements AutoCloseable {
  private final Database database;
  private final Generation generation;
  private final BackupService.Settings settings;
  private final PrintWriter log;
  private final Thread thread =
      Thread.ofPlatform().daemon().name("meridian-backup-log").unstarted(this::follow);
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
  private volatile Optional<ContinuousBackupRun> run = Optional.empty();
  private volatile Optional<Timestamp> start = Optional.empty();
  private volatile boolean isClosed;
  private volatile boolean hasFailed;

  LogFollower(
      Database database, Generation generation, BackupService.Settings settings, PrintWriter log) {
    this.database = database;
    this.generation = generation;
    this.settings = settings;
    this.log = log;
    thread.start();
  }

  Generation generation() {
    return generation;
  }

  /// The timestamp of the generation's snapshot, once its manifest has been read.
  Optional<Timestamp> start() {
    return start;
  }

  /// The end of the log; zero until the current attempt has extended it.
  Timestamp synced() {
    return run.map(ContinuousBackupRun::synced).orElse(Timestamp.ZERO);
  }

  /// Whether the first attempt has yet to store a change or to fail.
  boolean isStarting() {
    return !hasFailed && start.filter(synced()::isAfter).isEmpty();
  }

  /// Whether the log cannot be continued.
  boolean hasEnded() {
    return ended.isDone();
  }

  private void follow() {
    try {
      while (!isClosed) {
        try {
          resume();
        } catch (IOException | RetriableException | UnknownOutcomeException outage) {
          hasFailed = true;
          warn("will resume", outage);
          Ticker.SYSTEM.pause(settings.interval());
        }
      }
    } catch (BackupException | PermanentException failure) {
      warn("ends here", failure);
    } finally {
      ended.complete(true);
    }
  }

  /// A missing permission, or an append of a replaced owner, is an outage like any other: the feed
  /// still has the changes.
  private void resume() throws IOException {
    try {
      extend();
    } catch (BackupException failure) {
      if (failure.exitCode() == ExitCode.NO_PERMISSION
          || (failure.exitCode() == ExitCode.CANNOT_CREATE && generation.hasLog())) {
        throw new IOException(failure.getMessage(), failure);
      }
      throw failure;
    } catch (PermanentException failure) {
      if (ExitCode.of(failure) == ExitCode.NO_PERMISSION) {
        throw new IOException(failure.getMessage(), failure);
      }
      throw failure;
    }
  }

  private void extend() throws IOException {
    if (database.feeds().find(generation.feed()).isEmpty()) {
      throw new BackupException(ExitCode.GONE, "the cluster no longer has its feed");
    }
    Backup base = Backup.open(generation.folder());
    start = Optional.of(base.timestamp());
    var next =
        new ContinuousBackupRun(
            database,
            generation.folder(),
            base.manifest(),
            settings.interval(),
            settings.writes().compression(),
            log);
    run = Optional.of(next);
    next.run(generation.feed(), settings.keep(), Ticker.SYSTEM, log);
  }

  private void warn(String consequence, Exception cause) {
    if (!isClosed) {
      log.printf("warning: the log of %s %s: %s%n", generation, consequence, cause.getMessage());
    }
  }

  @Override
  public void close() {
    isClosed = true;
    thread.interrupt();
    ended.join();
  }
}
