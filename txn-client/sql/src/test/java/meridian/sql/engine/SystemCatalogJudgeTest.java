package meridian.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.StringJoiner;
import meridian.sql.Local;
import meridian.sql.postgres.Postgres;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Creates the same objects in PostgreSQL 15 and in the engine, and compares what queries, psql,
/// pg_dump and PostgreSQL's JDBC driver say about them.
@Tag("slow")
class SystemCatalogJudgeTest {
  private static final String NAME = "meridian";

  private static Path programs;
  private static Postgres postgres;
  private static Local store;
  private static SimpleServer engine;

  @BeforeAll
  static void start() throws IOException, SQLException {
    Optional<Path> found =
        Postgres.programs().filter(path -> !path.toString().matches(".*/1[6-9]/bin"));
    Assumptions.assumeTrue(found.isPresent(), "PostgreSQL 15 is not installed");
    programs = found.get();
    postgres = new Postgres(programs);
    try (Connection connection = postgres.connect()) {
      connection
          .createStatement()
          .execute("CREATE USER " + NAME + " PASSWORD '" + postgres.password() + "'");
      connection.createStatement().execute("CREATE DATABASE " + NAME + " OWNER " + NAME);
    }
    store = new Local(1);
    engine = new SimpleServer(() -> new Client(store.database(), NAME));
    for (int port : List.of(postgres.port(), engine.port())) {
      assertEquals("", run(port, "psql", "-Xq", "-f", file("schema.sql")));
    }
  }

  @AfterAll
  static void stop() throws Exception {
    for (AutoCloseable one : Arrays.asList(engine, store, postgres)) {
      if (one != null) {
        one.close();
      }
    }
  }

  private static String file(String name) {
    return Resources.DIRECTORY.resolve("system").resolve(name).toString();
  }

  private static String run(int port, String program, String... arguments) throws IOException {
    var command =
        new ArrayList<>(
            List.of(
                programs.resolve(program).toString(),
                "-h",
                "127.0.0.1",
                "-p",
                "" + port,
                "-U",
                NAME,
                "-d",
                NAME));
    command.addAll(List.of(arguments));
    var builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("PGPASSWORD", postgres.password());
    return new String(builder.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  private interface Report {
    String of(int port) throws IOException, SQLException;
  }

  /// PostgreSQL prints a stored query on several lines, and its keywords in upper case.
  private static String normalized(String text) {
    return text.replaceAll("\\s+", " ").toLowerCase(Locale.ROOT);
  }

  private static void assertAlike(String mustContain, Report report)
      throws IOException, SQLException {
    String expected = report.of(postgres.port());
    String actual = report.of(engine.port());
    assertTrue(expected.contains(mustContain), expected);
    if (!normalized(expected).equals(normalized(actual))) {
      assertEquals(expected, actual);
    }
  }

  @Test
  void queriesAgree() throws IOException, SQLException {
    assertAlike(
        "orders_pkey",
        port -> run(port, "psql", "-XAeq", "-v", "VERBOSITY=sqlstate", "-f", file("queries.sql")));
  }

  @Test
  void psqlDescribesTheObjectsAlike() throws IOException, SQLException {
    assertAlike("Referenced by", port -> run(port, "psql", "-XAa", "-f", file("describe.sql")));
  }

  @Test
  void dumpsOfTheSchemaAgree() throws IOException, SQLException {
    assertAlike(
        "CREATE TRIGGER",
        port ->
            run(port, "pg_dump", "--schema-only")
                .replaceAll("(?m)^(-- Dumped from|\\\\(un)?restrict).*$", ""));
  }

  @Test
  void theMetadataOfJdbcAgrees() throws IOException, SQLException {
    assertAlike("getColumns", SystemCatalogJudgeTest::metadata);
  }

  @Test
  void whatIsMissingIsRefused() {
    try (var client = new Client(store.database())) {
      for (String query :
          List.of(
              "* FROM pg_locks",
              "to_regclass('pg_locks')",
              "to_regtype('point')",
              "format_type(600, NULL)",
              "to_regproc('txid_current')")) {
        assertEquals("0A000", client.state("SELECT " + query), query);
      }
    }
  }

  @Test
  void aSessionSeesTheDefinitionsOfAnother() {
    try (var own = new Local(1);
        var reader = new Client(own.database());
        var writer = new Client(own.database())) {
      for (String query :
          List.of(
              "to_regclass('t') IS NOT NULL",
              "count(*) = 1 FROM pg_tables WHERE tablename = 't'")) {
        assertEquals("f", reader.rows("SELECT " + query));
        writer.each("CREATE TABLE t (n int)");
        assertEquals("t", reader.rows("SELECT " + query));
        writer.each("DROP TABLE t");
        assertEquals("42P01", reader.state("SELECT 't'::regclass"));
      }
    }
  }

  private static String metadata(int port) throws SQLException {
    String url = "jdbc:postgresql://127.0.0.1:" + port + "/" + NAME + "?preferQueryMode=simple";
    try (Connection connection = DriverManager.getConnection(url, NAME, postgres.password())) {
      DatabaseMetaData about = connection.getMetaData();
      var out = new StringJoiner("\n");
      out.add(about.getSQLKeywords())
          .add(connection.getSchema())
          .add("" + about.getMaxColumnNameLength());
      print("getSchemas", about.getSchemas(), out);
      print("getTables", about.getTables(null, "public", "%", null), out);
      print("getColumns", about.getColumns(null, "public", "%", "%"), out);
      print("getPrimaryKeys", about.getPrimaryKeys(null, "public", "orders"), out);
      print("getImportedKeys", about.getImportedKeys(null, "public", "orders"), out);
      print("getExportedKeys", about.getExportedKeys(null, "public", "customer"), out);
      print("getIndexInfo", about.getIndexInfo(null, "public", "orders", false, true), out);
      print(
          "getBestRowIdentifier",
          about.getBestRowIdentifier(null, "public", "orders", 0, false),
          out);
      print("getFunctions", about.getFunctions(null, "public", "%"), out);
      print("getFunctionColumns", about.getFunctionColumns(null, "public", "%", "%"), out);
      print("getUDTs", about.getUDTs(null, "public", "%", null), out);
      print("getTablePrivileges", about.getTablePrivileges(null, "public", "orders"), out);
      return out.toString();
    }
  }

  /// Leaves out what contains an oid or an estimate of size.
  private static void print(String title, ResultSet rows, StringJoiner out) throws SQLException {
    var lines = new ArrayList<String>();
    while (rows.next()) {
      var line = new StringJoiner("|");
      for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
        if (!rows.getMetaData().getColumnLabel(i).matches("(?i)specific_name|cardinality|pages")) {
          line.add(rows.getString(i));
        }
      }
      lines.add(line.toString());
    }
    out.add(title);
    lines.stream().sorted().forEach(out::add);
  }
}
