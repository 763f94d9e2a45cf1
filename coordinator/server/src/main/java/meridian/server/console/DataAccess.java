package meridian.server.console;

import io.vertx.core.http.HttpServerRequest;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.admin.AdminException;
import meridian.model.ErrorReason;
import meridian.net.HostPort;
import meridian.server.host.HostedNode;
import meridian.tls.Certificates;
import meridian.tls.TlsFiles;

/// Decides who may read data through the console, and how the console connects for them.
///
/// The console connects like any client, so the cluster checks the user's rights. Because it uses
/// the node's certificate, it must not admit a caller whom the client port would refuse.
final class DataAccess {
  private static final String BASIC = "Basic ";

  private DataAccess() {}

  /// The client URI, with the credentials of an authenticated request.
  static String uri(HostedNode node, HttpServerRequest request) throws AdminException {
    boolean hasUsers = node.directory().store().areThereUsers();
    Optional<TlsFiles> tls = node.config().tls().certificates().map(Certificates::files);
    boolean isLocal = new HostPort(request.remoteAddress().hostAddress(), 0).isLoopback();
    if (!request.isSSL() && !allowsPlainText(isLocal, hasUsers, tls.isPresent())) {
      throw new AdminException(
          ErrorReason.PERMISSION_DENIED,
          tls.isPresent()
              ? "reading data requires HTTPS with a client certificate, or a login from this machine"
              : "reading data from another machine requires users: see meridian init-users");
    }
    return "meridian://"
        + (hasUsers ? userInfo(request) : "")
        + address(node)
        + tls.map(DataAccess::query).orElse("");
  }

  static boolean allowsPlainText(boolean isLocal, boolean hasUsers, boolean clusterHasTls) {
    return clusterHasTls ? isLocal && hasUsers : isLocal || hasUsers;
  }

  /// Returns the address at which the console connects to its node. With TLS this is the advertised
  /// one, which the certificate names and which may differ from the listen address.
  private static HostPort address(HostedNode node) {
    HostPort listen = node.config().listen();
    return Optional.ofNullable(node.map().map().nodes().get(node.server().self()))
        .filter(_ -> node.config().tls().certificates().isPresent())
        .map(node::addressOf)
        .orElse(
            new HostPort(
                listen.isAnyAddress() ? "localhost" : listen.host(), node.server().port()));
  }

  private static String userInfo(HttpServerRequest request) throws AdminException {
    return login(request)
        .orElseThrow(
            () ->
                new AdminException(
                    ErrorReason.UNAUTHENTICATED, "reading data requires a password or a token"));
  }

  /// Returns the credentials of a request as a URI has them: `user:secret@`.
  static Optional<String> login(HttpServerRequest request) {
    return Optional.ofNullable(request.getHeader("authorization"))
        .filter(header -> header.startsWith(BASIC))
        .map(header -> Base64.getDecoder().decode(header.substring(BASIC.length()).strip()))
        .map(bytes -> new String(bytes, StandardCharsets.UTF_8).split(":", 2))
        .filter(parts -> parts.length == 2)
        .map(parts -> escape(parts[0]) + ":" + escape(parts[1]) + "@");
  }

  private static String query(TlsFiles files) {
    return "?ca=%s&cert=%s&key=%s"
        .formatted(
            Stream.of(files.ca(), files.cert(), files.key())
                .map(file -> escape(file.orElseThrow().toString()))
                .toArray());
  }

  private static String escape(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
