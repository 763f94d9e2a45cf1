package meridian.sql;

import static meridian.sql.Local.each;
import static meridian.sql.Local.rows;
import static meridian.sql.Local.state;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.Collectors;
import meridian.client.Database;
import meridian.model.Value;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.codec.TupleReader;
import meridian.sql.codec.TupleWriter;
import meridian.sql.engine.dump.Dump;
import meridian.sql.engine.recorded.RecordedRows;
import meridian.sql.engine.recorded.RestoredTable;
import meridian.sql.engine.session.Session;
import meridian.sql.syntax.SqlError;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests how partial and expression indexes, enums, arrays and schemas are stored, planned and
/// copied. The gateway's `definitions.sql` compares their results with PostgreSQL's.
@Tag("slow")
class SchemaObjectsTest extends Cases {
  private void createJobs() throws SQLException {
    run(
        "create schema app",
        "create type app.state as enum ('new', 'done')",
        "set search_path = app",
        "create table job(id serial primary key, state state default 'new', name varchar(9), tags"
            + " text[], price numeric unique)",
        "create unique index one_open on job(lower(job.name)) where state < 'done'::state",
        "set search_path = default",
        "insert into app.job(name, tags, price) select 'Job' || x, array['a\n"
            + "b', null], x / -4.0 from generate_series(1, 60) g(x)");
  }

  private Catalog catalog() throws SQLException {
    return c.unwrap(Session.class).catalog();
  }

  @Test
  void statementsSearchAnIndexWhoseConditionTheyRepeat() throws SQLException {
    createJobs();
    for (String sql :
        List.of(
            "select * from app.job where lower(name) = 'job7'",
            "delete from app.job where lower(name) = 'job7'",
            "update app.job set tags = null where lower(name) = 'job7'",
            "select * from app.job where lower(name) between 'job7' and 'job8'",
            "select * from (values ('job7')) v(n), app.job j where lower(j.name) = n")) {
      assertTrue(rows(c, "explain " + sql + " and state < 'done'").contains("one_open"), sql);
      assertFalse(rows(c, "explain " + sql).contains("one_open"), sql);
    }
    gives(
        "7;8",
        "select id from app.job where lower(name) in (?, ?, 'job7') and state < 'done' order by id",
        "job8",
        "job7");
    try (Connection other = local.connect()) {
      run(
          "begin",
          "update app.job set state = 'done' where lower(name) = 'job7' and state < 'done'");
      each(other, "insert into app.job(name) values ('other')"); // would conflict with a scan
      run("commit");
    }
    isIntact("app.job");
  }

  @Test
  void largeTablesAreIndexedAndAlteredInSteps() throws SQLException {
    createJobs();
    c.unwrap(Session.class).steps().setRows(7);
    fails("23505", "is duplicated", "create unique index half on app.job((id / 2))");
    fails("22012", "zero", "create index half on app.job((1 / (id - 50)))");
    run(
        "create unique index half on app.job((id / 2)) where id % 2 = 0",
        "reindex table app.job",
        "alter table app.job alter name type varchar(6)",
        "alter table app.job alter id type bigint",
        "create unique index by_name on app.job(name)",
        "create table run as select name, state from app.job",
        "alter table run add foreign key (name) references app.job(name)");
    fails("23505", "one_open", "insert into app.job(name) values ('JOB9')");
    isIntact("app.job, run");
    run("alter type app.state rename value 'new' to 'open'");
    gives("60", "select count(*) from run where state = 'open'");
    isIntact("app.job, run");
  }

  @Test
  void otherSessionsSeeNewLabelsAndNames() throws SQLException {
    createJobs();
    run("create table t(n int)");
    try (Connection other = local.connect()) {
      each(other, "set search_path = app, public");
      run(
          "alter type app.state add value 'held' before 'new'",
          "insert into app.job(state) values ('held')");
      assertEquals("held", rows(other, "select min(state) from job"));
      run("create table app.t(n int)");
      each(other, "insert into t values (1)");
      gives("1", "select * from app.t");
    }
    run("begin", "alter type app.state add value 'lost'", "rollback");
    fails("22P02", "lost", "insert into app.job(state) values (?)", "lost");
  }

