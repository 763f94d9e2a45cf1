package meridian.e2e;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import meridian.checker.Level;
import meridian.checker.Report;
import meridian.harness.cluster.ServerCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Kills, pauses and restarts the processes of three servers and a coordinator under client load.
@Timeout(240)
@Tag("extended")
class ServerClusterIT {
  private static final int NODES = 3;
  private static final int FAULTS = 8;
  private static final int CLIENTS = 3;
  private static final int COMMITS_LEAST = 200;
  private static final int OUTAGE_MILLIS = 1_500;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @Test
  void keepsEveryPromiseWhileNodesAndCoordinatorsAreKilledAndStopped() throws Exception {
    long seed = Long.getLong("meridian.seed", System.nanoTime() % 1_000_000);
    System.out.println("seed " + seed + ", files in " + folder);
    Random random = new Random(seed);
    try (ServerCluster cluster =
            ServerCluster.start(folder, NODES, ServerCluster.Extra.COORDINATOR);
        Clients clients = new Clients(folder)) {
      clients.open(cluster.addresses(1));
      for (int i = 0; i < CLIENTS; i++) {
        clients.start(cluster.addresses(1 + (i + 3) % 4), random.nextLong());
      }
      for (int i = 0; i < FAULTS; i++) {
        Fault.of(i, random).strike(cluster, clients, random);
        clients.goOn();
      }
      clients.finish(cluster.addresses(1));
      System.out.println(
          "committed %d, aborted %d, unknown %d"
              .formatted(clients.committed.get(), clients.aborted.get(), clients.unknown.get()));
      assertTrue(clients.committed.get() >= COMMITS_LEAST, "only so many commits");
      Report report = clients.check();
      assertTrue(
          report.holds(Level.STRICT_SERIALIZABLE),
          () -> "seed " + seed + ": " + report.explain(Level.STRICT_SERIALIZABLE));
    }
  }

  /// A fault that is injected into a process.
  private enum Fault {
    KILL_NODE {
      @Override
      void strike(ServerCluster cluster, Clients clients, Random random) throws Exception {
        int node = 1 + random.nextInt(NODES);
        System.out.println("kill -9 n" + node);
        cluster.processes().kill(ServerCluster.name(node));
        outage(clients, random);
        cluster.startNode(node);
      }
    },
    KILL_COORDINATOR {
      @Override
      void strike(ServerCluster cluster, Clients clients, Random random) throws Exception {
        System.out.println("kill -9 coordinator");
        cluster.processes().kill(ServerCluster.COORDINATOR);
        outage(clients, random);
        cluster.startCoordinator();
      }
    },
    STOP_NODE {
      @Override
      void strike(ServerCluster cluster, Clients clients, Random random) throws Exception {
        String node = ServerCluster.name(1 + random.nextInt(NODES));
        System.out.println("kill -STOP " + node);
        cluster.processes().signal(node, "STOP");
        outage(clients, random);
        cluster.processes().signal(node, "CONT");
      }
    },
    KILL_ALL {
      @Override
      void strike(ServerCluster cluster, Clients clients, Random random) throws Exception {
        System.out.println("kill -9 n1 n2 n3");
        for (int node = 1; node <= NODES; node++) {
          cluster.processes().kill(ServerCluster.name(node));
        }
        for (int node = 1; node <= NODES; node++) {
          cluster.startNode(node);
        }
      }
    };

    abstract void strike(ServerCluster cluster, Clients clients, Random random) throws Exception;

    /// Returns each fault once, and random ones after that.
    static Fault of(int turn, Random random) {
      return turn < values().length ? values()[turn] : values()[random.nextInt(values().length)];
    }

    /// Keeps the process down for a random time, and checks that the others still commit.
    private static void outage(Clients clients, Random random) throws InterruptedException {
      TimeUnit.MILLISECONDS.sleep(OUTAGE_MILLIS + random.nextInt(OUTAGE_MILLIS));
      clients.goOn();
    }
  }
}
