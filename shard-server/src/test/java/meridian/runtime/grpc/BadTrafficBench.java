package meridian.runtime.grpc;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import meridian.model.NodeId;
import meridian.runtime.Meter;
import meridian.txn.ClientMessage;
import org.junit.jupiter.api.Test;

/// Starts a local node, sends it unfinished messages of several times its heap size on open
/// connections, and prints another client's latency meanwhile. `benchmarking.md` has the command.
class BadTrafficBench {
  private static final NodeId CLIENT = new NodeId(-1);
  private static final int CONNECTIONS = 300;
  private static final int BYTES_EACH = 3 << 20;
  private static final long PAUSE_MILLIS = 30;

  private final Probe probe = new Probe();

  @Test
  void anotherClientIsServedWithinASmallHeap() throws Exception {
    long heap = Runtime.getRuntime().maxMemory();
    assertTrue(heap < (long) CONNECTIONS * BYTES_EACH / 3, "run it with -Xmx256m");
    try (Nodes nodes = new Nodes()) {
      NodeServer server = nodes.start(new NodeId(1), probe);
      RawStream client = RawStream.session(nodes.vertx, server.port(), CLIENT);
      for (String phase : List.of("warming up", "alone")) {
        measure(
            phase,
            client,
            () -> {
              Thread.sleep(4_000);
              return 0;
            });
      }
      measure("beside bad traffic", client, () -> leaveUnfinished(server.port()));
      System.out.println(server.counters().get(Meter.CONNECTIONS_REFUSED) + " connections closed");
      assertTrue(nodes.fatal.isEmpty());
    }
  }

  private void measure(String phase, RawStream client, Callable<Integer> meanwhile)
      throws Exception {
    var other = new FutureTask<>(meanwhile);
    Thread.ofPlatform().start(other);
    List<Long> nanos = new ArrayList<>();
    while (!other.isDone()) {
      long start = System.nanoTime();
      client.send(new ClientMessage.Hello(1));
      probe.hear();
      nanos.add(System.nanoTime() - start);
      Thread.sleep(2);
    }
    Collections.sort(nanos);
    System.out.printf(
        "%s (%d connections): median %.1f ms, 99th percentile %.1f ms%n",
        phase,
        other.get(),
        nanos.get(nanos.size() / 2) / 1e6,
        nanos.get(nanos.size() * 99 / 100) / 1e6);
  }

  private static int leaveUnfinished(int port) throws Exception {
    List<RawConnection> all = new ArrayList<>();
    while (all.size() < CONNECTIONS) {
      all.add(new RawConnection(port).greet());
      all.getLast().open(1, 0);
      all.getLast().sendUnfinished(1, BYTES_EACH);
      Thread.sleep(PAUSE_MILLIS);
    }
    for (RawConnection each : all) {
      each.close();
    }
    return all.size();
  }
}
