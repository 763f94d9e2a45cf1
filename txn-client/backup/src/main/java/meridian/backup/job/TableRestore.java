package meridian.backup.job;

import java.io.IOException;
import java.io.PrintWriter;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import meridian.backup.BackupException;
import meridian.backup.BatchWriter;
import meridian.backup.EpochCheck;
import meridian.backup.KeyMapping;
import meridian.backup.ProgressReporter;
import meridian.backup.Row;
import meridian.backup.RowIterator;
import meridian.backup.format.Backup;
import meridian.backup.format.LogReplay;
import meridian.backup.format.TableHistory.Sighting;
import meridian.client.Database;
import meridian.client.ReadOptions;
import meridian.client.Transaction;
import meridian.exit.ExitCode;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.CatalogFence;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.Placement;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.TableKeys;
import meridian.sql.catalog.Tablespaces;
import meridian.sql.engine.dump.SchemaPrinter;
import meridian.sql.engine.recorded.RestoredTable;
import meridian.sql.engine.upgrade.FormatGate;
import meridian.sql.engine.upgrade.Upgrade;
import meridian.sql.syntax.SqlError;

/// Restores one SQL table into a running cluster. It reserves a new table number, copies the keys
/// under it, and then adds the definition, so the table appears whole or not at all.
public final class TableRestore {
  private final Database database;
  private final String name;
  private final Set<Extra> omitted;
  private final PrintWriter err;

  /// Holds the number of the unfinished copy. Only the run that reserved it may publish it.
  private final Key claim;

  /// Whether the definitions are copied without their translation, because both the backup and the
  /// cluster have them as release 0.5.0 reads them.
  private boolean keepsFormat;

  /// @param name the table's name in the cluster
  public TableRestore(Database database, String name, Set<Extra> omitted, PrintWriter err) {
    this.database = database.withReservedKeys();
    this.name = name;
    this.omitted = omitted;
    this.err = err;
    this.claim = SqlKeyLayout.note(DatabaseId.DEFAULT, "restore " + name.toLowerCase(Locale.ROOT));
  }

  /// @param at the time that the command asks for
  /// @return the number of rows
  public long run(Backup backup, Sighting source, Optional<Timestamp> at) throws IOException {
    // A copy must neither repeat the original's effects on other tables, nor restrict their rows.
    boolean isCopy = !name.equalsIgnoreCase(source.table().name());
    boolean keepsTriggers = !isCopy && !omitted.contains(Extra.TRIGGERS);
    boolean keepsForeignKeys = !isCopy && !omitted.contains(Extra.FOREIGN_KEYS);
    Catalog stored = database.read(ReadOptions.STRICT, Catalog::read);
    keepsFormat =
        source.catalog().former().contains(source.table().number())
            && !FormatGate.allowsFormat5(database, stored);
    Catalog translated = new Upgrade(source.catalog()).catalog();
    TableDefinition original = translated.table(source.table().number()).orElseThrow();
    var seen =
        new RestoredTable(translated, original, isCopy ? name : original.name(), keepsTriggers);
    var table =
        keepsFormat
            ? new RestoredTable(source.catalog(), source.table(), name, keepsTriggers)
            : seen;
    var ranges = new ArrayList<>(source.table().keys().all());
    table
        .sequences()
        .forEach(one -> ranges.add(KeyRange.point(SqlKeyLayout.counter(one.number()))));
    Catalog before = usable(stored);
    if (keepsForeignKeys) {
      requireParents(before, table);
    }
    Placement placement = placementIn(before, table);
    Backup needed = backup.only(ranges);
    needed.verify(new ProgressReporter(err, "verified"));
    try (var replay = new LogReplay(needed, LogReplay.SORT_BYTES)) {
      Backup state = replay.until(Optional.of(source.at()), new ProgressReporter(err, "replayed"));
      List<Value> counters = counters(state, table);
      var epoch = EpochCheck.begin(database);
      long number = database.transaction(tx -> reserve(tx, 1 + counters.size(), epoch));
      var copied = new ArrayList<Long>();
      var target = new TableKeys(number, placement);
      for (int index : table.indexes()) {
        Key from = SqlKeyLayout.index(source.table().number(), index);
        Key to = SqlKeyLayout.index(number, index);
        long keys = 0;
        for (var part : table.partsIn(before).entrySet()) {
          var mapping =
              new KeyMapping(
                  SqlKeyLayout.in(part.getKey(), from), SqlKeyLayout.in(part.getValue(), to));
          keys += new RestoreRun(database, state, mapping, err).runWith(writer(number, epoch));
        }
        copied.add(keys);
      }
      Catalog current = database.read(ReadOptions.STRICT, Catalog::read);
      Catalog next = new Upgrade(withTable(current, table, number)).catalog();
      List<String> foreignKeys = seen.foreignKeyStatements(next);
      for (int i = 0; i < counters.size(); i++) {
        Definition.Sequence saved = table.sequences().get(i);
        long taken = counters.get(i).asNumber().orElseThrow();
        if (taken > 0
            && !table.isPrivate(saved)
            && current.named(saved.name()).orElse(null) instanceof Definition.Sequence live) {
          reconcile(live, saved, taken, isCopy);
        }
      }
      var later = new ArrayList<String>();
      if (target.placement() instanceof Placement.Copies copies && copies.isReplicated()) {
        later.add(
            "ALTER TABLE %s SET (replicated = true)"
                .formatted(next.qualified(next.table(number).orElseThrow().name()).sql()));
      }
      if (keepsForeignKeys) {
        later.addAll(foreignKeys);
      } else {
        foreignKeys.forEach(sql -> err.println("note: to add its foreign key, run " + sql));
      }
      if (!keepsTriggers) {
        new SchemaPrinter(translated)
            .create(original.mapColumns(ColumnDefinition::withoutOnUpdate)).stream()
                .filter(sql -> sql.startsWith("CREATE TRIGGER"))
                .forEach(sql -> err.println("note: it has no triggers; the original had " + sql));
      }
      err.flush();
      var completion = new TableCompletion(database, name, at);
      database.transact(
          tx -> {
            if (keepsForeignKeys) {
              requireParents(usable(Catalog.read(tx)), table);
            }
            publish(tx, table, target, counters);
            completion.store(tx, number, later);
            epoch.confirm(); // A later recovery invalidates the reads of this transaction.
          });
      completion.run();
      return copied.getFirst();
    }
  }

