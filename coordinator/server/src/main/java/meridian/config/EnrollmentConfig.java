package meridian.config;

import java.util.List;
import java.util.Optional;
import meridian.net.HostPort;

/// How a server becomes part of a cluster.
///
/// @param advertise the address at which others reach it, if that is not where it listens
/// @param requiresInit whether only `meridian init` may create a cluster
/// @param contacts where an empty server of the cluster file looks for an existing cluster
public record EnrollmentConfig(
    Optional<HostPort> advertise, boolean requiresInit, List<HostPort> contacts) {
  public static final EnrollmentConfig DEFAULT =
      new EnrollmentConfig(Optional.empty(), false, List.of());
  public static final String ADVERTISE = "advertise";
  public static final String REQUIRE_INIT = "require-init";

  /// @param listed the server's address in the cluster file, if it has one
  static EnrollmentConfig read(ConfigSection top, Optional<HostPort> listed) {
    Optional<HostPort> advertise = top.address(ADVERTISE);
    if (advertise.filter(address -> address.isAnyAddress() || address.port() == 0).isPresent()) {
      top.addError(ADVERTISE, "expected the address by which the others reach this server");
    } else if (advertise.isPresent() && listed.isPresent() && !advertise.equals(listed)) {
      top.addError(
          ADVERTISE,
          "the others reach this server at %s, its address in the cluster file: change it there"
              .formatted(listed.get()));
    }
    boolean requiresInit = top.flag(REQUIRE_INIT, false);
    boolean mayJoin = requiresInit && listed.isPresent() && top.has(JoinOptions.REPLACES);
    return new EnrollmentConfig(
        advertise, requiresInit, mayJoin ? JoinOptions.servers(top) : List.of());
  }
}
