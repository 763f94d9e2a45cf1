package meridian.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/// Queries and expressions in which earlier releases differed from PostgreSQL.
@Isolated("changes the default locale")
class QueriesTest extends Cases {
  @Test
  void noTableHidesAWithQuery() throws SQLException {
    run(
        "create table t(id int primary key)",
        "insert into t values (1), (2), (3)",
        "create view v as with later as (select 1 id) select count(later.id) n from later",
        "create table later(id int)",
        "insert into later values (1), (2), (3)");
    gives("1", "with t as (select * from t where id = 1) select count(t.id) from t");
    gives("3", "with t as (select 1 id) select count(*) from later, (t a join T b on true)");
    gives("3", "with t as (select 1 id) select count(*) from public.t");
    gives("1 3", "select (with t as (select 1) select count(*) from t), count(*) from t");
    gives("2024", "with d as (select date '2024-01-01' d) select extract(year from d) from d");
    gives(
        "6",
        "with recursive t(n) as (select 1 union all select n + 1 from t where n < 3) select sum(n) from t");
    try (Connection other = local.connect()) {
      assertEquals("1", Local.rows(other, "select * from v"));
    }
    gives(
        "1 changed",
        "delete from t where id in (with later as (select 1 id) select id from later)");
  }

  @Test
  void aRealIsWidenedBesideAnotherType() throws SQLException {
    run(
        "create table t(r real, s smallint, b bigint)",
        "insert into t values (9.8, 10, 10)",
        "create view v as select r * s x from t");
    gives("98.00000190734863", "select x from v");
    gives("99 99 99", "select ceil(s * r)::int, ceil(r * b)::int, ceil(-r * -10.0)::int from t");
    gives("98.00000190734863", "select x * s from (select max(r) x, s from t group by s) g");
    gives("106.04000091552734", "select s + r * r from t");
    gives("10.780001 9", "select (r * 1.1)::real, floor(r) + 30000000::real - 30000000 from t");
    gives("96.04 98", "select r * r, r * s::real from t");
  }

  @Test
  void aQuotientBesideARealKeepsItsDigits() throws SQLException {
    run("create table t(r real, i int)", "insert into t values (3000, 1)");
    gives("1000 3000.3333333333335", "select i / 3.0 * r, r + 1 / 3.0 from t");
    run("update t set r = i / 3.0 * r");
    gives("1000", "select r from t");
  }

  @Test
  void aRealIsWidenedBesideSeveralSigns() throws SQLException {
    run("create table t(r real, s smallint)", "insert into t values (9.8, 10)");
    gives("98.00000190734863", "select r * - -s from t");
  }

  @Test
  void aLeadingSignBesideARealAppliesToItsOwnOperand() throws SQLException {
    run("create table t(r real, n numeric(6, 2), i int)", "insert into t values (0.5, 10, 3)");
    gives("-6.5 3", "select -n + i + r, -r + r + i from t");
    gives("-6.5", "select distinct on (i) -n + i + r from t");
    run("update t set n = -n + i + r where -r + r + i = 3");
    gives("-6.50", "select n from t");
  }

  @Test
  void aDivisorWithSeveralSignsKeepsTheDigitsOfTheQuotient() throws SQLException {
    gives("2.333333 -2.333333", "select round(7 / - -3.0, 6), round(7 / + - +3.0, 6)");
  }

  @Test
  void aSignDoesNotHideTheOperandsBeforeIt() throws SQLException {
    run(
        "create table t(n numeric(6, 2), i int, d date)",
        "insert into t values (12.35, 7, '2024-03-01')");
    gives("-2.45 -1", "select n * -i % 4, d + -1 - d from t");
    gives("-1.5", "select round(extract(month from d) * -1 / 2, 1) from t");
    gives("22:15", "select to_char(d + interval '1' hour * -i / 4, 'HH24:MI') from t");
  }

  @Test
  void aFractionOfAComputedNumberOfMonthsBecomesDays() throws SQLException {
    run("create table t(i int, d date)");
    for (String half :
        new String[] {
          "interval '1 month' * i * 0.5",
          "interval '1 month' * -i / -2",
          "-0.5 * i * -interval '1 month'",
          "(i * interval '1 month') / 2",
          "0.5 * (i * interval '1 month')"
        }) {
      String query = "select (d + " + half + ")::date from t";
      run("delete from t", "insert into t values (4, '2024-03-01')");
      gives("2024-05-01", query);
      run("update t set i = 3");
      gives("2024-04-16", query);
    }
  }

  @Test
  void aRecursiveUnionEndsAtACycle() throws SQLException {
    gives("1;2", "with recursive r(n) as (select 1 union select 3 - n from r) select * from r");
    gives(
        "1;2",
        "with recursive r as (select 1 n union all select n + 1 from r where n < 2), s as (select r.n from r) select n from s");
    gives("1", "with recursive r(n) as (select 1 union select 1) select * from r");
  }

