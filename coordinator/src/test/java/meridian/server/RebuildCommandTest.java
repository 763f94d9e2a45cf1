package meridian.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/// Only a forced rebuild may repeat a lost announcement (rule N17). The server is a stub that
/// refuses.
class RebuildCommandTest {
  @ParameterizedTest
  @CsvSource({
    "rebuild s0, shard=s0&dry",
    "rebuild s0 --force-data-loss --dry-run, shard=s0&dry",
    "rebuild s0 --force-data-loss, shard=s0&dry&forced",
  })
  void theFirstRequestSaysWhetherTheCommandIsForced(String command, String query)
      throws IOException {
    List<String> queries = new CopyOnWriteArrayList<>();
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext(
        MapOperations.REBUILD,
        exchange -> {
          queries.add(exchange.getRequestURI().getQuery());
          exchange.sendResponseHeaders(409, -1);
          exchange.close();
        });
    server.start();
    try {
      String line = command + " --at 127.0.0.1:" + server.getAddress().getPort();
      var _ =
          new CommandLine(new AdminCommand())
              .setErr(new PrintWriter(new StringWriter()))
              .execute(line.split(" ", -1));
      assertEquals(List.of(query), queries);
    } finally {
      server.stop(0);
    }
  }
}
