package meridian.gateway.kv;

import static meridian.gateway.access.Eventually.eventually;
import static meridian.gateway.kv.JsonClient.column;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import meridian.client.Lease;
import meridian.client.Lock;
import meridian.client.ReadOptions;
import meridian.client.Tokens;
import meridian.gateway.access.MessageBudget;
import meridian.gateway.access.TestServer;
import meridian.gateway.http.PortLimits;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.LeaseId;
import meridian.model.LeaseSpace;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.rights.Grant;
import meridian.rights.Right;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class LockCallsTest extends TwoGateways {
  private static String grant(JsonClient gateway) {
    return "'lease': '" + gateway.ok("grant", "{'ttl': '1h'}").getString("lease") + "'";
  }

  @Test
  void aLeaseKeepsItsKeysUntilItEnds() {
    String lease = grant(api);
    other.ok("put", "{'key': 'l/1', 'value': '', " + lease + "}");
    api.ok("put", "{'key': 'l/2', 'value': '', 'ttl': '1h'}");
    JsonObject rows = api.ok("scan", "{'prefix': 'l/', 'lifetimes': true}");
    assertTrue(lease.contains(column(rows, "lease").getFirst()));
    assertEquals(3.6e6, Double.parseDouble(column(rows, "remainingMillis").getLast()), 60_000);
    JsonObject renewal = other.ok("keepalive", "{" + lease + "}");
    assertEquals("3240000", renewal.getString("validMillis"));
    assertEquals("1200000", renewal.getString("renewAfterMillis"));
    Key keepAlive = LeaseSpace.keepAlive(LeaseId.parse(renewal.getString("lease")));
    Timestamp renewed =
        db.reading(ReadOptions.STRICT, tx -> tx.getEntry(keepAlive))
            .orElseThrow()
            .version()
            .orElseThrow();
    assertEquals(renewal.getString("session"), Tokens.format(renewed));
    assertEquals(
        3.6e6,
        Double.parseDouble(api.ok("getlease", "{" + lease + "}").getString("remainingMillis")),
        60_000);

    api.ok("revoke", "{" + lease + "}");
    other.ok("revoke", "{" + lease + "}");
    assertEquals(List.of(), api.values("l/1"));
    api.fails(412, "LEASE_ENDED", "keepalive", "{" + lease + "}");
    api.fails(412, "LEASE_ENDED", "put", "{'key': 'l/1', 'value': '', " + lease + "}");
    api.fails(412, "LEASE_ENDED", "lock", "{'key': 'l/1', 'claim': 'c', " + lease + "}");
  }

  @Test
  void aCandidateOutlivesItsGatewayAndTakesTurnsWithJava() throws Exception {
    Key key = Key.utf8("election");
    try (Lease own = db.leases().grant(Duration.ofHours(1));
        var stream = api.stream("observe", "{'key': 'election'}")) {
      var leaders =
          stream
              .filter(line -> !line.containsKey("heartbeat"))
              .map(
                  line ->
                      line.getJsonObject("leader", JsonObject.of("value", "none"))
                          .getString("value"))
              .iterator();
      Lock first = db.election(key).campaign(Value.utf8("java"), own);
      String claim = "{'key': 'election', 'claim': 'c', " + grant(api);
      String campaign = claim + ", 'value': 'http', 'wait': '60s'}";
      try (var doomed =
          new TestPort(
              server.callers(),
              MessageBudget.ofHeap(),
              new PortLimits(9, 1, 1, Duration.ofMinutes(1)))) {
        var waiting =
            CompletableFuture.supplyAsync(
                () -> doomed.client.ok("campaign", campaign), Thread::startVirtualThread);
        eventually(() -> db.scan(KeyRange.prefix(key)).list().size() == 2);
        doomed.client.ok("status", "{}"); // a waiter leaves room for other calls
        doomed.server.drain(Duration.ofSeconds(30));
        assertFalse(waiting.get().getBoolean("acquired"));
      }
      var later =
          CompletableFuture.supplyAsync(() -> db.lock(key, own), Thread::startVirtualThread);
      var resumed =
          CompletableFuture.supplyAsync(
              () -> other.ok("campaign", campaign), Thread::startVirtualThread);
      eventually(() -> db.scan(KeyRange.prefix(key)).list().size() == 3);
      first.close();
      long token = Long.parseLong(resumed.get().getString("token"));
      db.transact(
          tx -> {
            tx.requireLock(key, token);
          });
      assertEquals(
          "http",
          api.ok("leader", "{'key': 'election'}").getJsonObject("leader").getString("value"));
      api.ok("resign", claim + "}");
      api.ok("commit", "{'locks': [{'key': 'election', 'token': " + later.get().token() + "}]}");
      assertEquals(
          List.of("none", "java", "none", "http", "none", ""),
          Stream.generate(leaders::next).limit(6).toList());
    }
  }

  @Test
  void anExpiredLeaseLeavesNeitherLockNorRows() throws Exception {
    String lease = api.ok("grant", "{'ttl': '2s'}").getString("lease");
    assertTrue(
        api.ok("lock", "{'key': 'brief', 'claim': 'c', 'lease': '" + lease + "'}")
            .getBoolean("acquired"));
    assertTrue(
        other
            .ok("lock", "{'key': 'brief', 'claim': 'c', 'wait': '60s', " + grant(api) + "}")
            .getBoolean("acquired"));
    eventually(() -> db.scan(LeaseSpace.attachments(LeaseId.parse(lease))).list().isEmpty());
  }

  @Test
  void everyCallHasItsCallersRights(@TempDir Path folder) throws Exception {
    String secret = "correct-horse";
    try (var secured = new TestServer(folder);
        var port = new TestPort(secured.callers())) {
      eventually(() -> port.client.post("grant", "{'ttl': '1h'}").statusCode() == 200);
      secured.node().addUser("root", secret, true, List.of());
      secured
          .node()
          .addUser("ada", secret, false, List.of(new Grant(Right.WRITE, Key.utf8("cart/"))));
      JsonClient ada = port.client.as("ada", secret);
      String own = grant(ada);
      String foreign = grant(port.client.as("root", secret));
      String claim = "{'key': 'cart/lock', 'claim': 'c', ";
      assertTrue(ada.ok("lock", claim + own + "}").getBoolean("acquired"));
      assertFalse(
          ada.ok("lock", "{'key': 'cart/lock', 'claim': 'd', 'wait': '50ms', " + own + "}")
              .getBoolean("acquired"));
      ada.ok("unlock", claim + own + "}");
      ada.ok("deleterange", "{'prefix': 'cart/items/'}");
      Map.of(
              "keepalive getlease revoke", "{" + foreign + "}",
              "lock unlock", claim + foreign + "}",
              "lock", "{'key': 'x', 'claim': 'c', " + own + "}",
              "leader observe", "{'key': 'x'}",
              "count estimate deleterange", "{'prefix': 'c'}",
              "get", "{'keys': ['x'], 'forUpdate': true}",
              "createfeed", "{'feed': 'f', 'prefix': 'cart/', 'keep': '1h'}")
          .forEach(
              (calls, body) ->
                  Stream.of(calls.split(" ", -1))
                      .forEach(call -> ada.fails(403, "ada may not", call, body)));
      ada.ok("revoke", "{" + own + "}");
    }
  }
}
