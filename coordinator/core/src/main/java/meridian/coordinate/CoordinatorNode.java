package meridian.coordinate;

import java.util.function.UnaryOperator;
import meridian.model.Hlc;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.node.ClockRule;
import meridian.node.ClusterClock;
import meridian.node.Effects;
import meridian.node.Input;
import meridian.node.Node;
import meridian.node.Now;

/// A coordinator by itself, next to an application: no shards, nothing on disk, and a clock that
/// keeps to the servers'.
public final class CoordinatorNode implements Node {
  private final Coordinator coordinator;
  private final Hlc hlc;
  private final ClusterClock clusterClock;

  /// @param servers how many servers the cluster has
  CoordinatorNode(
      NodeId self, Coordinator coordinator, Hlc hlc, int servers, UnaryOperator<NodeId> serverOf) {
    this.coordinator = coordinator;
    this.hlc = hlc;
    this.clusterClock = new ClusterClock(servers, false, Timestamp.ZERO);
    clusterClock.groupBy(self, serverOf);
  }

  public ClusterClock clusterClock() {
    return clusterClock;
  }

  public Coordinator coordinator() {
    return coordinator;
  }

  @Override
  public void step(Input input, Now raw, Effects out) {
    if (input instanceof Input.Deliver deliver && deliver.from().isServer()) {
      clusterClock.heard(deliver.from(), deliver.sent(), raw);
      if (clusterClock.hasHeardMajority()) {
        // One that is too far ahead is not followed.
        var ignored = hlc.merge(deliver.sent().clock(), clusterClock.adjust(raw).wallMicros());
      }
    }
    coordinator.countServers(clusterClock);
    coordinator.knowsTime(clusterClock.hasHeardMajority());
    Now now = clusterClock.adjust(raw);
    if (Coordinator.isPremature(input, clusterClock)) {
      return;
    }
    coordinator.step(input, now, out);
    if (input instanceof Input.Tick) {
      coordinator.refresh(clusterClock, now, out);
    }
  }

  @Override
  public void finish(Now raw, Effects out) {
    coordinator.finish(clusterClock.adjust(raw), out);
  }

  @Override
  public ClockRule clockRule() {
    return coordinator.clockRule();
  }

  /// A reading of a clock that may be wrong is not kept: there would be no way back from it.
  @Override
  public Timestamp clock(Now now) {
    long wallMicros = clusterClock.adjust(now).wallMicros();
    return clusterClock.hasHeardMajority() ? hlc.stamp(wallMicros) : hlc.peek(wallMicros);
  }
}
