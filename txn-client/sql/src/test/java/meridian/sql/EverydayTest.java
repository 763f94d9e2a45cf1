package meridian.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.math.BigDecimal;
import java.sql.SQLException;
import java.time.Duration;
import java.time.LocalDate;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests everyday statements through JDBC, above all those with parameters. The expected results
/// are PostgreSQL's.
class EverydayTest extends Cases {
  @Test
  void aParameterBesideJsonOrBytesIsReadAsSuch() throws SQLException {
    run("create table t(j jsonb, b bytea)", "insert into t values ('[]', '')");
    gives("1 changed", "update t set j = coalesce(?, j), b = coalesce(?, b)", "{\"a\":1}", "\\x41");
    gives("1 41", "select j->>'a', encode(b, 'hex') from t");
    gives("1 changed", "update t set j = case when b is null then j else ? end", "{\"a\":2}");
    gives("{\"a\": 2, \"b\": 3}", "select j || ? from t", "{\"b\":3}");
    gives("41", "delete from t where b > ? returning encode(b, 'hex')", "\\x40");
  }

  @Test
  void paddedParametersFindTheirRows() throws SQLException {
    run("create table t(c char(3))", "insert into t values ('US'), ('DE')");
    gives("2", "select count(*) from t where c in (?, ?)", "US ", "DE ");
    gives("2", "select count(*) from t where c = ? or c = ?", "US ", "DE ");
  }

  @Test
  void aRemainderKeepsTheFractionOfAParameter() throws SQLException {
    gives("2.5", "select ? % 5", new BigDecimal("12.5"));
  }

  @Test
  void rareFormsHavePostgresResults() throws SQLException {
    run("create table a(id int primary key, d date)", "create table b(id int, n int)");
    gives("0", "select count(b.*) from a left join b on a.id = b.id");
    gives("0", "select count(b.*) from a join b on a.id = b.id");
    gives("0 changed", "update a set id = b.n from b join b c on c.n = b.n where b.id = a.id");
    fails("42601", "syntax error", "alter table b rename to x, add y int");
    gives("01", "select to_char(interval '1 hour', 'HH24')");
    gives("2024-03-04", "select to_date('2024-10', 'IYYY-IW')");
    run("set search_path to other");
    fails("3F000", "no schema", "create table z(n int)");
    run("set search_path to public");
    gives("1 changed", "insert into a values (1, ?)", "04-03-21");
    gives("1 2021-04-03", "select * from a where d >= '04-03-21'");
  }

  @Test
  void unusualArgumentsAreReadAndEndlessQueriesRefused() throws SQLException {
    run(
        "create table t(a int primary key, b int, z timestamptz)",
        "insert into t(a) values (1), (2)");
    gives("2 changed", "update t set z = ?", "2024-07-15 12:00:00 IST");
    gives("10 0;10 0", "select extract(h from z at time zone 'UTC'), extract(mm from z) from t");
    for (String call : List.of("ntile(null)", "lead(a, b)", "nth_value(a, b)")) {
      gives("null;null", "select " + call + " over (order by a) from t");
    }
    gives("1;2", "select sum(a) over (rows unbounded preceding exclude ties) from t");
    String recursive =
        "with recursive r(n) as (select 1 union all select %s) select count(*) from r";
    for (String term :
        List.of("max(n) from r", "r.n from r, r s", "a from t left join r on n = a")) {
      fails("42P19", "recursive", recursive.formatted(term));
    }
    gives("2", recursive.formatted("a from r join t on a = n + 1"));
  }

  @Test
  void aVolatileQueryIsEvaluatedOnce() throws SQLException {
    run("create table t(id int primary key)", "create sequence s");
    String with = "with r as (select random() as x) ";
    run("insert into t select x from generate_series(11, 40) x");
    for (String query :
        List.of(
            "select count(distinct x) from (select x from r union all select x from r) u",
            "select count(distinct x) from t, r",
            "select count(distinct (select x from r)) from t",
            ", q as (select * from r) select count(distinct x) from t join q on true")) {
      gives("1", with + query);
    }
    gives(
        "9",
        "select count(*) from t join (select id from t order by random() limit 9) p using (id)");
    gives("9 changed", "delete from t where id in (select id from t order by random() limit 9)");
    gives("1 changed", "insert into t with n as (select nextval('s') as id) select id from n");
    gives("1 changed", "insert into t values ((select nextval('s')))");
  }

  @Test
  void checksOfOneColumnAreNumbered() throws SQLException {
    run("create table t(a int check (a > 0), check (a < 9))");
    run("alter table t drop constraint t_a_check", "insert into t values (0)");
    fails("23514", "t_a_check1", "insert into t values (9)");
  }

  @Test
  void aCheckHasTheDefaultNameOfAColumnBeyondAscii() throws SQLException {
    run("create table t(é int check (é > 0))");
    run("alter table t drop constraint t_é_check");
    run("insert into t values (-1)");
  }

  @Test
  void onlyACheckMayDependOnTheSession() throws SQLException {
    run("create table t(s text check (format('%s', s) <> ''))");
    fails("23514", "t_s_check", "insert into t values ('')");
    fails(
        "42P17", "", "create table u(s text, f text generated always as (format('%s', s)) stored)");
  }

