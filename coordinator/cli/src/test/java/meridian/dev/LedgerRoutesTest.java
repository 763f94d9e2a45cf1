package meridian.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import meridian.admin.AdminException;
import meridian.admin.LedgerRequest;
import meridian.admin.Request;
import meridian.admin.Route;
import meridian.admin.Routes;
import meridian.admin.ShareQuery;
import meridian.admin.client.AdminClient;
import meridian.cli.ledger.LedgerCommand;
import meridian.client.Database;
import meridian.client.Login;
import meridian.client.Meridian;
import meridian.ledger.audit.ClusterLedger;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.Limits;
import meridian.model.Value;
import meridian.net.HostPort;
import meridian.rights.Grant;
import meridian.rights.Right;
import meridian.server.host.HostedNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class LedgerRoutesTest {
  private static final String PASSWORD = "a long password";

  @Test
  void readingNeedsAllKeysAndPruningAnAdministrator(@TempDir Path data) throws Exception {
    try (DevCluster cluster = start(data)) {
      assertEquals(List.of(), cluster.awaitLeaders(20_000));
      HostedNode node = cluster.nodes().getFirst();
      node.addUser("root", PASSWORD, true, List.of());
      node.addUser("auditor", PASSWORD, false, List.of(new Grant(Right.READ, Key.EMPTY)));
      node.addUser("clerk", PASSWORD, false, List.of(new Grant(Right.READ, Key.utf8("a"))));
      try (AdminClient auditor = client(cluster, "auditor");
          AdminClient clerk = client(cluster, "clerk")) {
        var ledger = new ClusterLedger(auditor, Duration.ofSeconds(30), _ -> {});
        assertTrue(ledger.currentChains().getFirst().block(0).isPresent());
        denies(clerk, Routes.LEDGER, new LedgerRequest.Status(Optional.empty()));
        denies(clerk, Routes.LEDGER_SEGMENT, new LedgerRequest.Segment(Optional.empty(), 1, 0, 0));
        denies(clerk, Routes.LEDGER_OFFER, new Request.None());
        denies(clerk, Routes.LEDGER_SHARE, new ShareQuery(1, 0, 0, "0".repeat(64), 1, 1, 0));
        denies(auditor, Routes.LEDGER_PRUNE, new LedgerRequest.Prune(Optional.empty(), 1, 1));
      }
    }
  }

  @Test
  @Tag("slow")
  void theLargestValuesAreExportedAndProven(@TempDir Path files) throws Exception {
    try (DevCluster cluster = start(files.resolve("data"));
        Database db = Meridian.connect(Banner.uri(cluster))) {
      for (String key : List.of("a", "b", "c")) {
        db.put(Key.utf8(key), Value.utf8(key.repeat(Limits.VALUE_BYTES_MAX)));
      }
      String at = "--at=" + Banner.endpoints(cluster);
      Path proof = files.resolve("proof");
      Path export = files.resolve("export");
      ledger("prove", at, "--key=b", "--out=" + proof);
      ledger("export", at, "--out=" + export);
      ledger("verify", export.toString());
      assertTrue(
          ledger("check", proof.toString(), "--head=" + export.resolve("head"))
              .contains(" " + "b".repeat(Limits.VALUE_BYTES_MAX)));
      assertTrue(Files.size(proof) <= Limits.VALUE_BYTES_MAX + 4096);
    }
  }

  private static DevCluster start(Path data) throws Exception {
    DevOptions options =
        CommandLine.populateCommand(
            new DevOptions(), "--ledger", "--regions=oregon", "--shards=1", "--data=" + data);
    return DevCluster.start(options.plan(true), _ -> {});
  }

  private static String ledger(String... arguments) {
    var output = new StringWriter();
    var writer = new PrintWriter(output);
    assertEquals(
        0,
        new CommandLine(new LedgerCommand()).setOut(writer).setErr(writer).execute(arguments),
        output::toString);
    return output.toString();
  }

  private static AdminClient client(DevCluster cluster, String user) {
    return new AdminClient(
        HostPort.parse(Banner.endpoints(cluster)),
        Optional.empty(),
        Optional.of(new Login(user, PASSWORD)),
        Duration.ofSeconds(30));
  }

  private static <Q extends Request> void denies(AdminClient client, Route<Q, ?> route, Q request) {
    assertEquals(
        ErrorReason.PERMISSION_DENIED,
        assertThrows(AdminException.class, () -> client.send(route, request)).reason());
  }
}
