package meridian.backup.job;

import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;
import meridian.backup.BackupException;
import meridian.backup.EtcdCopies;
import meridian.backup.KeyMapping;
import meridian.backup.KeyUtils;
import meridian.backup.Row;
import meridian.backup.RowIterator;
import meridian.backup.format.Backup;
import meridian.client.Database;
import meridian.exit.ExitCode;
import meridian.model.EtcdLeaseRows;
import meridian.model.EtcdSpace;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.Value;

/// The steps around a restore that writes the keys of the etcd API.
record EtcdRestore(Database database, Backup backup) {
  private static final Value CLOSER = Value.utf8("restore");

  /// Returns empty if the restore writes none of those keys.
  ///
  /// @param isAlone whether the target has no other writers
  static Optional<EtcdRestore> of(
      Database database, Backup backup, KeyMapping mapping, boolean isAlone) throws IOException {
    if (!reachesTheSpace(backup, mapping)) {
      return Optional.empty();
    }
    if (!isAlone
        || !mapping.from().equals(mapping.to())
        || !backup.keys().covers(KeyRange.prefix(EtcdSpace.ROOT))) {
      // Watches would miss the keys, and their leases would not exist.
      throw new BackupException(
          ExitCode.CANNOT_CREATE,
          "the keys of the etcd API, which begin with %s, can be restored only all together: use a full restore of a backup that has them all, or --under an unused prefix"
              .formatted(EtcdSpace.ROOT));
    }
    return Optional.of(new EtcdRestore(database.withReservedKeys(), backup));
  }

  private static boolean reachesTheSpace(Backup backup, KeyMapping mapping) throws IOException {
    if (!EtcdSpace.ROOT.startsWith(mapping.to())) {
      return mapping.to().startsWith(EtcdSpace.ROOT);
    }
    byte[] root = EtcdSpace.ROOT.unsafeBytes();
    Key rest = Key.wrap(Arrays.copyOfRange(root, mapping.to().size(), root.length));
    Key source = KeyUtils.join(mapping.from(), rest);
    return first(backup, source).filter(row -> row.key().startsWith(source)).isPresent();
  }

  private static Optional<Row> first(Backup backup, Key from) throws IOException {
    try (RowIterator rows = backup.rows(from)) {
      return rows.next();
    }
  }

  private Optional<Value> value(Key key) throws IOException {
    return first(backup, key).filter(row -> row.key().equals(key)).flatMap(Row::value);
  }

  Timestamp awaitLastWrite() {
    return EtcdCopies.awaitLastWrite(database);
  }

  /// @param lastWrite the result of [#awaitLastWrite], from before the target was examined
  void close(Timestamp lastWrite) {
    database.transact(
        tx -> {
          EtcdCopies.requireNoWriteSince(tx, lastWrite);
          EtcdCopies.close(tx, CLOSER);
        });
  }

  void open() throws IOException {
    // A federation has no expiry, and does not serve the API.
    Optional<Value> leaseClock =
        database.procedures().haveOwnRights() ? Optional.empty() : value(EtcdLeaseRows.CLOCK);
    Optional<Value> unfinishedCopy = value(EtcdSpace.CLOSED);
    database.transact(
        tx -> {
          EtcdCopies.open(tx, EtcdSpace.revision(backup.timestamp()), leaseClock);
          unfinishedCopy.ifPresent(closer -> EtcdCopies.close(tx, closer));
        });
  }
}
