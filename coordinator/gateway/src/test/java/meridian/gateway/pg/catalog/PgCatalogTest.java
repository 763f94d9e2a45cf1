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
import meridian.gateway.pg.dialect.FixedSession;
import meridian.gateway.pg.dialect.SqlTree;
import meridian.sql.Local;
import meridian.sql.SqlSession;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the `pg_catalog` behaviour that the comparisons with PostgreSQL in `ClientsTest` cannot
/// cover.
class PgCatalogTest {
  @AutoClose private final Local store = new Local(100);

  private static List<String> query(Connection connection, String text) throws SQLException {
    var catalog =
        new PgCatalog(connection.unwrap(SqlSession.class), new FixedSession(), TextCast.class);
    return Local.rows(catalog.prepare(SqlTree.parse(text).getFirst(), List.of()).execute());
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
}
