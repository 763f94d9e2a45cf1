package meridian.model;

/// A change that sets lower and upper bounds on the access of a user or role to a key prefix.
///
/// @param prefix the prefix of the affected keys
/// @param least the level to grant
/// @param most the level above which access is revoked, including on longer prefixes
public record AccessChange(Key prefix, Access least, Access most) {
  /// Returns a change that grants the given level and revokes nothing.
  public static AccessChange atLeast(Key prefix, Access least) {
    return new AccessChange(prefix, least, Access.WRITE);
  }

  /// Returns a change that revokes access above the given level and grants nothing.
  public static AccessChange atMost(Key prefix, Access most) {
    return new AccessChange(prefix, Access.NONE, most);
  }

  /// Returns a change that has no effect, for querying the current access.
  public static AccessChange none(Key prefix) {
    return atLeast(prefix, Access.NONE);
  }
}
