package meridian.identity;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.model.Invariant;
import meridian.model.NodeId;

/// The addresses of servers that no longer listen where the map lists them. Two such servers cannot
/// dial each other, and the directory may need both in order to record that. So each announces its
/// address in its greeting, and its admitted peers repeat it in theirs (rule N18).
///
/// An address travels one hop only, so it disappears once its server stops announcing it.
final class MovedServers {
  private final NodeId self;
  private Optional<String> own = Optional.empty();
  private SortedMap<NodeId, String> announced = Collections.emptySortedMap();
  private SortedMap<NodeId, String> learned = Collections.emptySortedMap();

  MovedServers(NodeId self) {
    this.self = self;
  }

  void setOwn(Optional<String> address) {
    own = address;
  }

  /// The addresses for this node's greeting.
  SortedMap<NodeId, String> announced() {
    return announced;
  }

  /// The addresses that this node dials instead of the map's.
  SortedMap<NodeId, String> learned() {
    return learned;
  }

  void update(List<NodeId> admitted, Map<NodeId, Greeting> greetings) {
    SortedMap<NodeId, String> firstHand = new TreeMap<>();
    SortedMap<NodeId, String> all = new TreeMap<>();
    for (NodeId peer : admitted) {
      Invariant.present(greetings.get(peer), "an admitted peer has not greeted")
          .moved()
          .forEach(
              (server, address) -> {
                if (server.equals(peer)) {
                  firstHand.put(server, address);
                } else if (!admitted.contains(server)) {
                  all.put(server, address);
                }
              });
    }
    all.putAll(firstHand);
    own.ifPresent(address -> firstHand.put(self, address));
    announced = Collections.unmodifiableSortedMap(firstHand);
    learned = Collections.unmodifiableSortedMap(all);
  }
}
