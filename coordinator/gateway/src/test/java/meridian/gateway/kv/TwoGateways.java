package meridian.gateway.kv;

import static meridian.gateway.access.Eventually.eventually;

import java.nio.file.Path;
import java.util.List;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.gateway.access.TestServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A server with two gateways and a Java client, which the tests of a class share.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(120)
abstract class TwoGateways {
  TestServer server;
  Database db;
  JsonClient api;
  JsonClient other;
  private List<TestPort> ports;

  @BeforeAll
  void start(@TempDir Path folder) throws Exception {
    server = new TestServer(folder);
    ports = List.of(new TestPort(server.callers()), new TestPort(server.callers()));
    api = ports.getFirst().client;
    other = ports.getLast().client;
    eventually(
        () ->
            api.post(
                        "commit",
                        "{'writes': [{'deleteRange': {'prefix': 'ready'}}, {'put': {'key': 'ready', 'value': '', 'ttl': '1h'}}]}")
                    .statusCode()
                == 200);
    db = Meridian.connect(server.uri());
  }

  @AfterAll
  void stop() {
    db.close();
    ports.forEach(TestPort::close);
    server.close();
  }
}
