package meridian.harness.torture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.RetriableException;
import meridian.harness.cluster.LocalCluster;
import meridian.harness.workload.Findings;
import meridian.harness.workload.RunNamespace;
import meridian.model.Key;
import meridian.model.Value;
import meridian.tls.TlsFiles;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(300)
class LargeTransactionClientTest {
  private static final RunNamespace RUN = new RunNamespace("test");
  private static final Key FIRST = Key.utf8(RUN.key(LargeTransactionClient.NAME + "0-", 0));

  private final Findings findings = new Findings();

  @Test
  void aKilledClientLeavesOnlyLocksAndAPartialTransactionIsFound(@TempDir Path folder)
      throws IOException, InterruptedException {
    try (var cluster = LocalCluster.start(folder, 1);
        Database db = Meridian.connect(cluster.endpoints())) {
      var killed = new KilledWriter(cluster.endpoints(), TlsFiles.NONE);
      var client =
          new LargeTransactionClient(db, db::newSession, killed, RUN, 0, new Random(1), findings);

      assertFalse(client.kill(false).isCommitted());
      Database hasty = db.withTimeout(Duration.ofSeconds(2));
      var locked = assertThrows(RetriableException.class, () -> hasty.delete(FIRST));
      assertTrue(locked.toString().contains("lock"), locked::toString);
      client.check();
      assertTrue(client.commit().isCommitted());
      assertFalse(client.kill(true).isCommitted());
      client.check();
      assertEquals(List.of(), findings.list());

      db.withTimeout(LargeTransactionClient.TIMEOUT).put(FIRST, Value.utf8("9."));
      client.check();
      assertTrue(
          findings.list().toString().contains("generations [9, "), findings.list()::toString);
    }
  }
}
