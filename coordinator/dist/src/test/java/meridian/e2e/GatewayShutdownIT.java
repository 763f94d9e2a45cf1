package meridian.e2e;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.util.List;
import meridian.harness.cluster.LocalCluster;
import meridian.harness.cluster.Processes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class GatewayShutdownIT {
  @Test
  void duringItsShutdownDelayAGatewayIsNotReadyButServesNewConnections(@TempDir Path folder)
      throws Exception {
    try (var cluster = LocalCluster.start(folder.resolve("cluster"), 1);
        var processes = new Processes(folder);
        var http = HttpClient.newHttpClient()) {
      List<Integer> ports = Processes.freePorts(2);
      String postgres = "127.0.0.1:" + ports.getFirst();
      String health = "127.0.0.1:" + ports.getLast();
      processes.start(
          "gateway",
          "gateway",
          "--connect=" + cluster.endpoints(),
          "--postgres=" + postgres,
          "--health=" + health,
          "--shutdown-delay=1h");
      processes.awaitSaid("gateway", "listens on", 60);
      Look.await("the gateway is ready", () -> readiness(http, health) == 200);

      processes.signal("gateway", "TERM");
      Look.await("the gateway is not ready", () -> readiness(http, health) == 503);
      try (var connection =
              DriverManager.getConnection(
                  "jdbc:postgresql://" + postgres + "/postgres", "ada", "");
          var statement = connection.createStatement()) {
        statement.execute("create table late(id int primary key)");
        assertEquals(1, statement.executeUpdate("insert into late values (1)"));
      } finally {
        processes.kill("gateway");
      }
    }
  }

  private static int readiness(HttpClient http, String address) {
    var request = HttpRequest.newBuilder(URI.create("http://" + address + "/readyz")).build();
    return assertDoesNotThrow(() -> http.send(request, HttpResponse.BodyHandlers.discarding()))
        .statusCode();
  }
}
