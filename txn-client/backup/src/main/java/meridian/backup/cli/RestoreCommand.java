package meridian.backup.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import meridian.backup.BackupException;
import meridian.backup.KeyMapping;
import meridian.backup.KeyUtils;
import meridian.backup.ProgressReporter;
import meridian.backup.RowIterator;
import meridian.backup.TimestampText;
import meridian.backup.format.Backup;
import meridian.backup.format.BackupSeries;
import meridian.backup.format.LogReplay;
import meridian.backup.job.PinnedSnapshot;
import meridian.backup.job.TableCompletion;
import meridian.backup.job.TableFinder;
import meridian.backup.job.TableRestore;
import meridian.backup.store.BackupLocation;
import meridian.client.Address;
import meridian.client.Database;
import meridian.client.ReadOptions;
import meridian.exit.ExitCode;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.sql.catalog.Catalog;
import meridian.terminal.FormatOption;
import meridian.terminal.OutputFormat;
import meridian.txn.MetadataRow;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.databind.ObjectMapper;

/// `meridian restore`: writes a backup into a cluster.
@Command(
    name = "restore",
    description =
        "Writes a backup into an empty cluster, or one table or prefix into a running one.",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    exitCodeOnInvalidInput = ExitCode.USAGE,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      " 0:the backup is restored or, with --check, intact",
      " 1:the --table has its rows, but a foreign key does not hold; run the same command again",
      " 3:the outcome of a write is unknown; run the same command again",
      "64:invalid arguments",
      "65:the backup is damaged, unfinished or missing; nothing was written",
      "69:the cluster is unreachable or refuses the request",
      "73:the cluster has other data there, or lacks something that the data needs; nothing was written",
      "74:a file could not be read",
      "75:the cluster has lost restored keys, or the backup lacks the drop of the --table; run the same command again",
      ExitCode.HELP_NO_PERMISSION
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  meridian restore --from /backups/monday --connect localhost:7101",
      "  meridian restore --from /backups/monday --connect localhost:7101 --without users",
      "  meridian restore --from /backups/monday --connect localhost:7101 --under old/",
      "  meridian restore --from /backups/week --connect localhost:7101 --at 2026-12-22T04:00:00Z",
      "  meridian restore --from /backups/shop --connect localhost:7101 --table orders",
      "  meridian restore --from /backups/shop --connect localhost:7101 --prefix cart/ --as old-cart/",
      "  meridian restore --from /backups/shop --list",
      "  meridian restore --from /backups/monday --check"
    })
public final class RestoreCommand implements Callable<Integer> {
  @Mixin private ClusterConnectionOptions connection = new ClusterConnectionOptions();
  @Mixin private StorageOptions storage = new StorageOptions();

  @Option(
      names = "--from",
      paramLabel = "DIR",
      required = true,
      description = "The directory of a backup or of the backup service, or s3://BUCKET/PREFIX.")
  private String location = "";

  @Option(
      names = "--at",
      paramLabel = "TIME",
      description =
          "Restore the state at this time, such as 2026-12-22T04:00:00Z. Without a"
              + " continuous backup, this restores the latest full or incremental backup up to"
              + " that time.")
  private Optional<String> time = Optional.empty();

  @Option(
      names = "--table",
      paramLabel = "NAME",
      description =
          "Restore only this SQL table. Without --at, a dropped table returns as it was just before the drop.")
  private Optional<String> table = Optional.empty();

  @Option(
      names = "--prefix",
      paramLabel = "KEY",
      description = "Restore only the keys with this prefix.")
  private Optional<String> selected = Optional.empty();

  @Option(
      names = "--as",
      paramLabel = "NAME",
      description = "A new name for the --table, or a replacement for the --prefix.")
  private Optional<String> newName = Optional.empty();

  @Option(
      names = "--under",
      paramLabel = "PREFIX",
      description =
          "Put this prefix before each key, to inspect a backup beside live data. It is"
              + " text, a tuple, or 0x and hexadecimal digits, and no key may have it yet.",
      defaultValue = "")
  private String prefix = "";

  @Mixin private RestoreChoice choice = new RestoreChoice();

  @Option(
      names = "--shards",
      paramLabel = "N",
      description =
          "First split the empty key range into up to N shards of similar size, so that"
              + " many servers share the writes. Requires an administrator.")
  private int shards = 1;

