package meridian.jdbc;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.sql.BatchUpdateException;
import java.sql.CallableStatement;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.sql.Statement;
import java.sql.Types;
import java.time.Instant;
import java.util.List;
import java.util.TimeZone;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.rowset.serial.SerialBlob;
import javax.sql.rowset.serial.SerialClob;
import meridian.client.MeridianException;
import meridian.client.fake.FakeStore;
import meridian.sql.Cases;
import meridian.sql.Local;
import meridian.txn.ClientMessage;
import org.junit.jupiter.api.Test;
import org.postgresql.PGConnection;

/// Tests what the driver does differently from pgjdbc.
class DriverAdditionsTest extends Cases {
  @Test
  void aLongBatchIsOneTransaction() throws SQLException {
    run("create table t(id int primary key)");
    try (PreparedStatement insert = c.prepareStatement("insert into t values (?)")) {
      for (int i = 0; i <= 600; i++) {
        insert.setInt(1, i % 600);
        insert.addBatch();
      }
      var error = assertThrows(BatchUpdateException.class, insert::executeBatch);
      assertEquals("23505", error.getSQLState());
      assertEquals(Statement.EXECUTE_FAILED, error.getUpdateCounts()[0]);
    }
    gives("0", "select count(*) from t");
  }

  @Test
  void aBatchCannotCommitInItsMiddle() throws SQLException {
    run("create table t(id int primary key)");
    for (String second : List.of("/* now */ commit", "insert into t values (2); commit")) {
      try (Statement s = c.createStatement()) {
        s.addBatch("insert into t values (1)");
        assertThrows(
            SQLException.class,
            () -> {
              s.addBatch(second);
              s.executeBatch();
            });
      }
    }
    gives("0", "select count(*) from t");
  }

  @Test
  void aBatchIsRepeatedAfterAConflict() throws SQLException {
    var store = new FakeStore(50);
    try (var mine = new Local(store);
        var theirs = new Local(store);
        Connection one = mine.connect();
        Connection other = theirs.connect();
        Statement s = one.createStatement()) {
      Local.each(one, "create table t(id int primary key)", "create table seen(n bigint)");
      var hasInterfered = new AtomicBoolean();
      mine.transport()
          .lose(
              0,
              request -> {
                if (request instanceof ClientMessage.Commit && !hasInterfered.getAndSet(true)) {
                  assertEquals("ok", Local.state(other, "insert into t values (1)"));
                }
                return false;
              },
              _ -> false);
      s.addBatch("insert into seen select 0 from t"); // its count changes, so no replay succeeds
      s.addBatch("insert into t values (2)");
      assertArrayEquals(new int[] {1, 1}, s.executeBatch());
      assertEquals("1", Local.rows(one, "select count(*) from seen"));
    }
  }

  @Test
  void aFailedTransactionDoesNotCommitSilently() throws SQLException {
    run("create table t(id int primary key)");
    c.setAutoCommit(false);
    run("insert into t values (1)");
    fails("23505", "", "insert into t values (1)");
    assertEquals("25P02", assertThrows(SQLException.class, c::commit).getSQLState());
    gives("0", "select count(*) from t");
  }

  @Test
  void aConflictHasJdbcsClassAndTheStoresCause() throws SQLException {
    run("create table t(id int primary key)");
    c.setAutoCommit(false);
    run("select count(*) from t", "insert into t values (5)");
    try (Connection other = local.connect()) {
      Local.each(other, "insert into t values (1)");
    }
    var error = assertThrows(SQLTransactionRollbackException.class, c::commit);
    assertInstanceOf(MeridianException.class, error.getCause());
    assertEquals(Connection.TRANSACTION_SERIALIZABLE, c.getTransactionIsolation());
  }

  @Test
  void aLongResultOutlivesItsCommit() throws SQLException {
    c.setAutoCommit(false);
    try (Statement s = c.createStatement()) {
      ResultSet rows = s.executeQuery("select generate_series(1, 2500)");
      c.commit();
      assertEquals(2500, Local.rows(rows).size());
    }
  }

  @Test
  void numberedParametersMayRepeatAndComeInAnyOrder() throws SQLException {
    gives("5 $1 t", "select $2 - $1 + $2, '$1', '{\"a\": 1}'::jsonb ? $3", 1, 3, "a");
    run("create table t(n int)");
    try (PreparedStatement s =
        c.prepareStatement(
            "insert into t values ($2), ($2 + $1); insert into t values ($1), ($1)")) {
      s.setInt(1, 1);
      s.setInt(2, 10);
      s.execute();
      assertThrows(SQLException.class, () -> s.setInt(3, 0));
    }
    gives("1;1;10;11", "select n from t order by n");
  }

  @Test
  void aStringFitsAParameterOfAnyTypeOrOfNone() throws SQLException {
    run("create table t(u uuid, j jsonb, n int)");
    String id = new UUID(1, 2).toString();
    gives("1 changed", "insert into t values (?, ?, ?)", id, "[1]", "7");
    gives("7", "select n from t where ? is null or u = ?", id, id);
    gives("a1 t", "select concat(?, 1), ? is null", "a", null);
    gives("t", "select $1 is null or u = $1 from t", id);
  }

  @Test
  void largeObjectsAndInstantsAreOrdinaryValues() throws SQLException {
    run("create table t(b bytea, s text, at timestamptz, j jsonb default '[1]')");
    Instant at = Instant.parse("2024-01-02T03:04:05.678Z");
    try (PreparedStatement insert = c.prepareStatement("insert into t values (?, ?, ?)")) {
      insert.setBlob(1, new SerialBlob(new byte[] {1, 2}));
      insert.setClob(2, new SerialClob("ab".toCharArray()));
      insert.setObject(3, at);
      insert.execute();
    }
    try (Statement s = c.createStatement();
        ResultSet row = s.executeQuery("select * from t")) {
      assertTrue(row.next());
      assertArrayEquals(new byte[] {1, 2}, row.getBlob("b").getBytes(1, 2));
      assertEquals("ab", row.getClob(2).getSubString(1, 2));
      assertEquals(at, row.getObject("at", Instant.class));
      assertEquals("[1]", row.getObject("j"));
      assertFalse(row.next());
    }
  }

  @Test
  void aSessionStartsInTheZoneOfTheJvm() throws SQLException {
    TimeZone usual = TimeZone.getDefault();
    try {
      for (String zone : List.of("JST", "Asia/Tokyo", "GMT+09:00")) {
        TimeZone.setDefault(TimeZone.getTimeZone(zone));
        try (Connection other = local.connect()) {
          assertEquals("9", Local.rows(other, "select extract(timezone_hour from now())"), zone);
        }
      }
    } finally {
      TimeZone.setDefault(usual);
    }
  }

  /// Liquibase sends some of its queries in this way.
  @Test
  void aCallableStatementRunsAQueryButHasNoOutParameters() throws SQLException {
    try (CallableStatement call = c.prepareCall("select upper(?)")) {
      call.setString(1, "a");
      assertEquals(List.of("A"), Local.rows(call.executeQuery()));
      var error =
          assertThrows(SQLException.class, () -> call.registerOutParameter(1, Types.VARCHAR));
      assertEquals("0A000", error.getSQLState());
    }
  }

  @Test
  void copyWorksInBothDirections() throws SQLException, IOException {
    run("create table t(id int primary key)");
    var copy = c.unwrap(PGConnection.class).getCopyAPI();
    assertEquals(2, copy.copyIn("copy t from stdin", new StringReader("1\n2\n")));
    var out = new StringWriter();
    copy.copyOut("copy t to stdout", out);
    assertEquals("1\n2\n", out.toString());
  }
}
