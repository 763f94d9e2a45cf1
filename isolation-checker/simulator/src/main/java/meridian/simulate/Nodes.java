package meridian.simulate;

import meridian.coordinate.Coordinator;
import meridian.coordinate.ServerNode;
import meridian.model.Hlc;
import meridian.model.Timestamp;
import meridian.shard.Layout;
import meridian.shard.ShardNode;
import meridian.shard.Tuning;
import meridian.sim.Machine;

/// Assembles simulated nodes from the production classes, as a real process does.
final class Nodes {
  private Nodes() {}

  static Hlc hlc(Machine.Boot boot, Tuning tuning) {
    Timestamp reached = boot.id().isServer() ? boot.log().recoveredClockBound() : Timestamp.ZERO;
    return new Hlc(reached, tuning.clockOffsetMillisMax());
  }

  static ServerNode server(
      Machine.Boot boot, Layout layout, Tuning tuning, Hlc hlc, Coordinator coordinator) {
    ShardNode shards =
        new ShardNode(
            boot.id(),
            layout,
            tuning,
            hlc,
            boot.log().recoveredClockBound(),
            boot.log().recovered(),
            boot.log().archive(),
            boot.state(),
            boot.chance(),
            boot.now());
    return new ServerNode(shards, coordinator);
  }
}
