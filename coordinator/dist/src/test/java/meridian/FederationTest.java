package meridian;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.client.PermanentException;
import meridian.client.ReadOptions;
import meridian.dev.DevFederation;
import meridian.dev.FederationPlan;
import meridian.exit.ExitCode;
import meridian.federation.block.Evidence;
import meridian.federation.block.EvidenceFile;
import meridian.federation.entry.Rekey;
import meridian.federation.membership.Configuration;
import meridian.federation.node.ByzantineFault;
import meridian.federation.node.ServerIdentity;
import meridian.federation.server.FederatedDataDirectory;
import meridian.federation.server.FederatedNodeHandle;
import meridian.federation.server.FederatedServer;
import meridian.federation.server.KeyFile;
import meridian.gateway.access.CallerConnectionPool;
import meridian.gateway.access.MessageBudget;
import meridian.gateway.kv.KeyValueServer;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.TxnId;
import meridian.model.Value;
import meridian.net.HostPort;
import meridian.program.Program;
import meridian.program.Syntax;
import meridian.tls.TlsFiles;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// Four organizations with TLS, set up and used through the commands and the client.
@Tag("slow")
class FederationTest {
  private static final NodeId FIRST = new NodeId(1);
  private static final NodeId SECOND = new NodeId(2);
  private static final NodeId THIRD = new NodeId(3);
  private static final Key OWN = Key.utf8("org1/a");

  @TempDir private Path folder;
  private final List<Throwable> crashes = new CopyOnWriteArrayList<>();
  private final List<String> members = new ArrayList<>();
  private final List<String> nodes = new ArrayList<>();

  private static String run(int exitCode, String words, Object... more) {
    String[] args =
        Stream.concat(Stream.of(words.split(" ")), Stream.of(more).map(Object::toString))
            .toArray(String[]::new);
    var out = new StringWriter();
    var err = new StringWriter();
    assertEquals(
        exitCode,
        Main.commandLine(args)
            .setOut(new PrintWriter(out))
            .setErr(new PrintWriter(err))
            .execute(args),
        () -> out + "" + err);
    return (exitCode == 0 ? out : err).toString();
  }

  /// Runs a command against one node, with that node's client certificate.
  ///
  /// @param words the command line, ending with the option that takes the node's address
  private static String at(
      DevFederation federation, NodeId node, int exitCode, String words, Object... more) {
    return run(
        exitCode,
        words,
        Stream.concat(
                Stream.of(
                    federation.cluster().node(node).orElseThrow().address(),
                    "--tls",
                    federation.clientTls(node)),
                Stream.of(more))
            .toArray());
  }

  private void initMember(int i, int port) {
    var lines =
        new JsonObject(
            run(
                0,
                "federation init --cluster-name trade --member org%s --node %1$s --write org%1$s/ --write sql --address 127.0.0.1:%s --format json"
                    .formatted(i, port),
                "--data",
                folder.resolve("n" + i),
                "--dir",
                folder.resolve("org" + i)));
    members.add(lines.getString("member"));
    nodes.add(lines.getString("node"));
  }

  private void init() throws IOException {
    int port = FederationPlan.freePorts(4);
    for (int i = 1; i <= 4; i++) {
      initMember(i, port++);
    }
    Files.writeString(
        folder.resolve("pay.txt"),
        """
        pay(caller text, to text, amount number) {
          add ("balance/" ++ caller) 0 - amount
          add ("balance/" ++ to) amount
        }
        """);
    Files.writeString(
        folder.resolve("submit.txt"),
        "submit(body text) { add \"job\" 1; put (\"job/\" ++ get \"job\") body }");
    writeClusterFile("cluster.yaml");
  }

  private Path writeClusterFile(String name) throws IOException {
    return Files.writeString(
        folder.resolve(name),
        """
        cluster: trade
        shards: {split: [balance/org2]}
        federation: {rules: 3, members: %s, procedures: [{file: pay.txt, write: [balance/]}, {file: submit.txt, write: [job]}]}
        nodes: %s
        """
            .formatted(members, nodes));
  }

