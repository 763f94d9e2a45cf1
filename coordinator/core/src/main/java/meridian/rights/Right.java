package meridian.rights;

/// What may be done with a key.
public enum Right {
  READ,
  /// And read it.
  WRITE,
  /// And write it, and give or take others' rights to it.
  ADMIN;

  /// Whether whoever has this may do the other, too.
  boolean includes(Right wanted) {
    return compareTo(wanted) >= 0;
  }

  /// As people write it.
  public String label() {
    return switch (this) {
      case READ -> "read";
      case WRITE -> "write";
      case ADMIN -> "admin-of";
    };
  }
}
