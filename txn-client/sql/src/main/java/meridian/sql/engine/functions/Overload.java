package meridian.sql.engine.functions;

import java.util.List;
import java.util.stream.Collectors;
import meridian.sql.engine.types.Type;

/// A row of the function table.
///
/// @param name for a cast, the name of its target type
/// @param isStrict whether a NULL argument makes the result NULL without a call. A strict aggregate
///   skips such rows, and a strict set-returning function returns no row.
/// @param isVariadic whether the last parameter, an array or `any`, takes all remaining arguments
/// @param parameterNames empty if the arguments cannot be passed by name. One extra name is that of
///   the result's column in FROM.
/// @param defaults the expressions for the last parameters, if a call omits them
public record Overload(
    Kind kind,
    String name,
    List<Type<?>> parameters,
    Type<?> result,
    Volatility volatility,
    boolean isStrict,
    boolean isVariadic,
    List<String> parameterNames,
    List<String> defaults,
    Body body) {

  /// The syntax that calls a row. The [Body] tells aggregates and window functions apart.
  public enum Kind {
    FUNCTION,
    OPERATOR,
    /// A cast that is applied wherever it is needed.
    IMPLICIT_CAST,
    /// A cast that is applied to a value for a column or variable, or on request.
    ASSIGNMENT_CAST,
    EXPLICIT_CAST;

    public boolean isCast() {
      return this != FUNCTION && this != OPERATOR;
    }
  }

  /// When two calls with equal arguments have the same result.
  public enum Volatility {
    /// Always.
    IMMUTABLE,
    /// Within one statement.
    STABLE,
    /// Not necessarily.
    VOLATILE
  }

  @Override
  public String toString() {
    return parameters.stream().map(Type::name).collect(Collectors.joining(",", name + "(", ")"));
  }
}
