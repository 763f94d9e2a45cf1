package meridian.sql;

import static meridian.sql.Local.each;
import static meridian.sql.Local.rows;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.ExpiryPolicy;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.Tablespaces;
import meridian.sql.engine.dump.Dump;
import meridian.sql.engine.session.Session;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests that loading a dump restores the same tables, with the same rows and behaviour.
class DumpTest {
  private final Local local = new Local(3);
  private Connection a;

  @BeforeEach
  void connect() throws SQLException {
    a = local.connect();
  }

  @AfterEach
  void close() throws SQLException {
    a.close();
    local.close();
  }

  @Test
  void aDefaultFollowsTheTablesThatItReads() throws SQLException {
    try (var first = new Local(1_000);
        var second = new Local(1_000);
        Connection source = first.connect();
        Connection copy = second.connect()) {
      each(
          source,
          "create table a(id int, x int not null, z int)",
          "create table b(y int)",
          "create function most() returns int language sql as 'select max(y) from b'",
          "alter table a alter column x set default most()",
          "alter table a alter column z set default (1 is not null)::int + 1",
          "insert into b values (1)",
          "insert into a(id) values (1)",
          "insert into b values (2)");
      load(dump(source), copy);
      each(copy, "insert into a(id) values (2)");
      assertEquals("3 4", rows(copy, "select sum(x), sum(z) from a"));
    }
  }

  @Test
  void aDumpKeepsDeclarationsAndDoesNotGrow() throws SQLException {
    each(
        a,
        "create type mood as enum ('sad', 'ok')",
        "create table t(id pg_catalog.serial primary key, n pg_catalog.bigserial, v pg_catalog.varchar,"
            + " w pg_catalog.varchar array, j pg_catalog.json, at pg_catalog.timestamp(6), m mood)",
        "alter sequence t_n_seq increment by 5",
        "create index by_v on t using hash (v)",
        "create index by_prefix on t(v varchar_pattern_ops)",
        "create view v as select m, 'ok'::mood k, '::1'::inet i, id from t",
        "create view by_array as select array[id, 1] k, count(*) n from t group by array[id, 1]",
        "insert into t(v) values ('a')");
    assertEquals(
        "integer;bigint;character varying;character varying[];json;timestamp(6) without time zone;mood",
        declaredTypes(a));
    var dumps = new ArrayList<>(List.of(dump(a)));
    for (int i = 0; i < 2; i++) {
      try (var store = new Local(1_000);
          Connection copy = store.connect()) {
        load(dumps.getLast(), copy);
        TableDefinition copied = copy.unwrap(Session.class).catalog().table("t").orElseThrow();
        assertEquals(declaredTypes(a), declaredTypes(copy));
        assertEquals("hash", copied.indexNamed("by_v").orElseThrow().declared().method());
        assertEquals("ok", rows(copy, "select k from v where k > 'sad'"));
        dumps.add(dump(copy));
      }
    }
    assertEquals(dumps.get(0), dumps.get(1));
    assertEquals(dumps.get(1), dumps.get(2));
    assertTrue(dumps.get(2).matches("(?s).*INCREMENT BY 5.*varchar_pattern_ops.*"), dumps.get(2));
  }

  @Test
  void aDeferredForeignKeyKeepsItsRestriction() throws SQLException {
    each(
        a,
        "create table p(id int primary key)",
        "create table c(p int references p on delete restrict deferrable initially deferred)",
        "insert into p values (1)",
        "insert into c values (1)");
    try (var store = new Local(1_000);
        Connection copy = store.connect()) {
      load(dump(a), copy);
      each(copy, "begin", "update p set id = 2", "update p set id = 1");
      assertEquals("23503", Local.state(copy, "delete from p"));
    }
  }

  private static String declaredTypes(Connection c) throws SQLException {
    return rows(
        c,
        "select format_type(atttypid, atttypmod) from pg_attribute where attrelid = 't'::regclass"
            + " and attnum > 0 order by attnum");
  }

  @Test
  void aConstraintFollowsTheTablesAndViewsThatItReads() throws SQLException {
    try (var first = new Local(1_000);
        var second = new Local(1_000);
        Connection source = first.connect();
        Connection copy = second.connect()) {
      each(
          source,
          "create table a(x int)",
          "create table b(y int)",
          "create view v as select y from b",
          "create function known(n int) returns boolean language sql as 'select n in (table v)'",
          "alter table a add check (known(x))",
          "insert into b values (1)",
          "insert into a values (1)");
      load(dump(source), copy);
      assertEquals("1", rows(copy, "select x from a"));
      assertEquals("23514", Local.state(copy, "insert into a values (2)"));
    }
  }

