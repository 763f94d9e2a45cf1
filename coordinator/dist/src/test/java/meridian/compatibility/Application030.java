package meridian.compatibility;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static meridian.compatibility.Checks.check;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.client.Batch;
import meridian.client.ClientListener;
import meridian.client.Database;
import meridian.client.From;
import meridian.client.Lease;
import meridian.client.Lock;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.client.PermanentException;
import meridian.client.ReadOptions;
import meridian.client.Watch;
import meridian.model.Change;
import meridian.model.ChangeFeed;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Lifetime;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.program.Procedure;

/// An application of release 0.3.0. The `load-*` steps wrote its stores, and those of later
/// releases.
///
/// `verify` reads the cluster's data, and `use` calls the API that this release added. `history`
/// reads data that expires, so the servers' clocks must be set back. `jdbc`, `postgres` and `http`
/// need the server with the tables of `schema.sql`, and `federation` needs the federation.
///
/// The user ada may write `cart/` through a role, or read the tables `j_city` and `p_city`.
final class Application030 {
  static final String ROOT = "root:released-root-password";
  static final String ADA = "ada:released-ada-password";
  private static final Options OPTIONS =
      Options.defaults()
          .withTimeout(Duration.ofSeconds(60))
          .withConnectTimeout(Duration.ofSeconds(60));
  static final int POSTGRES = 17111;
  private static final int HTTP = 17112;
  private static final int ITEMS = 900;
  private static final int VERSIONS = 24;
  static final Timestamp FAR =
      Timestamp.ofMillis(Instant.parse("2500-01-01T00:00:00Z").toEpochMilli());
  private static final String RECEIPT = "{'key': 'once', 'delta': 5, 'requestId': 'released'}";
  static final Properties facts = new Properties();
  private static String servers;
  static final Path DIRECTORY = Path.of(System.getProperty("release.directory"));
  static final Path ANSWERS = DIRECTORY.resolve("answers.txt");
  private static final Path FACTS = DIRECTORY.resolve("facts.properties");

  private Application030() {}

  public static void main(String[] args) throws Exception {
    runSteps(args, Application030::run);
  }

  /// Runs the steps of this application, or of a later one that extends it.
  static void runSteps(String[] args, Checks.Application application) throws Exception {
    servers = args[0];
    try (var in = Files.newBufferedReader(FACTS)) {
      facts.load(in);
    }
    Checks.runSteps(args, application);
  }

  static void saveFacts() throws IOException {
    try (var out = Files.newBufferedWriter(FACTS)) {
      facts.store(out, null);
    }
  }

  static void run(String step) throws Exception {
    try (Database db = connect(step.contains("federation") ? "" : ROOT)) {
      switch (step) {
        case "load-first" -> loadFirst(db);
        case "load-second" -> load(db, 1);
        case "load-third" -> load(db, 2);
        case "load-last" -> loadLast(db);
        case "load-requests" -> loadRequests(db);
        case "verify" -> verify(db);
        case "history" -> history(db);
        case "use" -> use(db);
        case "jdbc" -> throughJdbc();
        case "postgres" -> throughPostgres();
        case "http" -> throughHttp();
        case "load-federation-first" -> loadFederation(db, 0);
        case "load-federation-second" -> loadFederation(db, 1);
        case "federation" -> federation(db);
        default -> throw new IllegalArgumentException(step);
      }
      if (step.matches("load-(first|last)")) {
        saveFacts();
      }
      if (step.equals("load-last")) {
        Runtime.getRuntime().halt(0); // closing would revoke the lease
      }
    }
  }

  private static Key item(int i) {
    return i % 3 == 0
        ? Key.tuple("item", i, i % 2 == 0, new UUID(i, -i), new byte[] {0, (byte) i})
        : key("item/" + (i % 50 == 1 ? "long".repeat(i) : "") + i);
  }

  private static Value content(int i) {
    return i % 100 == 7 ? Value.EMPTY : Value.utf8(("value " + i).repeat(i % 100 == 8 ? 5_000 : 1));
  }

  private static Value version(int i) {
    return Value.utf8(("version " + i).repeat(i == 20 ? 400 : 12));
  }

  private static void procedures(Database db) {
    if (!db.procedures().list().isEmpty()) {
      return;
    }
    db.procedures()
        .create(
            Procedure.parse(
                "submit(body text) { add \"next\" 1; put (\"job\", get \"next\") body }"));
    db.procedures().create(Procedure.parse("limited(who text) { add who 1 }"));
    db.procedures()
        .create(
            Procedure.parse(
                "limited(who text) { add who 2; if get who = 2 { expire who in 1h }; return calls = get who }"));
  }

