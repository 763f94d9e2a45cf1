package meridian.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import meridian.cli.learner.LearnerCommand;
import meridian.cli.ledger.LedgerCommand;
import meridian.client.Database;
import meridian.client.From;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.client.ReadOptions;
import meridian.client.Watch;
import meridian.dev.DevFederation;
import meridian.dev.FederationPlan;
import meridian.federation.node.ByzantineFault;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.shell.sql.SqlCommand;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Members that may write balances only through a procedure use request ids, watches and a learner.
@Tag("extended")
class FederatedApplicationsTest {
  private static final Duration PATIENCE = Duration.ofSeconds(50);
  private static final Key PAYEE = Key.utf8("balance/org4");
  private static final String PAY =
      """
      pay(caller text, amount number) {
        require get("balance/" ++ caller) - amount >= -100 else "overdrawn"
        add ("balance/" ++ caller) 0 - amount
        add "balance/org4" amount
        return left = get("balance/" ++ caller)
      }
      """;

  @TempDir private Path folder;
  private final List<Throwable> crashes = new CopyOnWriteArrayList<>();
  private DevFederation federation;

  @Test
  void aPaymentIsMadeOnceAndReachesAWatchAndALearner() throws Exception {
    Path pay = Files.writeString(folder.resolve("pay.txt"), PAY);
    new FederationPlan(4, 2, List.of("local"), Optional.empty(), false, List.of(pay))
        .create(folder, "127.0.0.1", "{split: [balance/org4]}");
    Files.writeString(
        clusterFile(),
        Files.readString(clusterFile())
            .replace("  rules: 3\n", "  rules: 3\n  quota: 512KiB\n")
            .replaceAll("(\\{name: .*write: )\\[[^]]*]", "$1[own/, sql]"));
    try (var started = new DevFederation(folder, crashes::add)) {
      federation = started;
      assertEquals(Optional.empty(), federation.awaitReady());
      try (var first = new JsonGateway(connect(1));
          var third = new JsonGateway(connect(3));
          Watch watch = third.db.watch(KeyRange.prefix(Key.utf8("balance/")), From.now())) {
        repeatPayments(first, third);
        repeatWrites(first);
        assertEquals(List.of("-30", "30"), next(watch));
        assertEquals(List.of("-30", "60"), next(watch));
        repeatWithoutQuota(third);
      }
      followWithALearner();
      InProcessCommand.run(
          0,
          new LedgerCommand(),
          "export",
          "--out",
          folder.resolve("audit").toString(),
          "--cluster",
          clusterFile().toString(),
          "--at",
          address(1));
    }
    // No server runs any longer, so this learner has only the export.
    try (var learner =
            new InProcessCommand(
                new LearnerCommand(),
                "--cluster",
                clusterFile(),
                "--connect",
                address(1),
                "--data",
                folder.resolve("late"),
                "--export",
                folder.resolve("audit"),
                "--listen=127.0.0.1:0");
        Database copy = Meridian.connect(learner.awaitMatch("listens on (\\S+),"))) {
      assertEquals(Optional.of(Value.number(30)), copy.get(PAYEE));
    }
    try (InProcessCommand learner = startLearner();
        Database copy = Meridian.connect(learner.awaitMatch("listens on (\\S+),"))) {
      assertEquals(Optional.of(Value.number(30)), copy.get(PAYEE));
    }
    assertEquals(List.of(), crashes);
  }

  private static void repeatPayments(JsonGateway first, JsonGateway third) throws Exception {
    JsonObject paid = first.post("call", payment("org1", 30, "a"));
    assertEquals(JsonObject.of("left", "-30"), paid.getJsonObject("values"), paid::toString);
    JsonObject repeat = payment("org1", 30, "a").put("firstEpoch", paid.getString("epoch"));
    JsonObject repeated = first.post("call", repeat);
    assertEquals(true, repeated.getBoolean("replayed"), repeated::toString);
    assertEquals(paid.getJsonObject("values"), repeated.getJsonObject("values"));
    assertEquals(
        repeated.getValue("version"),
        first.post("call", payment("org1", 30, "a")).getValue("version"));
    contains("different request", first.post("call", payment("org1", 31, "a")));
    contains("OUTCOME_UNKNOWN", third.post("call", repeat));
    contains("\"replayed\":false", third.post("call", payment("org3", 30, "a")));
    contains("PERMISSION_DENIED", third.post("call", payment("org1", 30, "b")));

    contains("overdrawn", first.post("call", payment("org1", 90, "c")));
    contains(
        "\"left\":\"0\"",
        first.post("call", payment("org1", -30, "d").put("firstEpoch", paid.getString("epoch"))));
    contains("overdrawn", first.post("call", payment("org1", 90, "c")));
  }

