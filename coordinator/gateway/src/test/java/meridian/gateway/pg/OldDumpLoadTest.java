package meridian.gateway.pg;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import meridian.sql.Local;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A `.dump` of release 0.3.0 keeps its values without the shell.
@Tag("slow")
class OldDumpLoadTest {
  private static final String DUMP =
      """
      /* a comment */ CREATE TABLE t(
        id INTEGER NOT NULL,
        d TIMESTAMP,
        j JSON,
        g INTEGER GENERATED ALWAYS AS ((EXTRACT(YEAR FROM "d") / 10) * 10),
        CONSTRAINT t_pkey PRIMARY KEY(id),
        CHECK ((EXTRACT(MONTH FROM "d") / 2) = 1)
      );
      INSERT INTO t(id, d, j) VALUES
      (1,TIMESTAMP '2027-03-01 00:00:01.5',JSON '[7,8]');
      CREATE VIEW v(g, s, y, e) AS
      SELECT
          "g",
          EXTRACT(SECOND FROM "d") AS "s",
          EXTRACT(YEAR FROM "d") / 10 AS "y",
          "j"[1] AS "e"
      FROM "t";
      """;

  @Test
  void throughTheDriver() throws SQLException {
    try (var store = new Local(1_000);
        var connection = store.connect()) {
      load(connection);
    }
  }

  @Test
  void throughAGateway() throws Exception {
    try (var gateway = new TestGateway();
        var connection = gateway.connect()) {
      load(connection);
    }
  }

  private static void load(Connection connection) throws SQLException {
    for (String dump : List.of(DUMP, DUMP.replaceAll("\\s+", " "))) {
      try (var sql = connection.createStatement()) {
        for (String statement : dump.strip().split(";\\s", -1)) {
          sql.execute(statement);
        }
        assertTrue(sql.getWarnings().getMessage().contains("keep their stored meaning"));
        assertEquals("2020 1 202 7", Local.rows(connection, "select * from v"));
        sql.execute("drop table t cascade");
        assertNull(sql.getWarnings());
      }
    }
  }
}