  private Catalog usable(Catalog stored) {
    return keepsFormat ? stored : new Upgrade(stored).catalog();
  }

  /// Keeps an existing sequence from repeating the restored values. A copy leaves it unchanged, as
  /// does a restore that would exhaust it.
  private void reconcile(
      Definition.Sequence live, Definition.Sequence saved, long taken, boolean isCopy) {
    long used =
        saved.first()
            + (saved.count().min(BigInteger.valueOf(taken)).longValue() - 1) * saved.step();
    boolean hasRoom =
        saved.step() > 0
            ? live.step() > 0 && used < live.last()
            : live.step() < 0 && used > live.last();
    if (!isCopy && hasRoom) {
      if (CatalogFence.advancePast(database, live, used)) {
        err.printf(
            "warning: the sequence %s was advanced past %s: reopen the connections that have used it, since they cache values%n",
            live.name(), used);
      }
    } else if (!live.equals(saved)
        || database
                .get(SqlKeyLayout.counter(live.number()))
                .orElse(Value.number(0))
                .asNumber()
                .orElseThrow()
            < taken) {
      err.printf(
          "warning: the existing sequence %s may repeat values of %s, which reach %s: change the column's default before you insert%n",
          live.name(), name, used);
    }
  }

  private static List<Value> counters(Backup state, RestoredTable table) throws IOException {
    var counters = new ArrayList<Value>();
    for (Definition.Sequence sequence : table.sequences()) {
      Key key = SqlKeyLayout.counter(sequence.number());
      try (RowIterator rows = state.rows(key)) {
        counters.add(
            rows.next()
                .filter(row -> row.key().equals(key))
                .flatMap(Row::value)
                .orElse(Value.number(0)));
      }
    }
    return counters;
  }

  /// An earlier run's copy is dropped rather than resumed: that run may still be writing to it.
  private long reserve(Transaction tx, int count, EpochCheck epoch) {
    CatalogFence.raiseIfEmpty(database, tx, DatabaseId.DEFAULT);
    Catalog stored = Catalog.read(tx);
    var definitions = new TreeMap<>(stored.definitions());
    List<Long> everywhere = new Tablespaces(stored).replicated().holders();
    tx.get(claim)
        .map(value -> value.asNumber().orElseThrow())
        .ifPresent(
            old -> definitions.putIfAbsent(old, new Definition.Dropped(old, old, 0, everywhere)));
    new Catalog(stored.version() + 1, stored.numberLast() + count, definitions)
        .withFormer(stored.former())
        .write(tx, stored);
    tx.put(claim, Value.number(stored.numberLast() + 1));
    tx.put(reservation(stored.numberLast() + 1), Value.number(epoch.first().id()));
    return stored.numberLast() + 1;
  }

