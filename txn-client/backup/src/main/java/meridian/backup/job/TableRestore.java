package meridian.backup.job;

import java.io.IOException;
import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
import meridian.backup.BackupException;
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
import meridian.jdbc.MeridianDriver;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.RestoredTable;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.h2.RowDecoder;

/// Restores one SQL table into a running cluster. It reserves a new table number, copies the keys
/// under it, and then adds the definition, so the table appears whole or not at all.
public final class TableRestore {
  private final Database database;
  private final String name;
  private final PrintWriter err;

  /// Holds the number of the unfinished copy. Only the run that reserved it may publish it.
  private final Key claim;

  /// @param name the table's name in the cluster
  public TableRestore(Database database, String name, PrintWriter err) {
    this.database = database;
    this.name = name;
    this.err = err;
    this.claim = SqlKeyLayout.note("restore " + name.toLowerCase(Locale.ROOT));
  }

  /// @return the number of rows
  public long run(Backup backup, Sighting source) throws IOException {
    var table = new RestoredTable(source.catalog(), source.table(), name);
    long old = source.table().number();
    var ranges = new ArrayList<>(List.of(SqlKeyLayout.under(SqlKeyLayout.table(old))));
    table
        .sequences()
        .forEach(one -> ranges.add(KeyRange.point(SqlKeyLayout.counter(one.number()))));
    Catalog before = database.read(ReadOptions.STRICT, Catalog::read);
    withTable(before, table, before.numberLast() + 1);
    Backup needed = backup.only(ranges);
    needed.verify(new ProgressReporter(err, "verified"));
    try (var replay = new LogReplay(needed, LogReplay.SORT_BYTES)) {
      Backup state = replay.until(Optional.of(source.at()), new ProgressReporter(err, "replayed"));
      List<Value> counters = counters(state, table);
      long number = database.transaction(tx -> reserve(tx, 1 + counters.size()));
      var copied = new ArrayList<Long>();
      for (int index : table.indexes()) {
        var mapping =
            new KeyMapping(SqlKeyLayout.index(old, index), SqlKeyLayout.index(number, index));
        copied.add(new RestoreRun(database, state, mapping, err).run());
      }
      Catalog after = database.transaction(tx -> publish(tx, table, number, counters));
      warnOfRecreatedSequences(table, before);
      boolean isCopy = !name.equalsIgnoreCase(source.table().name());
      List<String> statements = table.foreignKeyStatements(after);
      for (String statement : statements) {
        err.println(
            (isCopy
                    ? "note: to give the copy its foreign key, run "
                    : "adding a foreign key; after an interruption, run ")
                + statement);
      }
      err.flush();
      if (!isCopy) {
        statements.forEach(this::addForeignKey);
      }
      return copied.getFirst();
    }
  }

  private void warnOfRecreatedSequences(RestoredTable table, Catalog target) {
    for (Definition.Sequence saved : table.sequences()) {
      if (!saved.isOfColumn()
          && target
              .named(saved.name())
              .filter(found -> found.number() != saved.number())
              .isPresent()) {
        err.printf(
            "warning: the table now uses another sequence %s, which may repeat its values: advance it%n",
            saved.name());
      }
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
  private long reserve(Transaction tx, int count) {
    Catalog stored = Catalog.read(tx);
    var definitions = new TreeMap<>(stored.definitions());
    tx.get(claim)
        .map(value -> value.asNumber().orElseThrow())
        .ifPresent(old -> definitions.putIfAbsent(old, new Definition.Dropped(old, old, 0)));
    new Catalog(stored.version() + 1, stored.numberLast() + count, definitions).write(tx, stored);
    tx.put(claim, Value.number(stored.numberLast() + 1));
    return stored.numberLast() + 1;
  }

  private Catalog publish(Transaction tx, RestoredTable table, long number, List<Value> counters) {
    if (!tx.get(claim).equals(Optional.of(Value.number(number)))) {
      throw new BackupException(
          ExitCode.CANNOT_CREATE, "another restore of table " + name + " has replaced this one");
    }
    tx.delete(claim);
    Catalog stored = Catalog.read(tx);
    Catalog next = withTable(stored, table, number);
    next.write(tx, stored);
    for (int i = 1; i <= counters.size(); i++) {
      if (next.definitions().containsKey(number + i)) {
        tx.put(SqlKeyLayout.counter(number + i), counters.get(i - 1));
      }
    }
    return next;
  }

  /// Loads the result into an SQL engine: a catalog that cannot be loaded would stop all sessions.
  private Catalog withTable(Catalog stored, RestoredTable table, long number) {
    if (stored.named(name).isPresent()) {
      throw new BackupException(
          ExitCode.CANNOT_CREATE,
          "%s exists in the cluster, and a restore replaces nothing: use --as %s_restored"
              .formatted(name, name));
    }
    Catalog next = table.addTo(stored, number);
    try (var engine = new RowDecoder()) {
      engine.install(next);
      return next;
    } catch (SQLException unfit) {
      throw new BackupException(
          ExitCode.CANNOT_CREATE,
          "table %s does not fit the cluster's schema: %s".formatted(name, unfit.getMessage()));
    }
  }

  private void addForeignKey(String sql) {
    try (Connection connection = MeridianDriver.connect(database);
        var statement = connection.createStatement()) {
      statement.execute(sql);
    } catch (SQLException failure) {
      err.printf(
          "warning: cannot add a foreign key: %s%n  correct that, and run %s%n",
          failure.getMessage(), sql);
    }
  }
}
