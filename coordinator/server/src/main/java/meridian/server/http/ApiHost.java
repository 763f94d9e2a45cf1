package meridian.server.http;

import java.util.Optional;
import java.util.function.Supplier;
import meridian.config.NodeConfig;
import meridian.net.HostPort;
import meridian.server.auth.AuditLog;
import meridian.server.auth.LoginService;
import meridian.server.auth.UserStore;
import meridian.server.host.DirectoryServices;
import meridian.server.host.HostedNode;

/// The parts of a server, federated or not, that are needed to authenticate a request.
///
/// @param advertised the address at which other nodes reach the server
public record ApiHost(
    NodeConfig config,
    UserStore users,
    LoginService logins,
    AuditLog audit,
    Supplier<Optional<HostPort>> advertised) {
  static ApiHost of(HostedNode node) {
    DirectoryServices directory = node.directory();
    return new ApiHost(
        node.config(),
        directory.store(),
        directory.logins(),
        directory.audit(),
        () -> node.map().map().node(node.server().self()).map(node::addressOf));
  }
}
