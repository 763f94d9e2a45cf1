package meridian.backup.service;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import meridian.backup.BackupException;
import meridian.backup.ProgressReporter;
import meridian.backup.format.Backup;
import meridian.backup.format.BackupSeries;
import meridian.backup.format.BackupSeries.Generation;
import meridian.exit.ExitCode;
import meridian.model.Timestamp;

/// The result of verifying a series against its retention period.
///
/// @param obsolete the generations that are older than an intact one which begins before that
///   period
record RetentionSweep(List<Generation> damaged, List<Generation> obsolete) {
  /// Reads every file of the generations that stay.
  ///
  /// @param horizon the oldest time that must remain restorable
  static RetentionSweep of(BackupSeries series, Timestamp horizon, PrintWriter log)
      throws IOException {
    var damaged = new ArrayList<Generation>();
    for (Generation generation : series.established().reversed()) {
      try {
        Backup backup = Backup.open(generation.folder());
        var progress = new ProgressReporter(log, "verified");
        backup.verify(progress);
        backup.verifyLogs(progress);
        log.println("verified " + generation);
        if (!backup.timestamp().isAfter(horizon)) {
          return new RetentionSweep(
              damaged,
              series.all().stream().filter(older -> older.number() < generation.number()).toList());
        }
      } catch (BackupException failure) {
        if (failure.exitCode() != ExitCode.DATA) {
          throw failure;
        }
        log.println("error: " + failure.getMessage());
        damaged.add(generation);
      }
    }
    return new RetentionSweep(damaged, List.of());
  }
}
