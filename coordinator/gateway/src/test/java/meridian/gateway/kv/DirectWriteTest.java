package meridian.gateway.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import meridian.gateway.http.PortLoop;
import meridian.model.Key;
import meridian.model.Outcome;
import meridian.model.Timestamp;
import meridian.model.UserSpace;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Rule C41. A small request stays on the event loop, and a large one runs on a thread.
@Tag("slow")
class DirectWriteTest extends TwoGateways {
  /// A put whose key is also its request id.
  private record Put(String key, String value, Timestamp recent) {
    Put(int valueBytes, Timestamp recent) {
      this(UUID.randomUUID().toString(), "v".repeat(valueBytes), recent);
    }

    JsonObject first() {
      return JsonObject.of(
          "key", key, "value", value, "requestId", key, "recentVersion", "" + recent.packed());
    }

    Outcome.Token token() {
      return new Outcome.Token(DirectWrite.txnId("", key, recent), List.of(), Key.utf8(key));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, PortLoop.SMALL_BYTES})
  void aPutNeedsNoReceiptAndIsStillAppliedOnce(int valueBytes) {
    var put = new Put(valueBytes, recentVersion());
    JsonObject first = api.ok("put", put.first().encode());
    assertFalse(first.getBoolean("replayed"));
    assertEquals(List.of(put.value), api.values(put.key));
    assertNoCopyIsApplied(put, first);
    assertFalse(hasReceipt(put.key));
  }

  @Test
  void aDeleteNeedsNoReceiptAndIsStillAppliedOnce() {
    String delete =
        "{'key': 'd', 'requestId': 'd', 'recentVersion': '" + recentVersion().packed() + "'}";
    api.ok("put", "{'key': 'd', 'value': 'earlier'}");
    api.ok("delete", delete);
    assertEquals(List.of(), api.values("d"));
    api.ok("put", "{'key': 'd', 'value': 'later'}");
    other.ok("delete", delete);
    assertEquals(List.of("later"), api.values("d"));
    assertFalse(hasReceipt("d"));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, PortLoop.SMALL_BYTES})
  void aFirstCopyThatArrivesAfterItsRepeatIsNotApplied(int valueBytes) {
    var put = new Put(valueBytes, recentVersion());
    assertNoCopyIsApplied(put, other.ok("put", repeatOf(put)));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, PortLoop.SMALL_BYTES})
  void anIdThatTheCoordinatorRefusesIsAbortedAndNotReplaced(int valueBytes) {
    // Further ahead than a commit may have begun, but not than an outcome may be asked for.
    var put = new Put(valueBytes, recentVersion().plusMillis(50_000));
    JsonObject first = api.ok("put", put.first().encode());
    assertTrue(hasReceipt(put.key));
    assertInstanceOf(Outcome.Aborted.class, db.outcome(put.token()));
    assertNoCopyIsApplied(put, first);
  }

  @Test
  void concurrentCopiesAgreeOnOneCommit() {
    for (int round = 0; round < 20; round++) {
      var put = new Put(1, recentVersion());
      List<CompletableFuture<JsonObject>> copies =
          Stream.of(repeatOf(put), put.first().encode())
              .flatMap(body -> Stream.of(send(api, body), send(other, body)))
              .toList();
      assertEquals(
          1, copies.stream().map(copy -> copy.join().getString("version")).distinct().count());
    }
  }

  @Test
  void aRepeatFromAnotherEpochIsRefused() {
    var put = new Put(1, recentVersion());
    api.ok("put", put.first().encode());
    api.fails(
        504, "\"never\"", "put", put.first().put("firstEpoch", "e0-1234567812345678").encode());
  }

  @Test
  void aPutWithALeaseStoresAReceipt() {
    var put = new Put(1, recentVersion());
    String lease = api.ok("grant", "{'ttl': '1h'}").getString("lease");
    api.ok("put", put.first().put("lease", lease).encode());
    assertTrue(hasReceipt(put.key));
  }

  @Test
  void usersDoNotShareRequestIds() {
    Timestamp begin = Timestamp.ofMillis(1);
    assertNotEquals(DirectWrite.txnId("ada", "1", begin), DirectWrite.txnId("bob", "1", begin));
  }

  @Test
  void aRecentVersionNeedsAnIdAndMustBeAVersion() {
    api.fails(400, "needs a requestId", "delete", "{'key': 'k', 'recentVersion': '5'}");
    api.fails(400, "recentVersion", "delete", "{'key': 'k', 'requestId': 'r', 'recentVersion': 0}");
  }

  private void assertNoCopyIsApplied(Put put, JsonObject first) {
    api.ok("put", JsonObject.of("key", put.key, "value", "later").encode());
    assertEquals(
        first.getString("version"), other.ok("put", put.first().encode()).getString("version"));
    JsonObject repeated = other.ok("put", repeatOf(put));
    assertEquals(first.getString("version"), repeated.getString("version"));
    assertTrue(repeated.getBoolean("replayed"));
    assertEquals(List.of("later"), api.values(put.key));
  }

  private static CompletableFuture<JsonObject> send(JsonClient gateway, String put) {
    return CompletableFuture.supplyAsync(() -> gateway.ok("put", put), Thread::startVirtualThread);
  }

  private String repeatOf(Put put) {
    return put.first().put("firstEpoch", api.ok("status", "{}").getString("epoch")).encode();
  }

  private Timestamp recentVersion() {
    return new Timestamp(
        Long.parseLong(api.ok("put", "{'key': 'clock', 'value': ''}").getString("version")));
  }

  private boolean hasReceipt(String requestId) {
    return db.get(UserSpace.RECEIPTS.key("", requestId)).isPresent();
  }
}
