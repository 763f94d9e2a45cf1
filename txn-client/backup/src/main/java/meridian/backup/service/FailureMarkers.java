package meridian.backup.service;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.Locale;
import meridian.backup.format.BackupSeries;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.model.ChangeFeed;
import meridian.model.KeyRange;
import meridian.model.Timestamp;

/// Tells the cluster which of the service's tasks are failing, for `admin status` and alerts. A
/// marker is a change feed that has long expired, so it retains no history and survives restarts of
/// the service.
record FailureMarkers(Database database, BackupSeries series, KeyRange keys, PrintWriter log) {
  enum Task {
    BACKUP,
    VERIFICATION,
    PRUNING
  }

  private static final Timestamp LONG_AGO = Timestamp.ofMillis(1);

  boolean isSet(Task task) {
    return database.feeds().find(name(task)).isPresent();
  }

  void set(Task task, boolean isFailing) {
    if (Thread.currentThread().isInterrupted()) {
      return; // The task was stopped, and has no result.
    }
    try {
      if (isFailing) {
        var _ =
            database
                .feeds()
                .create(name(task), keys, Duration.ofMillis(ChangeFeed.KEEP_MILLIS_MIN), LONG_AGO);
      } else {
        database.feeds().find(name(task)).ifPresent(database.feeds()::drop);
      }
    } catch (MeridianException failure) {
      log.printf("warning: cannot update the feed %s: %s%n", name(task), failure.getMessage());
    }
  }

  private String name(Task task) {
    return "backup-%s-failed-%s".formatted(series.id(), task.name().toLowerCase(Locale.ROOT));
  }
}