  /// Writes what the requests of the step `http` expect.
  private static void loadRequests(Database db) throws Exception {
    procedures(db);
    db.call("submit", Map.of("body", Value.utf8("job 0")));
    post("add", RECEIPT, 200, "'value':'5'");
  }

  private static void loadFirst(Database db) throws Exception {
    procedures(db);
    facts.setProperty(
        "feed",
        "" + db.feeds().create("kept", prefix("watched/"), Duration.ofDays(7)).position().packed());
    try (Watch watch = db.watch(prefix("watched/"), From.now())) {
      facts.setProperty("watch", watch.token());
    }
    try (var sql = jdbc(ROOT)) {
      sql.run(
          "create table city(id serial primary key, name text unique); insert into city(name) values ('Ghent'), ('台北')");
    }
    load(db, 0);
  }

  /// The three parts end up in the full backup, the incremental backup and the continuous backup's
  /// log.
  private static void load(Database db, int part) {
    Batch batch = new Batch();
    for (int i = part * ITEMS / 3; i < (part + 1) * ITEMS / 3; i++) {
      batch.put(item(i), content(i));
    }
    for (int i = 0; i < 20; i++) {
      batch.put(key("range/" + part + "/" + (char) ('a' + i)), Value.number(i));
    }
    db.batch(batch.putUntil(key("lasting/" + part), Value.number(part), FAR));
    if (part > 0) {
      db.transact(
          tx -> {
            tx.deleteRange(prefix("range/" + (part - 1)));
            tx.put(key("range/" + (part - 1) + "/c"), Value.utf8("after"));
          });
    }
    for (int i = part * VERSIONS / 3; i < (part + 1) * VERSIONS / 3; i++) {
      db.batch(
          new Batch().put(key("watched/key"), version(i)).put(key("cart/" + i), Value.number(i)));
    }
    db.call("submit", Map.of("body", Value.utf8("job " + part)));
  }

  /// The servers are killed right after this, so it is only in their logs.
  private static void loadLast(Database db) throws Exception {
    db.put(key("brief"), Value.EMPTY, Duration.ofHours(1));
    Lease lease = db.leases().grant(Duration.ofHours(1));
    db.put(key("leased"), Value.EMPTY, lease);
    facts.setProperty("lock", "" + db.lock(key("locked"), lease).token());
    db.batch(
        new Batch()
            .put(key("watched/x"), Value.EMPTY)
            .put(key("watched/y"), Value.EMPTY)
            .putUntil(key("last"), Value.EMPTY, FAR));
    db.deleteRange(KeyRange.of(key("watched/x"), key("watched/z")));
    for (int i = 0; i < 10; i++) {
      db.put(key("cart/last" + i), Value.number(i));
    }
    facts.setProperty("session", db.sessionToken());
  }

  static void verify(Database db) throws Exception {
    Map<Key, Value> found = rows(db, prefix("item/"));
    found.putAll(rows(db, KeyRange.tuple("item")));
    check(found.size() == ITEMS, "rows: " + found.size() + " of " + ITEMS);
    for (int i = 0; i < ITEMS; i++) {
      check(content(i).equals(found.get(item(i))), "value of " + item(i));
    }
    found = rows(db, prefix("range/"));
    check(
        found.size() == 22 && Value.utf8("after").equals(found.get(key("range/1/c"))),
        "range deletions leave 22 keys, not " + found.size());
    found = rows(db, prefix("cart/"));
    for (int i = 0; i < VERSIONS; i++) {
      check(Value.number(i).equals(found.get(key("cart/" + i))), "leaderless key " + i);
    }
    check(
        rows(db, prefix("watched/")).equals(Map.of(key("watched/key"), version(VERSIONS - 1))),
        "the newest version");
    for (int part = 0; part < 3; part++) {
      check(
          db.lifetime(key("lasting/" + part)).equals(Optional.of(new Lifetime.Deadline(FAR))),
          "deadline " + part);
      check(
          db.get(Key.tuple("job", part + 1)).equals(Optional.of(Value.utf8("job " + part))),
          "computed tuple " + part);
    }
    check(db.procedures().list().size() == 3, "three versions of procedures");
    try (var sql = jdbc(ROOT)) {
      check(
          sql.run("select id from city where name = '台北'").getLast().equals(List.of("2")),
          "a table");
      SqlAnswers.checkTables(sql);
    }
    try (Database ada = connect(ADA)) {
      check(ada.get(key("cart/1")).isPresent(), "ada's role");
      refused(() -> ada.get(item(2)), ErrorReason.PERMISSION_DENIED);
    }
  }

