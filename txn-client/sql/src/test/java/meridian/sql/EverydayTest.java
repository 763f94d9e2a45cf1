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

/// Tests cases that `RecordedAnswersTest` cannot record: parameters, refusals, and names that
/// PostgreSQL reserves.
class EverydayTest extends Cases {
  @Test
  void aParameterBesideJsonOrBytesIsReadAsSuch() throws SQLException {
    run("create table t(j jsonb, b bytea)", "insert into t values ('[]', '')");
    gives("1 changed", "update t set j = coalesce(?, j), b = coalesce(?, b)", "{\"a\":1}", "\\x41");
    gives("1 41", "select j->>'a', encode(b, 'hex') from t");
    gives("1 changed", "update t set j = case when b is null then j else ? end", "{\"a\":2}");
    gives("{\"a\":2,\"b\":3}", "select j || ? from t", "{\"b\":3}");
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
  void whatH2WouldAnswerWronglyIsCorrectedOrRefused() throws SQLException {
    run("create table a(id int primary key, d date)", "create table b(id int, n int)");
    gives("0", "select count(b.*) from a left join b on a.id = b.id");
    gives("0", "select count(b.*) from a join b on a.id = b.id");
    gives("0 changed", "update a set id = b.n from b join b c on c.n = b.n where b.id = a.id");
    fails("0A000", "one statement for each", "alter table b rename to x, add y int");
    gives("01", "select to_char(interval '1 hour', 'HH24')");
    fails("0A000", "weeks", "select to_date('2024-10', 'IYYY-IW')");
    run("set search_path to other");
    fails("90079", "other", "create table z(n int)");
    run("set search_path to public");
    fails("22007", "YYYY-MM-DD", "insert into a values (1, ?)", "04-03-21");
    fails("22007", "YYYY-MM-DD", "select * from a where d > '04-03-21'");
    fails("22007", "YYYY-MM-DD", "select '04-03-21'::date");
  }

  @Test
  void ambiguousOrEndlessExpressionsAreRefused() throws SQLException {
    run(
        "create table t(a int primary key, b int, z timestamptz)",
        "insert into t(a) values (1), (2)");
    fails("0A000", "MINUTE", "select extract(mm from z) from t");
    fails("0A000", "IST", "update t set z = ?", "2024-07-15 12:00:00 IST");
    for (String call : List.of("ntile(null)", "lead(a, b)", "nth_value(a, b)")) {
      fails("0A000", "COALESCE", "select " + call + " over (order by a) from t");
    }
    gives("1;2", "select sum(a) over (rows unbounded preceding exclude ties) from t");
    String recursive =
        "with recursive r(n) as (select 1 union all select %s) select count(*) from r";
    for (String term :
        List.of("max(n) from r", "r.n from r, r s", "a from t left join r on n = a")) {
      fails("42P19", "would not end", recursive.formatted(term));
    }
    gives("2", recursive.formatted("a from r join t on a = n + 1"));
  }

  @Test
  void aVolatileQueryIsEvaluatedOnce() throws SQLException {
    run("create table t(id int primary key)", "create sequence s");
    String with = "with r as (select random() as x) ";
    run("insert into t select x from system_range(11, 40)");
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
  void aDefaultNameOfSeveralConstraintsIsRefused() throws SQLException {
    run("create table t(a int check (a > 0), check (a < 9))");
    fails("0A000", "CONSTRAINT_", "alter table t drop constraint if exists t_a_check");
    fails("0A000", "CONSTRAINT_", "alter table t drop constraint if exists t_a_check1");
  }

  @Test
  void aCheckHasTheDefaultNameOfAColumnBeyondAscii() throws SQLException {
    run("create table t(é int check (é > 0))");
    run("alter table t drop constraint t_é_check");
    run("insert into t values (-1)");
  }

  @Test
  void aTableStoresNoAddedFunctionThatDependsOnTheSession() {
    fails("0A000", "format", "create table t(s text check (format('%s', s) <> ''))");
    fails("0A000", "to_timestamp", "create table t(n int check (to_timestamp(n) is not null))");
  }

  @Test
  void namesThatLookLikeTranslatedWordsStayNames() throws SQLException {
    run(
        "create table mod(id int primary key, isnull boolean, time time)",
        "create index on mod(isnull, id)",
        "insert into mod(id, time) values (1, '10:00:00.5')",
        "alter table mod rename column time to clock");
    gives("null 10:00:00.5", "select isnull, clock from mod");
    gives("1 2", "select * from (select 1, 2) mod(a, b)");
    gives("1", "with concat(a) as (select 1) select * from concat");
  }

  @Test
  void deeplyNestedBranchesAreTranslatedQuickly() throws SQLException {
    String cases = "case when false then 'a' else ".repeat(40) + "'z'" + " end".repeat(40);
    String calls = "coalesce(".repeat(40) + "null" + ", 'z')".repeat(40);
    assertTimeoutPreemptively(
        Duration.ofSeconds(30), () -> gives("z z", "select " + cases + ", " + calls));
    gives("1.5", "select 1.5" + " % 7".repeat(40));
  }

  /// The expected values are those that the previous release stores.
  @Test
  void aTableKeepsTheFormatsOfEarlierReleases() throws SQLException {
    run(
        "create table t(id int primary key, n numeric(4, 2), s text, to_date date default"
            + " to_date('024-02-03', 'YYY-MM-DD'), code text generated always as (to_char(n,"
            + " '9.99')) stored unique, label text generated always as (to_char(to_date(s,"
            + " 'YYY-MM-DD'), 'FMDD Month YYYY')) stored, check (to_date(s, 'YYY-MM-DD') < to_date))",
        "insert into t(id, n, s) values (1, 44, '024-01-02')",
        "alter table t add check (to_char(n, '9.99') = code)",
        "alter table t add column other text generated always as (to_char(n, '9.99')) stored",
        "alter table t alter column n type numeric(6, 3)");
    gives("1 changed", "update t set id = 2");
    gives("##### ##### 02 January 2024", "select code, other, label from t");
    gives(" #.##", "select to_char(n, '9.99') from t");
    fails("23505", "", "insert into t(id, n) values (3, 55)");
  }

  /// The expected values are those that the previous release stores.
  @Test
  void aTableKeepsTheRegularExpressionsOfEarlierReleases() throws SQLException {
    run(
        "create table t(id int primary key, s text check (s ~ '^[[.x.]]'), a text generated always as"
            + " (regexp_replace(s, '\\v', '-', 'g')) stored, b text generated always as"
            + " (regexp_substr(s, '[a-z]', 5)) stored, c boolean generated always as (s ~ '(?m)x[^a]y') stored)",
        "insert into t(id, s) values (1, E'.😀😀x\\ny')",
        "alter table t add check (regexp_like(s, '\\v'))",
        "update t set id = 2");
    gives(".😀😀x-y x TRUE", "select a, b, c from t");
    gives("0", "select count(*) from t where s ~ '^[[.x.]]' or s ~ '\\v' or s ~ '(?m)x[^a]y'");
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
  void aCheckAndAGeneratedColumnStillRoundAfterTheirColumnGetsMoreDecimalPlaces()
      throws SQLException {
    run(
        "create table t(n numeric(6, 2) check (round(n, 2) <> 1.24), r numeric(8, 4) generated always as (trunc(n, 2)) stored)",
        "alter table t alter column n type numeric(8, 4)");
    fails("23513", "", "insert into t(n) values (1.2399)");
    gives("2.2300", "insert into t(n) values (2.2399) returning r");
  }

  @Test
  void aTimestampColumnRefusesAnOffsetThatWouldChangeItsValue() throws SQLException {
    run("set time zone 'Europe/Athens'", "create table t(at timestamp)");
    fails("0A000", "TIMESTAMPTZ", "insert into t values ('2024-01-01T10:00:00Z')");
    fails("0A000", "TIMESTAMPTZ", "insert into t values (?)", "2024-01-01 10:00:00 EST");
    run("insert into t values ('2024-01-01 10:00:00+02'), ('2024-01-01T10:00:00Z'::timestamptz)");
    gives("2024-01-01 10:00:00;2024-01-01 12:00:00", "select at from t order by at");
  }

  /// PostgreSQL refuses these expressions, but earlier Meridian releases accept them.
  @Test
  void aDifferenceOfDatesCanStandForAnInterval() throws SQLException {
    run("create table t(a date, b date)", "insert into t values ('2024-03-01', '2024-03-11')");
    gives(
        "10 864000 TRUE FALSE TRUE",
        "select extract(day from b - a), extract(epoch from (b - a))::int, b - a > interval '239 hours',"
            + " interval '3' day > (b - a), cast(b - a as interval hour(3)) = interval '10' day from t");
    gives("TRUE", "select sum(b - a) between interval '9' day and interval '11' day from t");
    gives(
        "10 TRUE",
        "select extract(day from d), q.d > interval '1 day' from (select b - a d from t) q");
  }

  @Test
  void aComputedColumnOfCreateTableAsRefusesToRound() throws SQLException {
    run(
        "create table t(n numeric(6, 2))",
        "insert into t values (1.5)",
        "create table a as select n, round(n, 2) r, d, e, 0::numeric(5, 1) c, n / 3 q from (select n, n * 2 d, n e from t) s",
        "create table b(x) as select sum(n) from t",
        "create table copy as select r from a",
        "alter table b add column y int");
    gives("1.50 3.00", "select r, d from a");
    fails("0A000", "ALTER TABLE", "insert into a(r) values (1.234)");
    fails("0A000", "2 decimal places", "update a set d = d / 7");
    fails("0A000", "column x", "insert into b(x) values (?)", "1.234");
    fails("0A000", "column r", "insert into copy values (1.234)");
    gives(
        "1.23 1.23 1.2 0.30 1.23",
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
  void aViewStillRoundsAfterItsColumnGetsMoreDecimalPlaces() throws SQLException {
    run(
        "create table price(id int primary key, amount numeric(10, 2))",
        "create view shown as select round(amount * id, 2) total from price",
        "alter table price alter column amount type numeric(12, 4)",
        "insert into price values (1, 1.2345)");
    gives("1.23", "select total from shown");
  }
}
