package meridian.control;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import meridian.directory.Refused;
import meridian.log.Configuration;
import meridian.model.NodeId;

/// What this node has heard of rebuilds of the directory. No transaction can order those, so each
/// command yields to any other that it hears of (rule N17). Any thread may call.
final class DirectoryRebuilds {
  /// What a server had heard at some time.
  ///
  /// @param claims how many claims each other server has sent
  record Heard(Map<NodeId, Long> claims, Optional<Configuration> announced) {}

  private final Map<NodeId, Long> claims = new HashMap<>();
  private Optional<Configuration> announced = Optional.empty();

  /// Also includes rebuilds that a census has found. Those are no rivals of that census.
  private Optional<Configuration> latest = Optional.empty();

  /// A server is taking the census for a rebuild that it will announce.
  synchronized void claimed(NodeId by) {
    claims.merge(by, 1L, Long::sum);
  }

  synchronized void announced(Configuration rebuilt) {
    announced = later(announced, rebuilt);
    found(rebuilt);
  }

  /// A replica that a rebuild has erased may be the only record of it.
  synchronized void found(Configuration rebuilt) {
    latest = later(latest, rebuilt);
  }

  private static Optional<Configuration> later(Optional<Configuration> known, Configuration told) {
    return known.filter(any -> any.number() >= told.number()).or(() -> Optional.of(told));
  }

  /// The latest rebuild. Its survivors may not have heard of it yet.
  synchronized Optional<Configuration> announced() {
    return latest;
  }

  synchronized Heard heard(NodeId self) {
    Map<NodeId, Long> others = new HashMap<>(claims);
    others.remove(self);
    return new Heard(others, announced);
  }

  /// Records a rebuild that this server is about to announce.
  ///
  /// @param before what it had heard before its census
  /// @throws Refused if it has heard of another rebuild since
  synchronized void decide(NodeId self, Heard before, Configuration next) throws Refused {
    if (!heard(self).equals(before)) {
      throw Refused.temporary(
          "another `admin rebuild s0` is in progress, so this one has changed nothing: let it finish,"
              + " and repeat this command if s0 still has no leader");
    }
    announced(next);
  }
}