  @Test
  void numericKeysSortByValue() throws SQLException {
    var random = new Random(1);
    var numbers = new TreeSet<BigDecimal>();
    random
        .ints(200, -120, 120)
        .forEach(digits -> numbers.add(BigDecimal.valueOf(digits, random.nextInt(-3, 4))));
    run(
        "create table n(x numeric primary key, i serial)",
        numbers.stream()
            .map(x -> "('" + x + "')")
            .collect(
                Collectors.joining(
                    ",", "insert into n(x) values ('-Infinity'),", ",('Infinity'),('NaN')")));
    gives(rows(c, "select x from n order by i"), "select x from n");
  }

  @Test
  void domainsAndAddressesSurviveADump() throws SQLException {
    run(
        "create domain port int default 80 check (value > 0)",
        "create table peer(ip inet primary key, p port)",
        "create view top as select max(ip) ip, max(p)::port p from peer",
        "insert into peer(ip) values ('10.0.0.10/32'), ('10.0.0.9')");
    gives("10.0.0.9", "select ip from peer where ip = ?", "10.0.0.9/32");
    isIntact("peer");
    try (var second = new Local(50);
        Connection copy = second.connect()) {
      each(copy, dump(c));
      assertEquals("80", rows(copy, "select p from top where ip > '10.0.0.9'"));
      assertEquals(
          "23514",
          assertThrows(SQLException.class, () -> each(copy, "update peer set p = 0"))
              .getSQLState());
    }
  }

  @Test
  void aDumpRecreatesAllObjects() throws SQLException {
    createJobs();
    run(
        "create extension pgcrypto",
        "create view labels as select 'done'::app.state s, '{new}'::app.state[] a union all select"
            + " 'new', null",
        "create sequence app.s owned by app.job.price",
        "create view app.v as select max(state) m, max(name)::app.state is null or true b from"
            + " app.job where name is null",
        "insert into app.job(state, tags) values ('done', '{}')",
        "create table a(j json[], b bytea[], t timestamptz[], n int constraint c check (n > 0))",
        "create table b(n int constraint c check (n > 1))",
        "insert into a values ('{1,\"[2]\"}', '{ab}', '{2024-01-01 10:00:00+02}', 1)");
    try (var second = new Local(50);
        Connection copy = second.connect()) {
      each(copy, dump(c));
      for (String query :
          List.of(
              "table app.job",
              "table a",
              "select * from labels order by s",
              "select m > 'new' from app.v")) {
        assertEquals(rows(c, query), rows(copy, query));
      }
      assertEquals("23505", state(copy, "insert into app.job(name) values ('JOB1')"));
      assertEquals("22P02", state(copy, "insert into app.job(state) values ('x')"));
      each(
          copy,
          "drop index app.one_open",
          "alter table b drop constraint c",
          "drop extension pgcrypto",
          "drop table app.job cascade",
          "create sequence app.s");
    }
  }

  private static String dump(Connection source) throws SQLException {
    return Dump.text(source.unwrap(Database.class), DatabaseId.DEFAULT);
  }

  @Test
  void aRestoredTableBringsItsSchemaAndEnum() throws SQLException {
    createJobs();
    run(
        "create schema other",
        "create sequence other.s",
        "alter table app.job alter price set default nextval('other.s')");
    var saved =
        new RestoredTable(catalog(), catalog().table("app.job").orElseThrow(), "app.job", true);
    run("drop table app.job", "alter type app.state rename value 'new' to 'open'");
    assertTrue(saved.conflictingType(catalog()).isPresent());
    run("drop schema app, other cascade");
    Catalog empty = catalog();
    local
        .database()
        .withReservedKeys()
        .transact(
            tx -> {
              saved.addTo(empty, empty.numberLast() + 1).write(tx, empty);
            });
    assertTrue(catalog().schema("other").isPresent());
    fails("23505", "one_open", "insert into app.job(name) values ('a'), ('A')");
  }

