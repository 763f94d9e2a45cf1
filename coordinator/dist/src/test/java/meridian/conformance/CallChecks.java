package meridian.conformance;

import static meridian.conformance.Driver.assertFails;
import static meridian.conformance.Driver.texts;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import meridian.client.Batch;
import meridian.client.Database;
import meridian.conformance.Driver.Failed;
import meridian.conformance.Driver.Handle;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import tools.jackson.databind.JsonNode;

/// Checks the results of one client's calls, and compares them with the Java client's.
///
/// @param base the prefix of this client's keys
record CallChecks(Handle db, Database java, String base) {
  /// Longer than any test, so that a slow machine loses no lock.
  private static final int TTL = 3600;

  void valuesAndNumbers() {
    assertEquals("absent", db.get(base + "a"));
    db.put(base + "a", "");
    assertEquals("", db.get(base + "a"));
    db.put(base + "é", "\0\n😀");
    assertEquals(Optional.of(Value.utf8("\0\n😀")), java.get(Key.utf8(base + "é")));
    assertEquals("\0\n😀", db.get(base + "é"));
    assertFails("INVALID_ARGUMENT", () -> db.call("getNumber", "key", base + "a"));
    db.call("delete", "key", base + "a");
    assertEquals("9223372036854775807", db.add(base + "a", Long.MAX_VALUE));
    db.transact(tx -> tx.add(base + "a", -2));
    assertEquals("9223372036854775805", db.call("getNumber", "key", base + "a").asString());
    assertThrows(Failed.class, () -> db.add(base + "a", 3));
    assertThrows(Failed.class, () -> db.call("deleteRange", "prefix", ""));
    assertEquals("9223372036854775805", db.get(base + "a"));
  }

  void tuples() {
    UUID id = UUID.randomUUID();
    List<String> key =
        List.of(
            "s:" + base,
            "n:-9223372036854775807",
            "x:00ff",
            "b:false",
            "b:true",
            "u:" + id,
            "s:",
            "n:0");
    String row = String.join(",", key) + "=v";
    db.put(key, "v");
    db.put(List.of("s:" + base + "\0"), "another first part");
    db.put(base, "plain");
    assertEquals(
        Optional.of(Value.utf8("v")),
        java.get(Key.tuple(base, -Long.MAX_VALUE, new byte[] {0, -1}, false, true, id, "", 0)));
    assertEquals(List.of(row), db.scan("prefix", List.of("s:" + base)));
    assertEquals(
        List.of(row, "absent", base + "=plain", row),
        texts(db.call("getRows", "keys", List.of(key, base + "none", base, key))));
  }

  void pages() {
    List<String> keys = IntStream.range(1000, 2100).mapToObj(i -> base + i).toList();
    List<String> rows = keys.stream().map(key -> key + "=v").toList();
    var batch = new Batch();
    keys.forEach(key -> batch.put(Key.utf8(key), Value.utf8("v")));
    java.batch(batch);
    assertEquals(1100, db.call("count", "prefix", base).asInt());
    assertEquals(
        rows.reversed().subList(0, 1001), db.scan("prefix", base, "reverse", true, "limit", 1001));
    assertEquals(
        List.of(base + "1005="),
        db.scan("start", base + 1005, "end", base + 1006, "keysOnly", true));
    assertEquals(List.of(), db.scan("prefix", base, "limit", 0));
    assertEquals(
        List.of(base + "1=", base + "2000=", base + "2001="),
        db.scan("prefix", base, "delimiter", "1", "limit", 3));
    List<String> estimate = texts(db.call("estimate", "prefix", base));
    assertEquals(1100 * (base.length() + 21.0), Long.parseLong(estimate.getFirst()), 30_000);
    assertEquals(2, estimate.size());
    Handle scan = db.open("scan", "prefix", base);
    scan.call("take", "limit", 1);
    db.transact(
        tx -> {
          tx.call("deleteRange", "start", base, "end", base + 2098);
          assertEquals(List.of(base + "2098=v"), tx.scan("prefix", base, "limit", 1));
        });
    db.call("deleteRange", "prefix", base);
    assertEquals(rows.subList(1, 1100), texts(scan.call("take", "limit", 2000)));
    assertEquals(List.of(), db.scan("prefix", base));
  }

  void ownWrites() {
    List.of("a", "b", "c", "d").forEach(key -> db.put(base + key, "1"));
    List<String> expected = List.of(base + "a=3", base + "c=new");
    List<Handle> attempts = new ArrayList<>();
    db.transact(
        tx -> {
          attempts.add(tx);
          tx.add(base + "a", 2);
          tx.call("delete", "key", base + "b");
          tx.call("deleteRange", "prefix", base, "start", base + "c");
          tx.put(base + "c", "new");
          assertEquals("3", tx.call("get", "key", base + "a", "forUpdate", true).asString());
          assertEquals("absent", tx.get(base + "d"));
          assertEquals(expected, tx.scan("prefix", base));
          assertEquals(expected.reversed(), tx.scan("prefix", base, "reverse", true));
          assertEquals(2, tx.call("count", "prefix", base).asInt());
          assertEquals("1", db.get(base + "b"));
        });
    assertEquals(expected, db.scan("prefix", base));
    assertFails("CLOSED", () -> attempts.getLast().put(base + "late", ""));
  }

