package meridian.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.client.GrpcClientResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.cli.learner.LearnerCommand;
import meridian.cli.ledger.LedgerCommand;
import meridian.client.Batch;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.dev.ControlMethods;
import meridian.dev.DevCommand;
import meridian.model.Key;
import meridian.model.Value;
import meridian.net.HostPort;
import meridian.runtime.grpc.NodeServer;
import meridian.shell.ShellCommand;
import meridian.wire.proto.RunRequest;
import meridian.wire.proto.RunResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the commands of `docs/operate/ledger.md`. Those of Meridian run in this process.
@Tag("slow")
class LedgerPageTest {
  private static final Pattern WORD = Pattern.compile("'([^']*)'|\\S+");
  private static final Pattern FILE =
      Pattern.compile("audit|altered|ledger-\\w+|\\w+\\.(head|proof)");

  @TempDir private Path directory;
  private String address = "";

  @Test
  void theCommandsDoWhatThePageSays() throws Exception {
    var page = new Page("operate/ledger.md");
    try (InProcessCommand dev =
        start(page.take("meridian dev").replace("--port 7101", "--headless --no-gateways"))) {
      address = dev.awaitMatch("--connect (127\\.0\\.0\\.1:\\d+)");
      page.takeSection("Keep a head").forEach(line -> run(0, line));
      detectChange(page);
      prove(page);
      auditRow(page);
      proveFailedPrecondition();
      learn(page);
      prune(page.take("ledger prune"));
    }
    page.assertCovered();
    verifyIndependently();
  }

  private void auditRow(Page page) throws SQLException {
    try (Connection connection = DriverManager.getConnection("jdbc:meridian://" + address);
        Statement statement = connection.createStatement()) {
      statement.execute(
          "CREATE TABLE account (name TEXT PRIMARY KEY, balance INT CHECK (balance >= 0), n SERIAL)");
      statement.execute("INSERT INTO account (name, balance) VALUES ('alice', 100)");
      statement.execute("TRUNCATE account");
      statement.execute("INSERT INTO account (name, balance) VALUES ('alice', 60)");
      statement.execute("ALTER TABLE account ADD COLUMN tier INT DEFAULT 3");
      statement.execute("CREATE TYPE mood AS ENUM ('sad', 'glad')");
      statement.execute(
          """
          CREATE TABLE visit (id BIGINT, seen TIMESTAMPTZ, m mood, tags TEXT[], doc JSONB,
            fee NUMERIC, u UUID, b BYTEA, PRIMARY KEY (seen, id))""");
      statement.execute(
          "INSERT INTO visit (id, seen, m, fee) VALUES (7, '2026-05-01 12:00:00+02', 'glad', 1.5)");
    }
    run(0, "./meridian ledger export --at localhost:7101 --out ledger-rows");
    find(
        "(?s)\"balance\":100.*\"balance\":60",
        run(0, page.take("history --table").replace("audit", "ledger-rows")));
    find(
        "glad.*1.5",
        run(
            0,
            "./meridian ledger history --table visit 2026-05-01T10:00:00Z 7 --from ledger-rows"));
    run(0, page.take("prove --table"));
    find(
        "columns .*\"name\":\"alice\",\"balance\":60,.*\"tier\":3",
        run(0, page.take("check row.proof")));
  }

  private void proveFailedPrecondition() {
    Key key = Key.utf8("invoice/9");
    try (Database db = Meridian.connect(address)) {
      var failed = db.execute(new Batch().require(key, Optional.of(Value.EMPTY)).delete(key));
      var held = db.execute(new Batch().require(key, Optional.empty()).put(key, Value.number(1)));
      String prove = "./meridian ledger prove --at localhost:7101 --out batch.proof --txn ";
      find("outcome +no effect in s1; other shards not proven", run(0, prove + failed.txn()));
      find("outcome +committed", run(0, prove + held.txn()));
    }
  }

  /// Runs the JavaScript verifier, which relies only on the documentation of the ledger format.
  private void verifyIndependently() throws Exception {
    assumeTrue(
        Stream.of(System.getenv("PATH").split(":", -1))
            .anyMatch(folder -> Files.isExecutable(Path.of(folder, "node"))),
        "node is not on the PATH");
    node(0, "first.head", "audit");
    find("Error: shard s1, block \\d+: wrong records", node(1, "first.head", "altered"));
    find("Error: shard s1 lacks the trusted head", node(1, "audit/head", "altered"));

    var random = new Random(1);
    for (String name : List.of("audit/head", "audit/s1/000000000000000000.blocks")) {
      Path file = directory.resolve(name);
      byte[] original = Files.readAllBytes(file);
      byte[] flipped = original.clone();
      flipped[random.nextInt(flipped.length)] ^= 1;
      for (byte[] altered : List.of(flipped, Arrays.copyOf(original, original.length - 1))) {
        Files.write(file, altered);
        node(1, "second.head", "audit");
      }
      Files.write(file, original);
    }
  }

