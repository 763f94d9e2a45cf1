package meridian.config;

import java.util.List;
import java.util.Optional;
import meridian.net.HostPort;

/// How a server becomes part of a cluster.
///
/// @param advertise the address at which others reach it, if that is not where it listens
/// @param mayKeepNumber whether an empty disk may always take the number of a lost one
/// @param contacts where an empty server of the cluster file looks for an existing cluster
public record EnrollmentConfig(
    Optional<HostPort> advertise, boolean mayKeepNumber, List<HostPort> contacts) {
  public static final EnrollmentConfig DEFAULT =
      new EnrollmentConfig(Optional.empty(), false, List.of());

  /// For the nodes of `meridian dev`, which have no volumes that could be unmounted.
  public static final EnrollmentConfig DEVELOPMENT =
      new EnrollmentConfig(Optional.empty(), true, List.of());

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
    var _ = top.flag(REQUIRE_INIT, true); // The key is accepted, but every server requires `init`.
    boolean mayJoin = listed.isPresent() && top.has(JoinOptions.REPLACES);
    return new EnrollmentConfig(advertise, false, mayJoin ? JoinOptions.servers(top) : List.of());
  }
}
