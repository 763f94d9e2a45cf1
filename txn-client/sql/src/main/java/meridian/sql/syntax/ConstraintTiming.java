package meridian.sql.syntax;

/// When a key is checked. The names are stored.
public enum ConstraintTiming {
  NOT_DEFERRABLE(""),

  /// By each statement, unless SET CONSTRAINTS defers it.
  IMMEDIATE(" DEFERRABLE"),

  /// By the commit, unless SET CONSTRAINTS makes it immediate.
  DEFERRED(" DEFERRABLE INITIALLY DEFERRED");

  private final String clause;

  ConstraintTiming(String clause) {
    this.clause = clause;
  }

  /// The text that follows the constraint's definition.
  public String clause() {
    return clause;
  }

  public boolean isDeferrable() {
    return this != NOT_DEFERRABLE;
  }

  static boolean isNext(Tokens in) {
    return in.is("DEFERRABLE") || in.is("NOT", "DEFERRABLE") || in.is("INITIALLY");
  }

  static ConstraintTiming parse(Tokens in) {
    int at = in.offset();
    String ability = in.takeAny("DEFERRABLE", "NOT DEFERRABLE");
    boolean isDeferred =
        in.take("INITIALLY") && in.expectAny("DEFERRED", "IMMEDIATE").equals("DEFERRED");
    ability = ability.isEmpty() ? in.takeAny("DEFERRABLE", "NOT DEFERRABLE") : ability;
    if (isDeferred && ability.startsWith("NOT")) {
      throw new SqlError("42601", "a constraint declared INITIALLY DEFERRED must be DEFERRABLE")
          .at(at);
    }
    return isDeferred ? DEFERRED : ability.equals("DEFERRABLE") ? IMMEDIATE : NOT_DEFERRABLE;
  }
}