  @Test
  void membersTradeBesideAnEquivocatingServer() throws Exception {
    init();
    Options patient = Options.defaults().withTimeout(Duration.ofSeconds(50));
    try (var federation = new DevFederation(folder, crashes::add);
        Database first = federation.connect(FIRST, patient)) {
      assertEquals(Optional.empty(), federation.awaitReady());
      pay(first, "org1");
      refusals(first);
      commands(federation);

      gateway(first);
      equivocation(federation, first);
      federation.kill(THIRD);
      federation.start(THIRD);
      try (Database third = federation.connect(THIRD, patient)) {
        assertEquals(Optional.of(Value.number(10)), third.get(Key.utf8("balance/org3")));
        assertEquals(Optional.of(Value.number(5)), third.get(Key.utf8("org2/balance/org3")));
      }
      replaceDisk(federation);
      ledger(federation, first);
      replaceFaultyMember(federation, patient);
    }
    assertEquals(List.of(), crashes);
  }

  @Test
  void aServerLearnsOfAKeyChangeFromThePeerThatItRefuses() throws Exception {
    init();
    try (var federation = new DevFederation(folder, crashes::add)) {
      federation.kill(THIRD);
      Path data = folder.resolve("n1-new");
      FederatedServer second = federation.server(SECOND);
      Rekey rekey =
          FederatedDataDirectory.replace(
              data,
              second.identity().domain(),
              FIRST,
              KeyFile.read(folder.resolve("org1/member.key")));
      awaitChange(
          second,
          (node, now, out) -> {
            node.submit(rekey, now, out);
            return node.configuration();
          });
      federation.kill(FIRST);
      federation.start(FIRST, Map.of("data", data.toString()));
      awaitChange(federation.server(FIRST), (node, _, _) -> node.configuration());

      List.of(SECOND, new NodeId(4)).forEach(federation::kill);
      federation.start(THIRD);
      awaitChange(federation.server(THIRD), (node, _, _) -> node.configuration());
    }
    assertEquals(List.of(), crashes);
  }

  private static void awaitChange(
      FederatedServer server, FederatedNodeHandle.Action<Configuration> poll) {
    assertTimeoutPreemptively(
        Duration.ofMinutes(1),
        () -> {
          int number = 0;
          while (number == 0) { // Each call waits for a tick of the node.
            number = server.access().call(poll).map(Configuration::number).otherwise(0).await();
          }
        });
  }

  private void replaceDisk(DevFederation federation) throws Exception {
    federation.kill(THIRD);
    Path data = folder.resolve("n3-new");
    Object[] options = {
      "--cluster",
      folder.resolve("cluster.yaml"),
      "--data",
      data,
      "--key",
      folder.resolve("org3/member.key")
    };
    contains("a server of org3", run(ExitCode.USAGE, "federation rekey --node 1", options));
    run(0, "federation rekey --node 3", options);
    federation.lie(SECOND, ByzantineFault.OFF); // The lost disk is the one tolerated fault.
    federation.start(THIRD, Map.of("data", data.toString()));
    assertEquals(Optional.empty(), federation.awaitReady());
  }

  private void replaceFaultyMember(DevFederation federation, Options options) throws Exception {
    int port = FederationPlan.freePorts(1);
    initMember(5, port);
    members.remove(1);
    nodes.remove(1);
    Path next = writeClusterFile("next.yaml");
    contains("pending,,3", approve(federation, 1, next, "--dry-run "));
    contains("pending,org1,2", approve(federation, 1, next, ""));
    contains("pending,org1 org3,1", approve(federation, 3, next, ""));
    contains("in force", approve(federation, 4, next, ""));
    federation.kill(SECOND);
    federation.start(
        new NodeId(5),
        Map.of(
            "cluster",
            next.toString(),
            "first-cluster",
            folder.resolve("cluster.yaml").toString(),
            "tls",
            folder.resolve("org5/node5").toString()));
    assertEquals(Optional.empty(), federation.awaitReady());

    contains(
        "n2 had this key in configuration 0",
        at(
            federation,
            new NodeId(4),
            ExitCode.USAGE,
            "federation approve --at",
            folder.resolve("cluster.yaml"),
            "--key",
            folder.resolve("org4/member.key")));

    // The remaining quorum is a restarted server, the new disk and the new member.
    federation.kill(FIRST);
    federation.start(FIRST);
    federation.kill(new NodeId(4));
    try (Database fifth =
        Meridian.connect(
            "127.0.0.1:" + port, options.withTls(TlsFiles.parse("org5/admin", folder)))) {
      pay(fifth, "org5");
      assertEquals(Optional.of(Value.number(15)), fifth.get(Key.utf8("balance/org3")));
    }
    Path rebuilt = folder.resolve("rebuilt");
    offline(
        0,
        "export --at 127.0.0.1:" + port,
        "--tls",
        folder.resolve("org5/admin"),
        "--out",
        rebuilt);
    contains(
        "\"configuration\":2", offline(0, "verify", rebuilt, "--since", folder.resolve("head")));
  }

