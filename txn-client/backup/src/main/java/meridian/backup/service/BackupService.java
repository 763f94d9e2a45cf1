package meridian.backup.service;

import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.LongStream;
import meridian.backup.BackupException;
import meridian.backup.ProgressReporter;
import meridian.backup.Ticker;
import meridian.backup.TimestampText;
import meridian.backup.format.BackupSeries;
import meridian.backup.format.BackupSeries.Generation;
import meridian.backup.format.Manifest;
import meridian.backup.job.BackupRun;
import meridian.client.Database;
import meridian.client.PermanentException;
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

  private static final Duration RENEWAL_MAX = Duration.ofSeconds(10);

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

  /// One for each generation that has a feed, oldest first.
  private final List<LogFollower> followers = new ArrayList<>();

  private long attemptDueNanos = System.nanoTime();
  private boolean needsSweep = true;

  public BackupService(Database database, BackupSeries series, Settings settings, PrintWriter log) {
    this.database = database;
    this.series = series;
    this.settings = settings;
    this.log = new PrintWriter(log, true);
  }

  /// Runs until it is interrupted, or a failure needs an operator.
  public void run() {
    while (true) {
      var waiting = new ProgressReporter(log, "");
      try (var lease =
          OwnerLease.acquire(
              series.root().storage(),
              Collections.min(List.of(settings.interval(), RENEWAL_MAX)),
              () ->
                  waiting.warnOnce(
                      "another instance has been writing to "
                          + series.root()
                          + ": standing by until it stops"))) {
        serve(lease);
      } catch (IOException | RetriableException outage) {
        log.println("warning: will retry: " + outage.getMessage());
      }
      Ticker.SYSTEM.pause(settings.interval());
    }
  }

  private void serve(OwnerLease lease) throws IOException {
    try {
      for (Generation generation : followed()) {
        followers.add(new LogFollower(database, generation, settings, log));
      }
      while (lease.isHeld()) {
        try {
          step();
        } catch (IOException | RetriableException | UnknownOutcomeException outage) {
          log.println("warning: will retry: " + outage.getMessage());
        } catch (BackupException failure) {
          if (failure.exitCode() != ExitCode.GONE && lease.isHeld()) {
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

  /// Returns the generations whose feeds exist. A feed is dropped only after a later generation is
  /// established, so a cluster with none is not the one that was backed up. Backing it up would
  /// hide, and later prune, the backups of a cluster that has just been lost.
  private List<Generation> followed() throws IOException {
    List<Generation> established = series.established();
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
    if (followed.isEmpty()
        && !established.isEmpty()
        && !hasFeedOfLostGeneration(established.getLast())) {
      throw new BackupException(
          ExitCode.CANNOT_CREATE,
          "%s has the backups of another cluster, or the feed %s was dropped: keep them for restores, and give --to a new location"
              .formatted(series.root(), established.getLast().feed()));
    }
    return followed;
  }

  /// Whether the newest generation's directory was deleted, which leaves its feed behind.
  private boolean hasFeedOfLostGeneration(Generation last) {
    return database.feeds().find(series.generation(last.number() + 1).feed()).isPresent();
  }

  private void step() throws IOException {
    if (!followers.isEmpty() && !followers.getLast().hasEnded()) {
      LogFollower newest = followers.getLast();
      // Pruning must not wait for a write, since the disk may be full.
      if (needsSweep && newest.generation().isEstablished()) {
        sweep(newest);
      }
      Optional<Timestamp> start = newest.start().filter(newest::hasStored);
      if (start.isEmpty() || needsSweep || newest.hasEnded()) {
        return;
      }
      retireFollowersBefore(newest, start.get());

      if (database.now().millis() - start.get().millis() < settings.every().toMillis()) {
        if (newest.hasStored(start.get().next())) {
          // The last attempt has succeeded, so an end of its log is a new fault.
          attemptDueNanos = System.nanoTime();
        }
        return;
      }
    }
    if (System.nanoTime() - attemptDueNanos >= 0) {
      attemptDueNanos =
          System.nanoTime()
              + Math.min(
                  settings.every().toNanos(), RETRY_INTERVALS * settings.interval().toNanos());
      takeFullBackup();
    }
  }

  /// An earlier log runs until it reaches the newest snapshot, so that no time lies between them,
  /// and until the newest log has caught up with it.
  private void retireFollowersBefore(LogFollower newest, Timestamp snapshot) {
    long lagMillisMax = 2 * settings.interval().toMillis();
    for (LogFollower older : List.copyOf(followers.subList(0, followers.size() - 1))) {
      if (older.hasEnded()
          || (older.hasStored(snapshot)
              && !older.hasStored(newest.synced().plusMillis(lagMillisMax)))) {
        older.close();
        dropFeed(older.generation());
        followers.remove(older);
      }
    }
  }

  private void takeFullBackup() throws IOException {
    if (!BackupSeries.find(series.root()).equals(Optional.of(series))) {
      throw series.root().incomplete("the backups that this service was continuing");
    }
    followed();
    List<Generation> all = series.all();
    Generation next = series.generation(all.isEmpty() ? 1 : all.getLast().number() + 1);
    while (database.feeds().find(next.feed()).isPresent()) { // its directory was deleted
      next = series.generation(next.number() + 1);
    }
    for (int i = all.size() - 1; i >= 0 && !all.get(i).isEstablished(); i--) {
      deleteIfUnfinished(all.get(i));
    }
    Manifest written;
    try {
      written =
          new BackupRun(
                  database,
                  next.folder(),
                  settings.keys(),
                  Optional.empty(),
                  settings.writes(),
                  log)
              .run(settings.withMetadata());
    } catch (IOException failure) {
      deleteIfUnfinished(next); // it may have filled the disk
      throw failure;
    }
    followed(); // the cluster may have been replaced meanwhile
    try {
      var _ =
          database
              .feeds()
              .create(next.feed(), settings.keys(), settings.keep(), written.head().moment());
    } catch (PermanentException refused) {
      series.delete(next); // or each restart would add one
      throw refused;
    }
    log.printf(
        Locale.ROOT,
        "%s has a backup of %s: %,d keys, %,d bytes%n",
        next,
        TimestampText.text(written.head().moment()),
        written.rows(),
        written.bytes());
    followers.add(new LogFollower(database, next, settings, log));
    needsSweep = true;
  }

  private void deleteIfUnfinished(Generation generation) throws IOException {
    if (!generation.isFinished()) {
      series.delete(generation);
    }
  }

  /// A failure must not keep the service from taking further backups.
  private void sweep(LogFollower newest) {
    try {
      verifyAndPrune(newest);
    } catch (IOException | BackupException failure) {
      log.println(
          "error: cannot verify or prune until the next full backup: " + failure.getMessage());
    }
    needsSweep = false;
  }

  private void verifyAndPrune(LogFollower newest) throws IOException {
    var sweep =
        RetentionSweep.of(series, database.now().minusMillis(settings.retain().toMillis()), log);
    if (sweep.damaged().contains(newest.generation())) {
      newest.close();
    }
    // The feeds of generations whose directories are gone would hold back garbage collection.
    List<Generation> all = series.all();
    long last = newest.generation().number();
    LongStream.iterate(last - 1, number -> number > 0, number -> number - 1)
        .limit(ChangeFeed.COUNT_MAX)
        .mapToObj(series::generation)
        .takeWhile(gone -> !all.contains(gone))
        .forEach(this::dropFeed);
    for (Generation old : sweep.obsolete()) {
      if (followers.stream().noneMatch(follower -> follower.generation().equals(old))) {
        dropFeed(old);
        try {
          series.delete(old);
          log.println("pruned " + old);
        } catch (IOException failure) {
          log.println("error: cannot prune " + old + ": " + failure);
        }
      }
    }
  }

  private void dropFeed(Generation generation) {
    database.feeds().find(generation.feed()).ifPresent(database.feeds()::drop);
  }
}
