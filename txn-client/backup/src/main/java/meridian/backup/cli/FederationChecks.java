package meridian.backup.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.Optional;
import meridian.backup.BackupException;
import meridian.backup.KeyMapping;
import meridian.backup.ProgressReporter;
import meridian.backup.Row;
import meridian.backup.RowIterator;
import meridian.backup.SkippedMessages;
import meridian.backup.format.Backup;
import meridian.client.Database;
import meridian.exit.ExitCode;

/// Refuses what a federation does not support, before a command has written anything.
final class FederationChecks {
  private FederationChecks() {}

  static void refuse(Database database, String what, String remedy) {
    if (isFederation(database)) {
      throw new BackupException(
          ExitCode.USAGE, what + " is not supported in a federation: " + remedy);
    }
  }

  static void refuseExpiringKeys(
      Database database, Backup backup, KeyMapping mapping, PrintWriter err) throws IOException {
    if (!isFederation(database)) {
      return;
    }
    var progress = new ProgressReporter(err, "checked");
    try (RowIterator rows = mapping.apply(backup.rows(mapping.from()))) {
      for (Optional<Row> row = rows.next(); row.isPresent(); row = rows.next()) {
        if (row.get().deadline().isPresent()) {
          refuse(
              database,
              "the expiry of the key " + row.get().key(),
              "add --no-expiry to make such keys permanent");
        }
        progress.add(1, row.get().size());
      }
    }
  }

  static SkippedMessages skippedMessages(Database database, PrintWriter err) {
    return new SkippedMessages(() -> isFederation(database), err);
  }

  /// Only a federation's procedures have their own rights.
  static boolean isFederation(Database database) {
    return database.procedures().haveOwnRights();
  }
}
