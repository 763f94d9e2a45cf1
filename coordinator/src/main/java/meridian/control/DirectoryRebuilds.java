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

  /// A server is taking the census for a rebuild that it will announce.
  synchronized void claimed(NodeId by) {
    claims.merge(by, 1L, Long::sum);
  }

  synchronized void announced(Configuration rebuilt) {
    if (announced.filter(known -> known.number() >= rebuilt.number()).isEmpty()) {
      announced = Optional.of(rebuilt);
    }
  }

  /// The latest rebuild. Its survivors may not have heard of it yet.
  synchronized Optional<Configuration> announced() {
    return announced;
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
      throw new Refused(
          "another `admin rebuild s0` is under way, so this one has changed nothing: let it end,"
              + " and repeat this command if s0 still has no leader");
    }
    announced(next);
  }
}
