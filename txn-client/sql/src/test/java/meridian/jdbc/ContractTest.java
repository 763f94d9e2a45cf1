package meridian.jdbc;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.Statement;
import java.sql.Timestamp;
import java.sql.Types;
import java.time.Duration;
import java.util.List;
import meridian.model.Isolation;
import meridian.sql.Cases;
import meridian.sql.Local;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests statements and result sets against the JDBC specification.
class ContractTest extends Cases {
  @Test
  void aParameterHasTheValueThatItWasSetTo() throws SQLException {
    run("create table t(at timestamp, b bytea, j jsonb)");
    var at = Timestamp.valueOf("2024-01-01 00:00:00");
    var bytes = new byte[1];
    try (PreparedStatement insert = c.prepareStatement("insert into t values (?, ?, ?)")) {
      for (int i = 1; i <= 2; i++) {
        at.setNanos(i * 100_000_000);
        bytes[0]++;
        insert.setTimestamp(1, at);
        insert.setObject(2, bytes);
        insert.setObject(3, "[" + i + "]", Types.OTHER);
        insert.addBatch();
      }
      bytes[0] = 9;
      insert.executeBatch();
      insert.clearParameters();
      assertThrows(SQLException.class, insert::execute);
      assertThrows(SQLException.class, () -> insert.setInt(4, 1));
      assertThrows(SQLException.class, () -> insert.execute("delete from t"));
    }
    gives(
        "2024-01-01 00:00:00.1 01 [1];2024-01-01 00:00:00.2 02 [2]",
        "select at, encode(b, 'hex'), j from t order by at");
  }

  @Test
  void returningWorksWithEveryWayToExecute() throws SQLException {
    run("create table t(id serial primary key, n int)");
    try (PreparedStatement insert =
        c.prepareStatement("insert into t(n) values (?) returning id, ?")) {
      assertEquals(2, insert.getParameterMetaData().getParameterCount());
      assertEquals(Types.INTEGER, insert.getParameterMetaData().getParameterType(1));
      insert.setInt(1, 7);
      insert.setString(2, "x");
      assertEquals(1, insert.executeUpdate());
      assertEquals(List.of("1 x"), Local.rows(insert.getGeneratedKeys()));
      insert.addBatch();
      insert.addBatch();
      assertEquals(2, insert.executeBatch().length);
      assertEquals(List.of("2 x", "3 x"), Local.rows(insert.getGeneratedKeys()));
    }
  }

  @Test
  void severalStatementsAreOneTransaction() throws SQLException {
    try (PreparedStatement s =
        c.prepareStatement(
            "create table t(n int primary key); insert into t values (?), (?); select n + ? from t;")) {
      s.setInt(1, 1);
      s.setInt(2, 2);
      s.setInt(3, 10);
      assertFalse(s.execute());
      assertFalse(s.getMoreResults());
      assertEquals(2, s.getUpdateCount());
      assertTrue(s.getMoreResults());
      assertEquals(List.of("11", "12"), Local.rows(s.getResultSet()));
      assertFalse(s.getMoreResults());
      assertEquals(-1, s.getUpdateCount());
    }
    fails("23505", "", "insert into t values (3); insert into t values (1)");
    try (Statement s = c.createStatement()) {
      s.execute("begin; insert into t values (4), (5)");
      s.execute("commit");
      assertEquals(0, s.getUpdateCount());
      assertNull(s.getResultSet());
    }
    gives("1;2;4;5", "select n from t");
  }

  @Test
  void aStreamedQueryStaysInItsSnapshot() throws SQLException {
    run(
        "create table t(id int primary key, n int)",
        "insert into t select generate_series(1, 300), 1");
    try (Connection writer = local.connect();
        Statement master = c.createStatement();
        Statement detail = c.createStatement()) {
      master.setFetchSize(10);
      detail.setFetchSize(10);
      ResultSet rows = master.executeQuery("select n from t");
      int sum = 0;
      while (rows.next()) {
        if (rows.getRow() == 5) {
          assertTrue(detail.executeQuery("select n from t").next());
          Local.each(writer, "update t set n = 2"); // visible to all later reads of the fake store
        }
        sum += rows.getInt("n");
      }
      assertEquals(300, sum);

      ResultSet large = master.executeQuery("select a.n from t a, t b");
      assertTrue(large.next());
      detail.execute("select 1");
      Local.each(writer, "update t set n = 3");
      int count = 1;
      for (; large.next(); count++) {
        assertEquals(2, large.getInt(1));
      }
      assertEquals(300 * 300, count);
    }
  }

  @Test
  void aCancelBetweenTwoFetchesEndsAStreamedQuery() throws SQLException {
    try (Statement s = c.createStatement()) {
      s.setFetchSize(1);
      ResultSet rows = s.executeQuery("select x from generate_series(1, 1000) x");
      assertTrue(rows.next());
      s.cancel();
      assertEquals("57014", assertThrows(SQLException.class, rows::next).getSQLState());
      assertEquals(3, Local.rows(s.executeQuery("select x from generate_series(1, 3) x")).size());
    }
  }