  @Test
  void aWindowFunctionCannotReadASequenceThatItsRowsDrawFrom() throws SQLException {
    run("create sequence drawn");
    fails(
        "0A000",
        "window function",
        "select lag(currval('drawn')) over () from (select nextval('drawn') from generate_series(1, 3)) q");
    fails(
        "0A000",
        "window function",
        "select lag(x) over (), currval('drawn') from (select nextval('drawn') x from generate_series(1, 3)) q");
    run("create function draw() returns bigint language sql as $$ select nextval('drawn') $$");
    run("create table numbered(id bigint default nextval('drawn'), n bigint)");
    for (String sql :
        List.of(
            "select lag(x) over (), currval('drawn') from (select draw() x from generate_series(1, 3)) q",
            "with q as (select nextval('drawn') x from generate_series(1, 3))"
                + " select lag(x) over (), lastval() from q",
            "insert into numbered(n) select lead(x) over ()"
                + " from (select currval('drawn') x from generate_series(1, 3)) q",
            "insert into numbered(n) select row_number() over () from generate_series(1, 3) g"
                + " where g < currval('public.drawn')")) {
      fails("0A000", "window function", sql);
    }
  }

  /// PostgreSQL's plan decides when it calls such a function, and how often.
  @Test
  void aStableFunctionCannotReadASequenceFromWhichAnotherPartDraws() throws SQLException {
    run("create table drawing(id serial, a bigint, b bigint)");
    run("create table source as select n from generate_series(1, 3) n");
    run(
        "create function latest() returns bigint language sql stable"
            + " as $$ select currval('drawing_id_seq') $$");
    run("insert into drawing(a) values (latest())");
    for (String sql :
        List.of(
            "insert into drawing(b) select latest() from source",
            "insert into drawing(b) select x from (select latest() x from source) q",
            "insert into drawing(a) select n from source where latest() % 2 = 1",
            "insert into drawing(a, b) select latest(), count(*) from source group by n order by n",
            "insert into drawing(a) select (select latest()) from source",
            "select nextval('drawing_id_seq') from source order by latest()")) {
      fails("0A000", "not VOLATILE", sql);
    }
  }

  /// `pg_dump` prints and restores definitions with an empty search path.
  @Test
  void aDefinitionThatIsPrintedWithoutSearchPathStillIgnoresCase() throws SQLException {
    run(
        "create extension citext",
        "create table u(e citext constraint no_root check (e is distinct from 'root'))",
        "insert into u values ('Ada')",
        "create view v as select e = 'ada' as a, nullif(e, 'ADA') is null as b, nullif(e, ''),"
            + " case e when 'ada'::text then 1 when 'ADA' then 2 end,"
            + " (1, e) is not distinct from (1, 'ADA') as c from u",
        "create view joined as select e from u join u other using (e)",
        "create view drawn as select nullif((e || random())::citext, 'ADA') from u",
        "create view rare as select json_array(e), e = 'ada' as a from u",
        "set search_path = ''",
        "do $$ begin execute 'create view public.restored as ' || pg_get_viewdef('public.v');"
            + " execute 'create table public.guarded(e public.citext, ' || (select"
            + " pg_get_constraintdef(oid) from pg_constraint where conname = 'no_root') || ')';"
            + " end $$");
    gives(
        "true true Ada 2 true",
        "select a::text, b::text, nullif, \"case\", c::text from public.restored");
    fails("0A000", "search path", "select pg_get_viewdef('public.drawn')");
    fails("0A000", "search path", "select pg_get_viewdef('public.rare')");
    fails("23514", "guarded", "insert into public.guarded values ('ROOT')");
    fails("0A000", "search path", "select pg_get_viewdef('public.joined')");
  }

