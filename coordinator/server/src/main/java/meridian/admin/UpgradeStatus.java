package meridian.admin;

import java.util.List;
import java.util.Optional;

/// The releases of all servers, and what finishing the upgrade would do.
///
/// @param pending the features that it would enable permanently; none if it is finished
/// @param obstacle why it would be refused now
public record UpgradeStatus(List<Server> servers, List<Change> pending, Optional<String> obstacle) {
  /// A server that is not retired.
  ///
  /// @param version the server's release; for a server that is down, as of its last connection
  /// @param clients the releases of its connected clients, if it reports them
  public record Server(
      String node, String region, boolean up, String version, List<String> clients) {}

  /// A feature that finishing the upgrade enables, with a description of its effect.
  public record Change(String feature, String effect) {}
}
