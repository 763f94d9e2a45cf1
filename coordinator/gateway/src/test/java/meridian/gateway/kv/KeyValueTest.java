package meridian.gateway.kv;

import static meridian.gateway.access.Eventually.eventually;
import static meridian.gateway.kv.JsonClient.column;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.handler.codec.http2.Http2Error;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.client.Batch;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.client.Tokens;
import meridian.gateway.access.MessageBudget;
import meridian.gateway.access.TestServer;
import meridian.gateway.http.PortLimits;
import meridian.model.Key;
import meridian.model.Limits;
import meridian.model.Outcome;
import meridian.model.UserSpace;
import meridian.program.Procedure;
import meridian.runtime.grpc.NodeServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class KeyValueTest {
  private static TestServer server;
  private static TestPort port;
  private static JsonClient api;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    server = new TestServer(folder);
    port = new TestPort(server.callers());
    api = port.client;
    eventually(
        () -> api.post("put", "{'key': 'ready', 'value': '', 'ttl': '1h'}").statusCode() == 200);
  }

  @AfterAll
  static void stop() {
    port.close();
    server.close();
  }

  @Test
  void keysAndValuesKeepTheirBytesInEveryForm() {
    String tuple =
        "[{'text':'job'},{'number':'-9007199254740993'},{'binary':'AP8='},{'boolean':false},{'uuid':'123e4567-e89b-12d3-a456-426614174000'}]";
    api.ok(
        "commit",
        "{'put': [{'key': 'é😀', 'value': ''}, {'binaryKey': '/gA=', 'binaryValue': '/w=='}, {'tupleKey': "
            + tuple
            + ", 'value': 7}]}");
    assertEquals(List.of(""), api.values("é😀", "absent"));
    assertEquals(List.of("/w=="), column(api.ok("get", "{'binaryKeys': ['/gA=']}"), "binaryValue"));
    JsonObject row =
        api.ok("scan", "{'tuplePrefix': [{'text': 'job'}]}").getJsonArray("rows").getJsonObject(0);
    assertEquals(tuple, row.getJsonArray("tupleKey").encode().replace('"', '\''));
    assertEquals(
        List.of("Nw=="),
        column(
            api.ok("get", "{'binary': true, 'tupleKeys': [{'parts': " + tuple + "}]}"),
            "binaryValue"));
    assertEquals(List.of(), column(api.ok("scan", "{'prefix': 'a', 'start': 'x'}"), "key"));
  }

  @Test
  void pagesOfASnapshotIgnoreLaterWrites() {
    String session =
        api.ok(
                "commit",
                "{'put': [{'key': 'p/1', 'value': '1'}, {'key': 'p/2', 'value': '2'}, {'key': 'p/3', 'value': '3'}]}")
            .getString("session");
    String scan = "{'prefix': 'p/', 'limit': 2, 'reverse': true, 'reads': 'session', 'session': '";
    JsonObject first = api.ok("scan", scan + session + "'}");
    assertEquals(List.of("3", "2"), column(first, "value"));
    String later = api.ok("delete", "{'key': 'p/1'}").getString("session");
    JsonObject second =
        api.ok("scan", scan + later + "', 'after': '" + first.getString("next") + "'}");
    assertEquals(List.of("1"), column(second, "value"));
    assertFalse(second.containsKey("next"));
    api.ok("commit", unchanged(first) + "}");
    api.fails(409, "has changed", "commit", unchanged(second) + "}");
    api.fails(
        400,
        "same range and direction",
        "scan",
        "{'prefix': 'p/', 'after': '" + first.getString("next") + "'}");
  }

  @Test
  void allPagesOfAScanShowOneSnapshot() {
    for (int from = 0; from < 1_500; from += 500) {
      String puts =
          IntStream.range(from, from + 500)
              .mapToObj("{'key': 'sum/%04d', 'value': '100'}"::formatted)
              .collect(Collectors.joining(","));
      api.ok("commit", "{'put': [" + puts + "]}");
    }
    JsonObject first = api.ok("scan", "{'prefix': 'sum/'}");
    api.ok(
        "commit",
        "{'put': [{'key': 'sum/0000', 'value': '50'}, {'key': 'sum/1499', 'value': '150'}]}");
    JsonObject second =
        api.ok("scan", "{'prefix': 'sum/', 'after': '" + first.getString("next") + "'}");
    assertEquals(
        150_000,
        Stream.of(first, second)
            .flatMap(page -> column(page, "value").stream())
            .mapToInt(Integer::parseInt)
            .sum());

    JsonObject head = api.ok("scan", "{'prefix': 'sum/', 'limit': 1}");
    assertEquals(List.of("50"), column(head, "value"));
    assertTrue(head.containsKey("next"));
    JsonObject only = api.ok("scan", "{'prefix': 'sum/', 'limit': 1, 'limitIsTotal': true}");
    assertEquals(List.of("50"), column(only, "value"));
    assertFalse(only.containsKey("next"));
    api.ok("deleterange", "{'prefix': 'sum/'}");
  }

  private static String unchanged(JsonObject read) {
    return "{'unchanged': " + read.getJsonArray("seen").encode();
  }

  @Test
  void largeResultsArePagedOrRefused() {
    for (int i = 0; i < 4; i++) {
      api.ok("put", "{'key': 'large/" + i + "', 'value': '" + "x".repeat(1 << 20) + "'}");
    }
    JsonObject first = api.ok("scan", "{'prefix': 'large/'}");
    assertEquals(List.of("large/0", "large/1", "large/2"), column(first, "key"));
    assertEquals(
        List.of("large/3"),
        column(
            api.ok("scan", "{'prefix': 'large/', 'after': '" + first.getString("next") + "'}"),
            "key"));
    api.fails(413, "fewer keys", "get", "{'keys': [" + "'large/0',".repeat(16) + "'a']}");
    api.fails(
        413,
        "limit",
        "put",
        "{'key': 'k', 'value': '" + "x".repeat(Limits.VALUE_BYTES_MAX + 1) + "'}");
    String largest = "x".repeat(Limits.VALUE_BYTES_MAX);
    api.ok("put", "{'key': 'largest', 'value': '" + largest + "'}");
    assertEquals(List.of(largest), column(api.ok("scan", "{'prefix': 'largest'}"), "value"));
  }

  @Test
  void rowsCountAgainstTheBudgetUntilTheyAreSent() throws Exception {
    String value = "é😀".repeat(12_000); // more than one chunk
    try (var small =
            new TestPort(server.callers(), new MessageBudget(100_000), PortLimits.DEFAULT);
        var watch = small.client.watch("{'prefix': 'held/'}")) {
      var changes = watch.filter(line -> !line.getJsonArray("changes").isEmpty()).iterator();
      for (int i = 0; i < 3; i++) {
        api.ok("put", "{'key': 'held/" + i + "', 'value': '" + value + "'}");
        assertEquals(
            value, changes.next().getJsonArray("changes").getJsonObject(0).getString("value"));
      }
      small.client.fails(413, "enlarge the heap", "scan", "{'prefix': 'held/'}");
      small.client.fails(
          413,
          "enlarge the heap",
          "commit",
          unchanged(api.ok("scan", "{'prefix': 'held/'}")) + "}");
      String commit =
          "{'requestId': 'held', 'unchanged': "
              + api.ok("scan", "{'prefix': 'held/'}").getJsonArray("seen")
              + "}";
      small.client.fails(413, "enlarge the heap", "commit", commit);
      api.ok("commit", commit); // the refusal has left no receipt
      try (var snapshot = small.client.watch("{'prefix': 'held/', 'snapshot': true}")) {
        assertEquals(
            "LIMIT_EXCEEDED",
            snapshot.skip(1).findFirst().orElseThrow().getJsonObject("error").getString("reason"));
      }
    }
  }

  @Test
  void aCommitChecksPhantomsAndConditions() {
    JsonObject empty = api.ok("scan", "{'prefix': 'c/'}");
    JsonObject absent = api.ok("get", "{'keys': ['c/1']}");
    String version = api.ok("put", "{'key': 'c/1', 'value': 'v'}").getString("version");
    String count = ", 'add': [{'key': 'commits', 'delta': 1}]}";
    api.fails(409, "has changed", "commit", unchanged(empty) + count);
    api.fails(409, "has changed", "commit", unchanged(absent) + count);
    for (String wrong : List.of("'value': ''", "'version': 1", "'absent': true")) {
      api.fails(409, "c/1", "commit", "{'conditions': [{'key': 'c/1', " + wrong + "}]" + count);
    }
    for (String right : List.of("'value': 'v'", "'version': " + version, "'absent': false")) {
      api.ok("commit", "{'conditions': [{'key': 'c/1', " + right + "}]" + count);
    }
    assertEquals(List.of("3"), api.values("commits"));
  }

  private static void concurrently(int times, Runnable action) throws Exception {
    try (var threads = Executors.newFixedThreadPool(4)) {
      for (var done : threads.invokeAll(Collections.nCopies(times, Executors.callable(action)))) {
        done.get();
      }
    }
  }

  @Test
  void concurrentTransfersLoseNoUpdate() throws Exception {
    api.ok("put", "{'key': '0from', 'value': '20'}");
    concurrently(
        20,
        () -> {
          int status;
          do {
            JsonObject read = api.ok("get", "{'keys': ['0from']}");
            int left = Integer.parseInt(column(read, "value").getFirst()) - 1;
            status =
                api.post(
                        "commit",
                        unchanged(read)
                            + ", 'put': [{'key': '0from', 'value': "
                            + left
                            + "}], 'add': [{'key': 'to', 'delta': 1}]}")
                    .statusCode();
          } while (status == 409);
        });
    assertEquals(List.of("0", "20"), api.values("0from", "to"));
  }

  /// Q17: a program's version must not cover later writes of its batch, or a conditional write
  /// would overwrite them. The keys are in two shards, so concurrent programs commit in batches.
  @Test
  void aVersionNeverHidesALaterWriteOfItsBatch() throws Exception {
    String run =
        "{'program': 'add a 1; add z 1; return a = get a', 'arguments': {'a': '0v', 'z': 'év'}}";
    Map<String, Long> versions = new ConcurrentHashMap<>();
    do {
      versions.clear();
      concurrently(
          8,
          () -> {
            JsonObject response = api.ok("run", run);
            versions.put(
                response.getJsonObject("values").getString("a"),
                Long.valueOf(response.getString("version")));
          });
    } while (Collections.frequency(
            versions.values().stream().map(Math::abs).toList(), Collections.max(versions.values()))
        == 1);
    String latest = api.values("0v").getFirst();
    versions.forEach(
        (value, version) -> {
          String condition = "{'conditions': [{'key': '0v', 'version': " + version + "}]}";
          assertEquals(
              value.equals(latest) ? 200 : 409, api.post("commit", condition).statusCode());
          String read = "{'keys': ['0v'], 'reads': 'at " + version + "'}";
          if (version > 0) {
            assertEquals(List.of(value), column(api.ok("get", read), "value"));
          } else {
            api.fails(410, "read at " + -version, "get", read);
          }
        });
    try (var stream =
        api.watch("{'key': '0v', 'afterVersion': " + Collections.min(versions.values()) + "}")) {
      JsonObject first = stream.filter(KeyValueTest::isNews).findFirst().orElseThrow();
      assertEquals(latest, first.getJsonArray("changes").getJsonObject(0).getString("value"));
    }
  }

  @Test
  void theOutcomeOfAnOrdinaryCommitHasItsVersion() {
    try (Database db = Meridian.connect(server.uri())) {
      var result = db.execute(new Batch().delete(Key.utf8("0o")).delete(Key.utf8("éo")));
      String token =
          Tokens.format(new Outcome.Token(result.txn(), result.shards(), Key.utf8("0o")));
      assertEquals(
          String.valueOf(result.version().orElseThrow().packed()),
          api.ok("outcome", "{'outcomeToken': '" + token + "'}").getString("version"));
    }
  }

  @Test
  void aRequestWithAnIdHappensOnceAcrossGateways() throws Exception {
    String add = "{'key': 'once', 'delta': 5, 'requestId': 'r1'";
    Set<String> versions = ConcurrentHashMap.newKeySet();
    try (var other = new TestPort(server.callers())) {
      concurrently(8, () -> versions.add(other.client.ok("add", add + "}").getString("version")));
    }
    JsonObject repeat = api.ok("add", add + ", 'timeout': '30s'}");
    assertTrue(repeat.getBoolean("replayed"));
    assertEquals(Set.of(repeat.getString("version")), versions);
    api.fails(400, "different request", "add", "{'key': 'once', 'delta': 6, 'requestId': 'r1'}");
    assertEquals(List.of("5"), api.values("once"));
  }

  @Test
  void additionsWithIdsDoNotConflict() throws Exception {
    var withoutRetries = server.callers(Options.defaults().withAttemptsMax(1));
    Map<String, JsonObject> responses = new ConcurrentHashMap<>();
    var ids = new AtomicInteger();
    try (var own = new TestPort(withoutRetries)) {
      concurrently(
          16,
          () -> {
            String add =
                "{'key': '0hot', 'delta': 1, 'requestId': 'hot" + ids.incrementAndGet() + "'}";
            responses.put(add, own.client.ok("add", add));
          });
    }
    responses.forEach(
        (add, first) -> {
          JsonObject repeat = api.ok("add", add);
          assertEquals(first.getString("value"), repeat.getString("value"));
          assertEquals(first.getString("version"), repeat.getString("version"));
        });
    assertEquals(List.of("16"), api.values("0hot"));
  }

  @Test
  void aReceiptKeepsAnySumOrFailure() {
    for (long sum :
        List.of(
            0L,
            127L,
            128L,
            -1L,
            12345678901234567L,
            -(1L << 56),
            (1L << 56) - 1,
            1L << 56,
            Long.MIN_VALUE,
            Long.MAX_VALUE)) {
      String add = "{'key': 'sum%1$s', 'delta': '%1$s', 'requestId': 'sum%1$s'}".formatted(sum);
      assertFalse(api.ok("add", add).getBoolean("replayed"));
      assertEquals(String.valueOf(sum), api.ok("add", add).getString("value"));
    }
    String key = "{'key': 'sum" + Long.MAX_VALUE + "'";
    String overflow = key + ", 'delta': 1, 'requestId': 'overflow'}";
    api.fails(412, "64 bits", "add", overflow);
    api.ok("delete", key + "}");
    api.fails(412, "64 bits", "add", overflow);
  }

  @Test
  void aRequestThatWasReportedAsFailedNeverSucceedsLater() {
    api.ok("put", "{'key': 'word', 'value': 'x'}");
    String commit =
        "{'put': [{'key': 'partial', 'value': ''}], 'add': [{'key': 'word', 'delta': 1}], 'requestId': 'r2'}";
    api.fails(412, "not a number", "commit", commit);
    api.ok("delete", "{'key': 'word'}");
    api.fails(412, "not a number", "commit", commit);
    assertEquals(List.of(), api.values("partial", "word"));
  }

  @Test
  void keysAndReceiptsHaveDeadlinesThatAnAdditionKeeps() {
    api.ok("put", "{'key': 'quota', 'value': '1', 'ttl': '7d'}");
    api.ok("add", "{'key': 'quota', 'delta': 1, 'requestId': 'r3'}");
    try (Database db = Meridian.connect(server.uri())) {
      for (Key key : List.of(Key.utf8("quota"), UserSpace.RECEIPTS.key("", "r3"))) {
        assertTrue(db.lifetime(key).orElseThrow().deadline().isPresent(), key::toString);
      }
    }
  }

  @Test
  void aRepeatedCallOutlivesItsProcedure() {
    try (Database db = Meridian.connect(server.uri())) {
      db.procedures()
          .create(
              Procedure.parse("visit(page text, n number) { add page n; return sum = get page }"));
      api.fails(400, "arguments", "call", "{'procedure': 'visit'}");
      api.fails(404, "no procedure", "call", "{'procedure': 'other'}");
      api.ok("call", "{'procedure': 'visit', 'arguments': {'page': 'home', 'n': 2}}");
      api.ok(
          "call",
          "{'procedure': 'visit', 'arguments': {'page': 'home', 'n': 2}, 'requestId': 'r4'}");
      db.procedures().remove("visit");
    }
    assertEquals(
        JsonObject.of("sum", "4"),
        api.ok(
                "call",
                "{'procedure': 'visit', 'arguments': {'n': 2, 'page': 'home'}, 'requestId': 'r4'}")
            .getJsonObject("values"));
  }

  @Test
  void noCallWritesReservedKeys() {
    api.ok("put", "{'key': 'pointer', 'value': 'sql\\u0015x'}");
    api.fails(403, "leases", "delete", "{'binaryKey': '/2xlYXNlL3N0YXRlL3g='}");
    api.fails(403, "reserved", "delete", "{'key': 'sql\\u0015x'}");
    api.fails(403, "reserved", "add", "{'key': 'sql\\u0015x', 'delta': 1}");
    api.fails(
        403,
        "reserved",
        "run",
        "{'program': 'put k 1', 'arguments': {'k': 'sql\\u0015x'}, 'requestId': 'r5'}");
    api.fails(
        403, "reserved", "run", "{'program': 'put (get k) 1', 'arguments': {'k': 'pointer'}}");
    assertEquals(List.of(), api.values("sql\025x"));
  }

  @Test
  void wordsThatBeginWithSqlAreOrdinaryKeys() {
    for (String key : List.of("sql", "sql/x", "sqlite/path", "sqlserver")) {
      api.ok("put", "{'key': '" + key + "', 'value': 'v'}");
      assertEquals(List.of("v"), api.values(key));
    }
  }

  @Test
  void aWatchPassesProxiesAndTracedPages() {
    var response =
        api.with("origin", TestPort.ORIGIN)
            .send("/v1/watch", new byte[] {'{', '}'}, HttpResponse.BodyHandlers.ofLines());
    response.body().close();
    assertEquals(List.of("no"), response.headers().allValues("x-accel-buffering"));
    assertTrue(
        response
            .headers()
            .firstValue("access-control-allow-headers")
            .orElseThrow()
            .contains("traceparent"));
  }

  @Test
  @Tag("slow")
  void cancelledHealthWatchesDoNotStopTheOthers() throws Exception {
    Vertx vertx = NodeServer.vertx(1);
    try (var own = new TestPort(server.callers())) {
      var client =
          vertx.createHttpClient(
              new HttpClientOptions()
                  .setProtocolVersion(HttpVersion.HTTP_2)
                  .setHttp2ClearTextUpgrade(false));
      var lasting = new ArrayList<Semaphore>();
      for (int i = 0; i < 40; i++) {
        var reports = new Semaphore(0);
        HttpClientResponse watch =
            client
                .request(
                    HttpMethod.POST, own.server.port(), "127.0.0.1", "/grpc.health.v1.Health/Watch")
                .compose(
                    request ->
                        request.putHeader("content-type", "application/grpc").send("\0".repeat(5)))
                .map(response -> response.exceptionHandler(_ -> {}).handler(_ -> reports.release()))
                .await();
        if (i % 2 == 0) {
          watch
              .request()
              .reset((i % 4 == 0 ? Http2Error.CANCEL : Http2Error.NO_ERROR).code())
              .await();
        } else {
          lasting.add(reports);
        }
      }
      for (Semaphore reports : lasting) {
        assertTrue(reports.tryAcquire(3, 20, TimeUnit.SECONDS));
      }
      client.close().await();
    } finally {
      vertx.close().await();
    }
  }

  @Test
  @Tag("slow")
  void oneConnectionCarriesAllWatchesAndSurvivesTheirResets() throws Exception {
    Vertx vertx = NodeServer.vertx(1);
    var limits = new PortLimits(9, 9, 1_024, Duration.ofMinutes(1));
    try (var own = new TestPort(server.callers(), MessageBudget.ofHeap(), limits)) {
      var client =
          vertx.createHttpClient(
              new HttpClientOptions()
                  .setProtocolVersion(HttpVersion.HTTP_2)
                  .setHttp2ClearTextUpgrade(false));
      BiFunction<String, String, HttpClientResponse> post =
          (call, body) ->
              client
                  .request(HttpMethod.POST, own.server.port(), "127.0.0.1", "/v1/" + call)
                  // Chained on the event loop, since a response that has ended refuses handlers.
                  .compose(
                      request ->
                          request.send(body).map(response -> response.exceptionHandler(_ -> {})))
                  .await();
      String watch = JsonObject.of("key", "idle").encode();
      var watches =
          Stream.generate(() -> post.apply("watch", watch)).limit(limits.waiting()).toList();
      assertEquals(watches.size(), watches.stream().filter(one -> one.statusCode() == 200).count());
      assertEquals(503, post.apply("watch", watch).statusCode());
      assertEquals(200, post.apply("get", "{}").statusCode());
      watches.forEach(one -> one.request().reset(Http2Error.CANCEL.code()).await());
      assertEquals(
          watches.getFirst().request().connection(),
          post.apply("get", "{}").request().connection());
    } finally {
      vertx.close().await();
    }
  }

  @Test
  void aWatchResumesAtAnotherGateway() throws Exception {
    String token;
    String oldVersion;
    try (var other = new TestPort(server.callers());
        var stream = other.client.watch("{'prefix': 'w/', 'oldValues': true}")) {
      Iterator<JsonObject> lines = stream.filter(KeyValueTest::isNews).iterator();
      oldVersion = api.ok("put", "{'key': 'w/1', 'value': 'one'}").getString("version");
      token = lines.next().getString("token");
      other.server.drain(Duration.ofSeconds(30));
      assertEquals("UNAVAILABLE", lines.next().getJsonObject("error").getString("reason"));
    }
    String version = api.ok("delete", "{'key': 'w/1'}").getString("version");
    try (var stream = api.watch("{'prefix': 'w/', 'oldValues': true, 'after': '" + token + "'}")) {
      assertEquals(
          JsonArray.of(
              JsonObject.of("key", "w/1", "version", version, "deleted", true, "oldValue", "one")
                  .put("oldVersion", oldVersion)),
          stream.filter(KeyValueTest::isNews).findFirst().orElseThrow().getJsonArray("changes"));
    }
  }

  private static boolean isNews(JsonObject line) {
    return line.containsKey("error") || !line.getJsonArray("changes").isEmpty();
  }

  @Test
  void anAbandonedWatchFreesItsSlot() throws Exception {
    try (var small =
        new TestPort(
            server.callers(),
            MessageBudget.ofHeap(),
            new PortLimits(9, 1, 1, Duration.ofMinutes(1)))) {
      try (var _ = small.client.watch("{'key': 'idle'}")) {
        small.client.fails(503, "limit", "watch", "{'after': 'x'}");
        assertEquals(List.of(), small.client.values("idle"));
      }
      eventually(() -> small.client.post("watch", "{'after': 'x'}").statusCode() == 400);
    }
  }

  @Test
  void badInputIsNamedAndChangesNothing() {
"""
put | {'key': 'bad'} | value is missing
put | {'value': ''} | key is missing
put | {'key': '', 'value': ''} | empty
put | {'key': 'bad', 'valu': ''} | valu: expected one of the fields
put | {'key': 'bad', 'value': 'a', 'value': 'b'} | Duplicate
put | {'key': 'bad', 'value': 'a', 'binaryValue': ''} | two forms
put | {'key': 'bad', 'value': {}} | expected a string
put | {'key': 'bad', 'value': '\\ud800'} | surrogates
put | {'key': 'bad', 'binaryValue': '!'} | base64
put | {'key': 'bad', 'value': '', 'ttl': 30} | such as 30s
put | {'key': 'bad', 'value': '', 'requestId': ''} | requestId
put | {'key': 'bad', 'value': '', 'timeout': '2m'} | timeout
put | {'key': 'bad', 'value': '', 'session': 's-1'} | INVALID_ARGUMENT
put | {'key': 'bad', 'value': ''} {} | continues
put | {'key': 'bad', 'value': '' | before its object is closed
put?ttl=1s | {'key': 'bad', 'value': ''} | query
add | {'key': 'bad', 'delta': 1.5} | integer
add | {'key': 'bad', 'delta': 9223372036854775808} | 64 bits
commit | {'unchanged': null} | null
commit | {'unchanged': ['x']} | token
commit | {'conditions': [{'key': 'bad'}]} | condition is empty
commit | {'conditions': [{'key': 'bad', 'value': '', 'absent': true}]} | conditions/0/absent
commit | {'put': [{'key': 'bad', 'value': ''}], 'delete': [{'key': 'bad'}]} | only once
get | {'keys': 'bad'} | array
get | {'keys': ['']} | empty
get | {'keys': ['bad'], 'reads': 'fast'} | max-staleness
scan | {'start': 'b', 'end': 'a'} | ends before
scan | {'limit': 0} | limit
run | {'program': 'put'} | program
outcome | {'outcomeToken': 'x'} | token
watch | {'after': 'x'} | token
watch | {'heartbeat': '1ms'} | 100ms
watch | {'feed': 'f', 'key': 'k'} | own keys
put | {'key': 'bad', 'value': '', 'lease': ''} | lease id
put | {'key': 'bad', 'value': '', 'lease': '', 'ttl': '1s'} | only one
put | {'key': 'bad', 'value': '', 'firstEpoch': 'e0-0'} | needs a requestId
put | {'key': 'bad', 'value': '', 'firstEpoch': '', 'requestId': 'e'} | firstEpoch
commit | {'writes': [{}]} | write is empty
commit | {'writes': [{}], 'delete': [{'key': 'bad'}]} | move all
commit | {'locks': [{'key': 'bad'}]} | fencing token
deleterange | {'prefix': ''} | all keys
get | {'keys': ['bad'], 'forUpdate': true, 'reads': 'nearest'} | omit reads
release | {} | hold
grant | {} | ttl
lock | {'key': 'bad', 'lease': '0000000000000000'} | claim
lock | {'key': 'bad', 'wait': '2m'} | wait
getfeed | {} | name
"""
        .lines()
        .map(line -> line.split(" \\| ", -1))
        .forEach(row -> api.fails(400, row[2], row[0], row[1]));
    api.fails(400, "program", "run", "{'program': 'put k " + "(".repeat(100_000) + "'}");
    api.fails(404, "/v1/put", "set", "{}");
    assertEquals(List.of(), api.values("bad"));
  }
}
