package meridian.backup.service;

import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.LongStream;
import meridian.backup.BackupException;
import meridian.backup.ParallelWorkers;
import meridian.backup.ProgressReporter;
import meridian.backup.Ticker;
import meridian.backup.TimestampText;
import meridian.backup.format.BackupSeries;
import meridian.backup.format.BackupSeries.Generation;
import meridian.backup.format.Manifest;
import meridian.backup.job.BackupRun;
import meridian.backup.service.FailureMarkers.Task;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.client.RetriableException;
import meridian.client.UnknownOutcomeException;
import meridian.exit.ExitCode;
import meridian.model.ChangeFeed;
import meridian.model.KeyRange;
import meridian.model.Timestamp;

/// Keeps every moment of a retention period restorable. Its only state is the series and the change
/// feeds, so it can be killed at any point.
public final class BackupService {
  /// The intervals between two attempts at a full backup, so that a lasting fault does not keep the
  /// cluster scanning.
  private static final int RETRY_INTERVALS = 30;

  /// @param every the time between full backups
  /// @param interval how often changes are stored
  /// @param keep how long the cluster retains changes while the service is down
  public record Settings(
      Duration every,
      Duration retain,
      Duration interval,
      Duration keep,
      KeyRange keys,
      boolean withMetadata,
      BackupRun.WriteSettings writes) {}

  private final Database database;
  private final BackupSeries series;
  private final Settings settings;
  private final PrintWriter log;
  private final RetentionSweep sweep;
  private final FailureMarkers markers;

  /// One for each generation that has a feed, oldest first.
  private final List<LogFollower> followers = new ArrayList<>();

  private long attemptDueNanos = System.nanoTime();
  private long verificationDueNanos = System.nanoTime();
  private boolean isNewestVerified;
  private long maintenanceFailures;

  /// The last generation that an earlier owner began, and may still be writing to.
  private long inheritedNumber;

  public BackupService(Database database, BackupSeries series, Settings settings, PrintWriter log) {
    this.database = database;
    this.series = series;
    this.settings = settings;
    this.log = new PrintWriter(log, true);
    this.markers = new FailureMarkers(database, series, settings.keys(), this.log);
    this.sweep = new RetentionSweep(series, this.log, () -> markers.set(Task.VERIFICATION, true));
  }

  /// Runs until it is interrupted, or a failure needs an operator.
  public void run() {
    while (true) {
      var waiting = new ProgressReporter(log, "");
      try (var lease =
          OwnerLease.acquire(
              series.root().storage(),
              settings.interval(),
              () ->
                  waiting.warnOnce(
                      "another instance has been writing to "
                          + series.root()
                          + ": standing by until it stops"))) {
        // The loss of the lease interrupts the work.
        ParallelWorkers.run(List.of(lease::keep, () -> serve(lease)));
      } catch (IOException | RetriableException outage) {
        log.println("warning: will retry: " + outage.getMessage());
      }
      Ticker.SYSTEM.pause(settings.interval());
    }
  }

  private void serve(OwnerLease lease) throws IOException {
    try {
      followNewGenerations();
      inheritedNumber = lastNumber();
      prune(lease);
      while (true) {
        try {
          step(lease);
        } catch (IOException | RetriableException | UnknownOutcomeException outage) {
          log.println("warning: will retry: " + outage.getMessage());
        } catch (BackupException failure) {
          if (failure.exitCode() != ExitCode.GONE) {
            lease.renew(); // a replaced owner stands by instead

            throw failure;
          }
          log.println("warning: will retry: " + failure.getMessage());
        }
        Ticker.SYSTEM.pause(settings.interval());
      }
    } finally {
      followers.forEach(LogFollower::close);
      followers.clear();
    }
  }

  /// @return whether there were any
  private boolean followNewGenerations() throws IOException {
    int before = followers.size();
    for (Generation generation : followed()) {
      if (followers.isEmpty() || generation.number() > followers.getLast().generation().number()) {
        followers.add(new LogFollower(database, generation, settings, log));
        isNewestVerified = false;
        verificationDueNanos = System.nanoTime();
      }
    }
    return followers.size() > before;
  }

