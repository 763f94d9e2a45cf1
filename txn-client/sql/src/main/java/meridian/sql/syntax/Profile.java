package meridian.sql.syntax;

/// The conventions that a session follows where H2 and PostgreSQL differ: letter case, column
/// labels, the types of `now()` and `avg`, float arithmetic and text forms.
public enum Profile {
  /// H2's conventions. Names keep their case, and `?` is a parameter.
  JDBC,
  /// PostgreSQL's conventions. Names are folded to lower case, and `?` is an operator.
  GATEWAY,
  /// PostgreSQL's grammar and nothing of H2's, for `meridian.sql.engine`. The tree keeps every
  /// distinction on which PostgreSQL's meaning depends.
  EXACT
}
