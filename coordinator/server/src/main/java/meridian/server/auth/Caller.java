package meridian.server.auth;

import java.time.Instant;
import java.util.Optional;
import java.util.function.LongSupplier;
import meridian.rights.Token;
import meridian.rights.User;
import meridian.rights.Users;

/// An authenticated user.
///
/// @param user the account as of the login
/// @param token the token presented instead of a password, if any
/// @param endMillis when the presented token or certificate expires, or the ticket that contains it
/// @param isByTicket whether the password or token was presented within a [Ticket]
public record Caller(User user, Optional<Token> token, long endMillis, boolean isByTicket) {
  public Caller(User user, Optional<Token> token, long endMillis) {
    this(user, token, endMillis, false);
  }

  Caller within(Ticket ticket) {
    return new Caller(user, token, Math.min(endMillis, ticket.endMillis()), true);
  }

  /// Whether the user logged in with a stand-in for its password, which it must not turn into a
  /// lasting login.
  public boolean isDelegated() {
    return token.isPresent() || isByTicket;
  }

  /// Returns the holder of one of a user's tokens.
  static Optional<Caller> withToken(User user, String secret) {
    String hash = Secrets.hash(secret);
    return user.tokens().stream()
        .filter(token -> token.hash().equals(hash))
        .findFirst()
        .map(token -> new Caller(user, Optional.of(token), token.expiresMillis()));
  }

  /// A login that does not expire.
  static Caller of(User user) {
    return new Caller(user, Optional.empty(), Long.MAX_VALUE);
  }

  /// Whether the user logged in by password, the only credential that does not expire.
  public boolean isByPassword() {
    return !isDelegated() && endMillis == Long.MAX_VALUE;
  }

  /// Returns the user with current rights. Returns a user without rights once the account is
  /// removed, its password is changed, or the token is revoked.
  User currentUser(Users users) {
    if (user.isGateway()) {
      return user;
    }
    return users
        .find(user.name())
        .filter(now -> now.password().equals(user.password()))
        .filter(now -> token.isEmpty() || now.tokens().contains(token.get()))
        .orElse(User.UNAUTHENTICATED);
  }

  /// Returns an error message if the login has expired. A token expires by the node's clock, and a
  /// certificate by the machine's, which TLS uses.
  Optional<String> expiry(LongSupplier nodeMillis) {
    LongSupplier clock = isDelegated() ? nodeMillis : System::currentTimeMillis;
    return endMillis == Long.MAX_VALUE || clock.getAsLong() < endMillis
        ? Optional.empty()
        : Optional.of(
            "the %s of user %s expired at %s: connect with a new one"
                .formatted(
                    isDelegated() ? "token" : "certificate",
                    user.name(),
                    Instant.ofEpochMilli(endMillis)));
  }
}