  @Test
  void joinsFindCommonColumnsInAllTables() throws SQLException {
    run(
        "create table a(a int primary key)",
        "create table b(b int primary key)",
        "create table e(a int, b int, primary key(a, b))",
        "insert into a values (1), (2), (3), (9)",
        "insert into b values (2), (3), (4)",
        "insert into e values (1, 2), (1, 3), (2, 4), (3, 4)");
    gives("4", "select count(*) from e natural join a natural join b");
    gives("4", "select count(*) from a natural join e natural join b");
    gives("4", "select count(*) from a join e using (a) join b using (b)");
    gives(
        "5 4", "select count(*), count(y.b) from a natural left join e x left join b y using (b)");
    gives("2 1;3 1;4 2;4 3", "select * from a join e using (a) join b using (b) order by 1, 2");
    gives("2", "select count(*) from (select 1 a) x natural join e natural join b");
    gives("1 null;2 2;3 3;9 null;null 4", "select * from a full join b on a = b");
    gives("4", "select count(*) from a where a = all (select b from b where b < 0)");
    gives("2", "select a from a where (a.a) = all (select b from b where b < 3)");
  }

  @Test
  void textsBecomeBytesAndJson() throws SQLException {
    run(
        "create table t(b bytea, j jsonb)",
        "insert into t values ('\\x00ff', '{\"a\": [1, {\"b\": \"x\"}], \"n\": null}')");
    gives(
        "00ff 5c01",
        "select encode(b, 'hex'), encode(?::bytea, 'hex') from t where b = '\\x00ff'",
        "\\\\\\001");
    gives("1", "select count(*) from t where b in ('\\x01', '\\x00FF') and '\\x00ff' = t.b");
    gives("x 1 null null", "select j->'a'->1->>'b', j -> 'a' -> -2, j->>'n', j->'z' from t");
    gives(
        "{\"a\": 1} [1] null",
        "select '{\"a\": 1}'::jsonb, ?::json, cast(? as jsonb)",
        "[1]",
        null);
    gives("[2]", "update t set j = ? returning j", "[2]");
    fails("22023", "hexadecimal", "insert into t(b) values ('\\x0')");
    fails("22P02", "", "insert into t(j) values ('{\"a\": 1')");
  }

  @Test
  void literalsTakeTheTypeOfTheirColumn() throws SQLException {
    run(
        "create table t(id int, j jsonb not null default '{}', json text default '[ ]', b bytea, k json)",
        "alter table t alter column b set default '\\x01'",
        "insert into t(id, k) values (1, '{\"a\": 1}')",
        "alter table t add column later bytea default '\\x02'");
    gives("{} [ ] 01 02", "select j, json, encode(b, 'hex'), encode(later, 'hex') from t");
    gives("1", "select id from t where j = '{ }' and k ->> 'a' in ('1', '2')");
  }

  @Test
  void aDuplicateNamesItsConstraint() throws SQLException {
    run(
        "create table t(id int primary key, s text constraint one_s unique)",
        "insert into t values (1, 'a')");
    fails("23505", "one_s", "insert into t values (2, 'a')");
    fails("23505", "t_pkey", "insert into t values (1, 'b')");
  }

  @Test
  void aSequenceOfADefaultCannotBeDropped() throws SQLException {
    run("create sequence s", "create table t(id int default nextval('s'))");
    fails("2BP01", "depend", "drop sequence s");
    gives("1", "insert into t default values returning id");
    gives(
        "2 0.5",
        "select 4 / nextval('s'), cast(1 / percentile_disc(1) within group (order by 2.0) as real)");
  }

  @Test
  void theNameOfASequenceMayBeQuoted() throws SQLException {
    run("create sequence \"My ids\"", "create table t(id int default nextval('\"My ids\"'))");
    gives("1", "select nextval('\"My ids\"')");
    gives("1", "select currval('\"My ids\"')");
    gives("2", "insert into t default values returning id");
    fails("2BP01", "depend", "drop sequence \"My ids\"");
  }

  @Test
  void stringsHaveEscapesAndTags() throws SQLException {
    gives("it's\r\n\\é😀", "select E'it\\'s\\r\\n\\\\\\303\\xa9\\U0001F600'");
    gives("a;'$$? b", "select $x$a;'$$?$x$, /* a /* nested; */ ? */ $$b$$;");
    fails("22021", "UTF-8", "select E'\\xff'");
    fails("42601", "string", "select E'a\\'");
  }