  @Test
  void aRestoredTableBringsCitextAndItsGinIndex() throws SQLException {
    run(
        "create extension citext",
        "create table login(name citext primary key, tags citext[])",
        "create index on login using gin (tags)");
    TableDefinition table = catalog().table("login").orElseThrow();
    assertEquals(
        RecordedRows.keyOf(table, List.of("ada")), RecordedRows.keyOf(table, List.of("Ada")));
    var saved = new RestoredTable(catalog(), table, "login", true);
    assertEquals(List.of(1, 2), saved.indexes());

    run(
        "drop table login",
        "drop extension citext",
        "create schema app",
        "create extension citext schema app");
    assertTrue(saved.conflictingType(catalog()).isPresent());
    fails("0A000", "search path", "select 'a'::app.citext = 'A'");
    fails("0A000", "another schema", "alter extension citext set schema public");
    fails("0A000", "another schema", "alter schema app rename to other");

    run("drop schema app cascade");
    Catalog empty = catalog();
    local
        .database()
        .withReservedKeys()
        .transact(
            tx -> {
              saved.addTo(empty, empty.numberLast() + 1).write(tx, empty);
            });
    run("insert into login values ('Ada', '{X}')");
    fails("23505", "login_pkey", "insert into login select 'ADA' from login where tags @> '{x}'");
    fails("0A000", "foreign key", "create table n(a text primary key, b citext references n)");
    fails("0A000", "partition", "create table n(a citext) partition by list (a)");
    fails("0A000", "operator class", "create unique index on login (name text_pattern_ops)");
  }

  @Test
  void aRestoredPartitionKeepsItsKeysAndTypesAndCanBeAttached() throws SQLException {
    String parent =
        "create table whole(id int primary key deferrable, at positive) partition by range (id)";
    run(
        "create type spot as (x int, y int)",
        "create domain positive as spot check ((value).x > 0)",
        parent,
        "create table part partition of whole for values from (0) to (9)");
    Catalog source = catalog();
    assertEquals(
        "0A000",
        assertThrows(
                SqlError.class,
                () -> new RestoredTable(source, source.table("whole").orElseThrow(), "whole", true))
            .state());
    var saved = new RestoredTable(source, source.table("part").orElseThrow(), "part", true);
    run("drop table whole", "drop type spot cascade");
    Catalog empty = catalog();
    local
        .database()
        .withReservedKeys()
        .transact(
            tx -> {
              saved.addTo(empty, empty.numberLast() + 1).write(tx, empty);
            });
    run("insert into part values (1, (1, 1)), (2, (2, 2))", "update part set id = 3 - id");
    fails("23514", "positive", "insert into part values (3, (0, 0))");
    run(parent, "alter table whole attach partition part for values from (0) to (9)");
    fails("23505", "part_pkey", "insert into whole values (1, null)");
  }

  @Test
  void aCatalogOfAnyReleaseNeedsNoUpgradeStatement() throws SQLException {
    run("create table parent(id int primary key, n numeric)");
    writeVersionAsReleased();
    run("create index i on parent(n)");
    assertEquals(List.of(5L), formats());
    fails("0A000", "remove the statement", "alter catalog upgrade");
  }

  @Test
  void anotherIncrementContinuesBeyondTheValuesOfAllSessions() throws SQLException {
    run("create sequence s");
    try (Connection other = local.connect()) {
      assertEquals("1", Local.rows(other, "select nextval('s')"));
      gives("16", "select last_value from s");
      run("alter sequence s increment by 5");
      // The session had reserved 1 to 16.
      assertEquals("21 26", Local.rows(other, "select nextval('s'), nextval('s')"));
    }
  }

  private void writeVersionAsReleased() throws SQLException {
    local
        .database()
        .withReservedKeys()
        .put(
            SqlKeyLayout.stamp(0),
            Value.wrap(
                new TupleWriter()
                    .integer(catalog().version())
                    .integer(catalog().numberLast())
                    .toBytes()));
  }

  private List<Long> formats() {
    return local.database().scan(SqlKeyLayout.definitions()).list().stream()
        .skip(1)
        .map(row -> new TupleReader(row.value().unsafeBytes()).integer())
        .toList();
  }

