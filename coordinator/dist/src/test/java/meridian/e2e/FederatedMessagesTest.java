package meridian.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.cli.federation.FederationCommand;
import meridian.client.Database;
import meridian.client.GaveUpException;
import meridian.client.Options;
import meridian.client.PeerChannel;
import meridian.client.PermanentException;
import meridian.client.Watch;
import meridian.dev.DevFederation;
import meridian.dev.FederationPlan;
import meridian.federation.server.MemberFiles;
import meridian.model.Change;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.PeerKeys;
import meridian.model.RegionId;
import meridian.model.Value;
import meridian.runtime.Cluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// The Java client, the commands and the tutorial's procedures, between two federations with TLS.
@Tag("slow")
class FederatedMessagesTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final Options OPTIONS =
      Options.defaults().withTimeout(PATIENCE).withConnectTimeout(PATIENCE);

  @TempDir private Path folder;
  private final List<Throwable> crashes = new CopyOnWriteArrayList<>();

  private Path create(String name, String peers, String procedure) throws IOException {
    Path home = folder.resolve(name);
    Path source = Files.writeString(folder.resolve(name + ".txt"), procedure);
    new FederationPlan(4, 1, List.of("local"), Optional.empty(), true, List.of(source))
        .create(home);
    // A certificate names its cluster, so a renamed one needs new authorities.
    for (int member = 1; member <= 4; member++) {
      var files = new MemberFiles(home.resolve("org" + member), name, "org" + member);
      try (Stream<Path> all = Files.list(files.folder())) {
        for (Path old : all.filter(file -> !file.equals(files.keyFile())).toList()) {
          Files.delete(old);
        }
      }
      files.certify(new Cluster.Member(new NodeId(member), new RegionId("local"), "127.0.0.1", 1));
    }
    Path file = home.resolve("cluster.yaml");
    Files.writeString(file, naming(peers, file).replace("cluster: dev", "cluster: " + name));
    return home;
  }

  private static String naming(String peers, Path file) throws IOException {
    return Files.readString(file)
        .replaceFirst("rules: 3\n(  peers: .*\n)?", "rules: 3\n  peers: [" + peers + "]\n");
  }

  /// Adds rights until the proposal is close to its limit of 190 KiB.
  private static String enlarged(String clusterFile) {
    String rights =
        IntStream.range(0, 170)
            .mapToObj(i -> "p" + i + "x".repeat(1_000))
            .collect(Collectors.joining(", "));
    return clusterFile.replaceFirst("write: \\[", "write: [" + rights + ", ");
  }

  /// The second call meets the first one's pending message.
  private static void assertReplayed(DevFederation trade, String call, JsonObject request)
      throws IOException, InterruptedException {
    try (var gateway = new JsonGateway(trade.connect(new NodeId(1), OPTIONS))) {
      assertFalse(gateway.post(call, request).getBoolean("replayed"));
      assertTrue(gateway.post(call, request).getBoolean("replayed"));
    }
  }

  private static String run(DevFederation federation, int node, String... arguments) {
    var said = new StringWriter();
    String address = federation.cluster().nodes().get(node - 1).address().toString();
    int code =
        new CommandLine(new FederationCommand())
            .setOut(new PrintWriter(said))
            .setErr(new PrintWriter(said))
            .execute(
                Stream.concat(
                        Stream.of(arguments),
                        Stream.of("--at", address, "--tls", federation.clientTls(new NodeId(node))))
                    .toArray(String[]::new));
    return said + "exit " + code;
  }

  private static void approve(DevFederation federation, Path home, String clusterFile)
      throws IOException {
    Path next = Files.writeString(home.resolve("next.yaml"), clusterFile);
    for (int member = 1; member <= 3; member++) {
      String key = home.resolve("org" + member + "/member.key").toString();
      assertMatches(
          "peer bank is federation.*exit 0",
          run(federation, member, "approve", next.toString(), "--key", key));
    }
  }

  private static void assertMatches(String pattern, String text) {
    assertTrue(Pattern.compile(pattern, Pattern.DOTALL).matcher(text).find(), text);
  }

  @Test
  void messagesWaitForAPeerAndThenArriveInOrder() throws Exception {
    List<String> procedures = new Page("federation/tutorial.md").blocks("text");
    Path tradeHome = create("trade", "", procedures.get(1));
    try (var trade = new DevFederation(tradeHome, crashes::add);
        Database sender = trade.connect(new NodeId(1), OPTIONS)) {
      Path bankHome = create("bank", "{cluster: ../trade/cluster.yaml}", procedures.get(2));
      assertEquals(Optional.empty(), trade.awaitReady());
      assertMatches("has no peer 'bank'.*exit 77", run(trade, 1, "send", "bank", "a", "1"));
      // The wrong file has the right servers, so its correction changes only the peer's id.
      Files.writeString(
          bankHome.resolve("wrong.yaml"),
          Files.readString(bankHome.resolve("cluster.yaml"))
              .replaceFirst("write: \\[", "write: [other/, "));
      Path original = tradeHome.resolve("cluster.yaml");
      approve(trade, tradeHome, naming("{cluster: ../bank/wrong.yaml}", original));
      awaitStatus(trade, "bank +0 +0 +0 +0");
      PeerChannel toBank = sender.peer("bank");
      sender.transact(
          tx -> {
            toBank.send(tx, "first", Value.number(1));
          });
      assertFalse(toBank.awaitArrival("first", Duration.ofMillis(200)));
      awaitStatus(trade, "bank +0 +1 +0 +0 .*reaches 0 of 4");
      approve(trade, tradeHome, enlarged(naming("{cluster: ../bank/cluster.yaml}", original)));

      try (var bank = new DevFederation(bankHome, crashes::add);
          Database receiver = bank.connect(new NodeId(2), OPTIONS)) {
        assertMatches(
            "second +arrived", run(trade, 2, "send", "bank", "second", "two\033", "--wait", "60s"));
        assertFalse(toBank.isPending("first"));
        PeerChannel fromTrade = receiver.peer("trade");
        assertEquals(
            List.of(new PeerChannel.Received(1, "first", Value.number(1))),
            fromTrade.receive(0, 1));
        assertMatches("2 +second +two\\?", run(bank, 3, "inbox", "trade", "--after", "1"));
        try (Watch watch = fromTrade.watch(2)) {
          toBank.send("third", Value.EMPTY);
          List<Change> changes = List.of();
          while (changes.isEmpty()) {
            changes = watch.next().changes();
          }
          assertEquals(
              new PeerChannel.Received(3, "third", Value.EMPTY),
              fromTrade.received(changes.getFirst()).orElseThrow());
        }
        Key forged = PeerKeys.incoming("trade", 4, Key.utf8("forged"));
        assertThrows(PermanentException.class, () -> receiver.put(forged, Value.EMPTY));
        fromTrade.send("reply", Value.EMPTY);
        assertEquals("reply", toBank.receive(0, 10, PATIENCE).getFirst().name());

        Value alice = Value.utf8("alice");
        sender.call(
            "wire", Map.of("caller", Value.utf8("org1"), "to", alice, "amount", Value.number(25)));
        assertTrue(toBank.awaitArrival("alice", PATIENCE));
        Map<String, Value> payment = Map.of("message", Value.utf8("0000000000000004"), "to", alice);
        receiver.call("credit", payment);
        assertThrows(GaveUpException.class, () -> receiver.call("credit", payment));
        assertEquals(Optional.of(Value.number(25)), receiver.get(Key.utf8("balance/alice")));

        toBank.send("acme/17", Value.number(70));
        assertTrue(toBank.awaitArrival("acme/17", PATIENCE));
        Map<String, Value> theft =
            Map.of("message", Value.utf8("0000000000000005/acme"), "to", Value.utf8("17"));
        assertThrows(GaveUpException.class, () -> receiver.call("credit", theft));
        assertMatches("has no peer 'tarde'", run(bank, 3, "inbox", "tarde"));
      }
      JsonObject wire = JsonObject.of("caller", "org1", "to", "bob", "amount", "1");
      assertReplayed(
          trade, "call", JsonObject.of("procedure", "wire", "arguments", wire, "requestId", "a"));
    }
    assertEquals(List.of(), crashes);
  }

  private static void awaitStatus(DevFederation federation, String pattern)
      throws InterruptedException {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (!Pattern.compile(pattern).matcher(run(federation, 1, "status")).find()
        && System.nanoTime() < deadline) {
      Thread.sleep(100);
    }
    assertMatches(pattern, run(federation, 1, "status"));
  }
}
