package meridian.server.host;

import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import meridian.assembly.CoordinatorNode;
import meridian.assembly.ServerNode;
import meridian.control.ReplicaCensus;
import meridian.control.ShardLoadSampler;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.node.DelayedStartNode;
import meridian.node.Effects;
import meridian.node.ForwardingNode;
import meridian.node.Input;
import meridian.node.Node;
import meridian.node.Now;

/// Wraps a node to publish periodic status snapshots and to send messages that other threads have
/// queued, such as operator commands. Both happen between steps, because only the node's own thread
/// may access it.
final class MonitoredNode implements ForwardingNode {
  private static final long SNAPSHOT_INTERVAL_MICROS = 50_000;

  /// A scan by another thread reads once per tick, so ticks stay frequent for this long after a
  /// read.
  private static final long INSPECTION_GAP_MICROS = 200_000;

  private final Node node;
  private final Supplier<NodeView> look;
  private final Queue<Effects.Send> pendingSends = new ConcurrentLinkedQueue<>();
  private final ShardEventLogger eventLogger = new ShardEventLogger();
  private final DamageTotals damage = new DamageTotals();
  private final ShardLoadSampler traffic = new ShardLoadSampler();
  private final ReplicaCensus census = new ReplicaCensus();
  private final ReplicaInspector inspections;
  private volatile NodeView view;
  private long inspectedUntilMicros;

  /// When the view was taken, by the monotonic clock of the node's driver.
  private volatile long viewTakenMicros;

  MonitoredNode(Node node, Supplier<NodeView> look) {
    this(node, look, new ReplicaInspector(Optional.empty()));
  }

  private MonitoredNode(Node node, Supplier<NodeView> look, ReplicaInspector inspections) {
    this.inspections = inspections;
    this.node = node;
    this.look = look;
    this.view = look.get();
  }

  /// @param asleep the wrapper through which `server` is stepped
  static MonitoredNode of(
      NodeId self, RegionId region, ServerNode server, DelayedStartNode asleep) {
    var views = new ReplicaViews();
    return new MonitoredNode(
        asleep,
        () -> NodeView.of(self, region, views.of(server.shards().replicas()), server.coordinator()),
        new ReplicaInspector(Optional.of(server.shards())));
  }

  static MonitoredNode of(NodeId self, RegionId region, CoordinatorNode node) {
    return new MonitoredNode(node, () -> NodeView.of(self, region, List.of(), node.coordinator()));
  }

  /// Returns the latest status snapshot. Thread-safe.
  NodeView view() {
    return view;
  }

  /// Returns when the snapshot was taken, by the monotonic clock of the node's driver. Thread-safe.
  long viewTakenMicros() {
    return viewTakenMicros;
  }

  /// Returns the request counts of the node's replicas. Thread-safe.
  ShardLoadSampler traffic() {
    return traffic;
  }

  /// Thread-safe.
  DamageTotals.Counts damageTotals() {
    return damage.totals();
  }

  ReplicaCensus census() {
    return census;
  }

  ReplicaInspector inspections() {
    return inspections;
  }

  /// Queues a message to be sent at the next tick. Thread-safe.
  void enqueueSend(NodeId node, Message wanted) {
    pendingSends.add(new Effects.Send(node, wanted));
  }

  @Override
  public void step(Input input, Now now, Effects out) {
    node.step(input, now, out);
    if (input instanceof Input.Deliver deliver) {
      traffic.count(deliver.message());
      census.observe(deliver.from(), deliver.message());
    } else if (input instanceof Input.Tick) {
      if (inspections.tick()) {
        inspectedUntilMicros = now.monotonicMicros() + INSPECTION_GAP_MICROS;
      }
      for (Effects.Send wish = pendingSends.poll(); wish != null; wish = pendingSends.poll()) {
        out.send(wish.to(), wish.message());
      }
      if (now.monotonicMicros() - viewTakenMicros >= SNAPSHOT_INTERVAL_MICROS) {
        view = look.get();
        eventLogger.observe(view);
        damage.observe(view.replicas());
        viewTakenMicros = now.monotonicMicros();
      }
    }
  }

  @Override
  public void finish(Now now, Effects out) {
    node.finish(now, out);
  }

  @Override
  public Node node() {
    return node;
  }

  @Override
  public long tickIntervalMicrosMax(Now now) {
    return now.monotonicMicros() < inspectedUntilMicros ? 0 : node.tickIntervalMicrosMax(now);
  }
}