  @Test
  void anEarlierDriverMayReuseTheNamesOfHiddenTables() throws SQLException {
    run(
        "create table hidden(id int constraint k primary key, up int references hidden, a int[])",
        "create index i on hidden(a)",
        "create table old(id int primary key)");
    Catalog before = catalog();
    TableDefinition old = before.table("old").orElseThrow();
    local
        .database()
        .withReservedKeys()
        .transact(
            tx -> {
              before
                  .nextVersion(
                      old.with(List.of(old.indexes().getFirst().named("i")))
                          .constrained(List.of(old.constraints().getFirst().named("k"))))
                  .write(tx, before);
            });
    try (Connection later = local.connect()) {
      each(later, "insert into old values (5)");
      assertEquals("23503", state(later, "insert into hidden(id, up) values (1, 5)"));
    }
  }

  @Test
  void missingFeaturesAreRefusedByName() throws SQLException {
    run("create table t(a int, s text[])");
    Map.of(
            "create extension postgis",
            "postgis",
            "create type p as range (subtype = int)",
            "other than an enum",
            "create table u(a t)",
            "a column of type t",
            "create temp table u(a int) with (replicated)",
            "temporary table",
            "create index on t using spgist (s)",
            "spgist",
            "create table u(s text collate \"de_DE\")",
            "de_DE",
            "create table u(a int) inherits (t)",
            "INHERITS")
        .forEach((sql, feature) -> fails("0A000", feature, sql));
  }

  @Test
  void anotherSessionLeavesARestartedSequence() throws SQLException {
    run("create sequence \"order-ids\"");
    String draw =
        "select min(n), max(n) from (select nextval('\"order-ids\"') n from generate_series(1, %d))"
            + " x";
    try (Connection other = local.connect()) {
      each(other, draw.formatted(8));
      run("alter sequence \"order-ids\" restart");
      gives("1 100", draw.formatted(100));
      assertEquals("101 200", rows(other, draw.formatted(100)));
    }
  }

  @Test
  void renamingALabelChangesNothingElse() throws SQLException {
    run(
        "create type e as enum ('a')",
        "create table p(k e primary key, n int default 9)",
        "create table child(k e references p on update set null)",
        "insert into p values ('a', 1)",
        "insert into child values ('a')",
        "alter type e rename value 'a' to 'b'");
    gives("b 1", "table p");
    gives("b", "table child");
  }

  @Test
  void viewsFollowARenameByASessionThatDidNotKnowTheTable() throws SQLException {
    try (Connection other = local.connect()) {
      run("create table t(n int)", "create view v as select n from t");
      each(other, "alter table t rename to u");
    }
    gives("0", "select count(*) from v");
  }

  @Test
  void anIndexKeepsTheInstantOfALocalTime() throws SQLException {
    run(
        "set time zone 'Asia/Tokyo'",
        "create table t(k int, made timestamptz)",
        "create unique index i on t(k) where made >= '2024-01-01'",
        "set time zone 'UTC'",
        "alter table t alter k type bigint");
    fails(
        "23505",
        "\"i\"",
        "insert into t values (1, '2023-12-31 20:00:00+00'), (1, '2023-12-31 20:00:00+00')");
  }

  @Test
  void aDropRemovesExactlyItsObjectsAndTheirDependents() throws SQLException {
    run(
        "create type größe as enum ('s')",
        "create table \"a.b\"(g größe)",
        "create view v as select * from \"a.b\" where g > 's'",
        "create type spare as enum ()",
        "drop type spare cascade",
        "drop table if exists a.b cascade");
    gives("0", "select count(*) from v");
    run("alter type größe rename to size");
    gives("0", "select count(*) from v");
    run(
        "create view x as select 1 n",
        "create view y as select (select n from x) n",
        "drop view v, x cascade");
    assertEquals(List.of(), catalog().all(ViewDefinition.class));
  }
}