  /// The writes exceed both a request and the gateway's buffer for a transaction.
  void largeTransaction() {
    String value = "v".repeat(800_000);
    db.put(base + "read", "1");
    db.transact(
        tx -> {
          assertEquals("1", tx.get(base + "read"));
          tx.add(base + "read", 1);
          IntStream.range(0, 20).forEach(i -> tx.put(base + "large/" + i, value));
          tx.add(base + "read", 1);
          assertEquals(value, tx.get(base + "large/7"));
          assertEquals(List.of(base + "read=3"), tx.scan("prefix", base, "start", base + "m"));
        });
    assertEquals("3", db.get(base + "read"));
    assertEquals(20, java.scan(KeyRange.prefix(Key.utf8(base + "large/"))).count());
  }

  /// A client sends only the writes within a read's range, so it must order tuples as the gateway
  /// does.
  void ownWritesOfTuples() {
    String uuid = "u:" + UUID.randomUUID();
    List<String> parts =
        List.of("s:", "s:é\0", "n:-7", "n:0", "n:300", "x:00ff", "b:false", "b:true", uuid);
    db.transact(
        tx -> {
          parts.forEach(part -> tx.put(List.of("s:" + base, part), "v"));
          for (int i = 0; i < parts.size(); i++) {
            List<String> key = List.of("s:" + base, parts.get(i));
            assertEquals("v", tx.get(key));
            assertEquals(1, tx.call("count", "prefix", key).asInt());
            assertEquals(i, tx.call("count", "start", List.of("s:" + base), "end", key).asInt());
          }
        });
  }

  void validation() {
    for (boolean panic : List.of(false, true)) {
      Handle tx = db.begin("transact");
      assertTrue(tx.reply().has("attempt"));
      for (String ending : List.of("throw", "return")) {
        tx.scan("prefix", base);
        db.put(base + panic + ending, "a phantom");
        tx.call(ending, "panic", panic);
        assertTrue(tx.reply().has("attempt"), "the function has read stale data");
      }
      tx.put(base, tx.get(base) + " and written");
      tx.call("throw", "panic", panic);
      assertFails("THROWN", tx::result);
      assertEquals("absent", db.get(base));
    }
  }

  void watchesAndExpiry() {
    Handle lease = db.open("lease", "ttl", TTL);
    db.call("put", "key", base + "a", "value", "1", "lease", lease.id);
    Handle watch = db.open("watch", "prefix", base, "snapshot", true);
    lease.call("close");
    db.call("put", "key", base + "b", "value", "", "ttl", 1);
    JsonNode listed = watch.nextChanges();
    assertTrue(listed.path("snapshot").asBoolean());
    assertEquals(List.of(base + "a=1"), texts(listed.path("changes")));
    Handle resumed = db.open("watch", "prefix", base, "after", listed.path("token"));
    for (Handle each : List.of(watch, resumed)) {
      for (String change : List.of("a", "b=", "b")) {
        assertEquals(List.of(base + change), texts(each.nextChanges().path("changes")));
      }
      Handle waiting = each.begin("nextRevision");
      each.call("close");
      assertTrue(waiting.result().path("changes").isEmpty());
      assertTrue(each.call("nextRevision").isNull());
    }
  }

  void electionsAndClosing() {
    Handle observer = db.open("observe", "key", base);
    assertEquals("absent", observer.call("nextLeader").asString());
    Handle first = db.open("campaign", "key", base, "value", "ada", "ttl", TTL);
    String leader = "ada@" + first.call("token").asString();
    assertEquals(leader, observer.call("nextLeader").asString());
    assertEquals(leader, db.call("leader", "key", base).asString());
    assertEquals(Optional.of(Value.utf8("ada")), java.election(Key.utf8(base)).leader());
    for (int wait : List.of(0, 1)) {
      assertEquals(
          "absent",
          db.open("tryLock", "key", base, "ttl", TTL, "wait", wait).call("token").asString());
    }
    first.call("close");
    assertEquals("absent", observer.call("nextLeader").asString());
    Handle second = db.open("tryLock", "key", base, "ttl", TTL);
    assertTrue(second.isHeld(), "a waiter that gives up must leave the queue");
    db.call("close");
    assertFalse(second.isHeld());
    assertEquals(Optional.empty(), java.get(Key.utf8(base)));
    assertFails("CLOSED", () -> db.get(base));
  }
}
