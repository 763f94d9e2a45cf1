package meridian.harness.jdbc;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Optional;
import meridian.net.FreePorts;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class MariaDbTortureTest {
  private static final Path SERVER = Path.of("/usr/sbin/mariadbd");
  private static final Path DRIVER = Path.of("/usr/share/java/mariadb-java-client.jar");
  @TempDir static Path data;
  @TempDir Path folder;
  private static Optional<Process> server = Optional.empty();
  private static String target;

  @BeforeAll
  static void start() throws IOException {
    assumeTrue(
        Files.exists(SERVER) && Files.exists(DRIVER),
        "needs Debian's packages mariadb-server-core and libmariadb-java");
    int port = FreePorts.takeOne();
    // Snapshot isolation is off by default in MariaDB 10, and on in later releases.
    server =
        Optional.of(
            ServerHome.in(data)
                .start(
                    "%s --no-defaults --datadir='%s' --tmpdir=. --socket=socket --bind-address=127.0.0.1 --port=%s --skip-grant-tables --skip-name-resolve --log-warnings=1 --innodb-log-file-size=8M --innodb-flush-log-at-trx-commit=0 --loose-innodb-snapshot-isolation=OFF"
                        .formatted(SERVER, data, port)));
    var log = new ArrayList<String>();
    assertTrue(
        server
            .get()
            .inputReader()
            .lines()
            .peek(log::add)
            .anyMatch(line -> line.contains("ready for connections")),
        log::toString);
    target =
        " --driver=%s --jdbc=jdbc:mariadb://127.0.0.1:%s/test?createDatabaseIfNotExist=true"
            .formatted(DRIVER, port);
  }

  @AfterAll
  static void stop() {
    server.ifPresent(
        process -> {
          process.children().findFirst().orElse(process.toHandle()).destroyForcibly();
          process.onExit().join();
        });
  }

  @Test
  void repeatableReadLosesUpdates() throws IOException {
    Invocation.finding("lost update", folder, "--level=snapshot --workload=register" + target)
        .exits(1);
  }

  @Test
  void serializableHolds() throws IOException {
    Invocation.counted(folder, "--level=serializable" + target).exits(0);
  }
}
