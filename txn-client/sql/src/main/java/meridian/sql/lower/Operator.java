package meridian.sql.lower;

import java.util.List;
import meridian.sql.types.Type;

/// A table whose rows Meridian computes, because H2 cannot. A statement passes its arguments
/// through a condition on the hidden column [#ARGUMENTS]; its queries receive them as negative
/// parameters.
///
/// @param name the table's name, which is unique in the process
/// @param readsIteration whether its rows change with each step of an enclosing recursion
public record Operator(
    String name,
    List<Type.Member> columns,
    boolean hasArguments,
    boolean readsIteration,
    Rows rows) {
  public static final String ARGUMENTS = "$arguments";

  /// Where the rows come from.
  public sealed interface Rows {}

  /// A query that runs for each set of arguments.
  public record Apply(H2Text query) implements Rows {}

  /// Set-returning functions side by side, followed by the row number.
  ///
  /// @param arguments a query whose one row has the arguments of all calls
  public record Expansion(H2Text arguments, List<Call> calls) implements Rows {}

  /// A call within an [Expansion], with the numbers of its arguments and its columns.
  public record Call(String function, int arguments, int columns) {}

  /// A recursive query, whose step reads the [Iteration] named `previous`.
  public record Recursion(H2Text seed, H2Text step, String previous, boolean isDistinct)
      implements Rows {}

  /// The rows that the last step of a [Recursion] has added.
  public record Iteration() implements Rows {}

  /// A change within WITH. It runs once, before the main statement, even if nothing reads its rows.
  public record Step(H2Text query, Write write) implements Rows {}
}
