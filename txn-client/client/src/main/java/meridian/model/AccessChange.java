package meridian.model;

/// Bounds for what a user or role may do with the keys that begin with a prefix.
///
/// @param least is granted
/// @param most what exceeds it is revoked, for longer prefixes too
public record AccessChange(Key prefix, Access least, Access most) {
  public static AccessChange atLeast(Key prefix, Access least) {
    return new AccessChange(prefix, least, Access.WRITE);
  }

  public static AccessChange atMost(Key prefix, Access most) {
    return new AccessChange(prefix, Access.NONE, most);
  }

  /// Changes nothing: for who only wants to know.
  public static AccessChange none(Key prefix) {
    return atLeast(prefix, Access.NONE);
  }
}
