package meridian.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.sql.Local;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.engine.dump.Dump;
import meridian.sql.postgres.Postgres;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Loads the dumps of written and generated schemas into Meridian and into PostgreSQL. Both must
/// then have the columns, constraints, indexes and rows of the original.
@Tag("slow")
class DumpJudgeTest {
  private static final int SCRIPTS = Integer.getInteger("dump.scripts", 8);

  private static final String OF_USER = "n.nspname !~ '^pg_|^information_schema$'";

  private static final List<String> DESCRIPTIONS =
      List.of(
          "select nspname, relname, relkind, attname, format_type(atttypid, atttypmod), attnotnull,"
              + " atthasdef, attidentity, attgenerated, col_description(c.oid, attnum)"
              + " from pg_attribute join pg_class c on c.oid = attrelid and not attisdropped"
              + " join pg_namespace n on n.oid = relnamespace where attnum > 0 and relkind in ('r', 'v', 'm') and "
              + OF_USER,
          "select nspname, relname, relkind, obj_description(c.oid, 'pg_class') from pg_class c"
              + " join pg_namespace n on n.oid = relnamespace where "
              + OF_USER,
          "select conname, contype, condeferrable, convalidated from pg_constraint"
              + " join pg_namespace n on n.oid = connamespace where "
              + OF_USER,
          "select seqrelid::regclass, seqtypid, seqstart, seqincrement, seqmin, seqmax, seqcycle from pg_sequence",
          "select pg_get_functiondef(p.oid) from pg_proc p join pg_namespace n on n.oid = pronamespace where prokind = 'p' and "
              + OF_USER,
          "select inhrelid::regclass, inhparent::regclass, pg_get_expr(relpartbound, oid) from pg_inherits join pg_class on oid = inhrelid",
          "select indexdef from pg_indexes where tablename in ('doc', 'T t')",
          "select tgname, tgtype, tgenabled from pg_trigger where not tgisinternal");

  private static final List<String> WRITTEN =
      List.of(
          "create schema app",
          "create type app.mood as enum ('sad', 'ok')",
          "create function app.even(n int) returns boolean immutable language sql as 'select n % 2 = 0'",
          "create domain pair as int default 2 check (app.even(value))",
          "create domain ascii_text as text collate \"C\"",
          "create type ascii_pair as (a text collate \"POSIX\", b text)",
          "create table collated (c text collate \"C\" check (upper(c) <> 'É'), d ascii_text check (upper(d) <> 'É'), p ascii_pair check (upper((p).a) <> 'É'))",
          "insert into collated values ('é', 'é', '(é,é)')",
          "create sequence down as smallint increment -3 maxvalue 5",
          "create table app.t(id smallint generated always as identity (start 7) primary key, s serial,"
              + " m app.mood[] default '{ok}', p pair, ok boolean default (1 in (1, 2)), c bpchar,"
              + " i interval day to second(2), z timetz, n int default nextval('down'), d numeric)",
          "alter table app.t rename to \"T t\"",
          "insert into app.\"T t\"(c, i, z, d) values ('a ', '-1 day 2.555 s', '01:02+03', 'NaN'), (E'\\\\\\n', null, null, -1.50)",
          "create table early(n bigint default nextval('app.t_id_seq'))",
          "create index covering on app.\"T t\"(s desc) include (p) where ok",
          "comment on index app.covering is 'an index'",
          "alter table app.\"T t\" add constraint late check (s > 1) not valid",
          "create table twice(a int primary key)",
          "alter table twice add unique (a)",
          "create type app.duo as (m app.mood, n numeric(4, 1))",
          "create domain app.positive as app.duo check ((value).n > 0)",
          "create table nested(id int primary key deferrable, d app.positive, ds app.duo[], a int, b int, unique (a, b), unique (d) initially deferred,"
              + " foreign key (b, a) references nested (a, b) match full on delete set null (a, b))",
          "insert into nested values (1, ('ok', 1.25), '{\"(sad,)\"}')",
          "create procedure noted(n int, out m int) security definer set search_path = app, \"B b\" language sql as 'select n'",
          "comment on procedure noted is 'a procedure'",
          "create table below(b text, a int not null)",
          "create table tree(a int primary key references twice, b text) partition by range (a)",
          "create index on tree (lower(b))",
          "create table app.branch partition of tree default partition by hash (a)",
          "create table leaf partition of app.branch for values with (modulus 1, remainder 0)",
          "alter table tree attach partition below for values from (-5) to (5)",
          "alter table tree add check (b <> '') not valid",
          "insert into twice values (1), (7)",
          "insert into tree values (1, 'a'), (7, 'b')",
          "create table doc(body jsonb, tags text[])",
          "create index on doc using gin (body jsonb_path_ops) where tags <> '{}'",
          "create index on doc using gin (tags)",
          "insert into doc values ('{\"a\": [1]}', '{x}')",
          "create extension citext schema app",
          "comment on extension citext is 'ignores case'",
          "set search_path = public, app",
          "create table person(name citext primary key, tags citext[], check (name like 'A%'))",
          "reset search_path",
          "insert into person values ('ada', '{B}')",
          "create table nothing()",
          "insert into nothing default values",
          "create function rows_of(low int) returns table(s int, m app.mood[]) stable language sql"
              + " as 'select s, m from app.\"T t\" where s >= low'",
          "comment on function rows_of is 'a function'",
          "create view v(a, b) as select s, m from rows_of(0)",
          "create materialized view m as select a from v",
          "create materialized view later as select a from m with no data",
          "create function noop() returns trigger language plpgsql as 'begin return null; end'",
          "create trigger each after insert on tree for each row execute function noop()",
          "alter table leaf disable trigger each",
          "create trigger once after update on app.\"T t\" for each row execute function noop()");

