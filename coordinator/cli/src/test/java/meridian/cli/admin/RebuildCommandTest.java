package meridian.cli.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/// What `admin rebuild` asks and prints. The server is a stub.
class RebuildCommandTest {
  /// Only a forced rebuild may repeat a lost announcement (rule N17).
  @ParameterizedTest
  @CsvSource({
    "rebuild s0, shard=s0&dry",
    "rebuild s0 --force-data-loss --dry-run, shard=s0&dry",
    "rebuild s0 --force-data-loss, shard=s0&dry&forced",
  })
  void theFirstRequestSaysWhetherTheCommandIsForced(String command, String query)
      throws IOException {
    List<String> queries = new CopyOnWriteArrayList<>();
    var _ =
        errorOutput(
            command,
            exchange -> {
              queries.add(exchange.getRequestURI().getQuery());
              exchange.sendResponseHeaders(409, -1);
              exchange.close();
            });
    assertEquals(List.of(query), queries);
  }

  /// The next table gets the number and the stamp of a lost one, so a connection cannot tell them
  /// apart. The directory holds no SQL keys.
  @Test
  void aRebuildOfUserKeysWarnsOfOpenSqlConnections() throws IOException {
    byte[] planAndMap =
        """
        {"keys": "all", "left": "n3", "lost": "n1 n2", "nodes": []}"""
            .getBytes(StandardCharsets.UTF_8);
    HttpHandler stub =
        exchange -> {
          exchange.sendResponseHeaders(200, planAndMap.length);
          exchange.getResponseBody().write(planAndMap);
          exchange.close();
        };
    assertTrue(errorOutput("rebuild s1", stub).contains("close every SQL connection"));
    assertFalse(errorOutput("rebuild s0", stub).contains("SQL"));
  }

  /// The operator must keep each of them from starting.
  @Test
  void aServerThatStopsAfterTheDryRunIsNamedAsLost() throws IOException {
    HttpHandler stub =
        exchange -> {
          boolean isDry = String.valueOf(exchange.getRequestURI().getQuery()).contains("dry");
          byte[] planAndMap =
              """
              {"keys": "all", "left": "n5", "lost": "%s", "nodes": []}"""
                  .formatted(isDry ? "n1 n2 n3" : "n1 n2 n3 n4")
                  .getBytes(StandardCharsets.UTF_8);
          exchange.sendResponseHeaders(200, planAndMap.length);
          exchange.getResponseBody().write(planAndMap);
          exchange.close();
        };
    assertTrue(errorOutput("rebuild s1 --force-data-loss --no-wait", stub).contains("n3 n4 had"));
    assertFalse(errorOutput("rebuild s1 --dry-run", stub).contains("meanwhile"));
  }

  private static String errorOutput(String command, HttpHandler stub) throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext("/", stub);
    server.start();
    try {
      String line = command + " --at 127.0.0.1:" + server.getAddress().getPort();
      var errors = new StringWriter();
      var _ =
          new CommandLine(new AdminCommand())
              .setErr(new PrintWriter(errors))
              .execute(line.split(" ", -1));
      return errors.toString();
    } finally {
      server.stop(0);
    }
  }
}
