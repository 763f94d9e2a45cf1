package meridian.assembly;

import meridian.coordinate.Coordinator;
import meridian.coordinate.CoordinatorHost;
import meridian.model.Hlc;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.node.ClockRule;
import meridian.node.ClusterClock;
import meridian.node.Effects;
import meridian.node.Input;
import meridian.node.Node;
import meridian.node.Now;
import meridian.node.Reachability;
import meridian.shard.placement.PartialPartitions;

/// A standalone coordinator that runs beside an application. It has no shards and no disk state,
/// and its clock follows the servers' clocks.
public final class CoordinatorNode implements Node {
  private final Coordinator coordinator;
  private final Hlc hlc;
  private final ClusterClock clusterClock;
  private final Reachability reachability;
  private final PartialPartitions partitions;
  private final CoordinatorHost host;

  /// @param servers how many servers the cluster has
  CoordinatorNode(
      NodeId self, Coordinator coordinator, Hlc hlc, int servers, CoordinatorHost host) {
    this.coordinator = coordinator;
    this.hlc = hlc;
    this.reachability = new Reachability(self);
    this.partitions = new PartialPartitions(self, reachability);
    this.host = host;
    this.clusterClock = new ClusterClock(servers, false, Timestamp.ZERO);
    clusterClock.groupBy(self, host.serverOf());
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
      clusterClock.recordReading(deliver.from(), deliver.sent(), raw);
      if (clusterClock.hasHeardMajority()) {
        // Advance the hybrid clock to the sender's time, unless that is too far ahead.
        var ignored = hlc.merge(deliver.sent().clock(), clusterClock.adjust(raw).wallMicros());
      }
    }
    coordinator.countServers(clusterClock);
    coordinator.knowsTime(clusterClock.hasHeardMajority());
    Now now = clusterClock.adjust(raw);
    trackReachability(input, now, out);
    if (Coordinator.isPremature(input, clusterClock)) {
      return;
    }
    coordinator.step(input, now, out);
    if (input instanceof Input.Tick) {
      coordinator.refresh(clusterClock, now, out);
    }
  }

  private void trackReachability(Input input, Now now, Effects out) {
    switch (input) {
      case Input.Deliver deliver -> reachability.heard(deliver.from());
      case Input.Receiving receiving -> reachability.heard(receiving.from());
      case Input.Measured measured -> reachability.answeredPing(measured.node());
      case Input.Tick _ -> {
        reachability.tick(coordinator.router()::servers, now);
        coordinator.setUnreachable(reachability.unreachable(), now, out);
        if (isPartlyCutOff() && !host.isFederated()) {
          partitions.tick(coordinator.router().servers(), now, out);
        }
      }
      case Input.Flushed _, Input.Mapped _, Input.Down _, Input.RoomLeft _ -> {}
    }
  }

  /// Whether other leaders could help this node (rule B15).
  private boolean isPartlyCutOff() {
    return !reachability.unreachable().isEmpty() && coordinator.whyCutOff().isEmpty();
  }

  @Override
  public void finish(Now raw, Effects out) {
    coordinator.finish(clusterClock.adjust(raw), out);
  }

  @Override
  public ClockRule clockRule() {
    return coordinator.clockRule();
  }

  /// Does not advance the hybrid clock until a majority has confirmed the time, since a wrong
  /// reading could not be undone.
  @Override
  public Timestamp clock(Now now) {
    long wallMicros = clusterClock.adjust(now).wallMicros();
    return clusterClock.hasHeardMajority() ? hlc.stamp(wallMicros) : hlc.peek(wallMicros);
  }
}
