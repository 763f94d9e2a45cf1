package meridian.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;
import meridian.cli.admin.AdminCommand;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.harness.cluster.LocalCluster;
import meridian.jdbc.MeridianDriver;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.Value;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// Tests SQL on a real node while a table's keys migrate to other shards, including reads as of a
/// time before the migration.
@Timeout(120)
class TablesOnMovingShardsTest {
  @Test
  void aTableIsWrittenWhileItsShardSplitsAndItsPastIsReadPageByPage(@TempDir Path folder)
      throws Exception {
    try (LocalCluster cluster = LocalCluster.start(folder, 1);
        Database db = Meridian.connect(cluster.endpoints());
        Connection connection = MeridianDriver.connect(db);
        Statement sql = connection.createStatement()) {
      sql.execute("create table t(id int primary key, n int unique)");
      sql.execute("insert into t select x, x from generate_series(1, 3000) x");
      long then = db.put(Key.utf8("~"), Value.number(0)).millis() + 1;
      Look.await("that time is over", () -> db.now().millis() > then);
      sql.execute("create table later(id int)");

      Key cut = db.scan(KeyRange.ALL).list().get(1_500).key();
      ShardId shard = db.execute(tx -> tx.get(cut)).shards().getFirst();
      var split =
          CompletableFuture.supplyAsync(
              () ->
                  new CommandLine(new AdminCommand())
                      .execute(
                          "split",
                          shard.toString(),
                          "0x" + HexFormat.of().formatHex(cut.toByteArray()),
                          "--at",
                          cluster.endpoints()));
      int rounds = 0;
      for (; rounds == 0 || !split.isDone(); rounds++) {
        assertEquals(2, sql.executeUpdate("update t set n = n + 10000 where id in (1, 3000)"));
      }
      assertEquals(0, split.get());

      sql.setFetchSize(100);
      long first = 3_000 * 3_001 / 2;
      String past = "select n from t as of system time '" + Instant.ofEpochMilli(then) + "'";
      assertEquals(first, sum(sql, past));
      assertEquals(1, sql.executeUpdate("insert into later values (1)"));
      assertEquals(first + 20_000L * rounds, sum(sql, "select n from t"));
      try (ResultSet verdict = sql.executeQuery("check table t")) {
        assertTrue(verdict.next());
        assertEquals("3000 rows, all well", verdict.getString(2));
      }
    }
  }

  private static long sum(Statement sql, String query) throws SQLException {
    long sum = 0;
    try (ResultSet rows = sql.executeQuery(query)) {
      while (rows.next()) {
        sum += rows.getLong(1);
      }
    }
    return sum;
  }
}
