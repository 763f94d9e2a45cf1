package meridian.sql.lower;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// What the engine must know of a change in order to write its rows.
///
/// @param bare the change without RETURNING
/// @param isDirect whether an INSERT asks H2 to write each row as its query returns it
public record Write(
    H2Text bare, boolean returnsRows, boolean isDirect, Optional<OnConflict> conflict) {
  /// ON CONFLICT. H2 runs the INSERT without it, and the table applies it to each row; so the rows
  /// get exactly the conversions, defaults and checks of a plain INSERT.
  ///
  /// @param columns the conflict target; empty if it is a named constraint or is omitted
  /// @param expressions the target, if it has expressions or a WHERE clause
  /// @param update for DO UPDATE, maps the columns of a unique key to the UPDATE of the row with
  ///   that key; its parameters -1, -2 and so on are the columns of the proposed row, and then
  ///   those of a row with that key
  public record OnConflict(
      String table,
      List<String> columns,
      Optional<BoundKeys> expressions,
      Optional<String> constraint,
      Optional<Function<List<String>, H2Text>> update) {}
}
