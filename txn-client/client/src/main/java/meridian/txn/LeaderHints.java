package meridian.txn;

import java.util.List;
import meridian.model.Key;
import meridian.model.NodeId;

/// Tells a client which server leads each key range. An outdated hint is harmless: the server that
/// receives the request forwards it, at the cost of one extra hop between nearby servers (rule
/// C18).
///
/// @param server the server that gives the hints
/// @param ranges in key order; each ends where the next starts
public record LeaderHints(NodeId server, List<Range> ranges) {
  /// @param leader the shard's leader if it is near `server`, and otherwise `server`
  public record Range(Key start, NodeId leader) {}

  public LeaderHints {
    ranges = List.copyOf(ranges);
  }

  public NodeId serverFor(Key key) {
    int low = 0;
    int high = ranges.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (ranges.get(middle).start().compareTo(key) <= 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low == 0 ? server : ranges.get(low - 1).leader();
  }

  /// Returns the server to which a request with unknown keys is sent.
  NodeId serverForAnyKey() {
    return ranges.size() == 1 ? ranges.getFirst().leader() : server;
  }
}
