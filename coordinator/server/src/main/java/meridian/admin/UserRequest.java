package meridian.admin;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/// Changes to users, roles and tokens. A prefix is text, or `0x` and hexadecimal digits.
public sealed interface UserRequest extends Request {
  /// The user or role to change.
  String name();

  /// Creates a user.
  record AddUser(
      String name,
      String password,
      boolean admin,
      List<String> read,
      List<String> write,
      @JsonProperty("admin-of") List<String> adminOf,
      List<String> roles)
      implements UserRequest {
    public Allow rights() {
      return new Allow(name, read, write, adminOf, roles);
    }

    @Override
    public String toString() {
      return "AddUser[" + name + "]";
    }
  }

  /// Sets a password.
  record Password(String name, String password) implements UserRequest {
    @Override
    public String toString() {
      return "Password[" + name + "]";
    }
  }

  /// Grants rights to prefixes. Only users have roles.
  record Allow(
      String name,
      List<String> read,
      List<String> write,
      @JsonProperty("admin-of") List<String> adminOf,
      List<String> roles)
      implements UserRequest {}

  /// Revokes roles, and all rights that were granted for the prefixes.
  record Forbid(String name, List<String> prefixes, List<String> roles) implements UserRequest {}

  /// Removes a user or role.
  record Remove(String name) implements UserRequest {}

  /// Creates a token for a user.
  ///
  /// @param millis the token's lifetime
  record AddToken(String name, long millis) implements UserRequest {}

  /// Revokes one token.
  record RevokeToken(String name, String id) implements UserRequest {}
}