  private static void history(Database db) throws Exception {
    check(rows(db, prefix("cart/last")).size() == 10, "the last leaderless commits");
    check(
        db.lifetime(key("last")).equals(Optional.of(new Lifetime.Deadline(FAR))),
        "the last deadline");
    ChangeFeed feed = db.feeds().find("kept").orElseThrow();
    check(
        facts.getProperty("feed").equals("" + feed.position().packed())
            && feed.keys().equals(prefix("watched/")),
        "the feed: " + feed);
    for (From from : List.of(From.after(feed.position()), From.after(facts.getProperty("watch")))) {
      try (Watch watch = db.watch(feed.keys(), from.withOldValues())) {
        List<Change> changes = changes(watch, VERSIONS + 4);
        for (int i = 0; i < VERSIONS; i++) {
          check(
              changes.get(i).value().equals(Optional.of(version(i)))
                  && changes
                      .get(i)
                      .oldValue()
                      .equals(Optional.ofNullable(i == 0 ? null : version(i - 1))),
              "change " + i);
        }
        check(
            changes.getLast().isDeletion() && changes.getLast().key().equals(key("watched/y")),
            "a range deletion in the feed");
        check(
            db.get(key("watched/key"), ReadOptions.at(changes.get(7).timestamp()))
                .equals(Optional.of(version(7))),
            "an old version");
      }
    }
    check(db.lifetime(key("brief")).orElse(null) instanceof Lifetime.Deadline, "a time to live");
    db.transact(
        tx -> {
          tx.requireLock(key("locked"), Long.parseLong(facts.getProperty("lock")));
        });
    db.leases().revoke(((Lifetime.Leased) db.lifetime(key("leased")).orElseThrow()).lease());
    check(
        db.getAll(List.of(key("leased"), key("locked"))).isEmpty(),
        "revoking a stored lease deletes its keys");
    db.resume(facts.getProperty("session"));
    try (Database ada = connect("ada:" + facts.getProperty("token"))) {
      check(ada.get(key("cart/1")).isPresent(), "a login with a token");
    }
  }

  private static void use(Database db) throws Exception {
    Key a = key("released/a");
    Key b = key("released/b");
    var reports = new CopyOnWriteArrayList<ClientListener.Report>();
    db.addListener(kind -> reports::add);
    ChangeFeed feed = db.feeds().create("released", prefix("released/"), Duration.ofHours(1));
    db.put(a, Value.number(1));
    check(reports.getLast().status() == ClientListener.Status.COMMITTED, "a listener");
    try (Watch watch = db.watch(feed.keys(), From.snapshot())) {
      db.put(b, Value.number(2), Duration.ofMillis(50));
      List<Change> changes = changes(watch, 3);
      check(
          changes.get(0).key().equals(a) && changes.get(2).isDeletion(),
          "a snapshot, a put and its expiry");
      db.feeds().confirm(feed, changes.get(2).timestamp());
    }
    db.feeds().drop(feed);
    check(
        db.call("limited", Map.of("who", Value.utf8("released/b"))).value().number("calls") == 2,
        "a stored procedure");
    check(db.lifetime(b).orElseThrow().deadline().isPresent(), "its expire step");
    try (Lease lease = db.leases().grant(Duration.ofMinutes(5));
        Lock lock = db.election(key("released/leader")).campaign(Value.utf8("me"), lease)) {
      check(
          db.tryLock(lock.key(), lease).isEmpty()
              && db.election(lock.key()).leader().equals(Optional.of(Value.utf8("me"))),
          "an election");
      db.transact(
          tx -> {
            tx.require(lock);
            tx.put(a, Value.EMPTY, lease);
          });
    }
    check(db.get(a).isEmpty(), "a key ends with its lease");
    db.deleteRange(prefix("released/"));
    check(db.scan(prefix("released/")).take(1).list().isEmpty(), "a range deletion");
    db.put(key("cart/new"), Value.EMPTY);
    try (var sql = jdbc(ROOT)) {
      check(
          Integer.parseInt(
                  sql.run("insert into city(name) values (null) returning id").getLast().getFirst())
              > 2,
          "the identity sequence continues");
    }
  }

