package meridian.rights;

/// What a cluster keeps of a token: a secret that stands for a user's password until it expires.
///
/// @param hash of the secret, in hexadecimal digits
/// @param expiresMillis since 1970
public record Token(String hash, long expiresMillis) {
  private static final int ID_DIGITS = 12;

  /// Names it in lists and in the audit.
  public String id() {
    return hash.substring(0, ID_DIGITS);
  }
}
