package meridian.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.Date;
import java.sql.SQLException;
import java.sql.Time;
import java.sql.Timestamp;
import java.sql.Types;
import java.time.Instant;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.util.GregorianCalendar;
import java.util.TimeZone;
import org.junit.jupiter.api.Test;

/// Sessions whose time zone is neither UTC nor that of the JVM.
class SessionZoneTest extends Cases {
  private static final Timestamp NOON = Timestamp.valueOf("2024-01-01 12:00:00");

  private void createTable() throws SQLException {
    run(
        "set time zone 'Pacific/Marquesas'",
        "create table t(id int primary key, ts timestamp, at timestamptz)");
  }

  @Test
  void aTextInADefinitionIsReadInTheZoneOfItsAuthor() throws SQLException {
    createTable();
    run(
        "alter table t add since timestamptz default '2024-06-01'",
        "create view v as select since between '2024-06-01' and '2024-06-01 01:00:00' a,"
            + " coalesce(at, '2024-06-01') b, coalesce(at, since) = '2024-06-01' c,"
            + " since in ('2024-06-01', '2020-01-01') d,"
            + " case since when '2024-06-01' then 1 end e from t",
        "set time zone 'Asia/Tokyo'",
        "insert into t(id) values (1)");
    gives("2024-06-01 18:30:00+09", "select since from t");
    gives("t 2024-06-01 18:30:00+09 t t 1", "select * from v");
  }

  @Test
  void datesAndTimesOfJdbcAreInTheZoneOfTheJvm() throws SQLException {
    createTable();
    Date day = Date.valueOf("2024-01-01");
    Time time = Time.valueOf("01:02:03");
    gives(
        "2024-01-01 01:02:03 2024-01-01 12:00:00",
        "select ?::date, ?::time, ?::timestamp",
        day,
        time,
        NOON);
    try (var query =
        c.prepareStatement(
            "select date '2024-01-01' d, time '01:02:03', timestamp '2024-01-01 12:00:00'")) {
      var rows = query.executeQuery();
      assertTrue(rows.next());
      assertEquals(day, rows.getDate("d"));
      assertEquals(time, rows.getTime(2));
      assertEquals(NOON, rows.getTimestamp(3));
      assertEquals(NOON, rows.getObject(3));
    }
  }

  @Test
  void aTimestampIsALocalTimeOrAnInstantAsItsPlaceNeeds() throws SQLException {
    createTable();
    gives("1 changed", "insert into t values (1, ?, ?)", NOON, NOON);
    gives("1 changed", "insert into t(at, id, ts) select ?, 2, ?", NOON, NOON);
    run("insert into t(id) values (3), (4)");
    gives(
        "1 changed",
        "insert into t(id) values (3) on conflict (id) do update set ts = ?, at = ?",
        NOON,
        NOON);
    gives(
        "1 changed",
        "update t set ts = coalesce(?, ts), at = coalesce(?, at) where id = 4",
        NOON,
        NOON);
    gives(
        "2024-01-01 12:00:00 " + NOON.toInstant().getEpochSecond(),
        "select distinct ts, extract(epoch from at)::bigint from t");
    gives(
        "4",
        "select count(*) from t where (? is null or ts in (?)) and at between ? and ? and at = ?::timestamptz",
        NOON,
        NOON,
        NOON,
        NOON,
        NOON);
    gives("4", "select count(*) from t where coalesce(?, ts, at) = at", NOON);
  }

  @Test
  void aTimeBeforeStandardZonesIsReadAsItWasWritten() throws SQLException {
    var calendar = new GregorianCalendar(TimeZone.getTimeZone("America/New_York"));
    calendar.clear();
    for (int year : new int[] {1, 1850, 1899, 1900}) {
      calendar.set(year, 5, 1);
      var midnight = new Timestamp(calendar.getTimeInMillis());
      var day = new Date(calendar.getTimeInMillis());
      try (var query = c.prepareStatement("select ?::date, ?::timestamp")) {
        query.setDate(1, day, calendar);
        query.setTimestamp(2, midnight, calendar);
        var rows = query.executeQuery();
        assertTrue(rows.next());
        assertEquals(day, rows.getDate(1, calendar));
        assertEquals(midnight, rows.getTimestamp(2, calendar));
      }
    }
  }

  @Test
  void aTimestampWithNanosecondsFindsTheRowThatStoredIt() throws SQLException {
    createTable();
    run("create table fine(id int primary key, ts timestamp(9))");
    Timestamp given = Timestamp.valueOf("2024-01-01 12:00:00.123456789");
    gives("1 changed", "insert into t values (1, ?, ?)", given, given);
    gives("1", "select id from t where ts = ? and at <= ?", given, given);
    gives(
        "1",
        "select id from t where (ts, at) = (?, ?)",
        given.toLocalDateTime(),
        given.toInstant());
    gives("1 changed", "insert into fine select id, ? from t where ts is not null", given);
    gives("2024-01-01 12:00:00.123457", "select ts from fine where ts = ?", given);
    gives("1", "select id from (select * from fine) s where ts = ?", given);
  }

