package meridian.server.http;

import java.util.List;
import java.util.stream.Stream;
import meridian.admin.ClusterRequest;
import meridian.admin.MemberOrder;
import meridian.admin.Request;
import meridian.admin.Routes;
import meridian.config.MapFile;
import meridian.directory.ChangeRefusedException;
import meridian.directory.ClusterMap;
import meridian.directory.ReplicaPlanner;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.server.host.ControlPlaneService;

/// Admin routes that decide which servers hold a shard's replicas.
final class ReplicaRoutes {
  private final ControlPlaneService keeper;

  ReplicaRoutes(ControlPlaneService keeper) {
    this.keeper = keeper;
  }

  void register(Handlers handlers) {
    handlers.blocking(Routes.PLAN, (_, request) -> plan(request));
    handlers.blocking(Routes.MEMBERS, (_, request) -> members(request));
    handlers.blocking(Routes.STATE, (_, request) -> state(request));
  }

  private List<MemberOrder> plan(ClusterRequest.Plan request) throws ChangeRefusedException {
    ReplicaPlanner planner = keeper.planner();
    List<ReplicaPlanner.MembershipOrder> orders =
        switch (request.action()) {
          case "move" -> planner.move(shard(request), from(request), to(request));
          case "replace" -> planner.replace(from(request), to(request));
          case "drain" -> planner.drain(List.of(from(request)));
          case "drain-region" ->
              planner.drain(
                  serversIn(
                      keeper.map(), request.region().orElseThrow(() -> Request.missing("region"))));
          case "replicas" ->
              planner.replicas(
                  shard(request), request.count().orElseThrow(() -> Request.missing("count")));
          default -> throw new ChangeRefusedException("unknown action '" + request.action() + "'");
        };
    return orders.stream()
        .map(
            order ->
                new MemberOrder(
                    order.shard().toString(),
                    order.present(),
                    order.members().stream().map(NodeId::toString).toList()))
        .toList();
  }

  private static List<NodeId> serversIn(ClusterMap map, String region)
      throws ChangeRefusedException {
    List<NodeId> nodes =
        map.nodes().values().stream()
            .filter(any -> any.region().name().equals(region))
            .filter(any -> any.state() != ClusterMap.State.RETIRED)
            .map(ClusterMap.Node::id)
            .toList();
    if (nodes.isEmpty()) {
      throw new ChangeRefusedException(
          "no server is in '" + region + "': `meridian admin nodes` lists regions");
    }
    return nodes;
  }

  private String members(ClusterRequest.Members request) throws ChangeRefusedException {
    List<NodeId> members = Stream.of(request.members().split(",", -1)).map(MapFile::node).toList();
    var order =
        new ReplicaPlanner.MembershipOrder(
            MapFile.shard(request.shard()), request.present(), members);
    keeper.admin().requireShard(order.shard());
    if (request.limit()) {
      keeper.admin().limitReplicas(order.shard(), members.size());
    } else {
      keeper.admin().order(order, request.first());
    }
    return Handlers.ACCEPTED;
  }

  private String state(ClusterRequest.NodeState request) throws ChangeRefusedException {
    ClusterMap.State state =
        Stream.of(ClusterMap.State.values())
            .filter(known -> known.name().equals(request.state()))
            .findFirst()
            .orElseThrow(
                () -> new ChangeRefusedException("'state' must be IN, DRAINING or RETIRED"));
    NodeId node = MapFile.node(request.node());
    return state == ClusterMap.State.RETIRED && !request.forced()
        ? keeper.admin().retireKeepingLedger(node)
        : keeper.admin().set(node, state);
  }

  private static ShardId shard(ClusterRequest.Plan request) {
    return MapFile.shard(request.shard().orElseThrow(() -> Request.missing("shard")));
  }

  private static NodeId from(ClusterRequest.Plan request) {
    return MapFile.node(request.from().orElseThrow(() -> Request.missing("from")));
  }

  private static NodeId to(ClusterRequest.Plan request) {
    return MapFile.node(request.to().orElseThrow(() -> Request.missing("to")));
  }
}
