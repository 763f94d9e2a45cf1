package meridian.e2e;

import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Optional;
import meridian.client.Database;
import meridian.gateway.access.CallerConnectionPool;
import meridian.gateway.access.MessageBudget;
import meridian.gateway.kv.KeyValueServer;
import meridian.net.HostPort;

/// A key-value gateway in this process, with a client of its JSON API.
final class JsonGateway implements AutoCloseable {
  private final Vertx vertx = Vertx.vertx();
  private final HttpClient client = HttpClient.newHttpClient();
  final Database db;
  private final CallerConnectionPool callers;
  private final KeyValueServer server;

  JsonGateway(Database db) throws IOException {
    this.db = db;
    this.callers = new CallerConnectionPool((_, _) -> db.newSession());
    this.server =
        KeyValueServer.start(
            vertx,
            new KeyValueServer.Options(new HostPort("127.0.0.1", 0), Optional.empty(), List.of()),
            callers,
            MessageBudget.ofHeap());
  }

  JsonObject post(String call, JsonObject body) throws IOException, InterruptedException {
    var request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + "/v1/" + call))
            .POST(HttpRequest.BodyPublishers.ofString(body.put("timeout", "50s").encode()));
    return new JsonObject(
        client.send(request.build(), HttpResponse.BodyHandlers.ofString()).body());
  }

  @Override
  public void close() {
    client.close();
    server.close();
    callers.close();
    db.close();
    vertx.close().await();
  }
}