  private static void throughJdbc() throws Exception {
    try (var sql = jdbc(ROOT)) {
      SqlAnswers.convert(sql);
      SqlAnswers.compare(sql, "postgres", ANSWERS);
      try (ResultSet table =
          sql.connection().getMetaData().getTables(null, null, "p_altered", null)) {
        check(table.next() && "a table's comment".equals(table.getString("REMARKS")), "a comment");
      }
      SqlAnswers.checkTables(sql);
      sql.run("insert into p_expiring values (3, '2001-01-01 00:00:00+00')");
      for (int i = 0; i < 300 && sql.run("select * from p_expiring").size() > 3; i++) {
        Thread.sleep(100);
      }
      check(
          sql.run("select * from p_expiring").size() == 3,
          "a stored policy deletes an expired row");
    }
  }

  private static void throughPostgres() throws Exception {
    try (var sql = postgres(ROOT);
        var adaSql = postgres(ADA)) {
      SqlAnswers.compare(sql, "postgres", ANSWERS);
      for (String setting : List.of("meridian.reads = 'stale 5s'", "meridian.replay = off")) {
        sql.run("set " + setting);
      }
      check(
          adaSql.run("select * from j_city union all select * from p_city").size() == 9,
          "granted tables");
      check(
          SqlAnswers.answer(adaSql, "select * from p_sale").startsWith("error 42501"),
          "a table that ada has no right to");
    }
  }

  private static void throughHttp() throws Exception {
    post("add", RECEIPT, 200, "'value':'5'", "'replayed':true");
    String first =
        field(
            "version",
            post(
                "put",
                "{'key': 'web/a', 'value': '50', 'ttl': '30m', 'timeout': '60s'}",
                200,
                "'session'"));
    post("put", "{'binaryKey': 'd2ViL/8=', 'binaryValue': '/wA='}", 200);
    String seen =
        field(
            "seen",
            post(
                "get",
                "{'keys': ['web/a'], 'tupleKeys': [{'parts': [{'text': 'job'}, {'number': 1}]}], 'reads': 'strict'}",
                200,
                "'value':'50'",
                "'value':'job 0'"));
    String next =
        field("next", post("scan", "{'prefix': 'web/', 'limit': 1}", 200, "'key':'web/a'"));
    post("scan", "{'prefix': 'web/', 'after': '" + next + "'}", 200, "'binaryValue':'/wA='");
    String commit =
        "{'unchanged': ['"
            + seen
            + "'], 'conditions': [{'key': 'web/b', 'absent': true}], 'put': [{'key': 'web/c', 'value': ''}], 'delete': [{'key': 'web/d'}], 'add': [{'key': 'web/a', 'delta': -10}]}";
    post("commit", commit, 200, "'version'");
    post("commit", commit, 409, "'reason':'CONDITION_FAILED'");
    post("add", "{'key': 'web/a', 'delta': 2}", 200, "'value':'42'");
    post(
        "run",
        "{'program': 'return left = get who', 'arguments': {'who': 'web/a'}}",
        200,
        "'left':'42'");
    post("run", "{'program': 'require 1 = 2 else 7'}", 412, "'reason':'PROGRAM_ABORTED'");
    post("call", "{'procedure': 'limited', 'arguments': {'who': 'web/e'}}", 200, "'calls':'2'");
    post("call", "{'procedure': 'absent'}", 404, "'reason':'NOT_FOUND'");
    post("outcome", "{'outcomeToken': 'wrong'}", 400, "'reason':'INVALID_ARGUMENT'");
    try (var lines =
        new BufferedReader(
            new InputStreamReader(
                request(
                        "/v1/watch",
                        "application/json",
                        "{'key': 'web/a', 'afterVersion': '" + first + "', 'oldValues': true}")
                    .body(),
                UTF_8))) {
      check(
          lines
              .lines()
              .limit(5)
              .anyMatch(line -> line.contains("\"oldValue\":\"50\"") && line.contains("\"token\"")),
          "/v1/watch");
    }
    String grpc =
        new String(
            request("/meridian.v1.KeyValue/Get", "application/grpc-web", "\0\0\0\0\7\n\5web/a")
                .body()
                .readAllBytes(),
            ISO_8859_1);
    check(
        grpc.contains("\n\5web/a\"\002" + "42") && grpc.matches("(?s).*grpc-status: ?0.*"),
        "gRPC-Web");
    check(
        new String(
                URI.create("http://127.0.0.1:" + HTTP + "/openapi.json")
                    .toURL()
                    .openStream()
                    .readAllBytes(),
                UTF_8)
            .contains("/v1/commit"),
        "/openapi.json");
    post("delete", "{'key': 'web/a'}", 200, "'version'");
  }

