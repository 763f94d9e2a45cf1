package meridian.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.sql.Statement;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import meridian.checker.cli.CheckCommand;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.harness.cluster.LocalCluster;
import meridian.history.Recorder;
import meridian.jdbc.MeridianDriver;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// Checks that serializable SQL transactions keep their guarantee beside READ COMMITTED ones.
@Tag("slow")
class MixedLevelsTest {
  @Test
  void eachTransactionGetsTheLevelThatItAskedFor(@TempDir Path folder) throws Exception {
    Path history = folder.resolve("history.jsonl");
    try (LocalCluster cluster = LocalCluster.start(folder, 1);
        Recorder recorder = Recorder.to(history);
        Database db =
            Meridian.connect(cluster.endpoints(), Options.defaults().withRecorder(recorder));
        Connection setup = MeridianDriver.connect(db);
        Statement sql = setup.createStatement();
        var threads = Executors.newCachedThreadPool()) {
      sql.execute(
          "create table t(k int primary key, n int); insert into t values (0, 0), (1, 0), (2, 0), (3, 0)");
      for (Future<Integer> client :
          IntStream.range(0, 4)
              .mapToObj(number -> threads.submit(() -> commits(db, number)))
              .toList()) {
        assertTrue(client.get() > 0);
      }
    }
    assertTrue(Files.readString(history).contains("read-committed"));
    var report = new StringWriter();
    assertEquals(
        0,
        new CommandLine(new CheckCommand())
            .setOut(new PrintWriter(report))
            .execute("--expect", "asked", history.toString()),
        report::toString);
  }

  private static int commits(Database db, int client) throws SQLException {
    boolean isReadCommitted = client % 2 == 0;
    var random = new Random(client);
    int commits = 0;
    try (Connection connection = MeridianDriver.connect(db);
        Statement sql = connection.createStatement()) {
      sql.execute("set meridian.read_committed = " + isReadCommitted);
      connection.setAutoCommit(false);
      for (int i = 0; i < 40; i++) {
        try {
          sql.execute("select n from t where k >= " + random.nextInt(4));
          sql.execute("update t set n = n + 1 where k = " + random.nextInt(4));
          sql.execute("select n from t where k = " + random.nextInt(4));
          connection.commit();
          commits++;
        } catch (SQLTransactionRollbackException conflict) {
          assertFalse(isReadCommitted, conflict::toString);
          connection.rollback();
        }
      }
    }
    return commits;
  }
}