  /// The key that holds the id of the epoch in which a number was reserved.
  private static Key reservation(long number) {
    return SqlKeyLayout.note(number, "reserved");
  }

  /// A recovery can lose the reservation, and give its number to another table (rule N40).
  private BatchWriter writer(long number, EpochCheck epoch) {
    return BatchWriter.requiring(
        database,
        reservation(number),
        Value.number(epoch.first().id()),
        () -> {
          epoch.confirm();
          return replaced();
        });
  }

  private BackupException replaced() {
    return new BackupException(
        ExitCode.CANNOT_CREATE, "another restore of table " + name + " has replaced this one");
  }

  private void publish(
      Transaction tx, RestoredTable table, TableKeys written, List<Value> counters) {
    long number = written.table();
    if (!tx.get(claim).equals(Optional.of(Value.number(number)))) {
      throw replaced();
    }
    tx.delete(claim);
    tx.delete(reservation(number));
    Catalog stored = Catalog.read(tx);
    Catalog next = withTable(stored, table, number);
    if (!table.placementIn(stored).equals(written.placement())) {
      throw new BackupException(
          ExitCode.CANNOT_CREATE, "the tablespaces have changed: run the same command again");
    }
    next.write(tx, stored);
    for (int i = 1; i <= counters.size(); i++) {
      if (next.definitions().containsKey(number + i)) {
        tx.put(SqlKeyLayout.counter(number + i), counters.get(i - 1));
      }
    }
  }

  /// Returns the catalog to store.
  private Catalog withTable(Catalog stored, RestoredTable table, long number) {
    Catalog target = usable(stored);
    if (target.named(name).isPresent()) {
      throw new BackupException(
          ExitCode.CANNOT_CREATE,
          "%s exists in the cluster, and a restore replaces nothing: use --as %s_restored"
              .formatted(name, name));
    }
    List<String> missing = table.missingRelations(target);
    if (!missing.isEmpty()) {
      throw new BackupException(
          ExitCode.CANNOT_CREATE,
          "the functions of table %s use %s, which the cluster lacks: restore or create that first, or add --without triggers"
              .formatted(name, String.join(", ", missing)));
    }
    table
        .conflictingFunction(target)
        .ifPresent(
            function -> {
              throw new BackupException(
                  ExitCode.CANNOT_CREATE,
                  "table %s needs the function %s to return %s: drop the existing one"
                      .formatted(name, function.signature(), function.source().result()));
            });
    table
        .conflictingType(target)
        .ifPresent(
            type -> {
              throw new BackupException(
                  ExitCode.CANNOT_CREATE,
                  type instanceof Definition.EnumType saved
                      ? "table %s needs the enum %s to have the labels %s, in this order: add them, or rename the existing type"
                          .formatted(name, type.name(), saved.labels())
                      : "table %s needs another definition of the domain %s: rename the existing type"
                          .formatted(name, type.name()));
            });
    try {
      var _ = table.partsIn(target);
      Catalog next = table.addTo(target, number);
      return keepsFormat
          ? FormatGate.withFormerCopies(stored, next)
          : FormatGate.storable(database, stored, next);
    } catch (SqlError misfit) {
      throw unfit(misfit);
    }
  }

  private Placement placementIn(Catalog target, RestoredTable table) {
    try {
      return table.placementIn(target);
    } catch (SqlError missing) {
      throw unfit(missing);
    }
  }

  private BackupException unfit(Exception why) {
    return new BackupException(
        ExitCode.CANNOT_CREATE,
        "table %s does not fit the cluster's schema: %s".formatted(name, why.getMessage()));
  }

  private void requireParents(Catalog stored, RestoredTable table) {
    List<String> missing = table.missingParents(stored);
    if (!missing.isEmpty()) {
      throw new BackupException(
          ExitCode.CANNOT_CREATE,
          "table %s references the key %s, which the cluster lacks: restore that table first, or add --without foreign-keys"
              .formatted(name, String.join(" and ", missing)));
    }
  }
}
