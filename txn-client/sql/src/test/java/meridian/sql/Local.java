package meridian.sql;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.client.fake.FakeStore;
import meridian.client.fake.InMemoryTransport;
import meridian.jdbc.MeridianDriver;
import meridian.model.Timestamp;
import meridian.txn.ClientMessage;

/// Provides SQL connections to an in-memory store.
public final class Local implements AutoCloseable {
  private final InMemoryTransport transport;
  private final Database database;
  private final AtomicInteger reads = new AtomicInteger();
  private final AtomicInteger commits = new AtomicInteger();

  /// @param pageRows the number of rows that the store returns per page
  public Local(int pageRows) {
    this(new FakeStore(pageRows, "sql", "sql\u0015\u0002"));
  }

  public Local(FakeStore store) {
    transport = new InMemoryTransport(store, "oregon").acceptingTablespaces();
    database = Meridian.connect(transport, Options.defaults());
    transport.lose(
        0,
        request -> {
          reads.addAndGet(request instanceof ClientMessage.Read ? 1 : 0);
          commits.addAndGet(request instanceof ClientMessage.Commit ? 1 : 0);
          return false;
        },
        reply -> false);
  }

  public Connection connect() throws SQLException {
    return MeridianDriver.connect(database);
  }

  public Database database() {
    return database;
  }

  /// Waits until the writer's last commit is more than `millis` old by this client's clock. Until
  /// then, a snapshot of that age may not include the commit.
  public void awaitAge(Local writer, long millis) {
    Timestamp due = writer.database.seen().plusMillis(millis);
    while (!database.now().isAfter(due)) {
      LockSupport.parkNanos(1_000_000);
    }
  }

  public InMemoryTransport transport() {
    return transport;
  }

  /// Resets the request counters.
  public void resetRequests() {
    reads.set(0);
    commits.set(0);
  }

  /// Returns the request counts since the last reset, for example "1 read, 1 commit".
  public String requests() {
    return reads.get() + " read, " + commits.get() + " commit";
  }

  @Override
  public void close() {
    database.close();
  }

  /// Runs statements that must succeed.
  public static void each(Connection c, String... statements) throws SQLException {
    try (Statement s = c.createStatement()) {
      for (String sql : statements) {
        try {
          s.execute(sql);
        } catch (SQLException e) {
          throw new SQLException(sql + ": " + e.getMessage(), e.getSQLState(), e);
        }
      }
    }
  }

  /// The SQLSTATE that a statement ends with, or "ok".
  public static String state(Connection c, String sql) {
    try (Statement s = c.createStatement()) {
      s.execute(sql);
      return "ok";
    } catch (SQLException e) {
      return e.getSQLState();
    }
  }

  /// Returns the problems that CHECK TABLE reports, or an empty string.
  public static String problems(Connection c, String tables) throws SQLException {
    return Arrays.stream(rows(c, "check table " + tables).split(";"))
        .filter(line -> !line.endsWith("all well"))
        .collect(Collectors.joining(";"));
  }

  /// Returns a query's result, with columns separated by spaces and rows by semicolons.
  public static String rows(Connection c, String sql) throws SQLException {
    try (Statement s = c.createStatement();
        ResultSet rows = s.executeQuery(sql)) {
      return String.join(";", rows(rows));
    }
  }

  public static List<String> rows(ResultSet rows) throws SQLException {
    ResultSetMetaData meta = rows.getMetaData();
    var lines = new ArrayList<String>();
    while (rows.next()) {
      var line = new ArrayList<String>();
      for (int i = 1; i <= meta.getColumnCount(); i++) {
        line.add(String.valueOf(rows.getString(i)));
      }
      lines.add(String.join(" ", line));
    }
    return lines;
  }
}
