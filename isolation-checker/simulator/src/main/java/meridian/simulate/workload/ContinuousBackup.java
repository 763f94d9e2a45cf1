package meridian.simulate.workload;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.backup.job.SimulatedBackup;
import meridian.client.Database;
import meridian.client.EntryWithLifetime;
import meridian.client.PermanentException;
import meridian.client.ReadOptions;
import meridian.client.RetriableException;
import meridian.client.UnknownOutcomeException;
import meridian.control.FeedAdmin;
import meridian.model.ChangeFeed;
import meridian.model.ErrorReason;
import meridian.model.Invariant;
import meridian.model.KeyRange;
import meridian.model.LeaseSpace;
import meridian.model.Lifetime;
import meridian.model.RefusalDetail;
import meridian.model.Timestamp;
import meridian.simulate.cluster.AdminCommandSender;
import meridian.simulate.cluster.SimulatedCluster;
import meridian.simulate.fault.DisruptionKind;
import meridian.simulate.fault.FeatureCoveragePoint;
import meridian.simulate.kernel.SeededRandom;

/// Continuously backs up all keys through a change feed. The reader pauses for longer than shards
/// normally retain history, so the feed must prevent its collection (rule W13). Restores to random
/// times must match the logs.
public final class ContinuousBackup {
  private static final String FEED = "backup";
  private static final long SECONDS = 1_000_000;
  private static final int RESTORES_PER_RUN = 3;

  private final VersionLossFaults faults = new VersionLossFaults();
  private Optional<ChangeFeed> feed = Optional.empty();
  private Optional<SimulatedBackup> files = Optional.empty();

  /// Whether servers have given up the feed's history for lack of disk space.
  private boolean isLost;

  private boolean isDropped;

  /// Repeats `admin feed create` until it has succeeded.
  public void createFeed(SimulatedCluster cluster, AdminCommandSender commands) {
    if (feed.isEmpty()) {
      commands.offer(
          server -> {
            var admin = new FeedAdmin(server);
            admin.create(
                new ChangeFeed(FEED, KeyRange.ALL, Timestamp.ZERO, ChangeFeed.KEEP_MILLIS_MAX));
            Optional<ChangeFeed> found = admin.find(FEED);
            feed = feed.or(() -> found);
          });
      cluster.world().after(SECONDS / 10, () -> createFeed(cluster, commands));
    }
  }

  /// Repeats `admin feed drop` until it has succeeded.
  public void dropFeed(SimulatedCluster cluster, AdminCommandSender commands) {
    if (!isDropped) {
      commands.offer(
          server -> {
            var admin = new FeedAdmin(server);
            for (ChangeFeed stored : admin.list()) {
              admin.drop(stored);
            }
            isDropped = true;
          });
      cluster.world().after(SECONDS / 10, () -> dropFeed(cluster, commands));
    }
  }

  public boolean isDropped() {
    return isDropped;
  }

  public boolean hasFeed() {
    return feed.isPresent();
  }

  VersionLossFaults faults() {
    return faults;
  }

  /// Sleeps or injects a fault, and then runs the backup once.
  void follow(BlockingTask task, SimulatedCluster cluster, SeededRandom chance) {
    if (faults.isPending() && files.isPresent()) {
      faults.inject(task, cluster, chance);
    } else {
      task.sleep(chance.percent(30) ? chance.between(3 * SECONDS, 8 * SECONDS) : SECONDS / 10);
    }
    if (feed.isEmpty() || !task.isWorking()) {
      return;
    }
    try {
      if (isLost) {
        task.database().feeds().confirm(feed.get(), task.database().now());
      } else if (files.isEmpty()) {
        copySnapshot(task.database(), feed.get().position());
      } else {
        loseHistory(cluster, copyChanges(task, chance));
      }
    } catch (RetriableException | UnknownOutcomeException | KillableVirtualClock.Killed notNow) {
      cluster.world().tally().count("interrupted backups");
    } catch (PermanentException refused) {
      if (refused.errorReason() == ErrorReason.SNAPSHOT_TOO_OLD) {
        loseHistory(cluster, refused.toString());
      } else if (refused.detail() != RefusalDetail.Plain.FUTURE_TIMESTAMP) {
        throw refused; // A slow coordinator clock explains only a future timestamp.
      }
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private void copySnapshot(Database database, Timestamp moment) throws IOException {
    List<EntryWithLifetime> rows = new ArrayList<>();
    var pages = database.pagesWithLifetimes(KeyRange.ALL, ReadOptions.at(moment), () -> {});
    for (var page = pages.get(); !page.isEmpty(); page = pages.get()) {
      rows.addAll(page);
    }
    files = Optional.of(new SimulatedBackup(moment, rows));
  }

  /// Runs `backup --follow` until it is killed, and returns only if it finds the history gone.
  private String copyChanges(BlockingTask task, SeededRandom chance) throws IOException {
    long killMicros = task.nowMicros() + chance.between(SECONDS, 16 * SECONDS);
    var ticker =
        new KillableVirtualClock(
            task, () -> !task.isWorking() || faults.isPending() || task.nowMicros() >= killMicros);
    return files
        .orElseThrow()
        .follow(task.database(), feed.orElseThrow(), Duration.ofSeconds(1), ticker);
  }

  private void loseHistory(SimulatedCluster cluster, String error) {
    Invariant.check(
        cluster.has(DisruptionKind.FULL_DISKS),
        "the feed has lost its history after %s: %s",
        end(),
        error);
    isLost = true;
  }

  private Timestamp end() {
    return files.map(SimulatedBackup::end).orElse(Timestamp.ZERO);
  }

  public Optional<String> behind(Timestamp time) {
    return Optional.of("the backup ends at " + end() + ", before " + time)
        .filter(_ -> !isLost && end().isBefore(time));
  }

  public void checkRestores(SimulatedCluster cluster) {
    SeededRandom chance = cluster.world().chance("restores");
    for (int i = 0; i < RESTORES_PER_RUN && files.isPresent(); i++) {
      var time =
          new Timestamp(chance.between(feed.orElseThrow().position().packed(), end().packed()));
      List<SimulatedBackup.Restored> expected =
          cluster.oracles().versions().asOf(KeyRange.ALL, time).values().stream()
              .filter(
                  row ->
                      !(row.lifetime() instanceof Lifetime.Leased)
                          && !LeaseSpace.contains(row.key()))
              .map(
                  row ->
                      new SimulatedBackup.Restored(
                          row.key(), row.value(), row.lifetime().deadline()))
              .toList();
      try {
        List<SimulatedBackup.Restored> restored = files.get().restore(time);
        Invariant.check(
            restored.equals(expected),
            "a restore to %s gives %s, and the logs say %s",
            time,
            restored,
            expected);
      } catch (IOException failure) {
        throw new UncheckedIOException(failure);
      }
      cluster.world().tally().count(FeatureCoveragePoint.FEED_RESTORED.label());
    }
  }

  public void close() {
    try {
      if (files.isPresent()) {
        files.get().close();
      }
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
