package meridian.e2e;

import static meridian.e2e.InProcessCommand.run;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import meridian.cli.admin.AdminCommand;
import meridian.client.Endpoint;
import meridian.config.GatewayConfig;
import meridian.exit.ExitCode;
import meridian.gateway.Gateway;
import meridian.harness.cluster.LocalCluster;
import meridian.model.Key;
import meridian.net.HostPort;
import meridian.tls.TlsFiles;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An operator asks one server about a gateway of another.
@Tag("slow")
class SqlDiagnosisTest {
  private String at = "";

  private String admin(int exitCode, String words) {
    return run(exitCode, new AdminCommand(), (Object[]) (words + " --at " + at).split(" "));
  }

  @Test
  void aStatementIsFoundAndCancelledAndKeysAreReadable(@TempDir Path folder) throws Exception {
    try (var cluster =
            LocalCluster.start(
                folder,
                2,
                Optional.of(List.of(Key.wrap(HexFormat.of().parseHex("73716c150115011507")))));
        var gateway =
            new Gateway(
                GatewayConfig.embedded(TlsFiles.NONE, List.of()),
                Endpoint.parseAll(cluster.endpoints()).reversed(),
                "",
                _ -> {});
        var connection =
            DriverManager.getConnection(
                "jdbc:postgresql://"
                    + gateway.listenForPostgres(new HostPort("127.0.0.1", 0))
                    + "/postgres?user=ada");
        var sql = connection.createStatement()) {
      at = cluster.endpoints().split(",", -1)[0];
      sql.execute("create table orders(id int primary key); insert into orders values (1)");
      var slow =
          CompletableFuture.supplyAsync(
              () ->
                  assertThrows(
                      SQLException.class,
                      () ->
                          sql.execute(
                              "select count(*) from orders, generate_series(1, 999999) a, generate_series(1, 999999) b")));
      Look.await("it is listed", () -> admin(0, "sessions").contains("generate_series"));
      String pid = admin(0, "sessions").lines().toList().get(1).strip().split(" ", -1)[0];
      assertTrue(admin(ExitCode.USAGE, "cancel 1804289383").contains("cancel-statement"));
      admin(ExitCode.USAGE, "cancel-statement 1");
      admin(0, "cancel-statement " + pid);
      assertTrue(slow.get().getMessage().contains("user request"));
      assertTrue(admin(0, "cancel-statement " + pid).contains("nothing was cancelled"));
      assertTrue(admin(0, "statements").contains("generate_series"));
      for (String command : List.of("shards", "status", "status --format json")) {
        Look.await("the schema is read", () -> !admin(0, command).contains("0x73716c"));
        String shown = admin(0, command);
        assertTrue(shown.contains("key < orders(id=7)"), shown);
      }
      for (String command :
          List.of(
              "split s1 orders(id=3)",
              "policy orders() --replicas 1",
              "feed create f --prefix orders()")) {
        assertTrue(admin(ExitCode.USAGE, command).contains("names an SQL key"));
      }
      admin(0, "split s1 other(id=3) --dry-run");
      Look.await(
          "the hot key is named",
          () -> {
            for (int i = 0; i < 20; i++) {
              sql.execute("select * from orders where id = 1");
            }
            return admin(0, "status --format json").contains("orders(id=1)");
          });
    }
  }
}