  @Test
  void aTimeWithNanosecondsFindsTheRowThatStoredIt() throws SQLException {
    run("create table slot(id int primary key, opens time, exact time(9))");
    LocalTime given = LocalTime.parse("10:11:12.123456789");
    gives("1 changed", "insert into slot values (1, ?, ?)", given, given);
    gives("1 changed", "insert into slot(id, opens) values (2, ?)", LocalTime.MAX);
    gives("1", "select id from slot where opens = ?", given);
    gives("1", "select id from slot where exact = ?", given);
    gives("2", "select id from slot where opens > ?", given);
    gives("2", "select id from slot where opens = ?", LocalTime.MAX);
  }

  @Test
  void aCalendarDoesNotMoveAnInstant() throws SQLException {
    createTable();
    var given = Timestamp.from(Instant.ofEpochSecond(1_700_000_000));
    var utc = new GregorianCalendar(TimeZone.getTimeZone("UTC"));
    try (var insert = c.prepareStatement("insert into t values (?, ?, ?)")) {
      insert.setInt(1, 1);
      insert.setTimestamp(2, given, utc);
      insert.setTimestamp(3, given, utc);
      insert.addBatch();
      insert.setInt(1, 2);
      insert.setObject(3, given, Types.TIMESTAMP_WITH_TIMEZONE);
      insert.addBatch();
      insert.executeBatch();
    }
    gives(
        "2023-11-14 22:13:20 1700000000",
        "select distinct ts, extract(epoch from at)::bigint from t");
  }

  @Test
  void rowsCasesSubqueriesAndMergeShowWhatATimestampIs() throws SQLException {
    createTable();
    gives(
        "1 changed",
        "merge into t using (select 1 i) s on id = i when not matched then insert values (1, ?, ?)",
        NOON,
        NOON);
    gives("1 changed", "update t set at = case when ts is not null then ? else at end", NOON);
    gives("1 changed", "update t set (ts, at) = (?, ?)", NOON, NOON);
    gives(
        "2024-01-01 12:00:00 " + NOON.toInstant().getEpochSecond(),
        "select ts, extract(epoch from at)::bigint from t");
    gives("1", "select id from t where (ts, at) = (ts, ?)", NOON);
    gives("1", "select id from t where (ts, at) in ((?, ?))", NOON, NOON);
    gives("1", "select id from t where (select at from t where ts is not null) = ?", NOON);
  }

  @Test
  @SuppressWarnings("JavaUtilDate") // JDBC requires these types
  void aDateBesideAnInstantIsMidnightInTheZoneOfTheJvm() throws SQLException {
    createTable();
    Date day = Date.valueOf("2024-01-01");
    run("alter table t add note text");
    gives("1 changed", "insert into t(id, ts, at) values (1, ?, ?)", day, day);
    gives(
        "2024-01-01 00:00:00 " + day.getTime() / 1_000,
        "select ts, extract(epoch from at)::bigint from t");
    gives("2024-01-01", "select ?::date from t where at between ? and ?", day, day, day);
    gives("1", "select id from t where (at at time zone 'UTC')::date <= ?", day);
    gives("2024-01-01", "insert into t values (2, null, now(), ?::date) returning note", day);
  }

  @Test
  @SuppressWarnings("JavaUtilDate") // JDBC requires these types
  void theDateAndTimeOfAnInstantAreInTheCallersZone() throws SQLException {
    createTable();
    var tokyo = new GregorianCalendar(TimeZone.getTimeZone("Asia/Tokyo"));
    try (var query =
        c.prepareStatement("select '2024-07-01 22:30:00+00'::timestamptz, time '10:00:00'")) {
      var rows = query.executeQuery();
      assertTrue(rows.next());
      assertEquals(
          Instant.parse("2024-07-01T15:00:00Z").toEpochMilli(), rows.getDate(1, tokyo).getTime());
      assertEquals(
          Instant.parse("1970-01-01T22:30:00Z").toEpochMilli(), rows.getTime(1, tokyo).getTime());
      assertEquals(Timestamp.valueOf("1970-01-01 10:00:00"), rows.getTimestamp(2));
    }
  }

  @Test
  void monthsKeepTheLocalTimeOfAnyInstant() throws SQLException {
    createTable();
    run(
        "set time zone 'America/New_York'",
        "insert into t(id, at) values (1, '2024-11-01 04:00:00+00')");
    String inAMonth = "select (%s + interval '1 month')::timestamp from t";
    String midnight = "2024-12-01 00:00:00";
    for (String value :
        new String[] {"date_trunc('month', at)", "coalesce(at, now())", "coalesce(at, ts)"}) {
      gives(midnight, inAMonth.formatted(value));
    }
    for (String value :
        new String[] {"?", "greatest(at, ?)", "? - interval '1 year' + interval '12 months'"}) {
      gives(midnight, inAMonth.formatted(value), OffsetDateTime.parse("2024-11-01T04:00Z"));
    }
  }

  @Test
  void theEpochOfNowIsTheSameInEveryZone() throws SQLException {
    createTable();
    gives("0", "select (extract(epoch from now()) - extract(epoch from current_timestamp))::int");
  }
}
