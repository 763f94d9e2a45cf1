package meridian.gateway.kv;

import static meridian.gateway.access.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import meridian.gateway.access.TestServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests the HTTP port of a gateway whose nodes are cut off (rule C22).
@Tag("slow")
@Timeout(60)
class CutOffTest {
  private static final Optional<String> CUT_OFF = Optional.of("n1 is cut off");
  private static final String PUT = "{'key': 'k', 'value': 'v', 'timeout': '50s'}";

  @Test
  void onlyLocalReadsAreServedUntilTheNodeRecovers(@TempDir Path folder) throws Exception {
    try (var server = new TestServer(folder);
        var port = new TestPort(server.callers())) {
      JsonClient api = port.client;
      eventually(() -> api.post("put", PUT).statusCode() == 200);
      var watch = api.watch("{'key': 'other'}").iterator();
      assertTrue(watch.next().containsKey("token"));

      port.whyCutOff = CUT_OFF;
      api.fails(503, "n1 is cut off", "put", "{'key': 'k', 'value': 'refused'}");
      api.fails(503, "n1 is cut off", "get", "{'keys': ['k']}");
      api.fails(503, "n1 is cut off", "get", "{'keys': ['k'], 'reads': 'STRICT'}");
      api.fails(503, "n1 is cut off", "status", "{}"); // the probe of clients
      assertEquals(
          List.of("v"),
          JsonClient.column(api.ok("get", "{'keys': ['k'], 'reads': 'nearest'}"), "value"));
      JsonObject last = watch.next();
      while (watch.hasNext()) {
        last = watch.next();
      }
      assertTrue(last.encode().contains("n1 is cut off"), last.encode());

      port.whyCutOff = Optional.empty();
      assertEquals(List.of("v"), api.values("k"));
    }
  }

  @Test
  void aRunningWriteIsAnsweredEarlyOnlyIfItCanBeRepeated(@TempDir Path folder) throws Exception {
    var server = new TestServer(folder);
    try (var port = new TestPort(server.callers())) {
      JsonClient api = port.client;
      try (server) {
        eventually(() -> api.post("put", PUT).statusCode() == 200);
      }
      port.checkedRequests.set(0);
      Executor thread = Thread::startVirtualThread;
      var plain = CompletableFuture.supplyAsync(() -> api.post("put", PUT), thread);
      var withId =
          CompletableFuture.supplyAsync(
              () -> api.post("put", PUT.replace("{", "{'requestId': 'a1', ")), thread);
      eventually(() -> port.checkedRequests.get() == 2);
      port.whyCutOff = CUT_OFF;

      String answer = withId.get().body();
      assertTrue(answer.contains("OUTCOME_UNKNOWN") && answer.contains("resend"), answer);
      assertFalse(plain.isDone());
    }
  }
}
