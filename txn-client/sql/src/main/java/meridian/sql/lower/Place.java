package meridian.sql.lower;

/// Where lowered SQL ends up. Stored SQL is also evaluated by the drivers of earlier releases,
/// which limits what it may use.
public enum Place {
  /// It runs once in this driver, and may use all functions and operators.
  STATEMENT,
  /// It is stored in a view. It uses a library function only where earlier releases have no
  /// equivalent, since they cannot read such a view.
  VIEW,
  /// It is stored in a default, a check or a generated column, and may use only functions that are
  /// the same in both profiles.
  TABLE
}
