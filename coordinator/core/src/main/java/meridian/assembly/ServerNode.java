package meridian.assembly;

import java.util.function.UnaryOperator;
import meridian.commit.CoordinatorMessage;
import meridian.commit.LeaderlessMessage;
import meridian.commit.SequencerMessage;
import meridian.coordinate.Coordinator;
import meridian.coordinate.LeaderHintSource;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.node.ClockRule;
import meridian.node.Effects;
import meridian.node.Input;
import meridian.node.Node;
import meridian.node.Now;
import meridian.shard.ShardNode;
import meridian.txn.ClientMessage;

/// A server node: its shard replicas and a coordinator, which share one clock.
public final class ServerNode implements Node {
  private final ShardNode shards;
  private final Coordinator coordinator;

  /// `shards` and `coordinator` must share the same clock.
  ServerNode(
      NodeId self, ShardNode shards, Coordinator coordinator, UnaryOperator<NodeId> serverOf) {
    this.shards = shards;
    this.coordinator = coordinator;
    coordinator.giveHints(new LeaderHintSource(self, this::leader, shards::isNear, serverOf));
  }

  /// Returns the presumed leader. Prefers the local replica's view, which stays current even
  /// without client requests.
  private NodeId leader(ShardId shard) {
    return shards
        .replica(shard)
        .map(held -> held.replica().ballot().leader())
        .orElseGet(() -> coordinator.router().leader(shard));
  }

  public ShardNode shards() {
    return shards;
  }

  public Coordinator coordinator() {
    return coordinator;
  }

  @Override
  public void step(Input input, Now raw, Effects out) {
    if (input instanceof Input.Deliver deliver) {
      shards.recordStamp(deliver.from(), deliver.sent(), raw);
    }
    coordinator.countServers(shards.clusterClock());
    Now now = shards.adjust(raw);
    coordinator.knowsTime(shards.knowsTime());
    if (Coordinator.isPremature(input, shards.clusterClock())) {
      return;
    }
    switch (input) {
      case Input.Deliver deliver -> {
        coordinator.observe(deliver, now, out);
        switch (deliver.message()) {
          case ClientMessage m -> coordinator.step(input, now, out);
          case CoordinatorMessage m -> coordinator.step(input, now, out);
          case LeaderlessMessage.ToCoordinator m -> coordinator.step(input, now, out);
          case SequencerMessage m -> coordinator.step(input, now, out);
          default -> shards.stepAt(input, now, out);
        }
      }
      case Input.Tick tick -> {
        shards.stepAt(input, now, out);
        coordinator.setUnreachable(shards.reachability().unreachable(), now, out);
        coordinator.step(input, now, out);
        coordinator.refresh(shards.clusterClock(), now, out);
      }
      case Input.Flushed flushed -> shards.stepAt(input, now, out);
      case Input.Mapped _, Input.Down _ -> {
        shards.stepAt(input, now, out);
        coordinator.step(input, now, out);
      }
      case Input.Measured measured -> {
        coordinator.step(input, now, out);
        shards.stepAt(input, now, out);
      }
      case Input.Receiving receiving -> shards.stepAt(input, now, out);
      case Input.RoomLeft left -> shards.stepAt(input, now, out);
    }
  }

  @Override
  public void finish(Now now, Effects out) {
    shards.finish(now, out);
    coordinator.finish(shards.adjust(now), out);
  }

  @Override
  public Timestamp clock(Now now) {
    return shards.clock(now);
  }

  @Override
  public ClockRule clockRule() {
    return coordinator.clockRule();
  }

  @Override
  public void clockBounded(Timestamp bound) {
    shards.clockBounded(bound);
  }

  @Override
  public long tickIntervalMicrosMax(Now now) {
    return coordinator.isIdle() && coordinator.watchCount() == 0
        ? shards.tickIntervalMicrosMax(now)
        : 0;
  }
}