  @Option(
      names = "--no-expiry",
      description = "Make expiring keys permanent, as a federation requires.")
  private boolean dropsExpiry;

  @Option(
      names = "--check",
      description =
          "Restore nothing, but verify the backup and those that it builds on or, with"
              + " --at, the files for that time. This needs no cluster.")
  private boolean isCheck;

  @Option(
      names = "--list",
      description =
          "Restore nothing, but list the periods that can be restored. This needs no" + " cluster.")
  private boolean isList;

  @Mixin private FormatOption format = new FormatOption();

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    return CommandBody.of(spec, "; run the same command again to resume", this::run);
  }

  private void run(PrintWriter out, PrintWriter err) throws IOException {
    checkOptions();
    BackupLocation from = storage.folder(location);
    Optional<Timestamp> at = time.map(TimestampText::parse);
    Key old = KeyUtils.parse(selected.orElse(""));
    if (isList) {
      list(from);
    } else if (table.isPresent()) {
      restoreTable(from, at, out, err);
    } else if (isCheck && at.isEmpty()) {
      for (BackupLocation folder : BackupSeries.backupsAt(from)) {
        replay(Backup.open(folder), at, KeyMapping.under(Key.EMPTY), out, err);
      }
    } else {
      var mapping =
          new KeyMapping(
              old,
              newName
                  .map(KeyUtils::parse)
                  .orElseGet(() -> KeyUtils.join(KeyUtils.parse(prefix), old)));
      replay(
          BackupSeries.select(from, at).only(List.of(KeyRange.prefix(old))), at, mapping, out, err);
    }
  }

  private void refuseTogether(String option, String... others) {
    var given = spec.commandLine().getParseResult();
    for (String other : others) {
      if (given.hasMatchedOption(option) && given.hasMatchedOption(other)) {
        throw new BackupException(
            ExitCode.USAGE, option + " cannot be combined with " + other + ": see --help");
      }
    }
  }

  private void checkOptions() {
    refuseTogether("--table", "--prefix", "--under", "--with", "--no-keys", "--check");
    refuseTogether("--prefix", "--with", "--no-keys", "--check");
    refuseTogether("--as", "--under");
    refuseTogether("--shards", "--table", "--prefix", "--no-keys", "--check", "--list");
    refuseTogether("--no-expiry", "--table", "--no-keys", "--check", "--list");
    if (shards < 1) {
      throw new BackupException(ExitCode.USAGE, "--shards must be at least 1");
    }
    refuseTogether("--list", "--table", "--prefix", "--under", "--with", "--check", "--at");
    if (!isList && format.value() != OutputFormat.TABLE) {
      throw new BackupException(ExitCode.USAGE, "--format requires --list");
    }
    if (newName
        .filter(name -> name.matches("(0x)?") || (table.isEmpty() && selected.isEmpty()))
        .isPresent()) {
      throw new BackupException(ExitCode.USAGE, "--as requires a name, and --table or --prefix");
    }
    if (table.isPresent() && !newName.orElse("any").matches("[\\p{L}_][\\p{L}\\d_]{0,62}")) {
      throw new BackupException(
          ExitCode.USAGE, "--as expects a table name of up to 63 letters, digits and underscores");
    }
    if (!prefix.isEmpty() && choice.requiresMetadata()) {
      throw new BackupException(
          ExitCode.USAGE,
          "--under does not change the keys that rights and procedures name: restore those in a"
              + " second command, with --no-keys");
    }
    var _ = choice.omitted();
  }

  private void list(BackupLocation from) throws IOException {
    var rows = new ArrayList<>(List.of(List.of("from", "to", "keys", "bytes", "location")));
    Optional<BackupException> failure = Optional.empty();
    var json = new ObjectMapper().createArrayNode();
    for (BackupLocation folder : BackupSeries.backupsAt(from).reversed()) {
      try {
        Backup backup = Backup.open(folder);
        String end = TimestampText.text(backup.end());
        rows.add(
            json
                .addObject()
                .put("from", TimestampText.text(backup.timestamp()))
                .put("to", end)
                .put("keys", backup.manifest().rows())
                .put("bytes", backup.manifest().bytes())
                .put("location", folder.toString())
                .properties()
                .stream()
                .map(field -> field.getValue().asString())
                .toList());
      } catch (BackupException unreadable) {
        failure = Optional.of(unreadable);
      }
    }
    format.print(json.toPrettyString(), rows, spec);
    if (failure.isPresent()) {
      throw failure.get();
    }
  }

  private void restoreTable(
      BackupLocation from, Optional<Timestamp> at, PrintWriter out, PrintWriter err)
      throws IOException {
    try (Database database = ClusterConnectionOptions.open(connection.restoreTarget(err), err)) {
      String asked = newName.orElse(table.orElseThrow());
      if (new TableCompletion(database, asked, at).run()) {
        out.printf("the interrupted restore of table %s is complete%n", asked);
        return;
      }
      var finder = new TableFinder(from, table.orElseThrow(), err);
      TableFinder.Found found =
          at.isPresent()
              ? finder.at(at.get())
              : finder.newest(
                  PinnedSnapshot.next(database), database.read(ReadOptions.STRICT, Catalog::read));
      String name = newName.orElse(found.sighting().table().name());
      ClusterRestore.refuseOpenCluster(database, found.backup(), choice.omitted());
      long rows =
          new TableRestore(database, name, choice.omitted(), err)
              .run(found.backup(), found.sighting(), at);
      if (rows == 0) {
        err.println(
            "warning: the table was empty at that time: for an earlier state, use --at and --as");
      }
      err.println(
          "note: grants on the table, and views and foreign keys that refer to it, are not restored");
      err.flush();
      out.printf(
          Locale.ROOT,
          "table %s is restored as of %s: %,d rows%n",
          name,
          TimestampText.text(found.sighting().at()),
          rows);
    }
  }

  private void replay(
      Backup base, Optional<Timestamp> at, KeyMapping mapping, PrintWriter out, PrintWriter err)
      throws IOException {
    var verified = new ProgressReporter(err, "verified");
    base.verify(verified);
    if (isCheck && at.isEmpty()) {
      base.verifyLogs(verified);
    }
    try (var replay = new LogReplay(base, LogReplay.SORT_BYTES)) {
      Backup backup = replay.until(at, new ProgressReporter(err, "replayed"));
      if (at.isEmpty() && !isCheck && backup.timestamp().isAfter(base.timestamp())) {
        err.println(
            "the log may grow: to resume this restore, add --at "
                + TimestampText.text(backup.timestamp()));
        err.flush();
      }
      if (selected.isPresent()) {
        requireKeys(backup, mapping);
      }
      restore(backup, mapping, out, err);
    }
  }

  private static void requireKeys(Backup backup, KeyMapping mapping) throws IOException {
    try (RowIterator rows = mapping.apply(backup.rows(mapping.from()))) {
      if (rows.next().isEmpty()) {
        throw new BackupException(
            ExitCode.USAGE,
            "the backup has no key with the prefix %s at %s: choose an earlier time with --at, or use --table for SQL"
                .formatted(mapping.from(), TimestampText.text(backup.timestamp())));
      }
    }
  }

  private void restore(Backup backup, KeyMapping mapping, PrintWriter out, PrintWriter err)
      throws IOException {
    String what = "the backup of " + TimestampText.text(backup.timestamp());
    Optional<List<MetadataRow>> metadata = backup.metadata();
    if (metadata.isEmpty() && choice.requiresMetadata()) {
      throw new BackupException(ExitCode.USAGE, what + " has only keys: omit --with and --no-keys");
    }
    if (isCheck) {
      out.printf("%s is intact%n", what);
      return;
    }
    var restore =
        new ClusterRestore(
            backup,
            metadata.orElse(List.of()),
            mapping,
            choice.omitted(),
            shards,
            dropsExpiry,
            spec);
    Address target = connection.restoreTarget(err);
    try (Database database = ClusterConnectionOptions.open(target, err)) {
      if (choice.skipsKeys()) {
        restore.withoutKeys(database);
      } else if (selected.isPresent()) {
        restore.besideWriters(database);
      } else if (!mapping.to().isEmpty()) {
        restore.underPrefix(database, target);
      } else {
        if (metadata.isEmpty()) {
          err.println("note: the backup has only keys, and no users, policies or procedures");
          err.flush();
        }
        restore.whole(database, target);
      }
    }
  }
}
