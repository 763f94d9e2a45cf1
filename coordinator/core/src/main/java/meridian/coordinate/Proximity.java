package meridian.coordinate;

import java.util.ArrayDeque;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.model.NodeId;

/// How far other nodes are from here: as configured until it was measured, and then the quickest of
/// the last answers, since a slower one met a queue. A guess that costs time where it is wrong, and
/// nothing else.
final class Proximity {
  /// So many answers tell enough to correct what was configured: the first come from processes that
  /// have just started.
  static final int ANSWERS = 16;

  /// A change of less than this share of a distance is none, so that orders by distance last.
  private static final int CHANGE_FRACTION = 8;

  /// Round trips in microseconds.
  private final SortedMap<NodeId, Long> roundTrips;

  private final Map<NodeId, ArrayDeque<Long>> answers = new TreeMap<>();

  /// @param configured round trips in microseconds
  Proximity(Map<NodeId, Long> configured) {
    roundTrips = new TreeMap<>(configured);
  }

  /// An answer took so long.
  ///
  /// @return whether the node is nearer or farther than it was taken to be
  boolean measured(NodeId node, long micros) {
    ArrayDeque<Long> last = answers.computeIfAbsent(node, n -> new ArrayDeque<>());
    last.addLast(micros);
    if (last.size() > ANSWERS) {
      last.removeFirst();
    }
    OptionalLong before = roundTrip(node);
    if (before.isPresent() && last.size() < ANSWERS) {
      return false;
    }
    long quickest = last.stream().mapToLong(Long::longValue).min().orElse(micros);
    boolean news =
        before.isEmpty()
            || Math.abs(quickest - before.getAsLong()) > before.getAsLong() / CHANGE_FRACTION;
    if (news) {
      roundTrips.put(node, quickest);
    }
    return news;
  }

  /// The round trip to a node in microseconds, if anybody knows it.
  OptionalLong roundTrip(NodeId node) {
    Long micros = roundTrips.get(node);
    return micros == null ? OptionalLong.empty() : OptionalLong.of(micros);
  }

  /// All that are known.
  SortedMap<NodeId, Long> roundTrips() {
    return new TreeMap<>(roundTrips);
  }
}