  /// Returns the generations whose feeds exist. A feed is dropped only after a later generation is
  /// finished, so a cluster with none is not the one that was backed up. Backing it up would hide,
  /// and later prune, the backups of a cluster that has just been lost.
  private List<Generation> followed() throws IOException {
    List<Generation> finished = series.finished();
    var followed = new ArrayList<Generation>();
    for (Generation generation : series.all()) {
      Optional<ChangeFeed> feed = database.feeds().find(generation.feed());
      if (feed.filter(found -> !found.keys().equals(settings.keys())).isPresent()) {
        throw new BackupException(
            ExitCode.CANNOT_CREATE,
            series.root() + " was begun with another --prefix: use the same, or a new location");
      }
      if (feed.isPresent()) {
        followed.add(generation);
      }
    }
    if (followed.isEmpty() && !finished.isEmpty() && !hasFeedOfLostGeneration(finished.getLast())) {
      throw new BackupException(
          ExitCode.CANNOT_CREATE,
          "%s has the backups of another cluster, or the feed %s was dropped or lost in a recovery: keep them for restores, and give --to a new location"
              .formatted(series.root(), finished.getLast().feed()));
    }
    return followed;
  }

  /// Whether the newest generation's directory was deleted, which leaves its feed behind.
  private boolean hasFeedOfLostGeneration(Generation last) {
    return database.feeds().find(series.generation(last.number() + 1).feed()).isPresent();
  }

  private void step(OwnerLease lease) throws IOException {
    if (!followers.isEmpty() && !followers.getLast().hasEnded()) {
      LogFollower newest = followers.getLast();
      Optional<Timestamp> start = newest.start();
      if (start.isEmpty() || newest.isStarting()) {
        return;
      }
      if (!isNewestVerified && System.nanoTime() - verificationDueNanos >= 0) {
        verify(newest);
      }
      if (isNewestVerified && retireFollowersBefore(newest, start.get())) {
        prune(lease);
      }
      if (database.now().millis() - start.get().millis() < settings.every().toMillis()) {
        if (isNewestVerified && newest.synced().isAfter(start.get())) {
          // The last attempt has succeeded, so an end of its log is a new fault.
          attemptDueNanos = System.nanoTime();
        }
        return;
      }
    }
    // An attempt that seemed to fail may have finished its backup.
    if (System.nanoTime() - attemptDueNanos >= 0 && !followNewGenerations()) {
      attemptDueNanos = retryTimeNanos();
      try {
        takeFullBackup(lease);
      } catch (IOException | RuntimeException failure) {
        markers.set(Task.BACKUP, true);
        throw failure;
      }
    }
  }

  private long retryTimeNanos() {
    return System.nanoTime()
        + Math.min(settings.every().toNanos(), RETRY_INTERVALS * settings.interval().toNanos());
  }

  private void verify(LogFollower newest) throws IOException {
    switch (sweep.verify(newest.generation())) {
      case INTACT -> {
        dropFeedsOfLostGenerations(newest.generation());
        isNewestVerified = true;
        if (newest.generation().number() > inheritedNumber) {
          markers.set(Task.BACKUP, false);
        }
        // Only a check of all backups shows that known damage is gone.
        tryTo(
            "verify an earlier backup",
            () ->
                markers.set(
                    Task.VERIFICATION,
                    !sweep.verifyBefore(newest.generation(), markers.isSet(Task.VERIFICATION))));
      }
      case DAMAGED -> newest.close();
      case UNREADABLE -> verificationDueNanos = retryTimeNanos();
    }
  }

  /// An earlier log runs until it reaches the newest snapshot, so that no time lies between them,
  /// and until the newest log has caught up, so that new writes stay protected.
  ///
  /// @return whether any was retired
  private boolean retireFollowersBefore(LogFollower newest, Timestamp snapshot) {
    int before = followers.size();
    for (LogFollower older : List.copyOf(followers.subList(0, before - 1))) {
      if (older.hasEnded()
          || canHandOver(older.synced(), snapshot, newest.synced(), settings.interval())) {
        older.close();
        dropFeed(older.generation());
        followers.remove(older);
      }
    }
    return followers.size() < before;
  }

  static boolean canHandOver(
      Timestamp olderEnd, Timestamp snapshot, Timestamp newerEnd, Duration interval) {
    return !olderEnd.isBefore(snapshot)
        && newerEnd.isAfter(snapshot)
        && olderEnd.millis() - newerEnd.millis() <= 2 * interval.toMillis();
  }

