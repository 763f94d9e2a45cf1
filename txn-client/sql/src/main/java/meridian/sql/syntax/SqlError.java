package meridian.sql.syntax;

import java.sql.SQLException;
import java.util.EnumMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/// An error in a statement, with its SQLSTATE.
public final class SqlError extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final String state;
  private int offset = -1;
  private long row;
  private Optional<String> unknownName = Optional.empty();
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

  /// Notes the name that was not found, so that a similar one can be suggested.
  public SqlError unknown(String name) {
    unknownName = Optional.of(name);
    return this;
  }

  public Optional<String> unknownName() {
    return unknownName;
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

  public String state() {
    return state;
  }

  public OptionalInt offset() {
    return offset < 0 ? OptionalInt.empty() : OptionalInt.of(offset);
  }
}
