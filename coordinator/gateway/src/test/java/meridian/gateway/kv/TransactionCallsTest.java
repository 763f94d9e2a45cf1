package meridian.gateway.kv;

import static meridian.gateway.kv.JsonClient.column;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.client.Batch;
import meridian.client.Options;
import meridian.client.Tokens;
import meridian.model.ChangeCursor;
import meridian.model.Key;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.txn.WatchToken;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class TransactionCallsTest extends TwoGateways {
  @Test
  void readsWithPendingWritesShowWhatTheCommitLeaves() {
    var random = new Random(1);
    for (int round = 0; round < 20; round++) {
      List<String> writes = Stream.generate(() -> randomWrite(random)).limit(6).toList();
      String pending = ", 'pending': " + writes;
      String scan = "{'prefix': 'p/', 'reverse': " + random.nextBoolean();
      String get = "{'keys': ['p/1', 'p/4', 'p/7']";
      var seen = new JsonArray();
      List<String> values = new ArrayList<>();
      String after = "";
      do {
        JsonObject page =
            api.ok("scan", scan + pending + ", 'limit': 2, 'after': '" + after + "'}");
        assertTrue(column(page, "value").size() <= 2);
        values.addAll(column(page, "value"));
        seen.addAll(page.getJsonArray("seen"));
        after = page.getString("next", "");
        assertTrue(after.isEmpty() || column(page, "value").size() == 2, "a needlessly short page");
      } while (!after.isEmpty());
      assertEquals(
          "" + values.size(),
          api.ok("count", "{'prefix': 'p/'" + pending + "}").getString("count"));
      JsonObject expected = api.ok("get", get + pending + "}");

      other.ok("commit", "{'unchanged': " + seen + ", 'writes': " + writes + "}");
      assertEquals(values, column(api.ok("scan", scan + "}"), "value"));
      JsonObject actual = api.ok("get", get + "}");
      assertEquals(column(expected, "value"), column(actual, "value"));
      assertEquals(expected.getJsonArray("found"), actual.getJsonArray("found"));
    }
  }

  @Test
  void aReadCanOmitItsTokens() {
    for (var read : Map.of("get", "{'keys': ['ready']", "scan", "{'prefix': 'ready'").entrySet()) {
      JsonObject whole = api.ok(read.getKey(), read.getValue() + "}");
      JsonObject bare = api.ok(read.getKey(), read.getValue() + ", 'omitSeen': true}");
      assertEquals(1, whole.getJsonArray("seen").size());
      assertEquals(0, bare.getJsonArray("seen").size());
      assertEquals(whole.getJsonArray("rows"), bare.getJsonArray("rows"));
    }
  }

  @Test
  void listingsAndKeysShowPendingWritesAndAreValidated() {
    var random = new Random(2);
    for (int round = 0; round < 30; round++) {
      List<String> writes =
          Stream.generate(() -> randomWrite(random))
              .limit(random.nextInt(6))
              .map(write -> write.replace("p/", "d/"))
              .map(
                  write ->
                      write.replaceAll(
                          "'key': 'd/([0-5])", "'key': 'd/" + random.nextInt(3) + "/$1"))
              .toList();
      boolean lists = random.nextBoolean();
      String scan = "{'prefix': 'd/', 'reverse': " + random.nextBoolean();
      String kind = (lists ? ", 'delimiter': '/'" : ", 'keysOnly': true") + ", 'limit': 2";
      var seen = new JsonArray();
      List<String> keys = new ArrayList<>();
      String after = "";
      do {
        JsonObject page =
            api.ok("scan", scan + kind + ", 'pending': " + writes + ", 'after': '" + after + "'}");
        keys.addAll(column(page, "key"));
        seen.addAll(page.getJsonArray("seen"));
        after = page.getString("next", "");
      } while (!after.isEmpty());

      other.ok("commit", "{'unchanged': " + seen + ", 'writes': " + writes + "}");
      assertEquals(
          column(api.ok("scan", scan + "}"), "key").stream()
              .map(key -> lists ? key.replaceFirst("(d/./).*", "$1") : key)
              .distinct()
              .toList(),
          keys);
    }
    api.ok("put", "{'key': 'e/a/1', 'value': ''}");
    JsonObject listing = api.ok("scan", "{'prefix': 'e/', 'delimiter': '/'}");
    String validation = "{'unchanged': " + listing.getJsonArray("seen") + "}";
    api.ok("put", "{'key': 'e/a/2', 'value': ''}");
    api.ok("commit", validation);
    api.ok("put", "{'key': 'e/b/1', 'value': ''}");
    api.fails(409, "changed", "commit", validation);
    api.fails(400, "1 to 16 bytes", "scan", "{'delimiter': ''}");
  }

  @Test
  void anEstimateDividesARange() {
    var batch = new Batch();
    IntStream.range(10, 50).forEach(i -> batch.put(Key.utf8("z/" + i), Value.wrap(new byte[80])));
    db.batch(batch);
    JsonObject estimate = api.ok("estimate", "{'prefix': 'z/', 'parts': 2}");
    assertEquals("4000", estimate.getString("bytes"));
    assertEquals("z/30", estimate.getJsonArray("splitPoints").getJsonObject(0).getString("key"));
    api.fails(400, "1 to 500", "estimate", "{'parts': 0}");
  }

  @Test
  void anAdditionToTextFailsTheWholeCommit() {
    api.ok("put", "{'key': 'text', 'value': 'x'}");
    String commit =
        "{'conditions': [{'key': 'none', 'absent': true}], 'put': [{'key': 'none', 'value': '1'}],"
            + " 'add': [{'key': 'text', 'delta': 1}]}";
    assertEquals(
        "PROGRAM_ABORTED",
        new JsonObject(api.post("commit", commit).body())
            .getJsonObject("error")
            .getString("reason"));
    assertEquals(List.of(), column(api.ok("get", "{'keys': ['none']}"), "key"));
  }

  private static String randomWrite(Random random) {
    int key = random.nextInt(8);
    return switch (random.nextInt(6)) {
      case 0 -> "{'delete': {'key': 'p/%d'}}".formatted(key);
      case 1 -> "{'deleteRange': {'start': 'p/%d', 'end': 'p/%d'}}".formatted(key, key + 2);
      case 2, 3 -> "{'add': {'key': 'p/%d', 'delta': %d}}".formatted(key, random.nextInt());
      default -> "{'put': {'key': 'p/%d', 'value': %d}}".formatted(key, random.nextInt());
    };
  }

  @Test
  void aCountCoversAllPagesAndARangeDeletionSparesTables() {
    Key table = Key.utf8("sql\025x");
    var batch = new Batch().put(table, Value.EMPTY).put(Key.utf8("sqlite"), Value.EMPTY);
    IntStream.range(0, 2_100).forEach(i -> batch.put(Key.utf8("s/" + i), Value.number(i)));
    db.withReservedKeys().batch(batch);
    JsonObject count = api.ok("count", "{'prefix': 's/'}");
    assertEquals("2100", count.getString("count"));
    assertEquals(
        "2100",
        api.ok(
                "count",
                "{'prefix': 's/', 'reads': 'snapshot', 'session': '" + db.sessionToken() + "'}")
            .getString("count"));
    assertEquals(
        Set.of("key", "version"),
        api.ok("scan", "{'prefix': 's/', 'keysOnly': true, 'limit': 1}")
            .getJsonArray("rows")
            .getJsonObject(0)
            .fieldNames());
    String validation = "{'unchanged': " + count.getJsonArray("seen");
    api.ok("commit", validation + "}");
    api.ok("put", "{'key': 's/last', 'value': ''}");
    JsonObject conflict =
        api.fails(409, "changed", "commit", validation + ", 'requestId': 'count'}");
    assertEquals(
        "restart aborted", conflict.getString("retry") + " " + conflict.getString("outcome"));

    api.ok("deleterange", "{'prefix': 's', 'requestId': 'range'}");
    assertEquals(List.of(table.toUtf8()), column(api.ok("scan", "{'prefix': 's'}"), "key"));
    api.fails(403, "reserved", "deleterange", "{'prefix': 'sql\\u0015'}");
  }

  @Test
  void anyTupleIsDecodedOnRequest() {
    db.put(Key.tuple(true), Value.EMPTY);
    JsonObject read =
        api.ok("scan", "{'tuplePrefix': [{'boolean': true}], 'binary': true, 'tuples': true}");
    assertEquals(List.of("Jw=="), column(read, "binaryKey"));
    assertEquals(
        JsonArray.of(JsonObject.of("boolean", true)),
        read.getJsonArray("rows").getJsonObject(0).getJsonArray("tupleKey"));
  }

  @Test
  void updatesWithIdsQueueAndHappenOnce() throws Exception {
    var withoutRetries = server.callers(Options.defaults().withAttemptsMax(1));
    String epoch = api.ok("status", "{}").getString("epoch");
    try (var own = new TestPort(withoutRetries);
        var threads = Executors.newFixedThreadPool(4)) {
      Callable<Boolean> update =
          () -> {
            String body =
                "{'writes': [{'add': {'key': '0hot', 'delta': 1}}], 'requestId': '"
                    + UUID.randomUUID()
                    + "'";
            String version = own.client.ok("commit", body + "}").getString("version");
            JsonObject repeat = api.ok("commit", body + ", 'firstEpoch': '" + epoch + "'}");
            assertEquals("-" + version.replace("-", ""), repeat.getString("version"));
            assertEquals(epoch, repeat.getString("epoch"));
            return true;
          };
      for (var done : threads.invokeAll(Collections.nCopies(16, update))) {
        done.get();
      }
    }
    api.fails(
        504,
        epoch,
        "put",
        "{'key': '0hot', 'value': '', 'requestId': 'restored', 'firstEpoch': 'e0-1'}");
    assertEquals(List.of("16"), api.values("0hot"));
  }

  @Test
  void aDeadlockRestartsOneTransaction() throws Exception {
    String get = "{'forUpdate': true, 'keys': ['%s'], 'hold': '%s'}";
    String older = api.ok("get", get.formatted("d/1", "")).getString("hold");
    String younger = api.ok("get", get.formatted("d/2", "")).getString("hold");
    var first =
        CompletableFuture.supplyAsync(
            () -> other.post("get", get.formatted("d/2", older)), Thread::startVirtualThread);
    var second = api.post("get", get.formatted("d/1", younger));
    assertEquals(
        List.of(200, 409),
        Stream.of(first.get().statusCode(), second.statusCode()).sorted().toList());
  }

  @Test
  void aFeedResumesAfterWhatWasConfirmed() {
    String create = "{'feed': 'f', 'prefix': 'f/', 'keep': '1h'}";
    String position = api.ok("createfeed", create).getString("position");
    assertEquals(position, other.ok("createfeed", create).getString("position"));
    for (String value : List.of("1", "2")) {
      other.ok("put", "{'key': 'f/1', 'value': " + value + "}");
    }
    JsonObject first = firstChange();
    WatchToken whole = WatchToken.parse(first.getString("token"));
    var partial =
        new WatchToken(
            whole.cluster(),
            whole.range(),
            ChangeCursor.after(whole.cursor().timestamp(), Key.utf8("f/0")),
            false);
    other.ok("confirmfeed", "{'feed': 'f', 'token': '" + partial.format() + "'}");
    assertEquals(first, firstChange());
    other.ok("confirmfeed", "{'feed': 'f', 'token': '" + whole.format() + "'}");
    assertEquals("2", firstChange().getJsonArray("changes").getJsonObject(0).getString("value"));
    try (var stream = api.watch("{'key': 'f/1', 'heartbeat': '100ms'}")) {
      String narrow =
          stream
              .filter(line -> line.containsKey("heartbeat"))
              .findFirst()
              .orElseThrow()
              .getString("token");
      api.fails(400, "all keys", "confirmfeed", "{'feed': 'f', 'token': '" + narrow + "'}");
    }
    api.ok("dropfeed", "{'feed': 'f'}");
    other.ok("dropfeed", "{'feed': 'f'}");
    api.fails(404, "no feed", "getfeed", "{'feed': 'f'}");
  }

  private JsonObject firstChange() {
    try (var stream = api.watch("{'feed': 'f'}")) {
      return stream
          .filter(line -> !line.getJsonArray("changes").isEmpty())
          .findFirst()
          .orElseThrow();
    }
  }

  @Test
  void aRepeatOfAReleasedRequestReturnsTheVersionOfItsRow() {
    Map.of(
            "commit",
            "{'add': [{'key': '0same', 'delta': 1}], 'requestId': 'same-commit'}",
            "run",
            "{'program': 'add k 1', 'arguments': {'k': '0same'}, 'requestId': 'same-run'}")
        .forEach(
            (call, body) -> {
              String version = api.ok(call, body).getString("version");
              assertEquals(version, other.ok(call, body).getString("version"));
              assertEquals(
                  List.of(version), column(api.ok("get", "{'keys': ['0same']}"), "version"));
            });
  }

  @Test
  void aSessionTokenInTheFutureStillReadsItsWrites() {
    for (long leadMillis : List.of(40_000L, 3_600_000L)) {
      Timestamp future = db.now().plusMillis(leadMillis);
      String session = ", 'session': '" + Tokens.format(future) + "'}";
      String value = String.valueOf(leadMillis);
      JsonObject put = api.ok("put", "{'key': 'jumped', 'value': '" + value + "'" + session);
      assertTrue(future.isAfter(Tokens.parseSession(put.getString("session")).plusMillis(2_000)));
      JsonObject get = other.ok("get", "{'keys': ['jumped'], 'reads': 'session'" + session);
      assertEquals(List.of(value), column(get, "value"));
      JsonObject scan = other.ok("scan", "{'prefix': 'jumped', 'reads': 'stale 5s'" + session);
      assertEquals(List.of(value), column(scan, "value"));
    }
  }

  @Test
  void aCountThatRunsOutOfTimeContinuesInItsSnapshot() {
    var batch = new Batch();
    IntStream.range(0, 10_100).forEach(i -> batch.put(Key.utf8("c/" + i), Value.EMPTY));
    db.batch(batch);
    assertEquals(
        List.of(""), column(api.ok("get", "{'keys': ['c/1'], 'reads': 'snapshot'}"), "value"));
    // The wait for a future snapshot takes over half of this timeout. On a busy machine it may take
    // all.
    Supplier<String> count =
        () -> "{'prefix': 'c/', 'reads': 'at %d', ".formatted(db.now().plusMillis(1_200).packed());
    JsonObject first =
        Stream.generate(() -> api.post("count", count.get() + "'timeout': '2s'}"))
            .filter(response -> response.statusCode() != 503)
            .map(response -> new JsonObject(response.body()))
            .findFirst()
            .orElseThrow();
    assertEquals("10000", first.getString("count"));
    api.ok("deleterange", "{'prefix': 'c/'}");
    assertEquals(
        "100",
        other
            .ok("count", count.get() + "'after': '" + first.getString("next") + "'}")
            .getString("count"));
  }
}