  private long lastNumber() throws IOException {
    return series.all().stream().mapToLong(Generation::number).max().orElse(0);
  }

  private Generation nextGeneration() throws IOException {
    Generation next = series.generation(Math.max(inheritedNumber, lastNumber()) + 1);
    while (database.feeds().find(next.feed()).isPresent()) { // its directory was deleted
      next = series.generation(next.number() + 1);
    }
    return next;
  }

  private void takeFullBackup(OwnerLease lease) throws IOException {
    if (!BackupSeries.find(series.root()).equals(Optional.of(series))) {
      throw series.root().incomplete("the backups that this service was continuing");
    }
    prune(lease);
    // If the cluster refuses another feed, fail before the scan.
    database
        .feeds()
        .drop(
            database
                .feeds()
                .create(
                    "backup-" + series.id() + "-probe",
                    settings.keys(),
                    Duration.ofMillis(ChangeFeed.KEEP_MILLIS_MIN)));
    lease.renew(); // after an outage, a standby may be about to take over
    Generation next = nextGeneration();
    try {
      Manifest written =
          new BackupRun(
                  database,
                  next.folder(),
                  settings.keys(),
                  Optional.empty(),
                  settings.writes(),
                  log)
              .run(settings.withMetadata(), snapshot -> createFeed(next, snapshot));
      log.printf(
          Locale.ROOT,
          "%s has a backup of %s: %,d keys, %,d bytes%n",
          next,
          TimestampText.text(written.head().moment()),
          written.rows(),
          written.bytes());
    } finally {
      deleteIfUnfinished(next, lease);
    }
    followNewGenerations();
  }

  /// Runs just before the manifest is sealed. Any earlier, the cluster would report the backup as
  /// restorable during the scan; any later, a crash would make it look like another cluster's.
  private void createFeed(Generation generation, Timestamp snapshot) throws IOException {
    followed(); // the cluster may have been replaced during the scan
    var _ = database.feeds().create(generation.feed(), settings.keys(), settings.keep(), snapshot);
  }

  /// Such feeds would hold back garbage collection.
  private void dropFeedsOfLostGenerations(Generation newest) throws IOException {
    List<Generation> all = series.all();
    LongStream.iterate(newest.number() - 1, number -> number > 0, number -> number - 1)
        .limit(ChangeFeed.COUNT_MAX)
        .mapToObj(series::generation)
        .takeWhile(gone -> !all.contains(gone))
        .forEach(this::dropFeed);
  }

  private void prune(OwnerLease lease) {
    long failuresBefore = maintenanceFailures;
    tryTo(
        "prune " + series.root(),
        () -> {
          series.all().forEach(generation -> deleteIfUnfinished(generation, lease));
          for (Generation old :
              sweep.obsolete(database.now().minusMillis(settings.retain().toMillis()))) {
            if (!isFollowed(old)) {
              tryTo(
                  "prune " + old,
                  () -> {
                    delete(old, lease);
                    log.println("pruned " + old);
                  });
            }
          }
        });
    markers.set(Task.PRUNING, maintenanceFailures > failuresBefore);
  }

  private void deleteIfUnfinished(Generation generation, OwnerLease lease) {
    tryTo(
        "clean up " + generation,
        () -> {
          if (!isFollowed(generation) && !generation.isFinished()) {
            delete(generation, lease);
          }
        });
  }

  private boolean isFollowed(Generation generation) {
    return followers.stream().anyMatch(follower -> follower.generation().equals(generation));
  }

  private void delete(Generation generation, OwnerLease lease) throws IOException {
    lease.renew(); // a replaced owner must not delete its successor's work
    dropFeed(generation);
    series.delete(generation);
  }

  /// Runs maintenance whose failure must not stop the backups.
  private void tryTo(String what, ParallelWorkers.Work work) {
    try {
      work.run();
    } catch (IOException | BackupException | MeridianException failure) {
      maintenanceFailures++;
      if (!Thread.currentThread().isInterrupted()) {
        log.printf("error: cannot %s: %s%n", what, failure.getMessage());
      }
    }
  }

  private void dropFeed(Generation generation) {
    database.feeds().find(generation.feed()).ifPresent(database.feeds()::drop);
  }
}
