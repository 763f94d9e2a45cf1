package meridian.harness.torture;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import meridian.harness.cluster.RemoteCluster;
import meridian.simulate.kernel.Fault;

/// An externally managed cluster. Faults are injected only through its control commands, if it
/// accepts them, never through its processes.
final class ConnectedTarget implements ClusterUnderTest {
  /// The faults that control commands can inject.
  static final List<Nemesis> NEMESES =
      List.of(Nemesis.KILL, Nemesis.PAUSE, Nemesis.PARTITION, Nemesis.CLOCK);

  private final RemoteCluster cluster;

  private ConnectedTarget(RemoteCluster cluster) {
    this.cluster = cluster;
  }

  /// @param addresses the cluster's coordinators, as `host:port`
  /// @param breaks whether to inject faults
  /// @throws IOException if faults are requested but the cluster accepts no commands
  static ConnectedTarget of(List<String> addresses, boolean breaks)
      throws IOException, InterruptedException {
    return new ConnectedTarget(
        breaks ? RemoteCluster.withCommands(addresses) : RemoteCluster.of(addresses));
  }

  @Override
  public String description() {
    return "the cluster at " + String.join(",", cluster.addresses());
  }

  @Override
  public String endpoints(int client) {
    List<String> rotated = new ArrayList<>(cluster.addresses());
    Collections.rotate(rotated, client);
    return String.join(",", rotated);
  }

  @Override
  public Fault injectFault(Nemesis nemesis, Random random)
      throws IOException, InterruptedException {
    String node = cluster.nodes().get(random.nextInt(cluster.nodes().size()));
    return switch (nemesis) {
      case KILL -> fault("crash of " + node, "\\kill " + node, "\\restart " + node);
      case PAUSE -> fault("pause of " + node, "\\pause " + node, "\\resume " + node);
      case PARTITION -> partition(node);
      case CLOCK -> {
        String wrong = "%+dms".formatted(Nemesis.clockMillis(random));
        String clock = "\\clock " + node + " ";
        yield fault("clock of " + node + " wrong by " + wrong, clock + wrong, clock + "0ms");
      }
      case DAMAGE -> throw new IllegalArgumentException("the servers' files are out of reach");
      case KILL_ALL ->
          throw new IllegalArgumentException("no node would be left to accept the restart command");
    };
  }

  private Fault fault(String what, String command, String mend)
      throws IOException, InterruptedException {
    cluster.run(command);
    return new Fault(what, () -> cluster.run(mend));
  }

  private Fault partition(String lonely) throws IOException, InterruptedException {
    for (String other : cluster.nodes()) {
      if (!other.equals(lonely)) {
        cluster.run("\\partition " + lonely + " " + other);
      }
    }
    return new Fault("partition of " + lonely, () -> cluster.run("\\heal"));
  }

  @Override
  public List<String> unexpectedFailures() {
    return List.of();
  }

  /// Reverts all faults and leaves the cluster running.
  @Override
  public void close() {
    cluster.close();
  }
}
