package meridian.sql.syntax;

import java.sql.SQLDataException;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLSyntaxErrorException;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Supplier;

/// An error in a statement. It is unchecked within the front end, and leaves it as the cause of an
/// [SQLException].
public final class SqlError extends RuntimeException {
  private static final long serialVersionUID = 1;

  /// H2's vendor codes for the SQLSTATEs that are not their own code. Frameworks test them.
  private static final Map<String, Integer> CODES =
      Map.of("42S02", 42_102, "42S22", 42_122, "42S21", 42_121, "21S02", 21_002);

  private final String state;
  private int offset = -1;
  private long row;
  private String statement = "";
  private final EnumMap<Part, String> parts = new EnumMap<>(Part.class);

  /// The optional parts of an error, as in PostgreSQL's protocol.
  public enum Part {
    DETAIL,
    HINT,
    /// The routines through which the error has passed, one on each line, from the innermost.
    CONTEXT,
    SCHEMA,
    TABLE,
    COLUMN,
    DATATYPE,
    CONSTRAINT,
    /// The part of the server that has reported it.
    ROUTINE
  }

  /// A computation that reports invalid input as an [SQLException].
  public interface Checked<T> {
    T get() throws SQLException;
  }

  public SqlError(String state, String message) {
    super(message);
    this.state = state;
  }

  public static SqlError unsupported(String feature, String remedy) {
    return new SqlError("0A000", feature + " is not supported: " + remedy);
  }

  public static SqlError tooComplex(String reason) {
    return new SqlError("54001", "the statement is " + reason + ": simplify or split it");
  }

  public static <T> T unchecked(Checked<T> computation) {
    try {
      return computation.get();
    } catch (SQLException invalid) {
      throw new SqlError(invalid.getSQLState(), String.valueOf(invalid.getMessage()));
    }
  }

  /// Runs a stage of the front end, and converts its errors for the user.
  public static <T> T checked(String sql, Supplier<T> stage) throws SQLException {
    try {
      return stage.get();
    } catch (SqlError invalid) {
      throw invalid.in(sql);
    } catch (ArithmeticException overflow) {
      throw new SQLDataException("a number is out of range", "22003", overflow);
    } catch (StackOverflowError deep) {
      throw tooComplex("nested too deeply for this thread's stack (-Xss)").in(sql);
    }
  }

  /// Sets the offset in the statement, unless a more precise one is known.
  public SqlError at(int position) {
    offset = offset < 0 ? position : offset;
    return this;
  }

  /// Sets the number, from 1, of the row of its source for which a change has failed. The outermost
  /// change sets it last.
  public SqlError inRow(long number) {
    row = number;
    return this;
  }

  public OptionalLong row() {
    return row == 0 ? OptionalLong.empty() : OptionalLong.of(row);
  }

  public SqlError with(Part part, String text) {
    parts.put(part, text);
    return this;
  }

  public Optional<String> part(Part part) {
    return Optional.ofNullable(parts.get(part));
  }

  /// Notes that the error has left a routine. An offset in the routine's text is forgotten.
  public SqlError leaving(String place) {
    offset = -1;
    parts.merge(Part.CONTEXT, place, (inner, outer) -> inner + "\n" + outer);
    return this;
  }

  /// The text to which [#offset] refers.
  public String statement() {
    return statement;
  }

  public String state() {
    return state;
  }

  public OptionalInt offset() {
    return offset < 0 ? OptionalInt.empty() : OptionalInt.of(offset);
  }

  /// Returns the exception for the user, with the line and column of the error in `sql`.
  public SQLException in(String sql) {
    statement = sql;
    String message = getMessage();
    if (offset >= 0) {
      String before = sql.substring(0, offset);
      message +=
          " (line "
              + (1 + before.chars().filter(c -> c == '\n').count())
              + ", column "
              + (1 + before.codePointCount(before.lastIndexOf('\n') + 1, offset))
              + ")";
    }
    int code = state.matches("\\d+") ? Integer.parseInt(state) : CODES.getOrDefault(state, 0);
    return switch (state.substring(0, 2)) {
      case "0A" -> new SQLFeatureNotSupportedException(message, state, code, this);
      case "22" -> new SQLDataException(message, state, code, this);
      case "21", "42", "90" -> new SQLSyntaxErrorException(message, state, code, this);
      default -> new SQLException(message, state, code, this);
    };
  }
}
