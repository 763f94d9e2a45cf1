package meridian.shard;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.commit.ParticipantMessage.Resolved;
import meridian.model.Message;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.paxos.ServerMessage;
import meridian.state.SettledShards;
import meridian.state.ShardState;

/// Tells all nodes how far the shards that this node leads have settled their transactions, and
/// keeps what other nodes report. A lost report only delays garbage collection (rules G3, Q4).
final class SettlementExchange {
  private final ClusterLayoutView layout;
  private final SettledShards heard = new SettledShards();
  private final SortedMap<ShardId, ServerMessage.Settled.Shard> unsent = new TreeMap<>();
  private long sentMicros;

  SettlementExchange(ClusterLayoutView layout) {
    this.layout = layout;
  }

  SettledShards heard() {
    return heard;
  }

  void on(ServerMessage.Settled m) {
    m.shards().forEach(shard -> heard.record(shard.id(), shard.resolved(), shard.closed()));
  }

  /// Reports a shard in the most compact form that all servers understand.
  void report(ShardState state, Effects out) {
    ShardId id = state.shard();
    Timestamp resolved = state.resolvedThrough();
    Timestamp closed = state.closedThrough();
    if (layout.idleShards().isEnabled()) {
      unsent.put(id, new ServerMessage.Settled.Shard(id, resolved, closed));
      return;
    }
    if (layout.present().map().migrations().count() > 0) {
      sendToAll(new Resolved(Resolved.EVERY, id, resolved, closed), out);
      return;
    }
    for (ShardMap.Shard other : layout.present().shards()) {
      if (!other.id().equals(id)) {
        other
            .replicas()
            .forEach(node -> out.send(node, new Resolved(other.id(), id, resolved, closed)));
      }
    }
  }

  void tick(Now now, Effects out) {
    if (!unsent.isEmpty()
        && now.monotonicMicros() - sentMicros >= layout.closing().collectMicros() / 2) {
      sentMicros = now.monotonicMicros();
      sendToAll(new ServerMessage.Settled(List.copyOf(unsent.values())), out);
      unsent.clear();
    }
  }

  private void sendToAll(Message message, Effects out) {
    layout.holders().forEach(node -> out.send(node, message));
  }
}
