package meridian.simulate.workload;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.oracle.ClientHistory.Op;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.codec.TupleWriter;

/// A workload of SQL clients. They read and write registers, which are indexed rows of a table that
/// moves, or rows that move between homes. They delete parent rows while others add children,
/// change the schema, and move tables between tablespaces. Finally CHECK TABLE must find all
/// indexes, foreign keys and copies consistent.
public final class SqlWorkload implements Workload {
  public static final String NAME = "sql";

  private static final int REGISTERS = 24;

  /// The registers after the first [#REGISTERS], in a table that is placed by a column.
  private static final int ROAMERS = 8;

  private static final int PARENTS = 6;
  private static final int REGISTER_TABLE = 4;

  /// More steps than the schema changes of a run need. An endless change must not count as
  /// progress.
  private static final int STEPS_MAX = 10_000;

  /// The expected SQLSTATEs: a duplicate key and a missing parent row.
  private static final Set<String> REFUSALS = Set.of("23505", "23503");

  /// The expected SQLSTATEs of a schema change. It may meet a duplicate key or name, lose its index
  /// or its guard (a temporary constraint, index or column) to another session, or fail to remove
  /// that guard.
  private static final Set<String> DEFINITION_REFUSALS =
      Set.of("23505", "42710", "42P07", "42704", "55006", "55000");

  /// The output of CHECK TABLE for a healthy table, possibly with a crashed client's unfinished
  /// schema change.
  private static final Pattern HEALTHY =
      Pattern.compile(".*all well|is not (filled|validated): .*");

  /// They are created first, and so have the numbers 1 and 2.
  private static final List<String> TABLESPACES =
      List.of(
          "create tablespace if not exists east with (regions = 'east')",
          "create tablespace if not exists west with (regions = 'west')");

  private static final List<String> HOMES = List.of("pg_default", "east", "west");

  private static final List<String> MOVES =
      List.of(
          "alter table register set tablespace east",
          "alter table register set tablespace west",
          "alter table register set tablespace pg_default",
          "alter table register set (replicated = true)",
          "alter table parent set tablespace west",
          "alter table parent set (replicated = true)",
          "alter table tally set tablespace east",
          "alter table tally set (replicated = true)",
          "create tablespace if not exists north with (regions = 'north')",
          "drop tablespace if exists north");

  private static final List<String> SCHEMA =
      List.of(
          "create table if not exists parent(id int primary key, tag int unique) with (replicated)",
          "create table if not exists register(k int primary key, alias int unique, v text, parent int default 0 references parent)",
          "create table if not exists child(id serial primary key, n int, parent int references parent on delete cascade) tablespace east",
          "create schema if not exists app",
          "drop table if exists app.job",
          "drop type if exists app.state",
          "drop domain if exists app.label",
          "create domain app.label as text not null check (value like 'Job%')",
          "create type app.state as enum ('new', 'done')",
          "create table app.job(id int primary key, state app.state default 'new', price numeric unique, tags text[] default '{}', name app.label, host inet default '0::1')",
          "create index by_host on app.job(host)",
          "create unique index one_open on app.job(lower(name)) where state < 'done'",
          "create unique index if not exists by_abs on register(abs(alias)) where v is not null",
          "create table if not exists guest(home text default meridian_home(), id int, n int default 0, parent int default 0 references parent, primary key(home, id), unique(id) using index tablespace pg_default) with (tablespace_column = 'home')",
          "create table if not exists tally(id int primary key, n int default 0)",
          "create index if not exists by_tally on tally(n)",
          "create table if not exists roamer(home text default meridian_home(), k int, alias int, v text, primary key(home, k), unique(k) using index tablespace pg_default) with (tablespace_column = 'home')",
          "create index if not exists by_alias on roamer(alias)",
          "create table if not exists ticket(id serial primary key) tablespace west",
          "insert into tally(id) select x from generate_series(1, 14) x on conflict do nothing",
          "insert into parent values (0, 0) on conflict do nothing",
          "insert into guest(home, id) select 'pg_default', x from generate_series(1, %d) x on conflict do nothing"
              .formatted(PARENTS));

  private static final List<String> READS =
      List.of(
          "select v from register where k = %d",
          "select v from register where alias = -%d",
          "select v from register where abs(alias) = %d and v is not null",
          "select v from register where k = %d for update",
          "select v from register r join parent p on p.id = r.parent where k = %d");

