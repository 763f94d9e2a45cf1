package meridian.backup.service;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import meridian.backup.BackupException;
import meridian.backup.ProgressReporter;
import meridian.backup.format.Backup;
import meridian.backup.format.BackupSeries;
import meridian.backup.format.BackupSeries.Generation;
import meridian.exit.ExitCode;
import meridian.model.Timestamp;

/// Verifies generations, and finds those that the retention period no longer needs. A generation
/// that cannot be read is logged, and does not stop the sweep.
record RetentionSweep(BackupSeries series, PrintWriter log, Runnable onFailure) {
  enum Verdict {
    INTACT,
    DAMAGED,
    UNREADABLE
  }

  /// Reads every file of a generation.
  Verdict verify(Generation generation) {
    try {
      Backup backup = Backup.open(generation.folder());
      var progress = new ProgressReporter(log, "verified");
      backup.verify(progress);
      backup.verifyLogs(progress);
      log.println("verified " + generation);
      return Verdict.INTACT;
    } catch (IOException | BackupException failure) {
      report(generation, failure);
      return verdictOf(failure);
    }
  }

  /// Verifies the earlier generations, and returns whether they are intact.
  ///
  /// @param readsAll otherwise only one is read, at random: reading all could outlast the schedule
  boolean verifyBefore(Generation newest, boolean readsAll) throws IOException {
    List<Generation> earlier =
        series.finished().stream().filter(one -> one.number() < newest.number()).toList();
    List<Generation> chosen =
        readsAll || earlier.isEmpty()
            ? earlier
            : List.of(earlier.get(ThreadLocalRandom.current().nextInt(earlier.size())));
    return chosen.stream().allMatch(one -> verify(one) == Verdict.INTACT);
  }

  /// Returns the finished generations before the newest intact one that begins by the horizon,
  /// except those whose logs are still needed.
  ///
  /// @param horizon the oldest time that must remain restorable
  List<Generation> obsolete(Timestamp horizon) throws IOException {
    List<Generation> finished = series.finished();
    for (int i = finished.size() - 1; i > 0; i--) {
      Generation generation = finished.get(i);
      try {
        Backup backup = Backup.open(generation.folder());
        if (!backup.timestamp().isAfter(horizon) && verify(generation) == Verdict.INTACT) {
          Timestamp covered = Timestamp.max(backup.end(), horizon);
          return finished.subList(0, i).stream().filter(old -> !mayEndAfter(old, covered)).toList();
        }
      } catch (IOException | BackupException failure) {
        report(generation, failure);
      }
    }
    return List.of();
  }

  /// A log can outlast its successor's, if the service stopped before that had caught up.
  private boolean mayEndAfter(Generation generation, Timestamp time) {
    try {
      return Backup.open(generation.folder()).end().isAfter(time);
    } catch (IOException | BackupException failure) {
      report(generation, failure);
      return verdictOf(failure) == Verdict.UNREADABLE;
    }
  }

  private static Verdict verdictOf(Exception failure) {
    return failure instanceof BackupException known && known.exitCode() == ExitCode.DATA
        ? Verdict.DAMAGED
        : Verdict.UNREADABLE;
  }

  private void report(Generation generation, Exception failure) {
    if (!Thread.currentThread().isInterrupted()) {
      log.printf("error: cannot verify %s: %s%n", generation, failure.getMessage());
      onFailure.run();
    }
  }
}
