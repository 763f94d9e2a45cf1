package meridian.simulate.cluster;

import java.util.Map;
import java.util.Optional;
import meridian.assembly.NodeAssembly;
import meridian.coordinate.CoordinatorHost;
import meridian.coordinate.routing.CoordinatorLimits;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.node.ClockBound;
import meridian.node.ClockRule;
import meridian.rights.RequestAuthorizer;
import meridian.shard.RecoveredStores;
import meridian.shard.ShardLayout;
import meridian.shard.ShardNode;
import meridian.shard.Tuning;
import meridian.simulate.kernel.Machine;
import meridian.simulate.kernel.StaticShardHost;
import meridian.txn.ClientMessage;
import meridian.txn.PlacementRequest;

/// Assembles the nodes of runs without a control plane or users.
public final class NodeAssemblyFactory {
  public static final StaticShardHost HOST = new StaticShardHost();

  private NodeAssemblyFactory() {}

  public static NodeAssembly assembly(
      NodeId self,
      RegionId region,
      ShardLayout layout,
      Tuning tuning,
      Map<NodeId, Long> roundTripMicros,
      ClockBound clocks) {
    return new NodeAssembly(
        self,
        region,
        layout,
        tuning,
        CoordinatorLimits.DEFAULT,
        roundTripMicros,
        ClockRule.ofFile(clocks),
        new CoordinatorHost(
            HOST::isInUse,
            HOST::serverOf,
            () -> 0,
            RequestAuthorizer.OPEN,
            (request, _) -> answer(request)));
  }

  /// Reports every tablespace as placed. Without a control plane, the layout gives it its shards.
  public static Optional<ClientMessage.Reply> answer(ClientMessage.OfDirectory request) {
    return request instanceof ClientMessage.RestoreMetadata restore
            && restore.rows().stream().allMatch(row -> PlacementRequest.of(row).isPresent())
        ? Optional.of(new ClientMessage.MetadataPage(restore.id(), restore.rows()))
        : Optional.empty();
  }

  public static ShardNode shards(NodeAssembly assembly, Machine.Boot boot) {
    var stores = RecoveredStores.of(boot.log(), boot.state());
    return assembly.shards(
        assembly.clock(stores.clockBound()), stores, HOST, boot.chance(), boot.now());
  }
}
