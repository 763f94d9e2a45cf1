package meridian.gateway.http;

import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.HostAndPort;
import java.util.List;
import meridian.model.ErrorReason;
import meridian.net.HostPort;
import meridian.txn.InvalidRequest;

/// Keeps web pages from using a gateway that only the user's machine or network can reach.
public final class BrowserPolicy {
  private final List<String> origins;
  private final String exposedHeaders;
  private final String host;
  private final boolean isLoopback;

  public BrowserPolicy(HostPort listen, List<String> origins, String exposedHeaders) {
    this.exposedHeaders = exposedHeaders;
    this.origins = origins;
    this.host = listen.host();
    this.isLoopback = listen.isLoopback();
  }

  /// Throws if the request is refused, and adds the CORS headers for an allowed origin.
  public void check(HttpServerRequest request) {
    HostAndPort authority = request.authority();
    // Prevent DNS rebinding, in which a web page makes its own host name resolve to loopback. With
    // TLS no check is needed, since the browser rejects a certificate that lacks that name.
    if (isLoopback && !request.isSSL() && authority != null && !isLocal(authority.host())) {
      throw new InvalidRequest(
          ErrorReason.PERMISSION_DENIED,
          "a gateway on loopback does not answer for the host "
              + authority.host()
              + ": use localhost or an IP address");
    }
    String origin = request.getHeader("origin");
    if (origin == null) {
      return;
    }
    if (!origins.contains(origin)) {
      throw new InvalidRequest(
          ErrorReason.PERMISSION_DENIED,
          "requests from web pages at " + origin + " are refused: allow them with --http-origin");
    }
    request
        .response()
        .putHeader("access-control-allow-origin", origin)
        .putHeader("vary", "origin")
        .putHeader(
            "access-control-allow-headers",
            "authorization, content-type, grpc-timeout, x-grpc-web, x-user-agent,"
                + " traceparent, tracestate, baggage")
        .putHeader("access-control-expose-headers", exposedHeaders)
        .putHeader("access-control-max-age", "600");
  }

  private boolean isLocal(String name) {
    return name.equalsIgnoreCase("localhost")
        || name.equalsIgnoreCase(host)
        || name.startsWith("[")
        || HostPort.isAddress(name);
  }
}
