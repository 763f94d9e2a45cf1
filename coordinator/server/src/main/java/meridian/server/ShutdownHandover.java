package meridian.server;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.server.host.NodeView;

/// Decides where a stopping node transfers the leadership of its shards, and when it may exit.
final class ShutdownHandover {
  /// Long enough for the node's view to show that the previous attempt has begun.
  private static final long RETRY_MILLIS = 500;

  private record Attempt(int number, long beganMillis) {}

  private final NodeId self;
  private final BiConsumer<ShardId, NodeId> transfer;
  private final Map<ShardId, Attempt> attempts = new TreeMap<>();

  ShutdownHandover(NodeId self, BiConsumer<ShardId, NodeId> transfer) {
    this.self = self;
    this.transfer = transfer;
  }

  /// Starts the transfers that are due, and returns whether any shard still awaits a successor.
  boolean advance(List<NodeView.Replica> replicas, Predicate<NodeId> isConnected, long nowMillis) {
    boolean isWaiting = false;
    for (NodeView.Replica replica : replicas) {
      List<NodeId> successors =
          replica.members().stream()
              .filter(member -> !member.equals(self) && isConnected.test(member))
              .toList();
      // Without a majority no successor can be elected, so waiting would only delay the exit.
      boolean canElect =
          !successors.isEmpty() && successors.size() + 1 >= replica.configuration().majority();
      // A leader stops serving when a transfer begins, before it has told its successor. Only
      // another node's ballot shows that the transfer has succeeded.
      if (replica.ballot().leader().equals(self) && canElect) {
        isWaiting = true;
        if (replica.serves()) {
          tryNext(replica.shard(), successors, nowMillis);
        }
      }
    }
    return isWaiting;
  }

  /// Tries the successors in turn, since one that has just restarted may lag.
  private void tryNext(ShardId shard, List<NodeId> successors, long nowMillis) {
    Attempt last = attempts.get(shard);
    if (last == null || nowMillis - last.beganMillis() >= RETRY_MILLIS) {
      int number = last == null ? 0 : last.number() + 1;
      attempts.put(shard, new Attempt(number, nowMillis));
      transfer.accept(shard, successors.get(number % successors.size()));
    }
  }
}
