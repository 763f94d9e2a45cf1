package meridian.harness.torture;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import meridian.checker.Level;
import meridian.harness.workload.ClientOutcome;
import meridian.harness.workload.Findings;
import meridian.model.Key;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.codec.TupleWriter;

/// The tables of one run of `torture --sql`.
///
/// A register is a row with a parent and several index entries. A list has a row for each element,
/// so reading it is a scan, and a missed row shows in the history.
///
/// @param run the suffix of each table name, so that runs on one cluster do not collide
record SqlTables(String run) {
  private static final int ATTEMPTS_MAX = 6;

  private static final List<String> NAMES =
      List.of("parent", "even", "odd", "element", "purse", "child", "job", "tally", "census");

  private static final String REGISTERS =
      "(k text primary key, alias text unique, v text, parent int default 0 references parent_$)";

  private static final List<String> SCHEMA =
      List.of(
          "create table if not exists parent_$(id int primary key, tag int unique)",
          "create table if not exists even_$" + REGISTERS,
          "create table if not exists odd_$" + REGISTERS,
          "create table if not exists element_$(k text, place int, v text, primary key(k, place))",
          SqlPurses.TABLE,
          "create table if not exists child_$(id serial primary key, n int,"
              + " parent int references parent_$ on delete cascade)",
          "drop type if exists state_$; create type state_$ as enum ('new', 'done')",
          "drop domain if exists label_$; create domain label_$ as text not null check (value like 'Job%')",
          "create table if not exists job_$(id int primary key, state state_$ default 'new', price numeric, tags text[], name label_$, host inet)",
          "create index if not exists by_host_$ on job_$(host)",
          "create index if not exists by_price_$ on job_$(price)",
          "create index if not exists by_tags_$ on job_$ using gin(tags)",
          "create unique index if not exists one_open_$ on job_$(lower(name)) where state = 'new'",
          "create index if not exists by_alias_even_$ on even_$((alias || '!')) where v is not null",
          "create index if not exists by_alias_odd_$ on odd_$((alias || '!')) where v is not null",
          "create table if not exists tally_$(id int primary key, n int default 0)");

  private static final List<String> FIRST_ROWS =
      List.of(
          "insert into tally_$(id) select generate_series(0, 14) on conflict do nothing",
          SqlPurses.ROWS,
          "insert into parent_$ values (0, 0) on conflict do nothing");

  /// Returns the shard boundaries for a new cluster, whose tables are numbered from 1. They lie
  /// inside the catalog, among the rows of tables 2, 4 and 5, and between the rows and indexes of
  /// table 3.
  static List<Key> splits() {
    return Stream.of(
            within(0).integer(3),
            within(2).integer(IndexDefinition.ROWS).text("n"),
            within(3).integer(IndexDefinition.ROWS).beyond(),
            within(4).integer(IndexDefinition.ROWS).text("n"),
            within(5).integer(IndexDefinition.ROWS).integer(SqlPurses.COUNT / 2))
        .map(key -> Key.wrap(key.toBytes()))
        .toList();
  }

  private static TupleWriter within(long table) {
    return new TupleWriter().raw(SqlKeyLayout.table(table));
  }

  /// Replaces each `$` in a statement with this run's table suffix.
  String resolve(String sql) {
    return sql.replace("$", run);
  }

  /// The table of a register.
  static String of(String key) {
    return key.hashCode() % 2 == 0 ? "even_$" : "odd_$";
  }

  /// The statement that writes a register. Its parameters are the key, twice, and the value.
  static String write(String key) {
    return "insert into %s(k, alias, v) values (?, ?, ?) on conflict (k) do update set v = excluded.v"
        .formatted(of(key));
  }

  /// Creates the tables that are missing.
  ///
  /// @throws ClusterUnreachableException if a statement does not commit
  static void create(SqlStore store) throws ClusterUnreachableException {
    for (String sql :
        Stream.of(SCHEMA.stream(), SqlCensus.schema(), FIRST_ROWS.stream())
            .flatMap(statements -> statements)
            .toList()) {
      if (withRetries(store, sql).isEmpty()) {
        throw new ClusterUnreachableException("nothing commits: the tables cannot be created");
      }
    }
  }

  /// Runs CHECK TABLE on each table. Drops the tables only if all pass.
  static Findings checkAndDrop(SqlStore store, SqlTallies tallies, SqlPurses purses) {
    var findings = new Findings();
    purses.report(findings);
    tallies.check(store, findings);
    SqlCensus.check(store, findings);
    NAMES.forEach(name -> check(store, name, findings));
    if (findings.count() == 0 && findings.unknowns().isEmpty()) {
      NAMES.reversed().forEach(name -> withRetries(store, "drop table if exists " + name + "_$"));
      withRetries(store, "drop function if exists count_rows_$");
      withRetries(store, "drop type if exists state_$");
      withRetries(store, "drop domain if exists label_$");
    }
    return findings;
  }

  private static void check(SqlStore store, String name, Findings findings) {
    Optional<List<List<String>>> rows = withRetries(store, "check table " + name + "_$");
    if (rows.isEmpty()) {
      findings.unknown("CHECK TABLE " + name + " got no answer");
    }
    rows.orElse(List.of()).stream()
        .filter(row -> !row.getLast().endsWith("all well"))
        .forEach(row -> findings.add(Level.READ_COMMITTED, name + ", " + String.join(": ", row)));
  }

  /// Reports each row of a query for wrong data as a violation.
  ///
  /// @param what names the data, in case it cannot be read
  static void reportRows(
      SqlStore store,
      String query,
      Findings findings,
      String what,
      Function<List<String>, String> violation) {
    withRetries(store, query)
        .ifPresentOrElse(
            rows -> rows.forEach(row -> findings.add(Level.READ_COMMITTED, violation.apply(row))),
            () -> findings.unknown(what + " could not be read"));
  }

  static Optional<List<List<String>>> withRetries(SqlStore store, String sql) {
    for (int i = 0; i < ATTEMPTS_MAX; i++) {
      if (store.unrecorded(() -> store.execute(sql)) instanceof ClientOutcome.Committed(var rows)) {
        return Optional.of(rows);
      }
    }
    return Optional.empty();
  }
}
