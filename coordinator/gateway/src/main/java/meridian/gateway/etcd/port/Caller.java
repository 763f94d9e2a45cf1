package meridian.gateway.etcd.port;

import io.vertx.core.http.HttpServerRequest;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Objects;
import java.util.Optional;
import meridian.gateway.access.CallerCredentials;
import meridian.gateway.etcd.call.EtcdError;
import meridian.server.auth.Ticket;

/// The credentials and the address of a request's sender.
///
/// A token encodes the user's name and a [Ticket], which every server accepts until it expires.
record Caller(CallerCredentials credentials, String address) {
  private static final int TOKEN_CHARS_MAX = 4_096;

  static Caller of(HttpServerRequest request) {
    var caller =
        new Caller(
            request.isSSL()
                ? CallerCredentials.of(request.sslSession())
                : CallerCredentials.ANONYMOUS,
            request.remoteAddress().hostAddress());
    String token =
        Objects.requireNonNullElse(
            request.getHeader("token"),
            Objects.requireNonNullElse(request.getHeader("authorization"), ""));
    return token.isEmpty() ? caller : caller.withToken(token);
  }

  static String token(String name, String secret) {
    return Base64.getEncoder()
        .encodeToString((name + ":" + secret).getBytes(StandardCharsets.UTF_8));
  }

  Caller withPassword(String name, String secret) {
    return new Caller(credentials.withPassword(name, secret), address);
  }

  Caller withoutPassword() {
    return new Caller(new CallerCredentials(Optional.empty(), credentials.chain()), address);
  }

  boolean hasTicket() {
    return credentials
        .login()
        .filter(login -> login.password().startsWith(Ticket.PREFIX))
        .isPresent();
  }

  /// Throws if the token is malformed, for example because a real etcd has issued it.
  void checkToken() {
    if (credentials.login().filter(login -> login.user().isEmpty()).isPresent()) {
      throw EtcdError.INVALID_AUTH_TOKEN.exception();
    }
  }

  /// Also accepts a scheme before the token, and so HTTP's Basic authentication.
  private Caller withToken(String header) {
    String token = header.substring(header.indexOf(' ') + 1);
    try {
      String[] login =
          new String(Base64.getDecoder().decode(token), StandardCharsets.UTF_8).split(":", 2);
      if (login.length == 2 && token.length() <= TOKEN_CHARS_MAX) {
        return withPassword(login[0], login[1]);
      }
    } catch (IllegalArgumentException notBase64) {
      // Refused when it is used: clients send their old token along when they log in again.
    }
    return withPassword("", "");
  }
}