  @Test
  void arithmeticKeepsItsDigits() throws SQLException {
    run(
        "create table t(n int, d numeric(2, 1), any_size numeric)",
        "insert into t values (7, 7, 100)");
    gives("0.666667 142857.143", "select round(2 / 3.0, 6), round(1 / 7.0 * 1000000, 3)");
    gives("0.142857 0.142857", "select round(1 / d, 6), round(1 / (3 + 4.0), 6) from t");
    gives("0.142857", "select round(1 / x, 6) from (select d as x from t) s");
    gives("3 -3 2", "select n / 2, 22 / -n, 15 / (select max(n) from t) from t");
    gives("3.5 3.5 3", "select n * ?, n * (?), n / ? from t", new BigDecimal("0.5"), 0.5, 2);
    gives("2.5", "select coalesce(nullif(n, 7), ?) from t", new BigDecimal("2.5"));
    gives("100", "select any_size from t");
  }

  @Test
  void intervalsAndZonesMeanWhatTheyDoInPostgres() throws SQLException {
    run(
        "create table t(d date, at timestamptz)",
        "insert into t values ('2024-01-31', '2024-01-01 12:00:00+00')");
    gives("2024-02-01 00:00:00", "select d + interval '1 day' from t");
    gives("2024-01-30 22:30:00", "select d - '1.5 hours'::interval from t");
    gives("2024-03-02 03:04:00", "select d + interval '1 mon 2 days 03:04' from t");
    gives("2024-01-01 07:00:00", "select at at time zone 'America/New_York' from t");
    gives(
        "2024-01-01 17:00:00+00",
        "select timestamp '2024-01-01 12:00:00' at time zone 'America/New_York'");
    gives("2024-01-01 12:00:00", "select x at time zone 'UTC' from (select at x from t) s");
    gives("2024-01-01 12:00:00", "select (array[at])[1] at time zone 'UTC' from t");
    gives("2024-02-01 00:00:00", "select d + cast('1 day' as interval) from t");
    gives("2024-02-01 00:00:00", "select d + cast(? as interval) from t", "1 day");
    fails("22007", "type interval", "select interval '1 fortnight'");
  }

  @Test
  void noResultDependsOnTheLocale() throws SQLException {
    Locale before = Locale.getDefault();
    try {
      for (Locale locale : new Locale[] {Locale.US, Locale.of("tr", "TR")}) {
        Locale.setDefault(locale);
        gives(
            "2024-01-01 00:00:00 1 1 7",
            "select date_trunc('week', t), extract(week from t), date_part('week', t), extract(isodow from t)"
                + " from (select timestamp '2024-01-07 10:00:00' t) s");
        gives(
            "I i January", "select upper('i'), lower('I'), to_char(date '2024-01-07', 'FMMonth')");
        gives("2024-01", "select to_char(date '2024-01-07', 'YYYY-MM')");
        gives("2020 20 53 7 1", "select to_char(date '2021-01-03', 'IYYY IY IW ID W')");
      }
    } finally {
      Locale.setDefault(before);
    }
  }

  @Test
  void regularExpressionsMatchAndReplace() throws SQLException {
    gives("t f t t", "select 'a' || 'b' ~ '^ab', 'A' ~ 'a', 'A' ~* 'a', 'A' !~ 'a'");
    gives(
        "<a>$b b-b",
        "select regexp_replace('ab', '(a)', '<\\1>$'), regexp_replace('a-a', 'a', 'b', 'g')");
    gives("22 null", "select regexp_substr('1 22', '\\d+', 1, 2), regexp_substr('a', 'b')");
  }

  @Test
  void everydaySyntaxWorks() throws SQLException {
    run(
        "create table t(id bigint primary key generated by default as identity, datetime timestamp,"
            + " tiny smallint, blob bytea, text text, twice int not null generated always as (tiny * 2) stored)",
        "insert into t(datetime, tiny, text) values ({ts '2024-01-02 03:04:05'}, 3, 'a%')");
    gives(
        "1 6 A%",
        "select id, twice, {fn ucase(text)} from t where text like 'a!%' {escape '!'} and datetime > {d '2024-01-01'};");
    gives("t", "select table_name from information_schema.tables where table_schema = 'public'");
    gives("1", "select id from t for no key update");
    gives("1", "select id from (select id from t) u for update skip locked");
    run("truncate t");
    gives("0", "select count(*) from t");
  }

  @Test
  void sequencesLeaveSmallGaps() throws SQLException {
    run(
        "create table t(id serial primary key, n int)",
        "create table s(id smallserial primary key, n int)");
    run(
        "insert into t(n) values (0)",
        "insert into t(n) select x from generate_series(2, 3000) g(x)");
    gives("1 3000", "select min(id), max(id) from t");
    for (int i = 0; i < 100; i++) {
      run("insert into s(n) values (1)");
    }
    try (Connection other = local.connect()) {
      assertEquals(
          "t", Local.rows(other, "insert into t(n) values (1) returning id between 3001 and 3300"));
      assertEquals(
          "t", Local.rows(other, "insert into s(n) values (1) returning id between 101 and 110"));
    }
  }
}