  @Test
  void namesThatLookLikeTranslatedWordsStayNames() throws SQLException {
    run(
        "create table mod(id int primary key, \"isnull\" boolean, time time)",
        "create index on mod(\"isnull\", id)",
        "insert into mod(id, time) values (1, '10:00:00.5')",
        "alter table mod rename column time to clock");
    gives("null 10:00:00.5", "select \"isnull\", clock from mod");
    gives("1 2", "select * from (select 1, 2) mod(a, b)");
    gives("1", "with concat(a) as (select 1) select * from concat");
  }

  @Test
  void deeplyNestedBranchesAreBoundQuickly() throws SQLException {
    String cases = "case when false then 'a' else ".repeat(40) + "'z'" + " end".repeat(40);
    String calls = "coalesce(".repeat(40) + "null" + ", 'z')".repeat(40);
    assertTimeoutPreemptively(
        Duration.ofSeconds(30), () -> gives("z z", "select " + cases + ", " + calls));
    gives("1.5", "select 1.5" + " % 7".repeat(40));
  }

  /// `java.sql.Date` counts Julian days before 1582. Rows that were stored with it read back equal.
  @Test
  void earlyDatesAreReadAsTheyWereSet() throws SQLException {
    try (var query = c.prepareStatement("select ?::date, ?::date, date '1520-01-02'")) {
      query.setDate(1, java.sql.Date.valueOf("1520-01-02"));
      query.setObject(2, LocalDate.of(1520, 1, 2));
      var rows = query.executeQuery();
      assertTrue(rows.next());
      assertEquals("1520-01-02", rows.getDate(1).toString());
      assertEquals("1520-01-02", rows.getString(2));
      assertEquals(LocalDate.of(1520, 1, 2), rows.getObject(3, LocalDate.class));
    }
  }

  @Test
  void aCheckStillRoundsAfterItsColumnGetsMoreDecimalPlaces() throws SQLException {
    run(
        "create table t(n numeric(6, 2) check (round(n, 2) <> 1.24))",
        "alter table t alter column n type numeric(8, 4)");
    fails("23514", "", "insert into t(n) values (1.2399)");
    gives("2.2399", "insert into t(n) values (2.2399) returning n");
  }

  @Test
  void aTimestampColumnIgnoresTheOffsetOfAText() throws SQLException {
    run("set time zone 'Europe/Athens'", "create table t(at timestamp)");
    run("insert into t values ('2024-01-01T10:00:00Z')");
    gives("1 changed", "insert into t values (?)", "2024-01-01 10:00:00 EST");
    run("insert into t values ('2024-01-01 10:00:00+02'), ('2024-01-01T10:00:00Z'::timestamptz)");
    gives("2024-01-01 10:00:00;2024-01-01 12:00:00", "select distinct at from t order by at");
  }

  @Test
  void aDifferenceOfDatesIsANumberOfDays() throws SQLException {
    run("create table t(a date, b date)", "insert into t values ('2024-03-01', '2024-03-11')");
    gives("10 10 days", "select b - a, b::timestamp - a from t");
    fails("42883", "", "select b - a > interval '3' day from t");
  }

  @Test
  void aComputedColumnOfCreateTableAsDoesNotRound() throws SQLException {
    run(
        "create table t(n numeric(6, 2))",
        "insert into t values (1.5)",
        "create table a as select n, round(n, 2) r, d, e, 0::numeric(5, 1) c, n / 3 q from (select n, n * 2 d, n e from t) s",
        "create table b(x) as select sum(n) from t",
        "create table copy as select r from a",
        "alter table b add column y int");
    gives("1.50 3.00", "select r, d from a");
    gives("1.234", "insert into b(x) values (?) returning x", "1.234");
    gives("1.234", "insert into copy values (1.234) returning r");
    gives(
        "1.23 1.23 1.2 0.3 1.2300",
        "insert into a(n, e, c, r, d, q) values (1.234, 1.234, 1.234, 0.1::float8 + 0.2::float8, 1.2300, 1 / 3.0) returning n, e, c, r, d");
    run("alter table b alter column x type numeric(20, 3)");
    gives("1.235", "insert into b(x) values (1.2346) returning x");
  }

  @Test
  void aTableFromARoundedNumericKeepsLaterDigits() throws SQLException {
    run(
        "create table t(n numeric)",
        "insert into t values (1.5)",
        "create table copy as select round(n, 2) a, trunc(n, 2) * 2 b, round(n, 2) || '%' c from t",
        "update copy set a = 1.239, b = 1.239");
    gives("1.239 1.239 1.50%", "select a, b, c from copy");
  }

  @Test
  void aColumnKeepsItsTypeWhileAViewReadsIt() throws SQLException {
    run(
        "create table price(id int primary key, amount numeric(10, 2))",
        "create view shown as select round(amount * id, 2) total from price",
        "insert into price values (1, 1.2345)");
    fails("0A000", "view", "alter table price alter column amount type numeric(12, 4)");
    gives("1.23", "select total from shown");
  }
}