  private static void loadFederation(Database db, int part) throws Exception {
    for (int i = part * 10; i < part * 10 + 10; i++) {
      db.put(key("org1/" + i), content(i));
      pay(db, 3);
    }
    try (var sql = jdbc("")) {
      if (part == 0) {
        sql.run("create table deal(id int primary key, note text unique)");
      }
      sql.run("insert into deal values (%d, 'deal %<d')".formatted(part));
    }
  }

  private static void federation(Database db) throws Exception {
    Map<Key, Value> found = rows(db, prefix("org1/"));
    for (int i = 0; i < 20; i++) {
      check(content(i).equals(found.get(key("org1/" + i))), "value " + i);
    }
    pay(db, 1);
    check(
        rows(db, prefix("balance/"))
            .equals(
                Map.of(
                    key("balance/org1"), Value.number(-61), key("balance/org4"), Value.number(61))),
        "payments across shards");
    db.put(key("granted/later"), Value.EMPTY); // by the second configuration
    refused(() -> db.put(key("org2/x"), Value.EMPTY), ErrorReason.PERMISSION_DENIED);
    try (var sql = jdbc("")) {
      check(
          SqlAnswers.answer(sql, "select * from deal")
              .equals("id | note || 0 | deal 0 || 1 | deal 1"),
          "a table");
    }
  }

  private static void pay(Database db, int amount) {
    db.call(
        "pay",
        Map.of(
            "caller",
            Value.utf8("org1"),
            "to",
            Value.utf8("org4"),
            "amount",
            Value.number(amount)));
  }

  static String url(String user) {
    return "meridian://" + (user.isEmpty() ? "" : user + "@") + servers;
  }

  static Database connect(String user) {
    return Meridian.connect(url(user), OPTIONS);
  }

  static SqlSession jdbc(String user) throws SQLException {
    return SqlSession.jdbc(url(user));
  }

  private static SqlSession postgres(String user) throws Exception {
    return postgres(POSTGRES, user, "meridian");
  }

  /// Waits for the gateway, which may still be starting.
  static SqlSession postgres(int port, String user, String database) throws Exception {
    for (int attempt = 1; ; attempt++) {
      try {
        return SqlSession.postgres(port, user, database);
      } catch (SQLException notYet) {
        if (attempt == 60) {
          throw notYet;
        }
        Thread.sleep(500);
      }
    }
  }

  private static HttpResponse<InputStream> request(String path, String type, String body)
      throws Exception {
    class Shared {
      static final HttpClient CLIENT = HttpClient.newHttpClient();
    }
    return Shared.CLIENT.send(
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + HTTP + path))
            .header("content-type", type)
            .header(
                "authorization",
                "Basic " + Base64.getEncoder().encodeToString(ROOT.getBytes(UTF_8)))
            .POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
            .build(),
        HttpResponse.BodyHandlers.ofInputStream());
  }

  private static String post(String call, String json, int status, String... parts)
      throws Exception {
    var response = request("/v1/" + call, "application/json", json);
    String body = new String(response.body().readAllBytes(), UTF_8).replace('"', '\'');
    check(
        response.statusCode() == status && Arrays.stream(parts).allMatch(body::contains),
        "/v1/" + call + " " + json + " answers " + response.statusCode() + " " + body);
    return body;
  }

  private static String field(String name, String json) {
    Matcher value = Pattern.compile("'" + name + "':\\[?'([^']+)'").matcher(json);
    check(value.find(), name + " in " + json);
    return value.group(1);
  }

  private static List<Change> changes(Watch watch, int count) {
    var changes = new ArrayList<Change>();
    for (long end = System.nanoTime() + 45_000_000_000L;
        changes.size() < count && System.nanoTime() < end; ) {
      watch.poll(Duration.ofSeconds(1)).ifPresent(revision -> changes.addAll(revision.changes()));
    }
    check(changes.size() == count, "changes: " + changes.size() + " of " + count);
    return changes;
  }

  static Map<Key, Value> rows(Database db, KeyRange range) {
    var found = new HashMap<Key, Value>();
    db.scan(range).stream().forEach(row -> found.put(row.key(), row.value()));
    return found;
  }

  static Key key(String text) {
    return Key.utf8(text);
  }

  static KeyRange prefix(String text) {
    return KeyRange.prefix(key(text));
  }

  private static void refused(Runnable call, ErrorReason reason) {
    try {
      call.run();
      check(false, "not refused with " + reason);
    } catch (PermanentException expected) {
      check(expected.errorReason() == reason, "refused with " + expected.errorReason());
    }
  }
}
