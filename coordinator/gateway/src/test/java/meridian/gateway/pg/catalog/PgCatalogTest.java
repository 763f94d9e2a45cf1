package meridian.gateway.pg.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import meridian.gateway.pg.TextCast;
import meridian.gateway.pg.dialect.WrittenStatement;
import meridian.sql.Local;
import meridian.sql.SqlSession;
import meridian.sql.bind.SessionFacts;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the `pg_catalog` behaviour that the comparisons with PostgreSQL in `ClientsTest` cannot
/// cover.
class PgCatalogTest {
  @AutoClose private final Local store = new Local(100);

  private static List<String> query(Connection connection, String text) throws SQLException {
    var catalog =
        new PgCatalog(
            connection.unwrap(SqlSession.class),
            () -> new SessionFacts("o'hara", "shop", 7, Map.of("TimeZone", "UTC")),
            TextCast.class);
    return Local.rows(
        catalog.prepare(WrittenStatement.parse(text).getFirst(), List.of()).execute());
  }

  @Test
  void whatIsUnknownIsRefusedByName() throws SQLException {
    try (Connection connection = store.connect()) {
      Map.of(
              "select * from pg_stat_replication",
              "pg_stat_replication",
              "select * from pg_locks",
              "pg_locks",
              "select relhasoids from pg_class",
              "relhasoids",
              "delete from pg_class",
              "outside a query")
          .forEach(
              (text, name) -> {
                SQLException error =
                    assertThrows(SQLException.class, () -> query(connection, text));
                assertEquals("0A000", error.getSQLState(), error.toString());
                assertTrue(error.toString().contains(name), error.toString());
              });
    }
  }

  @Test
  void aQueryCanNeitherWriteNorReadFiles(@TempDir Path directory) throws SQLException, IOException {
    Path file = Files.writeString(directory.resolve("private"), "text");
    try (Connection connection = store.connect()) {
      for (String text :
          List.of(
              "select * from old table (delete from pg_am)",
              "select file_read('" + file + "') from pg_am")) {
        SQLException error = assertThrows(SQLException.class, () -> query(connection, text));
        assertTrue(error.toString().matches("(?s).*(rights|outside a query).*"), error.toString());
      }
    }
  }

  @Test
  void eachTransactionSeesItsOwnDefinitions() throws SQLException {
    String tables = "select tablename from pg_tables where schemaname = 'public'";
    try (Connection first = store.connect();
        Connection second = store.connect()) {
      Local.each(first, "begin", "create table a(id int)");
      Local.each(second, "begin", "create table b(id int)");
      assertEquals(List.of("a"), query(first, tables));
      assertEquals(List.of("b"), query(second, tables));
    }
  }

  @Test
  void storedExpressionsKeepTheirMeaningAndGuardsAreHidden() throws SQLException {
    try (Connection connection = store.connect()) {
      Local.each(
          connection,
          "create table e(t timestamp check (extract(millisecond from t) = 750), constraint pending_0123abcd_1 check (t is not null))");
      assertEquals(
          List.of("1 ((trunc(EXTRACT(millisecond FROM t)) % 1000) = 750)"),
          query(
              connection,
              "select relchecks || ' ' || conbin from pg_constraint join pg_class c on c.oid = conrelid"));
    }
  }

  @Test
  void anExportReadsSequencesFromItsSnapshotAndConfirmsIt() throws SQLException {
    try (Connection reader = store.connect();
        Connection writer = store.connect()) {
      Local.each(writer, "create sequence s", "alter sequence s restart with 101");
      Local.each(reader, "begin read only");
      SqlSession export = reader.unwrap(SqlSession.class);
      export.holdSnapshot();
      Local.each(writer, "alter sequence s restart with 1");
      assertEquals(List.of("100"), query(reader, "select last_value from s"));
      store.resetRequests();
      export.confirmSnapshot();
      assertEquals("2 read, 0 commit", store.requests()); // one for each shard with SQL keys
    }
  }
}
