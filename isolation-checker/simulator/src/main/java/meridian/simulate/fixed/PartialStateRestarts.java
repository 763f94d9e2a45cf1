package meridian.simulate.fixed;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.simulate.fault.MessageFaults;
import meridian.simulate.kernel.CrashPoint;
import meridian.simulate.kernel.Fault;
import meridian.simulate.kernel.Nemesis;
import meridian.simulate.kernel.Observer;
import meridian.simulate.kernel.World;
import meridian.state.StateMessage;
import meridian.storage.LogWrite;
import meridian.storage.StateFlush;

/// Restarts a new member whose stored state is still partial when a previous member leaves. If it
/// is the only member, no leader can tell it which slots are chosen, so it must campaign with that
/// state (rule M5).
final class PartialStateRestarts implements Observer {
  private static final long HOLD_MICROS = 600_000;
  private static final long DOWN_MICROS = 50_000;

  private record ReplicaId(NodeId server, ShardId shard) {}

  private final World world;
  private final SimulationPlan plan;
  private final Nemesis nemesis;
  private final MessageFaults messageFaults;

  /// The slot of the first snapshot offered in each unfinished transfer.
  private final Map<ReplicaId, Long> offeredSlots = new HashMap<>();

  /// The replicas that have finished a transfer, and have not yet stored a complete state.
  private final Set<ReplicaId> partial = new HashSet<>();

  PartialStateRestarts(
      World world, SimulationPlan plan, Nemesis nemesis, MessageFaults messageFaults) {
    this.world = world;
    this.plan = plan;
    this.nemesis = nemesis;
    this.messageFaults = messageFaults;
  }

  /// Delays the start of a transfer. It ends with a partial state only if its source flushes after
  /// the offer.
  @Override
  public void sent(NodeId from, NodeId to, Timestamp stamp, Message message) {
    if (messageFaults.isActive()
        && message instanceof StateMessage.SnapshotOffer m
        && offeredSlots.putIfAbsent(new ReplicaId(to, m.shard()), m.tables().slot()) == null) {
      messageFaults.hold(List.of(to), plan.servers(), HOLD_MICROS);
    }
  }

  /// Stalls the flush after the last chunk, which would complete the stored state.
  @Override
  public void flushed(NodeId machine, StateFlush flush) {
    var replica = new ReplicaId(machine, flush.shard());
    boolean endsTransfer =
        flush.tables().slot() >= offeredSlots.getOrDefault(replica, Long.MAX_VALUE);
    if (endsTransfer || flush.erases()) {
      offeredSlots.remove(replica);
    }
    if (flush.erases() || flush.tables().isComplete()) {
      partial.remove(replica);
    } else if (endsTransfer && messageFaults.isActive()) {
      partial.add(replica);
      world.tally().count("fault: stalled flush");
      world.machine(machine).disk().stallNextFlush();
    }
  }

  @Override
  public void durable(NodeId machine, List<LogWrite> batch) {
    for (LogWrite write : batch) {
      if (messageFaults.isActive() && write instanceof LogWrite.Left left) {
        partial.remove(new ReplicaId(machine, left.shard()));
        restartPartialReplicas(left.shard());
      }
    }
  }

  private void restartPartialReplicas(ShardId shard) {
    for (NodeId server : plan.servers()) {
      if (partial.remove(new ReplicaId(server, shard))) {
        world.tally().count("fault: restart with a partial state");
        world.after(0, () -> nemesis.begin(new Fault.Crash(server, CrashPoint.NOW, DOWN_MICROS)));
      }
    }
  }
}