  private String node(int exitCode, String head, String input) throws Exception {
    Path script = Page.DOCS.resolve("reference/verify-ledger.mjs").toAbsolutePath();
    Process process =
        new ProcessBuilder("node", script.toString(), head, input)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(exitCode, process.waitFor(), output);
    return output;
  }

  private void detectChange(Page page) throws Exception {
    for (String line : page.takeThrough("perl")) {
      assertEquals(
          0, new ProcessBuilder("sh", "-c", line).directory(directory.toFile()).start().waitFor());
    }
    assertEquals(
        page.blocks("text").getFirst().replaceAll("block \\d+", "block N"),
        run(1, page.take("verify altered")).replaceAll("block \\d+", "block N"));
  }

  private void prove(Page page) {
    String listChanges = page.take("ledger history invoice");
    find(" head .*EUR-250\n.* signatures .*paid", run(0, listChanges.replace("second", "first")));
    String history = run(0, listChanges);
    String txn = find("(\\S+) +put +EUR-100\n.*EUR-250\n.*paid\n", history).group(1);
    String proveValue = page.take("prove --key");
    String checkValue = page.take("check value.proof");
    run(0, proveValue);
    find("(?s)value +paid.*basis +signatures", run(0, checkValue));
    run(1, checkValue + " --strict");
    run(64, "./meridian ledger check value.proof");
    run(0, proveValue.replace("invoice/7", "invoice/8"));
    find("exists +false", run(0, checkValue));

    run(0, page.take("prove --txn").replace("$TXN", txn));
    find("(?s)" + txn + ".*committed.*basis +head", run(0, page.take("check txn.proof")));
  }

  private void learn(Page page) throws Exception {
    enterInDevShell("\\lie n2 garbage");
    String command = page.take("meridian learner").replace(":7201", ":0");
    find("requires --head", run(64, command.replace("--head second.head", "")));
    String get = page.take("get invoice/7");
    try (InProcessCommand learner = start(command)) {
      String port = learner.awaitMatch("listens on localhost:(\\d+),");
      assertEquals("n2", learner.awaitMatch("faulty replica: (\\w+) at \\S+ sent a wrong share"));
      find("paid", run(0, get.replace("7201", port)));
      find("paid", run(0, get.replace("7201", port).replace("get invoice/7", "scan")));
      find("read-only", run(1, get.replace("7201", port).replace("get invoice/7", "put a 1")));
    }
    find("another head", run(64, command.replace("second.head", "first.head")));
  }

  private void enterInDevShell(String command) {
    Vertx vertx = NodeServer.vertx(1);
    try {
      var node = SocketAddress.inetSocketAddress(HostPort.parse(address).port(), "127.0.0.1");
      var client =
          GrpcClient.client(vertx, new HttpClientOptions().setHttp2ClearTextUpgrade(false));
      RunResponse response =
          client
              .request(node, ControlMethods.CALL_RUN)
              .compose(call -> call.send(RunRequest.newBuilder().setCommand(command).build()))
              .compose(GrpcClientResponse::last)
              .await();
      client.close().await();
      assertTrue(response.getDone(), response::getSaid);
    } finally {
      vertx.close().await();
    }
  }

  private void prune(String line) {
    find("s1 +n3 +0 ", run(0, line.replace("2026-01-01T00:00:00Z", Instant.now().toString())));
    String export = "./meridian ledger export --at localhost:7101 --wait 0 --out ";
    run(0, export + "audit");
    run(75, export + "ledger-recent");
    run(0, export + "ledger-recent --pruned");
    run(0, "./meridian ledger verify ledger-recent --pruned --since second.head");
  }

  private static Matcher find(String regex, String output) {
    Matcher match = Pattern.compile(regex).matcher(output);
    assertTrue(match.find(), output);
    return match;
  }

  private String run(int exitCode, String line) {
    return start(line).awaitExit(exitCode);
  }

  private InProcessCommand start(String line) {
    List<String> words =
        WORD.matcher(line.replace("localhost:7101", address))
            .results()
            .map(word -> Objects.requireNonNullElse(word.group(1), word.group()))
            .map(word -> FILE.matcher(word).matches() ? directory.resolve(word).toString() : word)
            .toList();
    Object command =
        switch (words.get(1)) {
          case "dev" -> new DevCommand();
          case "shell" -> new ShellCommand();
          case "learner" -> new LearnerCommand();
          case "ledger" -> new LedgerCommand();
          default -> throw new AssertionError("unknown command: " + line);
        };
    return new InProcessCommand(command, words.stream().skip(2).toArray());
  }
}
