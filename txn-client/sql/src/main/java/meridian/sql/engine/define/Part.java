package meridian.sql.engine.define;

/// A definition, or a part of one that can be dropped by itself.
sealed interface Part {
  /// The number of the definition.
  long owner();

  record Whole(long owner) implements Part {}

  record Column(long owner, int place) implements Part {}

  /// The default of a column.
  record Default(long owner, int place) implements Part {}

  /// A constraint of a table or of a domain, by its stored name.
  record Constraint(long owner, String name) implements Part {}

  record Index(long owner, int number) implements Part {}

  /// The default schema, which has no definition.
  Part PUBLIC = new Whole(0);
}
