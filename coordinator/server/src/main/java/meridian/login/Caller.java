package meridian.login;

import java.time.Instant;
import java.util.Optional;
import meridian.rights.Token;
import meridian.rights.User;
import meridian.rights.Users;

/// A user who has logged in.
///
/// @param user as of the login
/// @param token that the user showed in place of a password
/// @param endMillis when that token expires, or the certificate that the user showed
public record Caller(User user, Optional<Token> token, long endMillis) {
  /// A login that does not expire.
  static Caller of(User user) {
    return new Caller(user, Optional.empty(), Long.MAX_VALUE);
  }

  /// Whether the user showed the password: tokens and certificates expire.
  public boolean isByPassword() {
    return token.isEmpty() && endMillis == Long.MAX_VALUE;
  }

  /// The user with today's rights. That is nobody once the account is removed, its password is
  /// changed, or the token is revoked.
  User among(Users users) {
    return users
        .find(user.name())
        .filter(now -> now.password().equals(user.password()))
        .filter(now -> token.isEmpty() || now.tokens().contains(token.get()))
        .orElse(User.NOBODY);
  }

  /// Why the login is over, if its time has run out.
  Optional<String> expiry() {
    return endMillis == Long.MAX_VALUE || System.currentTimeMillis() < endMillis
        ? Optional.empty()
        : Optional.of(
            "the %s of user %s expired at %s: connect with a new one"
                .formatted(
                    token.isPresent() ? "token" : "certificate",
                    user.name(),
                    Instant.ofEpochMilli(endMillis)));
  }
}
