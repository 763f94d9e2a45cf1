package meridian.gateway.pg.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// A database on loopback, of PostgreSQL or behind a gateway.
record Endpoint(int port, String database, String password) {
  static final String USER = "meridian";

  Connection connect() throws SQLException {
    return DriverManager.getConnection(url());
  }

  private String url() {
    return "jdbc:postgresql://127.0.0.1:%d/%s?user=%s&password=%s"
        .formatted(port, database, USER, URLEncoder.encode(password, StandardCharsets.UTF_8));
  }

  /// Runs a program with libpq's variables set, and returns its output. It must succeed.
  List<String> run(Path directory, List<String> command) throws IOException, InterruptedException {
    Path output = directory.resolve("output");
    var builder =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    builder.environment().keySet().removeIf(name -> name.startsWith("PG"));
    builder
        .environment()
        .putAll(
            Map.of(
                "PGHOST",
                "127.0.0.1",
                "PGPORT",
                Integer.toString(port),
                "PGUSER",
                USER,
                "PGPASSWORD",
                password,
                "PGDATABASE",
                database,
                "JDBC_URL",
                url(),
                "PGTZ",
                "UTC",
                "TZ",
                "UTC",
                "LC_ALL",
                "C.UTF-8"));
    Process process = builder.start();
    try {
      assertTrue(process.waitFor(3, TimeUnit.MINUTES), command + " did not end");
    } finally {
      process.destroyForcibly();
    }
    assertEquals(0, process.exitValue(), Files.readString(output));
    return Files.readAllLines(output);
  }
}