  @Test
  void aDumpKeepsSignaturesCompositeTypesAndTheShapesOfArrays() throws SQLException {
    each(
        a,
        "create type mood as enum ('ok')",
        "create type spot as (x numeric(3,1), m mood[])",
        "create table t(a int[], z float8)",
        "insert into t values ('[0:0][1:2]={{1,2}}', '-0')",
        "create function rows_of(m mood = 'ok') returns setof t language sql as 'table t'",
        "create function at(x int = 1 + 1, out s spot) language sql as 'select x, null::mood[]'");
    try (var other = new Local(2);
        Connection copy = other.connect()) {
      load(dump(a), copy);
      assertEquals(dump(a), dump(copy));
      assertEquals(
          "[0:0][1:2]={{1,2}} -0 (2.0,)",
          rows(copy, "select concat_ws(' ', a, z, at()) from rows_of()"));
    }
  }

  @Test
  void aDumpMakesTheSameAgain() throws SQLException {
    each(
        a,
        "create table t(id int generated always as identity primary key, a int default 3, b int"
            + " generated always as (a + 1) stored, c text, d timestamp with time zone, e double precision,"
            + " f bytea, g json, h boolean, i numeric, up int references t)",
        "insert into t(c,d,e,f,g,h,i) values ('it''s\né;','2024-01-01 00:00:00+02:00',1.5,'\\x00',"
            + "json '{\"a\":1}',true,1E100),(null,null,null,null,null,null,null)",
        "create unique index u on t(c)",
        "create view v as select c from t where a > 1",
        "create sequence s start with 5 increment by 2");
    assertEquals("5", rows(a, "select nextval('s')"));
    String dump = dump(a);
    try (var other = new Local(2);
        Connection c = other.connect()) {
      load(dump, c);
      assertEquals(dump, dump(c));
      each(c, "insert into t(a) values (8)");
      assertEquals("3", rows(c, "select count(*) from t"));
      assertTrue(Integer.parseInt(rows(c, "select nextval('s')")) > 5);
    }
  }

  @Test
  void aLoadedViewIsNotTranslatedAgain() throws SQLException {
    each(
        a,
        "create table t(id int primary key, n numeric, j jsonb)",
        "insert into t values (2, 10, '[1]')",
        "create view quotients as select n / 3 q, interval '1 year' / id i from t",
        "create view rounded as select round(n, 2) a, round(id, 1) b, trunc(n / 3, 2) c, 1 / (round(id * 1.5, 2)) e, round(avg(id) over (), 2) || '%' f from t",
        "create view shares as select round(n, 2) / 3 a, trunc(n, 2) / id b, 3 / round(n, 2) c, round(id, 2) / 3 d, round(id * 1.555, 2) / 3 e, 2 * round(n, 2) / 3 f from t",
        "create table stay(a date, b date, z timestamptz, n numeric(6, 2) check (round(n, 2) > 0), check (b - a < 30))",
        "create view nights as select b - a c, (b - a) / 7 d, b - a > 1 f, z + interval '1 day' g, z + interval '24 hours' h from stay",
        "create table totals as select sum(n) total from t",
        "create table note(s text, p text)",
        "create view parsed as select s::timestamptz a, s::timestamp c, substring(s from p) b from note",
        "create view sorted as select -id n from t where j::text ilike id || '.' order by +n",
        "create view kinds as select j from t where j in ('[1]', '[2]') group by j");
    try (var other = new Local(2);
        Connection c = other.connect()) {
      load(dump(a), c);
      assertEquals(dump(a), dump(c));
    }
  }

  @Test
  void dateFieldsKeepTheirMeaning() throws SQLException {
    each(
        a,
        "create table t(d timestamp check (extract(month from d)::int / 2 = 1), g numeric(5, 1) generated always as (extract(year from d)::int / 10) stored)",
        "insert into t(d) values ('2024-03-09 10:11:12.5')",
        "create view v as select g, extract(second from d) s, extract(isoyear from d)::int / 10 y, (extract(year from d) / 10)::float e, 'EXTRACT(DAY FROM d)' x from t");
    try (var other = new Local(2);
        Connection c = other.connect()) {
      load(dump(a), c);
      assertEquals("202.0 12.500000 202 202.4 EXTRACT(DAY FROM d)", rows(c, "select * from v"));
    }
  }

  /// Identity columns keep their counters, even if the table was renamed.
  @Test
  void numbersGoOnWhereTheyWere() throws SQLException {
    each(
        a,
        "create table first(id serial primary key, n int)",
        "create table fifth(id smallint generated always as identity(start with 100 increment by 5"
            + " maxvalue 110) primary key, n int)",
        "insert into first(n) values (1), (2)",
        "insert into fifth(n) values (1), (2), (3)",
        "alter table first rename to later");
    try (var other = new Local(2);
        Connection c = other.connect()) {
      load(dump(a), c);
      each(c, "insert into later(n) values (3)");
      assertEquals("3", rows(c, "select count(*) from later"));
      assertEquals("100;105;110", rows(c, "select id from fifth order by id"));
      assertEquals("2200H", Local.state(c, "insert into fifth(n) values (4)"));
    }
    try (var other = new Local(2);
        Connection c = other.connect()) {
      var text = new StringWriter();
      Dump.one(local.database(), DatabaseId.DEFAULT, "later", new PrintWriter(text));
      load(text.toString(), c);
      each(c, "insert into later(n) values (3)");
      assertEquals("3", rows(c, "select count(*) from later"));
    }
  }

