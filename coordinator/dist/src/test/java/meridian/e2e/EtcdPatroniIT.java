package meridian.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import meridian.launch.ChildProcess;
import meridian.net.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Two PostgreSQL servers under Patroni, which uses the JSON routes of the etcd API.
@Tag("extended")
@Timeout(900)
class EtcdPatroniIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final boolean IS_ROOT = System.getProperty("user.name").equals("root");

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private Path postgres;

  @Test
  void theStandbyTakesOverWhenTheLeadersLeaseEnds() throws Exception {
    Path libraries = Programs.find("patroni").resolveSibling("../lib/python3/dist-packages");
    postgres =
        IntStream.rangeClosed(15, 18)
            .mapToObj(version -> Path.of("/usr/lib/postgresql/" + version + "/bin"))
            .filter(bin -> Files.isExecutable(bin.resolve("initdb")))
            .findFirst()
            .orElseGet(() -> abort("needs Debian's package postgresql"));
    // PostgreSQL refuses to run as root, and no other user can read root's directories.
    if (!libraries.normalize().startsWith("/usr")) {
      ChildProcess.run(List.of("cp", "-r", libraries.toString(), folder + "/python"), folder);
    }
    if (IS_ROOT) {
      ChildProcess.run(List.of("chown", "nobody", folder.toString()), folder);
    }

    try (var cluster = new EtcdApiCluster(folder.resolve("meridian"), 1)) {
      String hosts = String.join(",", cluster.serve()).replace("http://", "");
      try (var first = new Member("first", hosts)) {
        first.process.await("lead", TIMEOUT, () -> first.is("master"));
        first.sql("create table t as select 42");
        try (var second = new Member("second", hosts)) {
          second.process.await("follow", TIMEOUT, () -> second.is("replica"));
          Thread.sleep(Duration.ofSeconds(25)); // longer than the TTL, which renewals extend
          assertFalse(second.is("master"));
          assertEquals("f", first.sql("select pg_is_in_recovery()"));

          first.close();
          second.process.await("take over", TIMEOUT, () -> second.is("master"));
          second.sql("insert into t values (1)");
          assertEquals("43", second.sql("select sum(n) from t t(n)"));
        }
      }
    }
  }

  private final class Member implements AutoCloseable {
    private final int restPort = FreePorts.takeOne();
    private final int sqlPort = FreePorts.takeOne();
    private final String name;
    private final ChildProcess process;

    Member(String name, String hosts) throws IOException {
      this.name = name;
      Path file = Files.writeString(folder.resolve(name + ".yaml"), configuration(hosts));
      List<String> command = new ArrayList<>();
      if (IS_ROOT) {
        command.addAll(List.of("setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups"));
      }
      command.addAll(List.of("/usr/bin/python3", "-m", "patroni", file.toString()));
      var builder = new ProcessBuilder(command).directory(folder.toFile());
      builder.environment().put("PYTHONPATH", folder + "/python");
      builder.environment().put("HOME", folder.toString());
      process = ChildProcess.start(builder, folder.resolve(name + ".log"));
    }

    private String configuration(String hosts) {
      return """
      scope: test
      name: %s
      restapi: {listen: "127.0.0.1:%d", connect_address: "127.0.0.1:%<d"}
      etcd3: {hosts: "%s"}
      bootstrap:
        dcs: {ttl: 20, loop_wait: 2, retry_timeout: 8}
        initdb: [no-sync, {auth: trust}, {locale: C}]
      postgresql:
        listen: 127.0.0.1:%d
        connect_address: 127.0.0.1:%<d
        bin_dir: %s
        data_dir: %s/%1$s
        pgpass: %6$s/%1$s.pgpass
        parameters: {unix_socket_directories: "", fsync: off}
        authentication:
          superuser: {username: test}
          replication: {username: test}
      watchdog: {mode: "off"}
      """
          .formatted(name, restPort, hosts, sqlPort, postgres, folder);
    }

    /// Whether the server runs in this role.
    boolean is(String role) throws IOException, InterruptedException {
      try {
        String status = Look.page(restPort, "/patroni").replace("\"primary\"", "\"master\"");
        return status.contains("\"role\": \"" + role) && status.contains("\"state\": \"running");
      } catch (ConnectException starting) {
        return false;
      }
    }

    String sql(String statement) throws IOException, InterruptedException {
      String uri = "postgresql://test@127.0.0.1:" + sqlPort + "/postgres";
      return ChildProcess.run(List.of(postgres + "/psql", "-XAtc", statement, uri), folder).strip();
    }

    /// Kills Patroni, so that it cannot hand over, and then its server, which is not its child.
    @Override
    public void close() throws IOException {
      process.kill();
      Path pid = folder.resolve(name).resolve("postmaster.pid");
      if (Files.exists(pid)) {
        ProcessHandle.of(Long.parseLong(Files.readAllLines(pid).getFirst()))
            .ifPresent(ProcessHandle::destroyForcibly);
        Files.delete(pid);
      }
    }
  }
}
