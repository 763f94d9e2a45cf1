package meridian.backup.job;

import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Optional;
import java.util.TreeSet;
import meridian.backup.BackupException;
import meridian.backup.Ticker;
import meridian.backup.TimestampText;
import meridian.backup.format.Backup;
import meridian.backup.format.BackupSeries;
import meridian.backup.format.TableHistory;
import meridian.backup.format.TableHistory.Sighting;
import meridian.backup.store.BackupLocation;
import meridian.exit.ExitCode;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.sql.catalog.SqlKeyLayout;

/// Chooses the backup and the time from which a table is restored.
public record TableFinder(BackupLocation location, String name, PrintWriter err) {
  /// A log that ends this recently is probably still growing.
  private static final Duration LIVE = Duration.ofMinutes(15);

  private static final Duration POLL = Duration.ofMillis(500);
  private static final int POLLS_MAX = 60;
  private static final int NAMES_MAX = 30;

  public record Found(Backup backup, Sighting sighting) {}

  public Found at(Timestamp time) throws IOException {
    Backup backup = BackupSeries.select(location, Optional.of(time));
    Timestamp end = backup.end();
    if (time.isAfter(end) && backup.isContinuous()) {
      throw new BackupException(
          ExitCode.USAGE,
          "the backup covers %s to %s: choose a time that `restore --list` shows, or omit --at"
              .formatted(TimestampText.text(backup.timestamp()), TimestampText.text(end)));
    }
    TableHistory history = history(backup, Timestamp.min(time, end));
    return new Found(
        backup,
        history
            .atEnd()
            .orElseThrow(
                () ->
                    new BackupException(
                        ExitCode.USAGE,
                        "there was no table %s at %s: omit --at for its last state before it was dropped"
                            .formatted(name, TimestampText.text(time)))));
  }

  /// Finds the newest state of the table; for a dropped one, that just before the drop.
  public Found newest(Timestamp now) throws IOException {
    awaitLog(now);
    var names = new TreeSet<String>();
    for (BackupLocation folder : BackupSeries.backupsAt(location)) {
      Backup backup = Backup.open(folder);
      TableHistory history = history(backup, backup.end());
      Optional<Sighting> last = history.atEnd().or(history::beforeDrop);
      refuseAmbiguity(history);
      if (history.atEnd().isPresent()) {
        checkEnd(backup, history.atEnd().get().at(), now);
      }
      if (last.isPresent()) {
        return new Found(backup, last.get());
      }
      names.addAll(history.names());
    }
    throw new BackupException(
        ExitCode.USAGE,
        "%s has no table %s; its tables include %s. For an earlier backup of a chain, add --at"
            .formatted(location, name, names.stream().limit(NAMES_MAX).toList()));
  }

  /// An application may have created the table again, empty, since the drop that is to be undone.
  private void refuseAmbiguity(TableHistory history) {
    var choices = new ArrayList<String>();
    history
        .drops()
        .forEach(
            drop ->
                choices.add(
                    "--at " + TimestampText.text(drop.minusMillis(1)) + " (just before a drop)"));
    history
        .atEnd()
        .ifPresent(
            last -> choices.add("--at " + TimestampText.text(last.at()) + " (the newest state)"));
    if (choices.size() > 1) {
      throw new BackupException(
          ExitCode.USAGE,
          "%s was dropped and created again: choose %s"
              .formatted(
                  name,
                  String.join(
                      " or ",
                      choices.subList(Math.max(0, choices.size() - NAMES_MAX), choices.size()))));
    }
  }

  private void checkEnd(Backup backup, Timestamp end, Timestamp now) throws IOException {
    String time = TimestampText.text(end);
    if (isCatchingUp(backup, end, now)) {
      throw new BackupException(
          ExitCode.USAGE,
          "the backup has no changes after %1$s yet: repeat the command later, or add --at %1$s"
              .formatted(time));
    }
    if (end.isBefore(now)) {
      err.println("warning: the backup has no changes after " + time);
    }
  }

  private static boolean isCatchingUp(Backup backup, Timestamp end, Timestamp now)
      throws IOException {
    return backup.isContinuous()
        && end.isBefore(now)
        && now.millis() - end.millis() <= LIVE.toMillis();
  }

  /// Right after a drop, the log does not have the table's last writes yet.
  private void awaitLog(Timestamp now) throws IOException {
    for (int polls = 0; polls < POLLS_MAX; polls++) {
      Backup backup = BackupSeries.select(location, Optional.empty());
      if (!isCatchingUp(backup, backup.end(), now)) {
        return;
      }
      if (polls == 0) {
        err.println("waiting up to 30 seconds for the backup to store the latest changes");
        err.flush();
      }
      Ticker.SYSTEM.pause(POLL);
    }
  }

  private TableHistory history(Backup backup, Timestamp end) throws IOException {
    KeyRange sql = KeyRange.prefix(SqlKeyLayout.root());
    if (!backup.keys().intersect(sql).equals(sql)) {
      throw new BackupException(
          ExitCode.USAGE,
          backup.folder()
              + " was made with a --prefix that excludes SQL tables: use another backup");
    }
    return new TableHistory(backup, name, end);
  }
}
