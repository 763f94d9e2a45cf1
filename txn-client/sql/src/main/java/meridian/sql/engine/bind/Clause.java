package meridian.sql.engine.bind;

/// The place of an expression, which decides what the expression may contain.
enum Clause {
  /// The select list, ORDER BY and DISTINCT ON.
  OUTPUT("the select list"),
  HAVING("HAVING"),
  WINDOW("window definitions"),
  WHERE("WHERE"),
  GROUP_BY("GROUP BY"),
  JOIN("JOIN conditions"),
  FROM("FROM"),
  FILTER("FILTER"),
  LIMIT("LIMIT, OFFSET and window frames"),
  VALUES("VALUES"),
  SET("UPDATE and MERGE"),
  RETURNING("RETURNING"),
  DEFINITION("definitions");

  private final String description;

  Clause(String description) {
    this.description = description;
  }

  boolean allowsAggregates() {
    return this == OUTPUT || this == HAVING || this == WINDOW;
  }

  boolean allowsWindows() {
    return this == OUTPUT;
  }

  boolean allowsSets() {
    return this == OUTPUT || this == FROM;
  }

  @Override
  public String toString() {
    return description;
  }
}