  private static final List<String> ROAMER_READS =
      List.of(
          "select v from roamer where k = %d",
          "select v from roamer where alias = -%d",
          "select v from roamer where alias = -%d for share");
  private static final List<String> CHANGES =
      List.of(
          "insert into parent values (%d, %d) on conflict (id) do update set tag = excluded.tag",
          "delete from parent where id = %d and tag < %d",
          "insert into child(parent, n) values (%d, %d)",
          "update child set n = n + 1, parent = %d where parent = %d",
          "delete from child where parent = %d and n <= %d",
          "update guest set home = meridian_home() where id in (%d, %d)",
          "insert into app.job(id, name) values (%d, 'Job' || %d) on conflict (lower(name)) where state < 'done' do update set tags = array[excluded.name, null]",
          "update app.job set state = 'done', host = ('0:0::' || id)::inet, price = %d / -4.0 where lower(name) = 'job%d' and state < 'done'",
          "delete from app.job where id = %d or price = %d / -4.0",
          "delete from child where id in (select id from child where parent <= %d order by n limit %d for update skip locked)");

  private static final List<String> DEFINITIONS =
      List.of(
          "create index if not exists by_v on register(v)",
          "drop index if exists by_v",
          "create index if not exists by_n on child(n)",
          "create unique index if not exists one_n on child(parent, n)",
          "drop index if exists one_n",
          "create unique index if not exists one_v on register(v)",
          "drop index if exists one_v",
          "alter table register add constraint pair unique(v, k)",
          "alter table register drop constraint if exists pair",
          "alter table register add constraint self foreign key(k) references register",
          "alter table register drop constraint if exists self",
          "alter table register alter column v set not null",
          "alter table register alter column v drop not null",
          "alter table child alter column n type numeric(12, 1)",
          "alter table child alter column n type int",
          "reindex table register",
          "reindex table guest",
          "create index if not exists by_upper on register(upper(v)) where k > 5",
          "drop index if exists by_upper",
          "create index if not exists by_tags on app.job using gin(tags)",
          "drop index if exists app.by_tags",
          "reindex table app.job",
          "alter type app.state add value if not exists 'held' before 'new'",
          "alter table register add column if not exists extra int default 7 not null",
          "alter table register drop column if exists extra");

  private final List<String> faults = new ArrayList<>();
  private final ReadCommittedScripts readCommitted = new ReadCommittedScripts(faults::add);
  private final PurseScripts purses = new PurseScripts(faults::add);
  private long values;
  private long steps;

  // How often an increment of all tallies has begun, and how often one is known to be complete.
  private int incrementsBegun;
  private int incrementsDone;

  /// Returns shard boundaries that separate rows, their index entries, their parents and the
  /// tablespaces.
  public static List<Key> cuts() {
    return Stream.of(
            new TupleWriter().raw(SqlKeyLayout.tablespace(2).unsafeBytes()),
            new TupleWriter().raw(SqlKeyLayout.tablespace(3).unsafeBytes()),
            table(REGISTER_TABLE).integer(IndexDefinition.ROWS).integer(REGISTERS / 2),
            table(REGISTER_TABLE).integer(IndexDefinition.ROWS).beyond())
        .map(key -> Key.wrap(key.toBytes()))
        .toList();
  }

