package meridian.control;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import meridian.directory.ChangeRefusedException;
import meridian.entry.Configuration;
import meridian.model.NodeId;

/// Tracks the directory rebuilds that this node has observed. No transaction can order them, so a
/// rebuild command yields to any concurrent one; otherwise one configuration number could get two
/// sets of members (rule N17). Thread-safe.
final class DirectoryRebuilds {
  /// A snapshot of the observed rebuild activity.
  ///
  /// @param claims how many census requests for a rebuild each other server has sent
  record ObservedRebuilds(Map<NodeId, Long> claims, Optional<Configuration> announced) {}

  private final Map<NodeId, Long> claims = new HashMap<>();
  private Optional<Configuration> announced = Optional.empty();

  /// The latest known directory rebuild, from an announcement or from polling the replicas. It is
  /// separate from `announced`, so that a command does not mistake the result of its own poll for a
  /// concurrent rebuild.
  private Optional<Configuration> latest = Optional.empty();

  /// Records that server `by` is polling the directory's replicas in order to rebuild it.
  synchronized void claimed(NodeId by) {
    claims.merge(by, 1L, Long::sum);
  }

  synchronized void announced(Configuration rebuilt) {
    announced = later(announced, rebuilt);
    found(rebuilt);
  }

  /// Records a rebuild found by a [ReplicaCensus]. The surviving replicas may have missed its
  /// announcement, so the only server that knows of it may be one that erased its replica in
  /// response.
  synchronized void found(Configuration rebuilt) {
    latest = later(latest, rebuilt);
  }

  private static Optional<Configuration> later(Optional<Configuration> known, Configuration told) {
    return known.filter(any -> any.number() >= told.number()).or(() -> Optional.of(told));
  }

  /// Returns the latest known rebuild, which the surviving replicas may not have received yet.
  synchronized Optional<Configuration> announced() {
    return latest;
  }

  synchronized ObservedRebuilds heard(NodeId self) {
    Map<NodeId, Long> others = new HashMap<>(claims);
    others.remove(self);
    return new ObservedRebuilds(others, announced);
  }

  /// Records a rebuild that this server is about to announce.
  ///
  /// @param before the activity observed before its census
  /// @throws ChangeRefusedException if another rebuild has been observed since
  synchronized void decide(NodeId self, ObservedRebuilds before, Configuration next)
      throws ChangeRefusedException {
    if (!heard(self).equals(before)) {
      throw ChangeRefusedException.temporary(
          "another rebuild of s0 is in progress, so this one has changed nothing: let it finish,"
              + " and repeat this command if s0 still has no leader");
    }
    announced(next);
  }
}
