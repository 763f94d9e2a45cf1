package meridian.paxos;

import java.util.Collection;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.model.Invariant;
import meridian.model.NodeId;

/// How far the nodes of a cluster are from each other: round trips in microseconds, as measured or
/// configured. A guess that costs time where it is wrong, and nothing else.
public record Distances(SortedMap<NodeId, SortedMap<NodeId, Long>> roundTripMicros) {
  /// Nobody knows how far anybody is.
  public static final Distances UNKNOWN = new Distances(Collections.emptySortedMap());

  /// A round trip from one node to another.
  public interface RoundTrip {
    long micros(NodeId from, NodeId to);
  }

  public Distances {
    SortedMap<NodeId, SortedMap<NodeId, Long>> copy = new TreeMap<>();
    roundTripMicros.forEach(
        (from, to) -> copy.put(from, Collections.unmodifiableSortedMap(new TreeMap<>(to))));
    roundTripMicros = Collections.unmodifiableSortedMap(copy);
  }

  /// Between all of some nodes.
  public static Distances between(Collection<NodeId> nodes, RoundTrip roundTrip) {
    SortedMap<NodeId, SortedMap<NodeId, Long>> all = new TreeMap<>();
    for (NodeId from : nodes) {
      SortedMap<NodeId, Long> row = new TreeMap<>();
      nodes.forEach(to -> row.put(to, roundTrip.micros(from, to)));
      all.put(from, row);
    }
    return new Distances(all);
  }

  /// The same with one node's round trips as it has measured them.
  public Distances with(NodeId node, SortedMap<NodeId, Long> roundTrips) {
    SortedMap<NodeId, SortedMap<NodeId, Long>> all = new TreeMap<>(roundTripMicros);
    all.put(node, roundTrips);
    return new Distances(all);
  }

  /// Whether the distance between any two of these is known.
  public boolean cover(Collection<NodeId> nodes) {
    return nodes.stream().allMatch(node -> from(node).keySet().containsAll(nodes));
  }

  /// The round trips from one node to all that it knows of; none if it is not known.
  public SortedMap<NodeId, Long> from(NodeId node) {
    return roundTripMicros.getOrDefault(node, Collections.emptySortedMap());
  }

  /// How long a message takes between two nodes whose distance is known.
  long wayMicros(NodeId from, NodeId to) {
    return micros(from(from), to) / 2;
  }

  /// The round trip to a node to which there must be one.
  static long micros(SortedMap<NodeId, Long> roundTrips, NodeId to) {
    return Invariant.present(roundTrips.get(to), "the distance to %s is unknown", to);
  }
}
