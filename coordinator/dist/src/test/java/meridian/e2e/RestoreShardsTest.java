package meridian.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.IntStream;
import meridian.admin.Routes;
import meridian.admin.client.AdminClient;
import meridian.backup.cli.RestoreCommand;
import meridian.backup.format.CompressionCodec;
import meridian.backup.job.BackupRun;
import meridian.backup.store.BackupLocation;
import meridian.client.Batch;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.harness.cluster.LocalCluster;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Tag("slow")
class RestoreShardsTest {
  private static final int ROWS = 2_000;

  @Test
  void aRestoreSplitsFirstAndWritesEveryRowOnce(@TempDir Path folder) throws Exception {
    try (LocalCluster cluster = LocalCluster.start(folder.resolve("data"), 1);
        Database db = Meridian.connect(cluster.endpoints());
        AdminClient admin = AdminClient.of(cluster.endpoints(), "")) {
      var batch = new Batch();
      IntStream.range(0, ROWS).forEach(i -> batch.put(Key.utf8("k" + i), Value.number(i)));
      db.batch(batch);
      var said = new StringWriter();
      var to = new PrintWriter(said);
      Path backup = folder.resolve("backup");
      var smallFiles = new BackupRun.WriteSettings(0, false, CompressionCodec.gzip, 1, 2_000, 1);
      new BackupRun(db, BackupLocation.of(backup), KeyRange.ALL, Optional.empty(), smallFiles, to)
          .run(false);
      int before = admin.send(Routes.MAP).shards().size();
      var restore = new CommandLine(new RestoreCommand()).setOut(to).setErr(to);
      assertEquals(
          73,
          restore.execute(
              "-c", cluster.endpoints(), "--from=" + backup, "--shards=3", "--under=k"));
      assertEquals(before, admin.send(Routes.MAP).shards().size());
      assertEquals(
          0,
          restore.execute(
              "-c", cluster.endpoints(), "--from=" + backup, "--shards=3", "--under=x/"),
          said::toString);
      assertEquals(before + 2, admin.send(Routes.MAP).shards().size());
      assertTrue(said.toString().contains("2,000 keys written"), said::toString);
      assertEquals(ROWS, db.scan(KeyRange.prefix(Key.utf8("x/"))).stream().count());
    }
  }
}
