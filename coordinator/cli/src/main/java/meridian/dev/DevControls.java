package meridian.dev;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import meridian.directory.ClusterMap;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.runtime.Cluster;
import meridian.server.console.FaultControls;

/// The console's buttons for a sample workload and for faults.
record DevControls(DevCluster cluster, SampleWorkload workload) implements FaultControls {
  private static final Duration SLOW_SYNC = Duration.ofMillis(250);

  @Override
  public List<Control> current() {
    List<Control> controls = new ArrayList<>();
    addWorkload(controls);
    cluster.members().stream()
        .map(Cluster.Member::region)
        .distinct()
        .forEach(region -> addRegion(controls, region));
    if (!cluster.wan().cuts().isEmpty()) {
      controls.add(new Control("Regions", "Heal network", _ -> cluster.wan().heal()));
    }
    nodes(_ -> true).forEach(node -> addServer(controls, node));
    return controls;
  }

  private void addWorkload(List<Control> controls) {
    if (!workload.isRunning()) {
      controls.add(new Control("Load", "Start workload", workload::start));
      return;
    }
    boolean isHot = workload.hasHotKey();
    controls.add(new Control("Load", "Stop workload", _ -> workload.stop()));
    controls.add(
        new Control(
            "Load", isHot ? "Remove hot key" : "Add hot key", _ -> workload.setHotKey(!isHot)));
  }

  private void addRegion(List<Control> controls, RegionId region) {
    List<NodeId> inside = nodes(region::equals);
    List<NodeId> outside = nodes(other -> !other.equals(region));
    controls.add(killOrRestart("Regions", region.name(), inside));
    controls.add(
        new Control(
            "Regions",
            "Cut off " + region,
            _ -> inside.forEach(a -> outside.forEach(b -> cluster.wan().partition(a, b)))));
  }

  private void addServer(List<Control> controls, NodeId id) {
    controls.add(killOrRestart("Servers", id.toString(), List.of(id)));
    cluster
        .node(id)
        .map(node -> node.server().driver())
        .ifPresent(
            driver ->
                controls.add(
                    driver.syncDelay().isZero()
                        ? new Control(
                            "Servers", "Slow disk on " + id, _ -> driver.delaySyncs(SLOW_SYNC))
                        : new Control(
                            "Servers",
                            "Normal disk on " + id,
                            _ -> driver.delaySyncs(Duration.ZERO))));
  }

  private Control killOrRestart(String group, String name, List<NodeId> nodes) {
    return nodes.stream().anyMatch(node -> cluster.node(node).isPresent())
        ? new Control(group, "Kill " + name, _ -> nodes.forEach(cluster::kill))
        : new Control(group, "Restart " + name, _ -> restart(nodes));
  }

  private void restart(List<NodeId> nodes) throws IOException {
    for (NodeId node : nodes) {
      cluster.restart(node);
    }
  }

  private List<NodeId> nodes(Predicate<RegionId> where) {
    return cluster.map().nodes().values().stream()
        .filter(node -> node.state() != ClusterMap.State.RETIRED && where.test(node.region()))
        .map(ClusterMap.Node::id)
        .toList();
  }
}
