package meridian.sql.bind;

import java.util.HashMap;
import java.util.Map;
import java.util.function.IntFunction;
import meridian.sql.lower.Sql;
import meridian.sql.lower.Typed;
import meridian.sql.types.Kind;
import meridian.sql.types.Type;

/// Tracks the types of a statement's parameters: those of their values, and those of their
/// contexts.
final class ParameterTypes {
  private final IntFunction<Type> given;
  private final Map<Integer, Type> assumed = new HashMap<>();
  private final Map<Integer, Type> expected = new HashMap<>();

  ParameterTypes(IntFunction<Type> given) {
    this.given = given;
  }

  Typed bind(int number) {
    Type type = assumed.computeIfAbsent(number, given::apply);
    if (!type.equals(Type.UNDECLARED)) {
      return Typed.parameter(number, type);
    }
    // A string remains untyped, as it will be when the statement runs.
    Type first = expected.getOrDefault(number, Type.TEXT);
    return Typed.parameter(
        number, first.kind().isText() || first.sql().isEmpty() ? Type.UNKNOWN : first.unlimited());
  }

  /// Binds a parameter that is assigned to a column, where the type of its value does not matter.
  Typed assigned(int number, Type column) {
    expected.putIfAbsent(number, column);
    return new Typed(column, new Sql.Parameter(number));
  }

  /// Notes the type that a value's context calls for. As in PostgreSQL, a parameter's first use
  /// counts.
  void expect(Typed value, Type type) {
    if (type.kind() != Kind.UNKNOWN) {
      value.parameter().ifPresent(parameter -> expected.putIfAbsent(parameter.number(), type));
    }
    if (type.kind().hasDate() && value.kind().hasDate()) {
      // The context also tells whether a java.sql.Timestamp in `? + interval '1 day'` is an
      // instant.
      value
          .sql()
          .visit(
              node -> {
                if (node instanceof Sql.Parameter(int number)
                    && assumed.getOrDefault(number, Type.UNKNOWN).kind().hasDate()) {
                  expected.putIfAbsent(number, type);
                }
                return node.has(Sql.Trait.PARAMETER);
              });
    }
  }

  Map<Integer, Type> assumed() {
    return Map.copyOf(assumed);
  }

  Map<Integer, Type> expected() {
    return Map.copyOf(expected);
  }
}
