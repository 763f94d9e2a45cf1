package meridian.harness.torture;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import meridian.checker.Level;
import meridian.client.Database;
import meridian.harness.workload.ClientOutcome;
import meridian.harness.workload.Findings;
import meridian.model.Key;
import meridian.model.Value;
import tools.jackson.databind.JsonNode;

/// Increments its own counter over HTTP. It sends each commit twice at once with one request id,
/// and repeats that until both have succeeded.
final class RequestIdClient implements SelfCheckingClient {
  static final String NAME = "request-id";

  private final Database db;
  private final HttpApi api;
  private final Findings findings;
  private final String key;
  private long completed;

  RequestIdClient(Database db, HttpApi api, String key, Findings findings) {
    this.db = db;
    this.api = api;
    this.key = key;
    this.findings = findings;
  }

  @Override
  public ClientOutcome<?> step() {
    String id = key + "." + completed;
    Map<String, ?> request =
        Map.of("requestId", id, "add", List.of(Map.of("key", key, "delta", 1)));
    var duplicate =
        CompletableFuture.supplyAsync(
            () -> api.call("commit", request), Thread::startVirtualThread);
    List<String> versions = new ArrayList<>();
    for (ClientOutcome<JsonNode> ended : List.of(api.call("commit", request), duplicate.join())) {
      if (!(ended instanceof ClientOutcome.Committed<JsonNode>(JsonNode response))) {
        return ended;
      }
      versions.add(response.required("version").asString());
    }
    completed++;
    if (!versions.getFirst().equals(versions.getLast())) {
      findings.add(Level.READ_COMMITTED, "request %s has two versions: %s".formatted(id, versions));
    }
    Value stored = db.get(Key.utf8(key)).orElse(Value.number(0));
    if (!stored.equals(Value.number(completed))) {
      findings.add(
          Level.READ_COMMITTED,
          "%s is %s after %d distinct requests".formatted(key, stored, completed));
    }
    return new ClientOutcome.Committed<>(id);
  }
}
