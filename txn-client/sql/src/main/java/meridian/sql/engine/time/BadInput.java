package meridian.sql.engine.time;

import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;

/// Why a part of a date, time or interval cannot be read. The parser's entry point, which knows the
/// type and the whole text, turns it into the error for the user.
@SuppressWarnings("StaticAssignmentOfThrowable") // Without a stack trace, they have no state.
final class BadInput extends RuntimeException {
  private static final long serialVersionUID = 1;

  static final BadInput SYNTAX =
      new BadInput(SqlState.INVALID_DATETIME_FORMAT, "invalid input syntax");
  static final BadInput FIELD =
      new BadInput(SqlState.DATETIME_FIELD_OVERFLOW, "date/time field value out of range");
  static final BadInput INTERVAL_FIELD =
      new BadInput(SqlState.INTERVAL_FIELD_OVERFLOW, "interval field value out of range");
  static final BadInput ZONE_OFFSET =
      new BadInput(
          SqlState.INVALID_TIME_ZONE_DISPLACEMENT_VALUE, "time zone displacement out of range");

  private final SqlState state;

  private BadInput(SqlState state, String message) {
    super(message, null, false, false);
    this.state = state;
  }

  static void require(boolean wellFormed) {
    if (!wellFormed) {
      throw SYNTAX;
    }
  }

  static void requireInRange(boolean inRange) {
    if (!inRange) {
      throw FIELD;
    }
  }

  SqlError in(String type, String text) {
    return state.error("%s for type %s: \"%s\"", getMessage(), type, text);
  }
}