  @Test
  @Tag("slow")
  void aTimeoutCoversAllRowsOfAQueryThatIsTooLargeForATransaction() throws SQLException {
    run("create table t(v text)");
    for (int i = 0; i < 10; i++) {
      run("insert into t select repeat('x', 1000000) from generate_series(1, 7) x");
    }
    try (Statement s = c.createStatement()) {
      s.setQueryTimeout(2);
      long end = System.nanoTime() + Duration.ofSeconds(30).toNanos();
      assertThrows(
          SQLTimeoutException.class,
          () -> {
            ResultSet rows =
                s.executeQuery(
                    "select x from generate_series(1, 100000000000) x where (select count(v) from t) > 0");
            while (System.nanoTime() < end) {
              assertTrue(rows.next());
            }
          });
    }
  }

  @Test
  @Tag("slow")
  void aTimeoutEndsComputingAndWaiting() throws SQLException {
    run("create table t(id int primary key)");
    c.setNetworkTimeout(Runnable::run, 100);
    String search = "(repeat('a', 2000000) || random(), repeat('a', 1000000) || 'b'";
    endsInTime(
        "select regexp_like(repeat('a', 60) || random(), '^(.*a){14}b')",
        "select repeat('a', 60) ~ '^(.*a){14}b'",
        "select repeat('a', 60) like repeat('%a', 20) || '%b'",
        "select repeat('a', 60) || random() ilike repeat('%A', 20) || '%b'",
        "select repeat('a', 1000000) like '%' || repeat('a', 500000) || 'b%'",
        "select strpos" + search + ")",
        "select replace" + search + ", '')");
    timesOut("select count(*) from generate_series(1, 100000) a, generate_series(1, 100000) b");
    c.setNetworkTimeout(Runnable::run, 1_000); // allows time to read the rows first
    String rows = ") s from generate_series(1, 100000) x";
    endsInTime(
        "select max(x) over (order by x rows 49999 preceding" + rows,
        "select max(s) from (select sum(x) over (order by x rows unbounded preceding exclude group"
            + rows
            + ") t");
    c.setNetworkTimeout(Runnable::run, 0);
    gives("1000", "select count(*) from generate_series(1, 1000) x where x > 0");

    local.transport().lose(0, request -> true, reply -> false);
    try (Statement s = c.createStatement()) {
      s.setQueryTimeout(1);
      assertTimeoutPreemptively(
          Duration.ofSeconds(8),
          () -> assertThrows(SQLTimeoutException.class, () -> s.execute("select * from t")));
      assertEquals(0, c.createStatement().getQueryTimeout());
    }
  }

  @Test
  @Tag("slow")
  void aFrameWithoutAnOffsetEndsInTime() throws SQLException {
    c.setNetworkTimeout(Runnable::run, 500);
    for (String call :
        List.of(
            "sum(x) over (order by x range unbounded preceding exclude current row)",
            "sum(x) over (range between unbounded preceding and unbounded following exclude current row)",
            "last_value(x) over (order by x / 1000000)")) {
      endsInTime("select " + call + " from generate_series(1, 200000) x");
    }
  }

  @Test
  @Tag("slow")
  void aTimeoutEndsRangeFramesAndPatternsThatAlwaysMatch() throws SQLException {
    String pattern = "'" + "%a".repeat(61) + "'";
    run(
        "create table t(s text, checked text check (checked not like " + pattern + "))",
        "insert into t(s) values (repeat('a', 60))");
    c.setNetworkTimeout(Runnable::run, 500);
    endsInTime(
        "select sum(x) over (order by x range 99999 preceding) from generate_series(1, 100000) x",
        "select s like " + pattern + " from t",
        "update t set checked = s");
    c.setNetworkTimeout(Runnable::run, 0);
    run("update t set s = s || 'a'");
    gives("t", "select s like " + pattern + " from t");
  }

  @Test
  void aNumberThatWouldTakeMinutesIsRefused() throws SQLException {
    run("create table t(n numeric(10, 2), s text)", "insert into t(s) values ('1e-99999999')");
    for (String sql :
        List.of(
            "select 1e99999999 + 1",
            "select '1e99999999'::numeric(10, 2)",
            "select ('1e' || 99999999)::numeric + 1",
            "select repeat('9', 5000000)::numeric",
            "select 1e99999" + " * 1e99999".repeat(50) + " + 1",
            "select '1e-99999999'::jsonb::int",
            "select s::numeric + 1 from t",
            "update t set n = s::numeric",
            "with recursive r(n, x) as (select 1, 1e10 union all select n + 1, x * x from r"
                + " where n < 24) select x + 1 from r where n = 24")) {
      assertEquals("22003", Local.state(c, sql), sql);
    }
    try (PreparedStatement s = c.prepareStatement("select ? + 1")) {
      s.setBigDecimal(1, new BigDecimal("1e99999999"));
      assertEquals("22003", assertThrows(SQLException.class, s::execute).getSQLState());
    }
  }

