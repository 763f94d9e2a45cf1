package meridian.coordinate;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.txn.LeaderHints;

/// Builds the hints that let a client send each request to the server that leads its keys. That
/// server then acts as the request's coordinator. The hints name only nearby leaders, since a
/// coordinator far from the client would add a round trip (rule C18).
///
/// @param leaders the presumed leader of a shard
/// @param serverOf the server that runs a node. Hints name servers, because all nodes of a server
///   share one address
public record LeaderHintSource(
    NodeId self,
    Function<ShardId, NodeId> leaders,
    Predicate<NodeId> isNear,
    UnaryOperator<NodeId> serverOf) {
  /// The size limit of the hints, which active clients fetch twice per second.
  private static final int BYTES_MAX = 16 * 1024;

  private static final int RANGE_OVERHEAD_BYTES = 8;

  /// @param mayReadAll whether the client may see the boundaries of shards, which are keys
  LeaderHints hints(ShardMap map, boolean mayReadAll) {
    List<LeaderHints.Range> ranges = new ArrayList<>();
    long bytes = 0;
    for (ShardMap.Shard shard : map.shards()) {
      NodeId leader = leaders.apply(shard.id());
      NodeId target = serverOf.apply(isNear.test(leader) ? leader : self);
      if (ranges.isEmpty() || !ranges.getLast().leader().equals(target)) {
        ranges.add(new LeaderHints.Range(shard.range().start(), target));
        bytes += RANGE_OVERHEAD_BYTES + shard.range().start().size();
      }
      if (bytes > BYTES_MAX) {
        break;
      }
    }
    boolean isShown = ranges.size() == 1 || (mayReadAll && bytes <= BYTES_MAX);
    return new LeaderHints(serverOf.apply(self), isShown ? ranges : List.of());
  }
}
