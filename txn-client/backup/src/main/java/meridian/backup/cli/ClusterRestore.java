package meridian.backup.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.function.Predicate;
import meridian.backup.BackupException;
import meridian.backup.EpochCheck;
import meridian.backup.KeyMapping;
import meridian.backup.TimestampText;
import meridian.backup.format.Backup;
import meridian.backup.job.Extra;
import meridian.backup.job.MetadataRestore;
import meridian.backup.job.PlacementRestore;
import meridian.backup.job.RestoreRun;
import meridian.client.Address;
import meridian.client.Database;
import meridian.client.PermanentException;
import meridian.exit.ExitCode;
import meridian.model.ErrorReason;
import meridian.model.KeyRange;
import meridian.sql.catalog.CatalogFence;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.txn.MetadataRow;
import picocli.CommandLine.Model.CommandSpec;

/// Restores a verified backup's keys and metadata. It first checks whatever can be refused. Then it
/// writes the policies and the users, and only then the keys that these protect.
///
/// @param metadata all of the backup's
/// @param omitted the kinds of metadata to leave out
/// @param shards the number of shards into which an empty target is split
record ClusterRestore(
    Backup backup,
    List<MetadataRow> metadata,
    KeyMapping mapping,
    Set<Extra> omitted,
    int shards,
    boolean dropsExpiry,
    CommandSpec command) {
  /// Restores everything into a cluster that is empty, or has part of the same backup.
  void whole(Database database, Address address) throws IOException {
    List<MetadataRow> all = chosen(_ -> true);
    List<MetadataRow> users = chosen(Extra.USERS::equals);
    requireMetadataAccess(database, all);
    if (!MetadataRestore.hasUser(users)) {
      refuseOpenCluster(database, backup, omitted);
    }
    var placement = new PlacementRestore(backup, mapping, chosen(Extra.POLICIES::equals));
    placement.check(database.metadata());
    var _ = new MetadataRestore(database.metadata(), chosen(kind -> !kind.protectsKeys()));
    var accounts = new MetadataRestore(database.metadata(), users);
    check(database);

    var epoch = EpochCheck.begin(database);
    placement.run(database.metadata(), out());
    if (MetadataRestore.hasUser(users) && isOpen(database)) {
      var administrator = new TemporaryAdministrator(backup, address, err());
      accounts.run(List.of(administrator.row()), out());
      try (administrator;
          Database secured = ClusterConnectionOptions.open(administrator.address(), err())) {
        finishWhole(secured, administrator.address(), epoch.on(secured));
      }
    } else {
      accounts.run(out());
      finishWhole(database, address, epoch);
      if (!users.isEmpty()) {
        TemporaryAdministrator.removeLeftOver(backup, database.metadata().read(), address);
      }
    }
  }

  private void finishWhole(Database database, Address address, EpochCheck epoch)
      throws IOException {
    write(database, address, epoch);
    new MetadataRestore(database.metadata(), chosen(kind -> !kind.protectsKeys())).run(out());
  }

  /// Restores only the metadata.
  void withoutKeys(Database database) {
    List<MetadataRow> rows = chosen(_ -> true);
    requireMetadataAccess(database, rows);
    new MetadataRestore(database.metadata(), rows).run(out());
  }

  /// Restores all keys under a prefix that the target does not use.
  void underPrefix(Database database, Address address) throws IOException {
    checkProtectionOfPart(database);
    check(database);
    write(database, address, EpochCheck.begin(database));
  }

  /// Restores the keys with a prefix, while other clients may write them.
  void besideWriters(Database database) throws IOException {
    checkProtectionOfPart(database);
    checkExpiry(database);
    var epoch = EpochCheck.begin(database);
    long keys = run(database).runBesideWriters();
    epoch.confirm();
    report(keys);
  }

  /// Refuses a restore that brings no users, if it would copy the data of a cluster with users into
  /// one without any. A partial restore never brings them, because their rights cover other data.
  static void refuseOpenCluster(Database database, Backup backup, Set<Extra> omitted)
      throws IOException {
    if (!omitted.contains(Extra.USERS)
        && (backup.omitsUsers() || MetadataRestore.hasUser(backup.metadata().orElse(List.of())))
        && !FederationChecks.isFederation(database)
        && isOpen(database)) {
      throw new BackupException(
          ExitCode.CANNOT_CREATE,
          "the backup is of a cluster with users, but this one has none, so anybody could read the restored data: run `meridian init-users` first, or add --without users");
    }
  }

  /// A partial restore does not change the policies of a running cluster, so it requires that they
  /// protect its keys already. Only an administrator can see them.
  private void checkProtectionOfPart(Database database) throws IOException {
    refuseOpenCluster(database, backup, omitted);
    var placement = new PlacementRestore(backup, mapping, chosen(Extra.POLICIES::equals));
    if (!FederationChecks.isFederation(database) && isAdministrator(database)) {
      placement.requireExisting(database.metadata());
    }
  }

  private void check(Database database) throws IOException {
    if (shards > 1) {
      FederationChecks.refuse(database, "--shards", "omit it, since the shards cannot change");
    }
    checkExpiry(database);
    run(database).check();
  }

  private void checkExpiry(Database database) throws IOException {
    if (!dropsExpiry) {
      FederationChecks.refuseExpiringKeys(database, backup, mapping, err());
    }
  }

  private void write(Database database, Address address, EpochCheck epoch) throws IOException {
    long keys = run(database).runChecked(() -> split(address));
    epoch.confirm();
    if (mapping.apply(backup.keys()).overlaps(SqlKeyLayout.definitions())) {
      CatalogFence.raiseOverCopy(database);
    }
    report(keys);
  }

  private RestoreRun run(Database database) {
    var run = new RestoreRun(database, backup, mapping, err());
    run.skip(FederationChecks.skippedMessages(database, err()));
    if (dropsExpiry) {
      run.dropExpiry();
    }
    return run;
  }

  private void report(long keys) {
    out()
        .printf(
            Locale.ROOT,
            "the backup of %s is restored: %,d keys written%n",
            TimestampText.text(backup.timestamp()),
            keys);
  }

  private void split(Address cluster) {
    List<KeyRange> gaps = backup.gaps(mapping.from(), shards).stream().map(mapping::apply).toList();
    if (gaps.size() + 1 < shards) {
      err()
          .printf(
              "note: the backup's files allow only %d of the %d shards%n", gaps.size() + 1, shards)
          .flush();
    }
    if (!gaps.isEmpty()) {
      ServiceLoader.load(ShardSplitter.class)
          .findFirst()
          .orElseThrow()
          .split(cluster, gaps, command);
    }
  }

  /// Returns the backup's rows of some kinds, except those to leave out.
  private List<MetadataRow> chosen(Predicate<Extra> kinds) {
    return metadata.stream()
        .filter(row -> kinds.test(Extra.of(row)) && !omitted.contains(Extra.of(row)))
        .toList();
  }

  private static void requireMetadataAccess(Database database, List<MetadataRow> rows) {
    if (rows.isEmpty()) {
      return;
    }
    String what = "restoring the backup's metadata (" + MetadataRestore.summary(rows) + ")";
    FederationChecks.refuse(database, what, "add --without all");
    if (!isAdministrator(database)) {
      throw new BackupException(
          ExitCode.NO_PERMISSION,
          what + " is not allowed for this user: ask an administrator, or add --without all");
    }
  }

  private static boolean isOpen(Database database) {
    return isAdministrator(database) && !MetadataRestore.hasUser(database.metadata().read());
  }

  /// In a cluster without users, everybody is.
  private static boolean isAdministrator(Database database) {
    try {
      database.metadata().read();
      return true;
    } catch (PermanentException refused) {
      if (refused.errorReason() == ErrorReason.PERMISSION_DENIED) {
        return false;
      }
      throw refused;
    }
  }

  private PrintWriter out() {
    return command.commandLine().getOut();
  }

  private PrintWriter err() {
    return command.commandLine().getErr();
  }
}