  @Test
  void whatPeopleHaveNotedComesAlong() throws SQLException {
    each(
        a,
        "create table t(id int primary key, n int)",
        "comment on table t is 'it''s ours'",
        "comment on column t.n is 'how many'",
        "create view v as select n from t",
        "comment on view v is 'seen'");
    try (Connection next = local.connect()) {
      each(next, "alter table t add column more int", "create table another(id int)");
    }
    String dump = dump(a);
    assertTrue(dump.contains("COMMENT ON TABLE public.t IS 'it''s ours';\n"), dump);
    assertTrue(dump.contains("COMMENT ON COLUMN public.t.n IS 'how many';\n"), dump);
    assertTrue(dump.contains("COMMENT ON VIEW public.v IS 'seen';\n"), dump);
    try (var other = new Local(2);
        Connection c = other.connect()) {
      load(dump, c);
      assertEquals(dump, dump(c));
    }
  }

  /// Together, the rows exceed a transaction's write limit.
  @Test
  @Tag("slow")
  void largeRowsComeBackToo() throws SQLException {
    each(a, "create table big(id int primary key, fill text)");
    for (int i = 0; i < 15; i += 5) {
      String some = "generate_series(" + i + ", " + (i + 4) + ") x";
      each(a, "insert into big select x, repeat('x', 900000) from " + some);
    }
    try (var other = new Local(100);
        Connection c = other.connect()) {
      load(dump(a), c);
      assertEquals("15", rows(c, "select count(*) from big"));
    }
  }

  private static void load(String dump, Connection c) throws SQLException {
    each(c, dump.strip().split(";\n", -1));
  }

  private static String dump(Connection c) throws SQLException {
    return Dump.text(c.unwrap(Database.class), DatabaseId.DEFAULT);
  }

  @Test
  void aMaterializedViewFollowsWhatItReads() throws SQLException {
    try (var first = new Local(1_000);
        var second = new Local(1_000);
        Connection source = first.connect();
        Connection copy = second.connect()) {
      each(
          source,
          "create table a(x int[])",
          "create index i on a using gin(x)",
          "insert into a values ('{1}')",
          "create view v as select 0::bigint as n",
          "create materialized view m(n) as select count(*) from a",
          "create index j on m(n)",
          "create or replace view v as select n from m");
      load(dump(source), copy);
      each(copy, "insert into a select array[x] from generate_series(1, 2500) x");
      assertEquals("1", rows(copy, "select n from v"));
      each(copy, "refresh materialized view m", "drop index j");
      assertEquals("2501", rows(copy, "select n from v"));
      assertEquals("a 2501 rows, all well", rows(copy, "check table a"));
    }
  }

  @Test
  void placementExpiryAndTriggersAreRestored() throws SQLException {
    each(
        a,
        "create tablespace eu with (regions = 'belgium')",
        "create schema app",
        "create table app.audit(id int primary key, ends timestamptz) tablespace eu",
        "create index on app.audit(ends)",
        "alter table app.audit set expiry (ends)",
        "create table member(home text, id int, mail text, primary key (home, id),"
            + " unique (mail) using index tablespace pg_default) with (tablespace_column = 'home')",
        "create table product(id int primary key) with (replicated = true)",
        "create function log() returns trigger language plpgsql as"
            + " 'begin insert into app.audit values (new.id); return new; end'",
        "create trigger logged after insert on member for each row execute function log()",
        "create trigger silent after insert on member for each row execute function log()",
        "alter table member disable trigger silent",
        "insert into member values ('eu', 1, 'ada')");
    try (var other = new Local(2);
        Connection c = other.connect()) {
      load(dump(a), c);
      assertEquals(dump(a), dump(c));
      each(c, "insert into member values ('eu', 2, 'bob')");
      assertEquals("1;2", rows(c, "select id from app.audit order by id"));
      Catalog restored = c.unwrap(Session.class).catalog();
      assertEquals(
          List.of("eu", "by column home", "replicated in pg_default, eu"),
          restored.all(TableDefinition.class).stream()
              .map(new Tablespaces(restored)::describe)
              .toList());
      assertEquals("ends", ExpiryPolicy.all(restored).getFirst().column().name());
    }
  }

  @Test
  void aDumpFailsIfItsSnapshotIsGoneAfterTheLastRow() throws SQLException {
    try (var other = new Local(2);
        Connection c = other.connect()) {
      each(c, "create table t(n int)", "create index i on t(n)", "insert into t values (1)");
      var out =
          new PrintWriter(new StringWriter()) {
            @Override
            public void println(String line) {
              if (line.startsWith("CREATE INDEX")) {
                other.database().close();
              }
            }
          };
      assertThrows(
          MeridianException.class, () -> Dump.all(other.database(), DatabaseId.DEFAULT, out));
    }
  }
}
