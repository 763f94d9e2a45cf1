package meridian.sql.engine.system;

/// How the expressions in a definition are printed.
public enum Style {
  /// The user's own text, with the present names.
  WRITTEN,
  /// As PostgreSQL does when it is asked for a pretty text.
  PRETTY,
  /// As PostgreSQL does otherwise, with parentheses around each operation.
  EXPLICIT;

  static Style of(boolean isPretty) {
    return isPretty ? PRETTY : EXPLICIT;
  }
}
