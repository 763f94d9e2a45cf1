package meridian.harness.torture;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import meridian.harness.cluster.LocalCluster;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.simulate.kernel.Fault;

/// An in-process cluster whose nodes can be crashed and partitioned, and their clocks skewed.
///
/// @param cluster a running cluster, which this target closes
record InProcessTarget(LocalCluster cluster) implements ClusterUnderTest {
  /// The supported faults.
  static final List<Nemesis> NEMESES =
      List.of(Nemesis.KILL, Nemesis.KILL_ALL, Nemesis.PARTITION, Nemesis.CLOCK);

  static InProcessTarget start(Path folder, int nodes, Optional<List<Key>> splits)
      throws IOException, InterruptedException {
    Files.createDirectories(folder);
    return new InProcessTarget(LocalCluster.start(folder, nodes, splits));
  }

  @Override
  public String description() {
    return cluster.nodes().size() + " nodes in this process";
  }

  @Override
  public String endpoints(int client) {
    List<String> rotated = new ArrayList<>(Arrays.asList(cluster.endpoints().split(",", -1)));
    Collections.rotate(rotated, client);
    return String.join(",", rotated);
  }

  @Override
  public Fault injectFault(Nemesis nemesis, Random random) {
    NodeId node = cluster.nodes().get(random.nextInt(cluster.nodes().size()));
    return switch (nemesis) {
      case KILL -> kill(List.of(node));
      case KILL_ALL -> kill(cluster.nodes());
      case PARTITION -> partition(node);
      case CLOCK -> clock(node, Nemesis.clockMillis(random));
      case DAMAGE -> throw new IllegalArgumentException("a node in this process has no files");
      case PAUSE -> throw new IllegalArgumentException("a node in this process cannot be stopped");
    };
  }

  private Fault kill(List<NodeId> nodes) {
    nodes.forEach(cluster.control()::kill);
    return new Fault(
        "crash of " + nodes,
        () -> {
          for (NodeId node : nodes) {
            cluster.control().restart(node);
          }
        });
  }

  private Fault partition(NodeId lonely) {
    cluster.nodes().stream()
        .filter(other -> !other.equals(lonely))
        .forEach(other -> cluster.control().wan().partition(lonely, other));
    return new Fault("partition of " + lonely, cluster.control().wan()::heal);
  }

  private Fault clock(NodeId node, int millis) {
    cluster.control().setClockOffset(node, millis);
    return new Fault(
        "clock of %s wrong by %+d ms".formatted(node, millis),
        () -> cluster.control().setClockOffset(node, 0));
  }

  @Override
  public List<String> unexpectedFailures() {
    return cluster.failures();
  }

  @Override
  public void close() {
    cluster.close();
  }
}
