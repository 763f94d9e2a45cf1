package meridian.sql.expiry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.fake.FakeServer;
import meridian.client.fake.FakeStore;
import meridian.jdbc.MeridianDriver;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.ExpiryPolicy;
import meridian.sql.engine.dump.Dump;
import meridian.sql.engine.session.Portal;
import meridian.sql.engine.session.Session;
import meridian.sql.syntax.SqlError;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests row expiry (rule X11), which must not delete a renewed row or leave indexes inconsistent.
class RowExpiryTest {
  private static final Instant LATER = Instant.parse("1971-01-01T00:00:00Z");

  private final FakeServer server = new FakeServer(new FakeStore(100), "oregon", 0);
  private final Database database = Meridian.connect("127.0.0.1:" + server.port());

  /// A session that starts no background thread.
  private final Session sql = ExpiryWorker.newSession(database, DatabaseId.DEFAULT);

  @BeforeEach
  void createTable() {
    run(
        "create table visit(id int primary key, until timestamptz, other timestamptz)",
        "create index on visit(until)",
        "insert into visit(id, until) values (1, '1960-01-01'), (2, '1960-01-01')",
        "insert into visit(id, until) values (3, '2999-01-01'), (4, null)",
        "alter table visit set expiry (until)");
  }

  @AfterEach
  void close() {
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
  void aDedicatedWorkerDeletesRowsAndReportsFailures() {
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
  void aRenewedRowStays() {
    ExpiredRowDeleter rows = expiredRows();
    var found = rows.find(LATER);
    run("update visit set until = '2999-01-01' where id = 1");
    rows.delete(found, LATER);
    assertEquals(List.of(1, 3, 4), ids("visit"));
  }

  @Test
  void aDroppedPolicyDeletesNothing() {
    ExpiredRowDeleter rows = expiredRows();
    run("alter table visit drop expiry policy");
    assertFalse(rows.deleteBatch());
    assertEquals(List.of(1, 2, 3, 4), ids("visit"));
  }

  @Test
  void aReferencedRowHoldsUpNoOther() {
    run("create table page(id int references visit)", "insert into page values (1)");
    ExpiredRowDeleter rows = expiredRows();
    assertTrue(rows.deleteBatch());
    assertEquals("23503", assertThrows(SqlError.class, rows::deleteBatch).state());
    assertEquals(List.of(1, 3, 4), ids("visit"));
    assertFalse(expiredRows().deleteBatch(), "the first worker holds the lock");
  }

  @Test
  void thePolicyFollowsSchemaChanges() {
    run(
        "alter table visit rename column until to \"the end\"",
        "alter table visit rename to stay",
        "alter table stay drop column other",
        "alter table stay drop constraint visit_pkey");
    assertTrue(expiredRows().deleteBatch());
    assertEquals(List.of(3, 4), ids("stay"));
  }

  @Test
  void thePolicySurvivesADump() {
    String dump = Dump.text(database, DatabaseId.DEFAULT);
    run("drop table visit");
    run(dump.strip().split(";\n", -1));
    assertTrue(expiredRows().deleteBatch());
    assertEquals(List.of(3, 4), ids("visit"));
  }

  @Test
  void unsuitableColumnsAreRefused() {
    Map.of("id", "42804", "other", "55000", "until", "42710", "missing", "42703")
        .forEach(
            (column, state) ->
                assertEquals(
                    state,
                    assertThrows(
                            SqlError.class,
                            () -> run("alter table visit set expiry (" + column + ")"))
                        .state()));
  }

  @Test
  void aTableInAnotherSchemaWithACompositeKeyExpires() {
    run(
        "drop table visit",
        "create schema web",
        "create table web.visit(id int, day date, until timestamptz, primary key (day, id))",
        "create index on web.visit(until)",
        "insert into web.visit values (1, '2020-01-01', '1960-01-01'), (2, '2020-01-01', null)",
        "alter table web.visit set expiry (until)");
    assertTrue(expiredRows().deleteBatch());
    assertEquals(List.of(2), ids("web.visit"));
  }

  private ExpiredRowDeleter expiredRows() {
    return new ExpiredRowDeleter(database, sql, ExpiryPolicy.all(sql.catalog()).getFirst());
  }

  private void run(String... statements) {
    for (String statement : statements) {
      sql.execute(statement).close();
    }
  }

  private List<Integer> ids(String table) {
    List<Integer> ids = new ArrayList<>();
    try (Portal query = sql.execute("select id from " + table + " order by id")) {
      query.result().rows().forEach(row -> ids.add((Integer) row[0]));
    }
    return ids;
  }
}
