package meridian.config;

import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import meridian.files.SecretFile;
import meridian.server.auth.Secrets;

/// The secret that lets a monitoring system use a node's health address without a user account.
///
/// @param hash the token's hash; comparing hashes prevents timing attacks
public record HealthToken(String hash) {
  public static final String KEY = "health-token-file";
  public static final String VARIABLE = "MERIDIAN_HEALTH_TOKEN";

  /// The header in which `meridian admin` sends the token, since `authorization` may hold a user's
  /// login.
  public static final String HEADER = "meridian-health-token";

  /// The error message for a missing token. Commands of release 0.5.0 look for the variable in it.
  public static final String REQUIRED_MESSAGE =
      "this address requires its token: send 'Authorization: Bearer TOKEN', or set " + VARIABLE;

  private static final String BEARER = "Bearer ";

  /// Returns the file that a key of the configuration names, if it is set.
  static Optional<Path> file(ConfigSection top, String key) {
    return top.has(key) ? top.path(key, "expected a file") : Optional.empty();
  }

  /// Reads the token from the configured file, if there is one.
  static Optional<HealthToken> read(ConfigSection top) {
    return read(top, KEY);
  }

  static Optional<HealthToken> read(ConfigSection top, String key) {
    Optional<Path> file = file(top, key);
    if (file.isEmpty()) {
      return Optional.empty();
    }
    try {
      String token = SecretFile.read(file.get()).strip();
      if (token.matches("\\p{Graph}{16,1024}")) {
        return Optional.of(new HealthToken(Secrets.hash(token)));
      }
      top.addError(
          key,
          "expected 16 to 1024 ASCII characters without spaces in the first line of " + file.get());
    } catch (IOException unreadable) {
      top.addError(key, file.get() + " cannot be read: " + ClusterFile.explain(unreadable));
    }
    return Optional.empty();
  }

  public boolean isPresentedBy(HttpServerRequest request) {
    return Optional.ofNullable(request.getHeader("authorization"))
        .filter(header -> header.startsWith(BEARER))
        .map(header -> header.substring(BEARER.length()))
        .or(() -> Optional.ofNullable(request.getHeader(HEADER)))
        .filter(shown -> Secrets.hash(shown).equals(hash))
        .isPresent();
  }
}
