package meridian.admin;

import java.util.Optional;

/// A user's token.
///
/// @param token the secret, which only the creating request returns
public record TokenInfo(String name, String id, String expires, Optional<String> token) {
  @Override
  public String toString() {
    return "TokenInfo[" + id + "]";
  }
}