  private String approve(DevFederation federation, int member, Path file, String flags) {
    return at(
            federation,
            new NodeId(member),
            0,
            "federation approve --format csv " + flags + "--at",
            file,
            "--key",
            folder.resolve("org" + member + "/member.key"))
        .replace("\"", "");
  }

  private static void pay(Database database, String caller) {
    database.call(
        "pay",
        Map.of("caller", Value.utf8(caller), "to", Value.utf8("org3"), "amount", Value.number(5)));
  }

  private static void refusals(Database first) {
    refused("calling member's name", () -> pay(first, "org2"));
    refused("org1 may not write", () -> first.put(Key.utf8("balance/org1"), Value.number(9)));
    String unsupported = "not supported in a federation";
    refused(unsupported, () -> first.put(OWN, Value.EMPTY, Duration.ofMinutes(1)));
    refused(unsupported, () -> first.leases().grant(Duration.ofMinutes(1)));
    refused(unsupported, () -> first.deleteRange(KeyRange.prefix(OWN)));
    refused(unsupported, () -> first.get(OWN, ReadOptions.NOW));
    refused(unsupported, () -> first.feeds().find("search"));
    refused(unsupported, () -> first.procedures().remove("pay"));
    refused(unsupported, () -> first.changeAccess("ada", List.of()));
  }

  private static void refused(String expected, Executable request) {
    contains(expected, assertThrows(PermanentException.class, request).toString());
  }

  private static void contains(String expected, String text) {
    assertTrue(text.contains(expected), text);
  }

  private void commands(DevFederation federation) throws Exception {
    Path contract = Files.writeString(folder.resolve("contract"), "abc");
    contains(
        "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad",
        at(federation, FIRST, 0, "ledger note --at", contract));
    contains("org4", at(federation, FIRST, 0, "federation status --at"));
    String key =
        new JsonObject(at(federation, FIRST, 0, "federation status --format json --at"))
            .getJsonArray("servers")
            .getJsonObject(0)
            .getString("key");
    contains('"' + key + '"', nodes.getFirst());
    contains("kind", at(federation, FIRST, 0, "federation tables --format csv --at"));
    contains("takes 2 members", at(federation, FIRST, 0, "federation depose s0 --at"));
    contains(
        "no shard s9",
        at(
            federation,
            FIRST,
            ExitCode.of(ErrorReason.INVALID_ARGUMENT),
            "federation depose s9 --at"));
    contains(
        "not supported in a federation",
        at(federation, FIRST, ExitCode.of(ErrorReason.INVALID_ARGUMENT), "admin nodes --at"));
    at(federation, FIRST, 0, "backup --connect", "--to", folder.resolve("backup"));
    at(
        federation,
        SECOND,
        0,
        "restore --connect",
        "--from",
        folder.resolve("backup"),
        "--under",
        "org2/");
    Path rows = Files.writeString(folder.resolve("rows.csv"), "key,value\norg2/a,1\n");
    String denied =
        at(
            federation,
            FIRST,
            ExitCode.of(ErrorReason.PERMISSION_DENIED),
            "import --connect",
            "--from",
            rows);
    assertFalse(denied.contains("imported 1"), denied);
    // This client trusts the server, but its own certificate is from another member's authority.
    var foreign =
        TlsFiles.of(
            folder.resolve("org1/ca.crt"),
            folder.resolve("org2/admin.crt"),
            folder.resolve("org2/admin.key"));
    run(
        ExitCode.of(ErrorReason.UNAVAILABLE),
        "federation status --at",
        federation.cluster().nodes().getFirst().address(),
        "--tls",
        foreign);
  }

