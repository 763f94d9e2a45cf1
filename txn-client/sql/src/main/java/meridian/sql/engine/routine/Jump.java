package meridian.sql.engine.routine;

/// Where execution goes on after a step. Each block and loop has its own jumps, which are compared
/// by identity.
final class Jump {
  /// To the next step.
  static final Jump NONE = new Jump();

  static final Jump RETURN = new Jump();

  boolean is(Jump other) {
    return equals(other);
  }
}
