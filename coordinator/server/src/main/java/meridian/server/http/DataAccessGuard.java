package meridian.server.http;

import io.vertx.core.http.HttpServerRequest;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.net.HostPort;
import meridian.server.host.HostedNode;

/// Keeps plain HTTP from revealing keys and values to callers that could not connect as clients.
public final class DataAccessGuard {
  /// The header that asks a server to omit keys from its report, because the collecting node must
  /// not show them.
  static final String HIDE_KEYS_HEADER = "meridian-hide-keys";

  private DataAccessGuard() {}

  /// Why a request must not read data, whatever the rights of its user.
  static Optional<String> refusal(HttpServerRequest request, ApiHost node) {
    boolean isLocal = new HostPort(request.remoteAddress().hostAddress(), 0).isLoopback();
    boolean lacksCertificate = !request.isSSL() && node.config().tls().certificates().isPresent();
    if (lacksCertificate && !(isLocal && hasUsers(node))) {
      return Optional.of(
          "reading data requires a client certificate: use the client port with --tls");
    }
    // Check for DNS rebinding only if the request comes from loopback. A remote request without TLS
    // gets this far only if the operator has chosen --insecure, and remote clients may know this
    // node by any host name.
    return isLocal && mayBeRebound(request, node)
        ? Optional.of(
            "without users or TLS, reading data requires an IP address, localhost or the node's configured host name")
        : Optional.empty();
  }

  /// Whether statistics must omit all keys. In a cluster with users, only [#HIDE_KEYS_HEADER] hides
  /// all keys; otherwise the caller's rights determine which keys are shown.
  static boolean hidesKeys(HttpServerRequest request, ApiHost node) {
    return request.headers().contains(HIDE_KEYS_HEADER)
        || (!hasUsers(node) && refusal(request, node).isPresent());
  }

  /// Whether the request could come from a web page that has rebound its DNS name to this node.
  /// TLS, logins and a health token each rule this out: the node's certificate does not match the
  /// page's host name, and the page knows no password or token.
  public static boolean mayBeRebound(HttpServerRequest request, HostedNode node) {
    return mayBeRebound(request, ApiHost.of(node));
  }

  private static boolean mayBeRebound(HttpServerRequest request, ApiHost node) {
    return !request.isSSL()
        && !hasUsers(node)
        && node.config().rights().healthToken().isEmpty()
        && !namesThisHost(request, node);
  }

  private static boolean namesThisHost(HttpServerRequest request, ApiHost node) {
    String host =
        Optional.ofNullable(request.authority()).map(authority -> authority.host()).orElse("");
    Optional<HostPort> advertised = node.advertised().get();
    return HostPort.isAddress(host.replaceAll("^\\[|]$", ""))
        || host.equalsIgnoreCase("localhost")
        || Stream.concat(node.config().health().stream(), advertised.stream())
            .anyMatch(own -> own.host().equalsIgnoreCase(host));
  }

  private static boolean hasUsers(ApiHost node) {
    return node.users().areThereUsers();
  }
}
