package meridian.harness.jdbc;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Path;
import meridian.harness.cluster.LocalCluster;
import meridian.harness.cluster.Processes;
import meridian.net.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class GatewayTortureTest {
  @Test
  void committedTransactionsAreSerializableEvenAtReadCommitted(@TempDir Path folder)
      throws Exception {
    try (var cluster = LocalCluster.start(folder, 1);
        var processes = new Processes(folder)) {
      String address = "127.0.0.1:" + FreePorts.takeOne();
      processes.start(
          "gateway",
          "gateway",
          "--connect=" + cluster.endpoints(),
          "--postgres=" + address,
          "--http=127.0.0.1:0");
      processes.awaitSaid("gateway", "(PostgreSQL)");
      var run =
          Invocation.of(
                  folder,
                  "--duration=5m --transactions=300 --clients=4 --level=read-committed,serializable --expect=serializable --jdbc=jdbc:postgresql://"
                      + address
                      + "/meridian?user=test",
                  "--jdbc=jdbc:meridian://" + cluster.endpoints())
              .exits(0);
      assertFalse(run.err().contains("cannot drop"), run.err());
    }
  }
}