  /// The keys of this procedure depend on what it reads, and the member may not write them.
  private static void gateway(Database first) throws Exception {
    Vertx vertx = Vertx.vertx();
    var options =
        new KeyValueServer.Options(new HostPort("127.0.0.1", 0), Optional.empty(), List.of());
    try (var callers = new CallerConnectionPool((_, _) -> first.newSession());
        var server = KeyValueServer.start(vertx, options, callers, MessageBudget.ofHeap());
        var client = HttpClient.newHttpClient()) {

      contains("\"version\"", submit(client, server, JsonObject.of()));
      assertEquals(Optional.of(Value.utf8("x")), first.get(Key.utf8("job/1")));
      for (boolean isRepeat : List.of(false, true)) {
        contains(
            "\"replayed\":" + isRepeat, submit(client, server, JsonObject.of("requestId", "1")));
      }
      assertEquals(2, first.scan(KeyRange.prefix(Key.utf8("job/"))).list().size());
    } finally {
      vertx.close().await();
    }
  }

  private static String submit(HttpClient client, KeyValueServer server, JsonObject call)
      throws Exception {
    call.put("procedure", "submit").put("arguments", Map.of("body", "x")).put("timeout", "50s");
    var request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + "/v1/call"))
            .POST(HttpRequest.BodyPublishers.ofString(call.encode()));
    return client.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
  }

  private String offline(int exitCode, String command, Object... more) {
    return run(
        exitCode,
        "ledger " + command + " --format json --cluster",
        Stream.concat(Stream.of(folder.resolve("cluster.yaml")), Stream.of(more)).toArray());
  }

  private void ledger(DevFederation federation, Database first) throws IOException {
    Path cluster = folder.resolve("cluster.yaml");
    Path audit = folder.resolve("audit");
    Path head = folder.resolve("head");
    Path proof = folder.resolve("proof");
    Object[] export = {"--out", audit, "--cluster", cluster};
    contains(
        "require --cluster",
        at(
            federation,
            FIRST,
            ExitCode.of(ErrorReason.INVALID_ARGUMENT),
            "ledger export --at",
            "--out",
            audit));
    at(federation, FIRST, 0, "ledger export --wait 0 --at", export);
    offline(0, "verify", audit, "--save-head", head);
    first.put(OWN, Value.EMPTY);
    TxnId txn = first.execute(Program.of(Syntax.let("own", Syntax.get(OWN)))).txn();
    at(
        federation,
        FIRST,
        0,
        "ledger prove --key org1/a --at",
        "--cluster",
        cluster,
        "--out",
        proof);
    contains("\"exists\":true", offline(0, "check", proof, "--head", head));
    contains("does not lead to", offline(1, "check --strict", proof, "--head", head));
    at(federation, FIRST, 0, "ledger export --wait 0 --at", export);
    contains("\"complete\":\"2", offline(0, "verify", audit, "--since", head, "--save-head", head));
    contains(
        "is complete only through",
        offline(1, "history org1/a --through 2999-01-01T00:00:00Z", "--from", audit));
    contains("\"user\":\"org1\"", offline(0, "history org1/a --incomplete", "--from", audit));
    contains(
        "committed",
        offline(0, "prove --member org1", "--txn", txn, "--from", audit, "--out", proof));
    offline(0, "prove", "--note", folder.resolve("contract"), "--from", audit, "--out", proof);
    contains("ba7816bf", offline(0, "check --strict", proof, "--head", head));
    try (Stream<Path> files = Files.list(folder.resolve("proofs"))) {
      contains("org2", offline(0, "check", files.findFirst().orElseThrow()));
    }
    contains("require --cluster", run(ExitCode.USAGE, "ledger verify", audit));
    Files.delete(audit.resolve("s2/000000000000000001.blocks"));
    contains("shard s2, block 1", offline(1, "verify", audit));
  }

  private void equivocation(DevFederation federation, Database first) throws IOException {
    federation.lie(SECOND, ByzantineFault.TWINS);
    assertTimeoutPreemptively(
        Duration.ofMinutes(1),
        () -> {
          while (federation.api(FIRST).evidence().isEmpty()) {
            first.put(OWN, Value.EMPTY);
          }
        });
    pay(first, "org1");
    at(federation, FIRST, 0, "federation evidence --at", "--out", folder.resolve("proofs"));
    ServerIdentity identity = federation.server(FIRST).identity();
    try (Stream<Path> files = Files.list(folder.resolve("proofs"))) {
      Evidence evidence = EvidenceFile.decode(Files.readAllBytes(files.findFirst().orElseThrow()));
      assertEquals(SECOND, evidence.culprit());
      assertTrue(evidence.isValid(identity.domain(), identity.first()));
    }
  }
}
