package meridian.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.fake.FakeServer;
import meridian.client.fake.FakeStore;
import meridian.sql.Local;
import meridian.sql.SqlSession;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.ExpiryPolicy;
import meridian.sql.h2.snapshot.SqlDumpWriter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests row expiry (rule X11), which must not delete a renewed row or leave indexes inconsistent.
class RowExpiryTest {
  private static final OffsetDateTime LATER = OffsetDateTime.parse("1971-01-01T00:00Z");

  private final FakeServer server = new FakeServer(new FakeStore(100), "oregon", 0);
  private final Database database = Meridian.connect("127.0.0.1:" + server.port());

  /// A connection that starts no background thread.
  private Connection sql;

  @BeforeEach
  void createTable() throws SQLException {
    sql = new ConnectionHandler(new SqlSession(database), "test", () -> {}).proxy();
    run(
        "create table visit(id int primary key, until timestamptz, other timestamptz)",
        "create index on visit(until)",
        "insert into visit(id, until) values (1, '1960-01-01'), (2, '1960-01-01')",
        "insert into visit(id, until) values (3, '2999-01-01'), (4, null)",
        "alter table visit set expiry (until)");
  }

  @AfterEach
  void close() throws SQLException {
    sql.close();
    database.close();
    server.close();
  }

  @Test
  @Timeout(60)
  void aShortConnectionStartsDeletingExpiredRowsAndTheirChildren() throws SQLException {
    run(
        "create table page(id int references visit on delete cascade)",
        "insert into page values (1), (3)");
    MeridianDriver.connect(database).close();
    while (ids("visit").size() > 2) {
      Thread.onSpinWait();
    }
    assertEquals(List.of(3, 4), ids("visit"));
    assertEquals(List.of(3), ids("page"));
  }

  @Test
  @Timeout(60)
  void aDedicatedWorkerDeletesRowsAndReportsFailures() throws SQLException {
    run("create table page(id int references visit)", "insert into page values (1)");
    List<String> warnings = new ArrayList<>();
    RowExpiry.run(
        database,
        DatabaseId.DEFAULT,
        warning -> {
          warnings.add(warning);
          Thread.currentThread().interrupt();
        });
    assertTrue(Thread.interrupted());
    assertTrue(warnings.getFirst().contains("table visit"), warnings::toString);
    assertEquals(List.of(1, 3, 4), ids("visit"));
  }

  @Test
  void aRenewedRowStays() throws SQLException {
    ExpiredRowDeleter rows = expiredRows();
    var found = rows.find(LATER);
    run("update visit set until = '2999-01-01' where id = 1");
    rows.delete(found, LATER);
    assertEquals(List.of(1, 3, 4), ids("visit"));
  }

  @Test
  void aDroppedPolicyDeletesNothing() throws SQLException {
    ExpiredRowDeleter rows = expiredRows();
    run("alter table visit drop expiry policy");
    assertFalse(rows.deleteBatch());
    assertEquals(List.of(1, 2, 3, 4), ids("visit"));
  }

  @Test
  void aReferencedRowHoldsUpNoOther() throws SQLException {
    run("create table page(id int references visit)", "insert into page values (1)");
    ExpiredRowDeleter rows = expiredRows();
    assertTrue(rows.deleteBatch());
    assertEquals("23503", assertThrows(SQLException.class, rows::deleteBatch).getSQLState());
    assertEquals(List.of(1, 3, 4), ids("visit"));
    assertFalse(expiredRows().deleteBatch(), "the first worker holds the lock");
  }

  @Test
  void thePolicyFollowsSchemaChanges() throws SQLException {
    run(
        "alter table visit rename column until to \"the end\"",
        "alter table visit rename to stay",
        "alter table stay drop column other",
        "alter table stay drop primary key");
    assertTrue(expiredRows().deleteBatch());
    assertEquals(List.of(3, 4), ids("stay"));
  }

  @Test
  void thePolicySurvivesADump() throws SQLException {
    var dump = new StringWriter();
    sql.unwrap(SqlSession.class)
        .upkeep()
        .withSnapshot(
            (then, engine) -> new SqlDumpWriter(engine, then, new PrintWriter(dump)).all());
    run("drop table visit");
    run(dump.toString().strip().split(";\n", -1));
    assertTrue(expiredRows().deleteBatch());
    assertEquals(List.of(3, 4), ids("visit"));
  }

  @Test
  void unsuitableColumnsAreRefused() {
    Map.of("id", "42804", "other", "55000", "until", "42710", "missing", "42S22")
        .forEach(
            (column, state) ->
                assertEquals(
                    state,
                    assertThrows(
                            SQLException.class,
                            () -> run("alter table visit set expiry (" + column + ")"))
                        .getSQLState()));
  }

  private ExpiredRowDeleter expiredRows() throws SQLException {
    return new ExpiredRowDeleter(
        sql, ExpiryPolicy.all(sql.unwrap(SqlSession.class).catalog()).getFirst());
  }

  private void run(String... statements) throws SQLException {
    Local.each(sql, statements);
  }

  private List<Integer> ids(String table) throws SQLException {
    List<Integer> ids = new ArrayList<>();
    try (var query = sql.createStatement();
        ResultSet rows = query.executeQuery("select id from " + table + " order by id")) {
      while (rows.next()) {
        ids.add(rows.getInt(1));
      }
    }
    return ids;
  }
}
