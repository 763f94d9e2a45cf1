package meridian.model;

/// A user's level of access to a set of keys. Each level includes the preceding ones.
public enum Access {
  NONE,
  READ,
  WRITE;

  /// Returns whether this level permits everything that `other` permits.
  public boolean includes(Access other) {
    return compareTo(other) >= 0;
  }
}
