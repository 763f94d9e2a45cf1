package meridian.server.http;

import io.vertx.core.Future;
import io.vertx.core.http.HttpServerRequest;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import meridian.admin.AdminException;
import meridian.admin.Route;
import meridian.admin.RouteAccess;
import meridian.admin.Routes;
import meridian.config.HealthToken;
import meridian.model.ErrorReason;
import meridian.rights.User;
import meridian.runtime.Authenticator;
import meridian.runtime.grpc.TlsPort;
import meridian.server.auth.Caller;
import meridian.tls.ForwardedCaller;
import meridian.tls.Identity;

/// Authenticates the requests of one port by health token, client certificate and login.
public final class HttpAuthenticator {
  /// The ports that serve the API.
  public enum Port {
    HEALTH,
    CLIENT;

    List<Route<?, ?>> routes() {
      return Routes.all().stream()
          .filter(route -> this == HEALTH || route.access().isOnClientPort())
          .toList();
    }
  }

  /// The header that names the user on whose behalf another node sends a request.
  static final String USER_HEADER = "meridian-user";

  private static final Caller UNRESTRICTED =
      new Caller(User.UNRESTRICTED, Optional.empty(), Long.MAX_VALUE);
  private static final Caller ANONYMOUS =
      new Caller(User.UNAUTHENTICATED, Optional.empty(), Long.MAX_VALUE);

  private final ApiHost node;
  private final Port port;

  HttpAuthenticator(ApiHost node, Port port) {
    this.node = node;
    this.port = port;
  }

  /// Identifies the caller, or fails with an [AdminException].
  Future<Caller> admit(RouteAccess access, HttpServerRequest request) {
    if (access.isForwardable() && request.headers().contains(USER_HEADER) && isNode(request)) {
      return Future.succeededFuture(vouchedFor(request.getHeader(USER_HEADER)));
    }
    boolean lacksToken = lacksToken(request);
    if (access != RouteAccess.PUBLIC
        && access != RouteAccess.GATEWAY
        && lacksToken
        && !hasUsers()) {
      return Future.failedFuture(AdminException.missingToken(HealthToken.REQUIRED_MESSAGE));
    }
    return switch (access) {
      case PUBLIC -> Future.succeededFuture(lacksToken ? ANONYMOUS : UNRESTRICTED);
      case GATEWAY ->
          port == Port.CLIENT
                  && (!request.isSSL()
                      || isNode(request)
                      || holds(Identity.OfGateway.class, request))
              ? Future.succeededFuture(ANONYMOUS)
              : refuse(
                  ErrorReason.PERMISSION_DENIED,
                  "only gateways use this route, on the client port");
      case MONITOR -> lacksToken ? login(request) : Future.succeededFuture(ANONYMOUS);
      case STATUS -> lacksToken ? login(request) : viewer(request);
      case USER, PEER, PEER_READER, PEER_ADMIN, OWNER, PREFIX_ADMIN, ADMIN ->
          certificateError(request)
              .or(
                  () ->
                      access == RouteAccess.PEER_READER
                          ? DataAccessGuard.refusal(request, node)
                          : Optional.empty())
              .map(error -> refuse(ErrorReason.PERMISSION_DENIED, error))
              .orElseGet(() -> login(request));
    };
  }

  /// Whether a health token is configured and the request does not carry it.
  boolean lacksToken(HttpServerRequest request) {
    return node.config()
        .rights()
        .healthToken()
        .filter(token -> !token.isPresentedBy(request))
        .isPresent();
  }

  /// Identifies the caller of a status route, whose rights determine which keys the answer shows. A
  /// caller with the health token is treated as unrestricted.
  private Future<Caller> viewer(HttpServerRequest request) {
    boolean hasToken = node.config().rights().healthToken().isPresent();
    if (port == Port.CLIENT) {
      return login(request)
          .map(
              caller ->
                  hasToken
                      ? UNRESTRICTED
                      : certificateError(request).isEmpty() ? caller : ANONYMOUS);
    }
    if (hasToken) {
      return Future.succeededFuture(UNRESTRICTED);
    }
    boolean hasCredentials = request.isSSL() || request.headers().contains("authorization");
    return certificateError(request).isPresent() || (!hasCredentials && hasUsers())
        ? Future.succeededFuture(ANONYMOUS)
        : identify(request).otherwise(ANONYMOUS);
  }

  private Future<Caller> login(HttpServerRequest request) {
    return identify(request)
        .recover(
            failure -> {
              request.response().putHeader("www-authenticate", "Basic realm=\"meridian\"");
              return refuse(
                  failure instanceof Authenticator.LoginRejectedException
                      ? ErrorReason.UNAUTHENTICATED
                      : ErrorReason.UNAVAILABLE,
                  String.valueOf(failure.getMessage()));
            });
  }

  private Future<Caller> identify(HttpServerRequest request) {
    Optional<String> authorization = Optional.ofNullable(request.getHeader("authorization"));
    Optional<X509Certificate> certificate =
        TlsPort.peerCertificate(request.connection())
            .filter(_ -> certificateError(request).isEmpty());
    String address = request.remoteAddress().hostAddress();
    return ForwardedCaller.from(name -> Optional.ofNullable(request.getHeader(name)))
        .flatMap(forwarded -> node.logins().callerOfGateway(authorization, certificate, forwarded))
        .orElseGet(() -> node.logins().caller(authorization, certificate, address));
  }

  private boolean isNode(HttpServerRequest request) {
    return holds(Identity.OfNode.class, request);
  }

  private boolean holds(Class<? extends Identity> kind, HttpServerRequest request) {
    return certificateError(request).isEmpty()
        && TlsPort.peerCertificate(request.connection())
            .flatMap(Identity::of)
            .filter(kind::isInstance)
            .isPresent();
  }

  private Caller vouchedFor(String name) {
    return hasUsers()
        ? node.users()
            .users()
            .flatMap(users -> users.find(name))
            .map(user -> new Caller(user, Optional.empty(), Long.MAX_VALUE))
            .orElse(ANONYMOUS)
        : UNRESTRICTED;
  }

  /// Why a TLS client does not belong to the cluster.
  private Optional<String> certificateError(HttpServerRequest request) {
    if (!request.isSSL()) {
      return Optional.empty();
    }
    Optional<X509Certificate> shown = TlsPort.peerCertificate(request.connection());
    if (shown.isEmpty()) {
      return Optional.of("admin requests require a client certificate of this cluster");
    }
    return node.config()
        .tls()
        .certificates()
        .flatMap(ours -> ours.membership().complaintAboutClient(shown.get()))
        .map(error -> "your certificate " + error);
  }

  private boolean hasUsers() {
    return node.users().areThereUsers();
  }

  private static Future<Caller> refuse(ErrorReason reason, String message) {
    return Future.failedFuture(new AdminException(reason, message));
  }
}
