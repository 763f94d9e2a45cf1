package meridian.http;

import java.util.Optional;
import java.util.function.Supplier;
import meridian.config.NodeConfig;
import meridian.host.DirectoryServices;
import meridian.host.HostedNode;
import meridian.login.Audit;
import meridian.login.Logins;
import meridian.login.UserStore;
import meridian.net.HostPort;

/// What authenticating a request needs from a server, federated or not.
///
/// @param advertised the address at which others reach it
record ApiHost(
    NodeConfig config,
    UserStore users,
    Logins logins,
    Audit audit,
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
