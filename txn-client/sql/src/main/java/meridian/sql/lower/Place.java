package meridian.sql.lower;

/// Where lowered SQL ends up. Stored SQL is also evaluated by the drivers of release 0.5.0, which
/// limits what it may use.
public enum Place {
  /// It runs once in this driver, and may use all functions and operators.
  STATEMENT,
  /// It is stored in a view. It uses a library function only where H2 has no equivalent, since a
  /// driver that lacks the function cannot read the view.
  VIEW,
  /// It is stored in a default, a check or a generated column, and may use only functions that are
  /// the same in both profiles.
  TABLE
}
