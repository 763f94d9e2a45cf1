package meridian.harness.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import meridian.checker.cli.VerifyCertificateCommand;
import meridian.harness.cluster.Processes;
import meridian.net.FreePorts;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// The results must agree with the chapters on isolation and hot standby in PostgreSQL's manual.
@Tag("slow")
class PostgresTortureTest {
  private static final String PASSWORD = UUID.randomUUID().toString();
  @TempDir static Path data;
  @TempDir Path folder;
  private static ServerHome home;
  private static String bin;
  private static int port;

  @BeforeAll
  static void start() throws IOException {
    var found =
        Stream.concat(
                Stream.ofNullable(System.getProperty("postgres.bin")),
                Stream.of(15, 16, 17, 18).map(version -> "/usr/lib/postgresql/" + version + "/bin"))
            .filter(directory -> Files.isExecutable(Path.of(directory, "initdb")))
            .findFirst();
    assumeTrue(found.isPresent(), "needs Debian's package postgresql");
    bin = found.get();
    home = ServerHome.in(data);
    Files.writeString(data.resolve("password"), PASSWORD);
    home.run(bin + "/initdb -D primary -U test --pwfile=password --auth=md5 --no-sync --locale=C");
    port = FreePorts.takeOne();
    home.run(startCommand("primary", port));
  }

  @AfterAll
  static void stop() throws IOException {
    for (String server : List.of("standby", "primary")) {
      if (Files.exists(data.resolve(server + "/postmaster.pid"))) {
        home.run(crashCommand(server));
      }
    }
  }

  @Test
  void readCommittedHasPhantoms() throws IOException {
    Invocation.finding("PMP", folder, "--level=read-committed --jdbc=" + url(port)).exits(0);
  }

  @Test
  void repeatableReadIsSnapshotIsolationWithWriteSkew() throws IOException {
    var run =
        Invocation.finding(
                "write skew (G2-item)",
                folder,
                "--level=snapshot --expect=snapshot --jdbc=" + url(port))
            .exits(0);
    assertEquals(List.of("strong-snapshot"), run.level().strongest());
    String sql = Files.readString(run.proof("write skew (G2-item)").orElseThrow());
    assertTrue(
        sql.matches(
            "(?s).*CREATE TABLE(.*?\n-- Session .*?REPEATABLE READ;\nBEGIN;.*?\nUPDATE .*?\nCOMMIT;){2}.*"),
        sql);
    run.neverShows(PASSWORD);
  }

  @Test
  void repeatableReadAllowsDoubleBookingsButNoPhantoms() throws IOException {
    var run =
        Invocation.finding(
                "write skew on a range",
                folder,
                "--level=snapshot --expect=serializable --workload=range --jdbc=" + url(port))
            .exits(1);
    assertEquals(List.of("strong-snapshot"), run.level().strongest());
    assertEquals(Optional.empty(), run.proof("PMP"));
    var said = new StringWriter();
    int code =
        new CommandLine(new VerifyCertificateCommand())
            .setOut(new PrintWriter(said))
            .execute(
                run.folder() + "/snapshot/history.jsonl",
                run.folder() + "/snapshot/certificate.json");
    assertEquals(0, code, said.toString());
  }

  @Test
  void serializableHolds() throws IOException {
    Invocation.counted(folder, "--level=serializable --jdbc=" + url(port), "--jdbc=" + url(port))
        .exits(0);
  }

  @Test
  void crashesLoseNoCommit() throws IOException {
    var run =
        Invocation.of(
                folder,
                "--level=serializable --expect=strong-snapshot --workload=list --duration=5m --transactions=1000 --fault-interval=700ms --jdbc="
                    + url(port),
                "--fault-command=[ $MERIDIAN_FAULT = 1 ] || exit 0; "
                    + home.command(crashCommand("primary")),
                "--heal-command=[ $MERIDIAN_FAULT = 1 ] || exit 0; "
                    + home.command(startCommand("primary", port)),
                "--rate=500")
            .exits(0);
    assertTrue(Files.readString(Path.of(run.level().report())).contains("<title>fault 1</title>"));
  }

  @Test
  void anAsynchronousStandbyHasStaleReads() throws IOException {
    home.run(
        "env PGPASSWORD=%s %s/pg_basebackup -h 127.0.0.1 -p %s -U test -D standby -R -c fast --no-sync"
            .formatted(PASSWORD, bin, port));
    int standby = FreePorts.takeOne();
    home.run(startCommand("standby", standby));
    Invocation.finding(
            "stale read",
            folder,
            "--level=serializable --expect=strong-snapshot --jdbc="
                + url(port)
                + " --replica="
                + url(standby))
        .exits(1)
        .says("replica 1 refuses SERIALIZABLE, so its sessions ran at REPEATABLE READ");
  }

  @Test
  void reportsAWrongPassword() throws IOException {
    Invocation.counted(folder, "--jdbc=" + url(port) + "x")
        .exits(77)
        .says("cannot connect to server 1")
        .neverShows(PASSWORD);
  }

  @Test
  void aSignalHealsTheFaultAndDropsTheTables() throws Exception {
    try (var processes = new Processes(folder);
        Connection connection = DriverManager.getConnection(url(port))) {
      // SIGTERM, because a background job ignores SIGINT. Both run the shutdown hooks.
      processes.start(
          "torture",
          Map.of("MERIDIAN_JDBC_PASSWORD", PASSWORD),
          "torture",
          "--jdbc=jdbc:postgresql://127.0.0.1:" + port + "/postgres",
          "--user=test",
          "--fault-interval=500ms",
          "--fault-command=kill $PPID",
          "--heal-command=touch healed");
      assertEquals(143, processes.exitCode("torture"), processes.said("torture"));
      assertTrue(Files.exists(folder.resolve("healed")));
      assertEquals(List.of(), Invocation.tables(connection));
    }
  }

  private static String url(int port) {
    return "jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=test&password=" + PASSWORD;
  }

  private static String startCommand(String server, int port) {
    return "%s/pg_ctl -D %s -l %s.log -w start -o '-p %s -c listen_addresses=127.0.0.1 -c unix_socket_directories= -c fsync=off -c recovery_min_apply_delay=100ms'"
        .formatted(bin, server, server, port);
  }

  private static String crashCommand(String server) {
    return bin + "/pg_ctl -D " + server + " -m immediate -w stop";
  }
}
