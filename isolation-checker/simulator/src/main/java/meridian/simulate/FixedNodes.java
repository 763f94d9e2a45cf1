package meridian.simulate;

import java.util.Map;
import java.util.Optional;
import meridian.coordinate.CoordinatorHost;
import meridian.coordinate.CoordinatorLimits;
import meridian.coordinate.NodeAssembly;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.node.ClockBound;
import meridian.node.ClockRule;
import meridian.rights.Gate;
import meridian.shard.Layout;
import meridian.shard.RecoveredStores;
import meridian.shard.ShardNode;
import meridian.shard.Tuning;
import meridian.sim.FixedHost;
import meridian.sim.Machine;

/// Assembles the nodes of runs without a control plane or users.
public final class FixedNodes {
  public static final FixedHost HOST = new FixedHost();

  private FixedNodes() {}

  public static NodeAssembly assembly(
      NodeId self,
      RegionId region,
      Layout layout,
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
            HOST::isInUse, HOST::serverOf, () -> 0, Gate.OPEN, (_, _) -> Optional.empty()));
  }

  static ShardNode shards(NodeAssembly assembly, Machine.Boot boot) {
    var stores = RecoveredStores.of(boot.log(), boot.state());
    return assembly.shards(
        assembly.clock(stores.clockBound()), stores, HOST, boot.chance(), boot.now());
  }
}
