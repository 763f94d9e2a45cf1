package meridian.federation.replica;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.federation.membership.Committee;
import meridian.model.NodeId;

/// The latest round trips from one server to those of other members.
final class RoundTrips {
  private final NodeId self;
  private final Map<NodeId, Long> microsByPeer = new TreeMap<>();

  RoundTrips(NodeId self) {
    this.self = self;
  }

  void measured(NodeId peer, long micros) {
    microsByPeer.put(peer, micros);
  }

  /// Returns the round trip to the nearest quorum, once enough peers have answered.
  Optional<Long> microsToQuorum(Committee committee) {
    return committee.replicas().stream()
        .filter(peer -> !peer.equals(self))
        .flatMap(peer -> Stream.ofNullable(microsByPeer.get(peer)))
        .sorted()
        .skip(committee.quorum() - 2L)
        .findFirst();
  }
}
