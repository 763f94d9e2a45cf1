package meridian.model;

/// What a user may do with some keys. Each includes those before it.
public enum Access {
  NONE,
  READ,
  WRITE;

  public boolean includes(Access other) {
    return compareTo(other) >= 0;
  }
}
