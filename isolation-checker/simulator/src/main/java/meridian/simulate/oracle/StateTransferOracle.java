package meridian.simulate.oracle;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import meridian.model.Invariant;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.node.Node;
import meridian.shard.ShardReplica;
import meridian.simulate.kernel.Observer;
import meridian.state.ShardState;
import meridian.state.StateMessage.SnapshotChunk;

/// Checks that the receiver of a state transfer adopts the sender's garbage collection horizon.
/// Otherwise it could serve snapshots whose versions the sender had already collected (rule M5).
/// The check is direct because client reads would expose this bug only after a repair had raised
/// the sender's horizon, which happens in few runs.
final class StateTransferOracle implements Observer {
  private record Place(NodeId machine, ShardId shard) {}

  /// A replica and its shard state object, which a completed transfer replaces.
  private record Seen(ShardReplica replica, ShardState shardState) {}

  private final Map<Place, List<SnapshotChunk>> lastPieces = new LinkedHashMap<>();
  private final Map<Place, Seen> seen = new LinkedHashMap<>();

  @Override
  public void sent(NodeId from, NodeId to, Timestamp stamp, Message message) {
    if (message instanceof SnapshotChunk piece
        && piece.next().isEmpty()
        && piece.sentAtSlot() > 0) {
      lastPieces.computeIfAbsent(new Place(to, piece.shard()), any -> new ArrayList<>()).add(piece);
    }
  }

  @Override
  public void stepped(NodeId machine, Node node) {
    if (!lastPieces.isEmpty()) {
      ReplicaStateOracle.shards(node)
          .forEach(replica -> checkHorizon(new Place(machine, replica.shard().id()), replica));
    }
  }

  private void checkHorizon(Place place, ShardReplica replica) {
    List<SnapshotChunk> pieces = lastPieces.get(place);
    if (pieces == null) {
      return;
    }
    ShardState shardState = replica.shardState();
    Seen before = seen.put(place, new Seen(replica, shardState));
    if (before != null
        && before.replica().equals(replica)
        && !before.shardState().equals(shardState)) {
      List<Timestamp> horizons =
          pieces.stream()
              .filter(piece -> piece.slot() > before.shardState().slot())
              .map(SnapshotChunk::horizon)
              .toList();
      Invariant.check(
          horizons.isEmpty() || !shardState.horizon().isBefore(Collections.min(horizons)),
          "%s ends a transfer with the horizon %s, its sources had %s",
          place,
          shardState.horizon(),
          horizons);
    }
  }
}