  @Test
  void aDumpRestoresTheSameDatabase() throws IOException, SQLException {
    Optional<Path> programs = Postgres.programs();
    assumeTrue(programs.isPresent(), "PostgreSQL is not installed");
    var differences = new ArrayList<String>();
    try (var server = new Postgres(programs.get());
        Connection postgres = server.connect("")) {
      judge("written", WRITTEN, postgres, differences);
      for (int seed = 0; seed < SCRIPTS; seed++) {
        judge("seed " + seed, new DefinitionGenerator(seed).script(80), postgres, differences);
      }
    }
    assertEquals("", String.join("\n", differences));
  }

  /// @param script its statements may fail if they are generated
  private static void judge(
      String name, List<String> script, Connection postgres, List<String> differences)
      throws SQLException {
    try (var first = new Local(100);
        var second = new Local(100);
        Connection original = first.connect();
        Connection copy = second.connect()) {
      for (String sql : script) {
        String state = Local.state(original, sql);
        assertTrue(state.equals("ok") || !WRITTEN.contains(sql), state + ": " + sql);
      }
      Local.each(original, "commit", "reset all", "set time zone 'UTC'");
      String dump = Dump.text(first.database(), DatabaseId.DEFAULT);
      List<String> expected = contents(original);
      clear(postgres);
      for (Connection target : List.of(copy, postgres)) {
        String label = name + (target.equals(copy) ? " in Meridian: " : " in PostgreSQL: ");
        try {
          Local.each(target, "set time zone 'UTC'");
          Local.each(target, dump.strip().split(";\n", -1));
          List<String> actual = contents(target);
          expected.stream()
              .filter(line -> !actual.contains(line))
              .forEach(line -> differences.add(label + "lacks " + line));
          actual.stream()
              .filter(line -> !expected.contains(line))
              .forEach(line -> differences.add(label + "has " + line));
        } catch (SQLException refused) {
          differences.add(label + refused.getMessage());
        }
      }
    }
  }

  private static void clear(Connection postgres) throws SQLException {
    for (String schema :
        lines(postgres, "select quote_ident(nspname) from pg_namespace n where " + OF_USER)) {
      Local.each(postgres, "drop schema " + schema + " cascade");
    }
    Local.each(postgres, "create schema public");
  }

  private static List<String> contents(Connection c) throws SQLException {
    var lines = new ArrayList<String>();
    for (String query : DESCRIPTIONS) {
      lines.addAll(lines(c, query));
    }
    String tables =
        "select c.oid::regclass from pg_class c join pg_namespace n on n.oid = relnamespace where relkind = 'r' and ";
    for (String table : lines(c, tables + OF_USER)) {
      lines.add(table + ": " + lines(c, "select r.*::text from " + table + " r order by 1"));
    }
    return lines;
  }

  private static List<String> lines(Connection c, String query) throws SQLException {
    try (var statement = c.createStatement();
        var rows = statement.executeQuery(query)) {
      return Local.rows(rows);
    }
  }
}
