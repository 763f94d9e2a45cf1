package meridian.backup.job;

import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import meridian.backup.BackupException;
import meridian.backup.ClusterRowScanner;
import meridian.backup.RequestRetrier;
import meridian.backup.format.Manifest;
import meridian.backup.store.BackupLocation;
import meridian.client.Database;
import meridian.client.PermanentException;
import meridian.client.ReadOptions;
import meridian.exit.ExitCode;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.txn.Entry;

/// Detects that a cluster was replaced, by rereading a known row. The replacement would otherwise
/// go unnoticed: the client reconnects to whichever cluster answers at its addresses, and a new
/// cluster answers reads at earlier timestamps with no rows instead of an error.
///
/// @param row the first row of a range as of `at`, if there was any
record ClusterIdentityCheck(Database database, Timestamp at, Optional<Entry> row) {
  /// @param moment the timestamp at which to read the row. If it is in the future, the current time
  ///   is used instead. The caller must make the cluster retain the versions at the time used
  static ClusterIdentityCheck take(Database database, KeyRange keys, Timestamp moment) {
    Timestamp at = Timestamp.min(moment, database.now());
    return new ClusterIdentityCheck(database, at, first(database, keys, at));
  }

  /// Checks that the cluster still has the row. Call it after the last read.
  ///
  /// @throws BackupException if another cluster answers now
  void confirm() {
    if (row.isPresent() && !row.equals(first(database, KeyRange.point(row.get().key()), at))) {
      throw new BackupException(
          ExitCode.GONE,
          "the cluster was replaced by another one while it was read, so the output is incomplete:"
              + " remove it, and begin again");
    }
  }

  /// Refuses to continue a backup whose existing files came from a different cluster.
  static void refuseAnotherCluster(Database database, BackupLocation folder, Manifest begun) {
    Optional<Timestamp> committed =
        begun
            .witness()
            .flatMap(
                witness -> first(database, KeyRange.point(witness.key()), begun.head().moment()))
            .flatMap(Entry::version);
    if (!committed.equals(begun.witness().map(Manifest.Witness::committed))) {
      throw new BackupException(
          ExitCode.CANNOT_CREATE,
          folder + " has an unfinished backup of another cluster: name another directory");
    }
  }

  private static Optional<Entry> first(Database database, KeyRange keys, Timestamp at) {
    var scan = database.scan(keys, ReadOptions.at(at)).limit(1);
    var patience = new RequestRetrier();
    Iterator<List<Entry>> pages = scan.pages(patience::progressed).iterator();
    try {
      return patience.retry(
          () -> pages.hasNext() ? Optional.of(pages.next().getFirst()) : Optional.empty());
    } catch (PermanentException never) {
      throw ClusterRowScanner.explained(never);
    }
  }
}
