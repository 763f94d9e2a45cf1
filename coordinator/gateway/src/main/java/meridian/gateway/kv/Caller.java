package meridian.gateway.kv;

import io.vertx.core.http.HttpServerRequest;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import meridian.gateway.access.CallerCredentials;

/// The credentials and the address of a request's sender.
record Caller(CallerCredentials claim, String address) {
  private static final String BASIC = "Basic ";
  private static final int AUTHORIZATION_CHARS_MAX = 4_096;

  static Caller of(HttpServerRequest request) {
    return new Caller(credentials(request), request.remoteAddress().hostAddress());
  }

  private static CallerCredentials credentials(HttpServerRequest request) {
    CallerCredentials claim =
        request.isSSL() ? CallerCredentials.of(request.sslSession()) : CallerCredentials.ANONYMOUS;
    String header = request.getHeader("authorization");
    if (header == null) {
      return claim;
    }
    String[] login = basicCredentials(header).split(":", 2);
    if (login.length != 2) {
      throw new CallFailure(
          FailureReason.UNAUTHENTICATED,
          "expected Basic authorization with a user name and a password or token");
    }
    return claim.withPassword(login[0], login[1]);
  }

  /// Returns the decoded text of a Basic header, or an empty text for any other header.
  private static String basicCredentials(String header) {
    if (!header.regionMatches(true, 0, BASIC, 0, BASIC.length())
        || header.length() > AUTHORIZATION_CHARS_MAX) {
      return "";
    }
    try {
      byte[] bytes = Base64.getDecoder().decode(header.substring(BASIC.length()).strip());
      return new String(bytes, StandardCharsets.UTF_8);
    } catch (IllegalArgumentException notBase64) {
      return "";
    }
  }
}
