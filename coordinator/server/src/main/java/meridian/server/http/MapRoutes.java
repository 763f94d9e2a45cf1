package meridian.server.http;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.admin.AutomationSettings;
import meridian.admin.ClusterEvent;
import meridian.admin.MapView;
import meridian.admin.Routes;
import meridian.config.ShardDescriptions;
import meridian.directory.ClusterMap;
import meridian.directory.ClusterMeasurements;
import meridian.directory.MapJson;
import meridian.directory.Policy;
import meridian.directory.ReplicaPlanner;
import meridian.directory.ShardBoundaries;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.server.host.ControlPlaneService;

/// Shows the cluster map and its event log.
final class MapRoutes {
  private static final int EVENTS_MAX = 100;

  private final ControlPlaneService keeper;

  MapRoutes(ControlPlaneService keeper) {
    this.keeper = keeper;
  }

  void register(Handlers handlers) {
    handlers.blocking(Routes.MAP, (_, _) -> view(keeper.map(), keeper.reports()));
    handlers.blocking(Routes.EVENTS, (_, _) -> events());
  }

  private List<ClusterEvent> events() {
    return keeper.events(EVENTS_MAX).stream()
        .map(event -> new ClusterEvent(event.at().toString(), event.by().toString(), event.what()))
        .toList();
  }

  MapView view(ClusterMap map, ClusterMeasurements reports) {
    ReplicaPlanner planner = new ReplicaPlanner(map, keeper::isUp);
    return new MapView(
        map.changes(),
        map.nodes().values().stream().map(node -> node(map, node)).toList(),
        map.shards().values().stream().map(shard -> shard(map, shard, reports, planner)).toList(),
        AutomationSettings.of(map.automation()),
        map.wishes().policies().values().stream().map(MapRoutes::placement).toList(),
        new TreeMap<>(map.wishes().settings()),
        map.cuts().equals(ShardBoundaries.FIRST)
            ? Optional.empty()
            : Optional.of(MapJson.cuts(map)),
        map.cuts().migrations().count(),
        map.cuts().withdrawals(),
        map.cuts().merging().isPresent(),
        map.wishes().policies().values().stream()
            .filter(policy -> !planner.isMet(policy))
            .map(policy -> MapJson.hex(policy.prefix()))
            .toList());
  }

  private MapView.Node node(ClusterMap map, ClusterMap.Node node) {
    return new MapView.Node(
        Optional.of(node.replaces()).filter(NodeId::isServer).map(NodeId::number),
        node.id().toString(),
        node.region().name(),
        node.address().host(),
        node.address().port(),
        node.disk(),
        node.state().name().toLowerCase(Locale.ROOT),
        map.replicasOf(node.id()),
        keeper.isUp(node.id()),
        Optional.of(node.server().toString()).filter(_ -> node.isSibling()));
  }

  private static MapView.Shard shard(
      ClusterMap map, ClusterMap.Shard shard, ClusterMeasurements reports, ReplicaPlanner planner) {
    ShardId id = shard.shard().id();
    Optional<ClusterMeasurements.Shard> report = reports.of(shard.shard());
    boolean isLed =
        report.filter(last -> last.ballot().configuration() >= shard.configuration()).isPresent();
    // The directory's reports have no size and no load, since writing a report would change both.
    Optional<ClusterMeasurements.Shard> measured =
        report.filter(_ -> !id.equals(ShardId.DIRECTORY));
    return new MapView.Shard(
        id.toString(),
        id.equals(ShardId.DIRECTORY) ? "directory" : ShardDescriptions.keys(shard.shard().range()),
        shard.configuration(),
        shard.members().stream().map(NodeId::toString).toList(),
        report.map(last -> last.ballot().leader().toString()),
        measured.map(last -> last.bytes().total()),
        measured.map(last -> last.load().total()),
        report.map(MapRoutes::copies),
        isLed,
        planner.unmet(shard).map(what -> "its policy " + what),
        map.cuts()
            .migrations()
            .plan()
            .filter(plan -> plan.from().equals(id))
            .map(ShardDescriptions::migration));
  }

  private static SortedMap<String, Long> copies(ClusterMeasurements.Shard report) {
    SortedMap<String, Long> copies = new TreeMap<>();
    report.copies().forEach((node, entries) -> copies.put(node.toString(), entries));
    return copies;
  }

  private static MapView.Placement placement(Policy policy) {
    return new MapView.Placement(
        MapJson.hex(policy.prefix()),
        policy.regions().stream().map(RegionId::name).toList(),
        policy.replicas(),
        policy.survivesRegion(),
        Optional.of(policy.commitMode()),
        policy.leaderRegion().map(RegionId::name));
  }
}