  @Test
  void twoReferencesToAStreamedQueryReadIndependently() throws SQLException {
    try (Statement s = c.createStatement()) {
      s.setFetchSize(2);
      run(
          "create table three(x int primary key)",
          "insert into three values (1), (2), (3)",
          "create view w as select x from three");
      String sums = "select x + (select sum(x) from w where x + 0 >= a.x) from w a";
      for (String sql : List.of(sums, "with w as (select x from three) " + sums)) {
        assertEquals(List.of("7", "7", "6"), Local.rows(s.executeQuery(sql)), sql);
      }
    }
  }

  private void timesOut(String sql) {
    assertTimeoutPreemptively(
        Duration.ofSeconds(30),
        () -> {
          assertThrows(SQLTimeoutException.class, () -> readAll(sql));
          assertFalse(Thread.currentThread().isInterrupted());
        });
  }

  /// Each statement finishes or times out. With a naive algorithm, it would run for minutes.
  private void endsInTime(String... statements) {
    for (String sql : statements) {
      assertTimeoutPreemptively(
          Duration.ofSeconds(30),
          () -> {
            try {
              readAll(sql);
            } catch (SQLTimeoutException _) {
              assertFalse(Thread.currentThread().isInterrupted());
            }
          },
          sql);
    }
  }

  private void readAll(String sql) throws SQLException {
    try (Statement s = c.createStatement()) {
      if (s.execute(sql)) {
        Local.rows(s.getResultSet());
      }
    }
  }

  @Test
  void aConstantBeyondAllLimitsIsAnSqlError() {
    assertEquals("22003", Local.state(c, "select 1e999999999::numeric + 1"));
    assertEquals("54000", Local.state(c, "select repeat('abc', 2000000000)"));
    assertEquals("54000", Local.state(c, "select lpad('a', 2000000000, 'x')"));
  }

  @Test
  void noValueIsDeserialized() throws SQLException, IOException {
    var bytes = new ByteArrayOutputStream();
    try (var out = new ObjectOutputStream(bytes)) {
      out.writeObject(Duration.ZERO);
    }
    try (PreparedStatement s = c.prepareStatement("select ?")) {
      assertThrows(SQLException.class, () -> s.setObject(1, Duration.ZERO));
      s.setBytes(1, bytes.toByteArray());
      ResultSet rows = s.executeQuery();
      assertTrue(rows.next());
      assertArrayEquals(bytes.toByteArray(), (byte[]) rows.getObject(1));
      assertThrows(SQLException.class, () -> rows.getObject(1, Duration.class));
    }
  }

  @Test
  void aWeakerLevelOfTheClientDoesNotWeakenSql() throws SQLException {
    run("create table t(id int primary key)", "insert into t values (1), (2)");
    try (Connection weak = MeridianDriver.connect(local.database().at(Isolation.READ_COMMITTED))) {
      Local.each(weak, "begin", "select * from t", "delete from t where id = 1");
      run("delete from t where id = 2");
      assertEquals("40001", Local.state(weak, "commit"));
    }
  }

  @Test
  @Tag("slow")
  void aLargeSortLeavesTheApplicationItsHeap() throws IOException, InterruptedException {
    Process child =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx96m",
                "-XX:+ExitOnOutOfMemoryError",
                "-cp",
                System.getProperty("java.class.path"),
                LargeSort.class.getName())
            .redirectErrorStream(true)
            .start();
    String output = new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, child.waitFor(), output);
    assertTrue(output.contains("ok ok 53200, 25000 rows, 400 rows"), output);
  }

  /// Runs in a JVM that ends at its first OutOfMemoryError.
  static final class LargeSort {
    public static void main(String[] arguments) throws SQLException {
      try (var local = new Local(50);
          Connection c = local.connect()) {
        String texts = "select repeat(x::text, 1000) k from generate_series(1, 25000) x";
        String wide = "select repeat('x', 250000) || x from generate_series(1, 400) x";
        String states =
            String.join(
                " ",
                Local.state(c, "select count(*) from (" + texts + " order by k offset 1) t"),
                Local.state(c, "select count(*) from (" + texts + " group by k) t"),
                Local.state(c, "select array_agg(k) from (" + texts + ") t"));
        System.out.println(states + ", " + count(c, texts) + " rows, " + count(c, wide) + " rows");
      }
    }

    private static int count(Connection c, String query) throws SQLException {
      int count = 0;
      try (Statement s = c.createStatement()) {
        for (ResultSet rows = s.executeQuery(query); rows.next(); ) {
          count++;
        }
      }
      return count;
    }
  }
}