  private static TupleWriter table(long number) {
    return new TupleWriter().raw(SqlKeyLayout.table(number));
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public List<Script> setup() {
    Sql tables =
        together(
            Stream.of(SCHEMA, ReadCommittedScripts.SCHEMA, PurseScripts.SCHEMA)
                .flatMap(List::stream)
                .map(SqlWorkload::statement)
                .toList());
    Sql all =
        sql -> {
          for (String tablespace : TABLESPACES) {
            sql.execute(tablespace);
            steps++;
          }
          tables.run(sql);
        };
    return List.of(all);
  }

  @Override
  public Script next(SeededRandom chance) {
    String home = chance.pick(HOMES);
    Sql work = nextWork(chance);
    Sql atHome =
        sql -> {
          sql.execute("set meridian.home = " + home);
          work.run(sql);
        };
    return atHome;
  }

  private Sql nextWork(SeededRandom chance) {
    if (chance.percent(25)) {
      return purses.next(chance);
    }
    if (chance.flip()) {
      return readCommitted.next(chance);
    }
    // Schema changes are rare, because each aborts every open transaction on its table.
    if (chance.percent(5)) {
      return countingSteps(allowing(DEFINITION_REFUSALS, chance.pick(DEFINITIONS)));
    }
    if (chance.percent(3)) {
      return countingSteps(allowing(DEFINITION_REFUSALS, chance.pick(MOVES)));
    }
    if (chance.percent(2)) {
      return incrementAll();
    }
    if (chance.percent(10)) {
      return chance.flip() ? countGuests() : atReadCommitted(countGuests());
    }
    if (chance.percent(10)) {
      Sql ticket = statement("insert into ticket default values"); // A duplicate is a fault.
      return chance.flip() ? ticket : atReadCommitted(ticket);
    }
    if (chance.percent(30)) {
      return chance.flip()
          ? change(chance)
          : atReadCommitted(together(List.of(change(chance), change(chance))));
    }
    return chance.flip()
        ? step(chance)
        : together(List.of(step(chance), step(chance), step(chance)));
  }

  /// Moves a row to the session's home. A query must find each row in exactly one tablespace.
  private Sql countGuests() {
    return sql -> {
      sql.execute("update guest set home = meridian_home() where id = " + (1 + values++ % PARENTS));
      List<String> ids = sql.execute("select id from guest where n = 0");
      if (ids.size() != PARENTS || Set.copyOf(ids).size() != PARENTS) {
        faults.add("a query of rows that move between tablespaces has found " + ids);
      }
    };
  }

  private Sql countingSteps(Sql script) {
    return sql -> {
      sql.onStep(() -> steps++);
      script.run(sql);
    };
  }

  /// Returns a number that grows while a schema change makes progress.
  public long progress() {
    return Math.min(steps, STEPS_MAX);
  }

  private Sql incrementAll() {
    return sql -> {
      incrementsBegun++;
      sql.execute("update tally set n = n + 1");
      incrementsDone++;
    };
  }

  /// An increment of all rows is whole or absent, even if it exceeds a tiny buffer.
  private Sql checkTallies() {
    return sql -> {
      int least = incrementsDone;
      List<Integer> tallies =
          sql.execute("select n from tally order by id desc").stream()
              .map(Integer::valueOf)
              .toList();
      if (Set.copyOf(tallies).size() > 1
          || tallies.getFirst() < least
          || tallies.getLast() > incrementsBegun) {
        faults.add(
            "%d to %d increments of all rows have left %s"
                .formatted(least, incrementsBegun, tallies));
      }
    };
  }

  private static Sql change(SeededRandom chance) {
    return allowing(
        REFUSALS,
        chance.pick(CHANGES).formatted(chance.between(1, PARENTS), chance.between(1, PARENTS)));
  }

  static Sql atReadCommitted(Sql script) {
    return sql -> {
      sql.execute("set meridian.read_committed = on");
      try {
        script.run(sql);
      } finally {
        sql.execute("set meridian.read_committed = off");
      }
    };
  }

  private Sql step(SeededRandom chance) {
    long k = chance.between(1, REGISTERS + ROAMERS);
    boolean roams = k > REGISTERS;
    if (chance.percent(40)) {
      return write(k, "v" + values++);
    }
    if (chance.percent(20)) {
      return scan(k, Math.min(k + 4, REGISTERS + 1 + (roams ? ROAMERS : 0)));
    }
    String read = chance.pick(roams ? ROAMER_READS : READS).formatted(k);
    return sql -> sql.note(new Op.Read(register(k), sql.execute(read).stream().findFirst()));
  }

  private static Sql write(long k, String value) {
    String table = k > REGISTERS ? "roamer" : "register";
    return sql -> {
      sql.note(new Op.Write(register(k), value));
      sql.execute(
          "insert into %s(k, alias, v) values (%d, %d, '%s') on conflict (k) do update set v = excluded.v%s"
              .formatted(table, k, -k, value, k > REGISTERS ? ", home = excluded.home" : ""));
    };
  }

  private static Sql scan(long from, long to) {
    return sql -> {
      SortedMap<Key, String> found = new TreeMap<>();
      String rows =
          from > REGISTERS
              ? "roamer where alias <= -%d and alias > -%d".formatted(from, to)
              : "register where k >= %d and k < %d".formatted(from, to);
      for (String row : sql.execute("select k || ' ' || v from " + rows)) {
        String[] fields = row.split(" ", 2);
        found.put(register(Long.parseLong(fields[0])), fields[1]);
      }
      sql.note(new Op.Scan(KeyRange.of(register(from), register(to)), found));
    };
  }

  private static Key register(long k) {
    return Key.utf8("register %02d".formatted(k));
  }

  static Sql statement(String text) {
    return sql -> sql.execute(text);
  }

  static Sql together(List<Sql> steps) {
    return sql -> sql.transact(steps);
  }

  static Sql allowing(Set<String> refusals, String text) {
    return sql -> sql.attempt(text, refusals);
  }

  @Override
  public List<Script> finish() {
    return List.of(
        scan(1, REGISTERS + 1),
        scan(REGISTERS + 1, REGISTERS + ROAMERS + 1),
        check("roamer"),
        check("parent"),
        check("register"),
        check("child"),
        check("tally"),
        check("guest"),
        check("room"),
        check("meter"),
        check("purse"),
        checkTallies(),
        readCommitted.checkBookings(),
        check("app.job"));
  }

  private Sql check(String table) {
    return sql -> {
      List<String> verdicts = sql.execute("check table " + table);
      if (verdicts.isEmpty() || !verdicts.stream().allMatch(HEALTHY.asMatchPredicate())) {
        faults.add("CHECK TABLE " + table + " says " + verdicts);
      }
    };
  }

  @Override
  public Optional<String> violation() {
    return faults.stream().findFirst();
  }
}