  private static void repeatWrites(JsonGateway first) throws Exception {
    for (boolean isRepeat : List.of(false, true)) {
      contains(
          "\"replayed\":" + isRepeat,
          first.post("put", JsonObject.of("key", "own/n", "value", "1", "requestId", "e")));
      contains(
          "\"value\":\"6\"",
          first.post("add", JsonObject.of("key", "own/n", "delta", 5, "requestId", "f")));
    }
    contains(
        "PERMISSION_DENIED",
        first.post("add", JsonObject.of("key", "balance/org1", "delta", 5, "requestId", "g")));
  }

  private static void repeatWithoutQuota(JsonGateway third) throws Exception {
    JsonObject last =
        JsonObject.of("key", "own/large", "value", "x".repeat(512 * 1024), "requestId", "h");
    String epoch = third.post("put", last).getString("epoch");
    contains("\"replayed\":true", third.post("put", last));
    contains("\"left\":\"-30\"", third.post("call", payment("org3", 30, "a")));
    contains("used its quota", third.post("call", payment("org3", 30, "new")));
    contains("\"replayed\":true", third.post("put", last.put("firstEpoch", epoch)));
    contains(
        "\"left\":\"-30\"", third.post("call", payment("org3", 30, "a").put("firstEpoch", epoch)));
  }

  private void followWithALearner() throws Exception {
    try (Connection sql = DriverManager.getConnection("jdbc:meridian://" + address(1));
        Statement statement = sql.createStatement()) {
      statement.execute("create table invoice (amount int primary key)");
      statement.execute("insert into invoice values (4000), (321)");
    }
    Timestamp last;
    try (Database first = connect(1)) {
      last = first.put(Key.utf8("own/last"), Value.EMPTY);
    }
    federation.lie(new NodeId(4), ByzantineFault.GARBAGE);
    try (InProcessCommand learner = startLearner()) {
      String address = learner.awaitMatch("listens on (\\S+),");
      assertEquals(address(4), learner.awaitMatch("faulty replica: (\\S+)"));
      try (Database copy = Meridian.connect(address, Options.defaults().withTimeout(PATIENCE))) {
        assertEquals(Optional.of(Value.number(30)), copy.get(PAYEE, ReadOptions.at(last)));
      }
      contains(
          "4321",
          InProcessCommand.run(
              0, new SqlCommand(), "--connect", address, "-e", "select sum(amount) from invoice"));
    }
  }

  private InProcessCommand startLearner() {
    return new InProcessCommand(
        new LearnerCommand(),
        "--cluster",
        clusterFile(),
        "--connect",
        address(4) + "," + address(1),
        "--data",
        folder.resolve("copy"),
        "--listen=127.0.0.1:0");
  }

  private static List<String> next(Watch watch) {
    return Stream.generate(() -> watch.poll(PATIENCE).orElseThrow().changes())
        .limit(60)
        .filter(changes -> !changes.isEmpty())
        .findFirst()
        .orElseThrow()
        .stream()
        .map(change -> change.value().orElseThrow().toUtf8())
        .toList();
  }

  private static JsonObject payment(String caller, int amount, String id) {
    return JsonObject.of(
        "procedure",
        "pay",
        "arguments",
        Map.of("caller", caller, "amount", Integer.toString(amount)),
        "requestId",
        id);
  }

  private Path clusterFile() {
    return folder.resolve("cluster.yaml");
  }

  private Database connect(int member) {
    return federation.connect(new NodeId(member), Options.defaults().withTimeout(PATIENCE));
  }

  private String address(int member) {
    return federation.cluster().node(new NodeId(member)).orElseThrow().address().toString();
  }

  private static void contains(String expected, Object actual) {
    assertTrue(actual.toString().contains(expected), actual::toString);
  }
}
