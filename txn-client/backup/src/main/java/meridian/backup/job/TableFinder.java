package meridian.backup.job;

import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.SqlKeyLayout;

/// Chooses the backup and the time from which a table is restored.
public record TableFinder(BackupLocation location, String name, PrintWriter err) {
  /// A log that ends this recently is probably still growing.
  private static final Duration LIVE = Duration.ofMinutes(15);

  private static final Duration POLL = Duration.ofMillis(500);
  private static final Duration WAIT = Duration.ofSeconds(30);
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
  ///
  /// @param live the cluster's schema
  public Found newest(Timestamp now, Catalog live) throws IOException {
    Backup furthest = awaitLog(now);
    List<BackupLocation> folders =
        Stream.concat(furthest.chain().stream(), BackupSeries.backupsAt(location).stream())
            .distinct()
            .toList();
    var names = new TreeSet<String>();
    for (int i = 0; i < folders.size(); i++) {
      Backup backup = Backup.open(folders.get(i));
      TableHistory history = history(backup, backup.end());
      if (!history.lastStates().isEmpty()) {
        refuseAmbiguity(history);
        Sighting last = history.lastStates().getFirst();
        if (history.atEnd().isPresent() && last.at().isBefore(now)) {
          String end = TimestampText.text(last.at());
          if (i == 0 && backup.isContinuous() && live.table(last.table().number()).isEmpty()) {
            throw new BackupException(
                ExitCode.GONE,
                "the backup ends before %s was dropped, and may lack its last writes: repeat the command once the backup has caught up, or accept that with --at %s"
                    .formatted(name, end));
          }
          err.printf("warning: the backup has no changes to %s after %s%n", name, end);
        }
        warnOfEarlierTables(history, folders.subList(i + 1, folders.size()));
        return new Found(backup, last);
      }
      names.addAll(history.names());
    }
    throw new BackupException(
        ExitCode.USAGE,
        "%s has no table %s; its tables include %s"
            .formatted(location, name, names.stream().limit(NAMES_MAX).toList()));
  }

  /// An application may have created the table again, empty, since the drop that is to be undone.
  private void refuseAmbiguity(TableHistory history) {
    if (history.wasRecreated()) {
      throw new BackupException(
          ExitCode.USAGE,
          "%s was dropped and created again: choose the last state of one of these tables, oldest first: %s"
              .formatted(
                  name,
                  history.lastStates().reversed().stream()
                      .map(state -> "--at " + timeOf(state, history))
                      .collect(Collectors.joining(" or "))));
    }
  }

  /// `--at` includes a whole millisecond, which must not be that of a drop.
  private static String timeOf(Sighting state, TableHistory history) {
    return TimestampText.text(
        history.atEnd().equals(Optional.of(state)) ? state.at() : state.at().minusMillis(1));
  }

  /// Of the older backups, reads only the logs across which the table's number has changed.
  private void warnOfEarlierTables(TableHistory found, List<BackupLocation> older) {
    var seen = new HashSet<>(Set.of(found.lastStates().getFirst().table().number()));
    warnOfUnseen(found, seen);
    try {
      Optional<Long> later = found.firstNumber();
      Optional<Long> oldest = older.isEmpty() ? later : numberIn(Backup.open(older.getLast()));
      for (int i = 0; i < older.size() && (later.isEmpty() || !later.equals(oldest)); i++) {
        Backup backup = Backup.open(older.get(i));
        Optional<Long> number = numberIn(backup);
        if (!number.equals(later)) {
          warnOfUnseen(history(backup, backup.end()), seen);
        }
        later = number;
      }
    } catch (IOException | BackupException unreadable) {
      err.printf(
          "warning: cannot look for earlier tables named %s: %s%n", name, unreadable.getMessage());
    }
    err.flush();
  }

  private Optional<Long> numberIn(Backup backup) throws IOException {
    return history(backup, backup.timestamp()).firstNumber();
  }

  private void warnOfUnseen(TableHistory history, Set<Long> seen) {
    for (Sighting earlier : history.lastStates()) {
      if (seen.add(earlier.table().number())) {

        err.printf(
            "warning: an earlier table %s was dropped, truncated or rewritten: for that one, use --at %s%n",
            name, timeOf(earlier, history));
      }
    }
  }

  /// Right after a drop, the log does not have the table's last writes yet.
  private Backup awaitLog(Timestamp now) throws IOException {
    long dueNanos = System.nanoTime() + WAIT.toNanos();
    for (int polls = 0; ; polls++) {
      Backup backup = BackupSeries.select(location, Optional.empty());
      Timestamp end = backup.end();
      if (!backup.isContinuous()
          || !end.isBefore(now)
          || now.millis() - end.millis() > LIVE.toMillis()
          || System.nanoTime() - dueNanos >= 0) {
        return backup;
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
