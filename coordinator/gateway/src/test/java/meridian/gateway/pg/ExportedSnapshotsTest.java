package meridian.gateway.pg;

import static meridian.sql.Local.each;
import static meridian.sql.Local.rows;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import meridian.gateway.access.TestServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `pg_export_snapshot` and SET TRANSACTION SNAPSHOT.
@Tag("slow")
class ExportedSnapshotsTest {
  private static final String BEGIN = "begin isolation level repeatable read";
  private static final String EXPORT = "select pg_catalog.pg_export_snapshot()";

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anotherGatewayReadsTheExportedRowsAndDefinitions(
      boolean isReadCommitted, @TempDir Path directory) throws Exception {
    try (var server = new TestServer(directory);
        var one = new TestGateway(server.callers(), isReadCommitted);
        var other = new TestGateway(server.callers(), isReadCommitted);
        Connection exporter = one.connect();
        Connection importer = other.connect()) {
      for (String begin : List.of(BEGIN + ", read only", BEGIN, "begin")) {
        each(exporter, "create table t(k int primary key)", "insert into t values (1)", begin);
        String id = rows(exporter, EXPORT);
        each(importer, "insert into t values (2)", "alter table t add v int");
        assertEquals(begin.startsWith(BEGIN), id.equals(rows(exporter, EXPORT)), begin);
        for (String mode : List.of(", read only", "")) {
          each(importer, BEGIN + mode, importing(id), "select pg_advisory_xact_lock(1)");
          assertEquals("1", rows(importer, "table t"), begin + mode);
          assertEquals(id, rows(importer, EXPORT));
          each(importer, "commit");
          assertEquals("1 null;2 null", rows(importer, "table t order by k"));
        }
        each(exporter, "rollback", "drop table t");
      }
    }
  }

  @Test
  void aWriteFromAnOutdatedSnapshotFails(@TempDir Path directory) throws Exception {
    try (var server = new TestServer(directory);
        var gateway = new TestGateway(server.callers());
        Connection exporter = gateway.connect();
        Connection importer = gateway.connect()) {
      each(exporter, "create table t(k int primary key, v int)", "insert into t values (1, 0)");
      each(exporter, BEGIN);
      String id = rows(exporter, EXPORT);
      each(importer, "update t set v = 5", BEGIN, importing(id));
      assertEquals("40001", state(importer, "update t set v = v + 1", "commit"));
      assertEquals("5", rows(importer, "select v from t"));
      each(importer, BEGIN, importing(id), "insert into t values (2, 0)", "commit");
      assertEquals("2", rows(importer, "select count(*) from t"));
    }
  }

  @Test
  void aWrongImportIsRefused() throws Exception {
    try (var gateway = new TestGateway();
        Connection session = gateway.connect()) {
      String valid = importing(rows(session, EXPORT));
      assertEquals("0A000", state(session, "begin", valid));
      assertEquals("25001", state(session, BEGIN, "select 1", valid));
      assertEquals("25001", state(session, BEGIN, valid, valid));
      assertEquals("42601", state(session, BEGIN, "set transaction snapshot 1"));
      for (String id : List.of("", "00000003-0000001B-1", "7FFFFFFFFFFFFFFF", "0".repeat(16))) {
        assertEquals("22023", state(session, BEGIN, importing(id)), id);
      }
      each(session, BEGIN, valid, "commit");
    }
  }

  private static String importing(String id) {
    return "set transaction snapshot '" + id + "'";
  }

  private static String state(Connection session, String... statements) throws SQLException {
    String state = assertThrows(SQLException.class, () -> each(session, statements)).getSQLState();
    each(session, "rollback");
    return state;
  }
}
