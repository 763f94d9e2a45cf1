package meridian.sql.engine.eval;

import static meridian.sql.engine.types.IntegerType.INT8;

import java.util.List;
import java.util.Optional;
import meridian.sql.engine.functions.FunctionTable;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.types.ArrayType;
import meridian.sql.engine.types.IntegerType;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.Type;

/// Recognizes the equalities that a hash table can answer.
public final class Equalities {
  private Equalities() {}

  /// Whether a call is `=` between two values of one type, and so agrees with [Type#equal]. Records
  /// are left out, because their fields need not have the same types.
  public static boolean isOfOneType(Scalar.Call call) {
    if (!call.isOperator("=")) {
      return false;
    }
    Type<?> type = call.arguments().getFirst().type().base();
    Type<?> element = type instanceof ArrayType array ? array.element().base() : type;
    return type.equals(call.arguments().getLast().type().base())
        && type.isComparable()
        && !(element instanceof RecordType);
  }

  /// Returns the two sides of an equality as keys of one type, if there is such a type.
  public static Optional<List<Scalar>> keys(Scalar condition) {
    if (!(condition instanceof Scalar.Call call) || !call.isOperator("=")) {
      return Optional.empty();
    }
    if (isOfOneType(call)) {
      return Optional.of(call.arguments());
    }
    return call.arguments().stream().allMatch(side -> side.type().base() instanceof IntegerType)
        ? Optional.of(Scalar.map(call.arguments(), Equalities::toBigint))
        : Optional.empty();
  }

  private static Scalar toBigint(Scalar integer) {
    return FunctionTable.named(INT8.name()).stream()
        .filter(cast -> cast.parameters().equals(List.of(integer.type().base())))
        .<Scalar>map(cast -> new Scalar.Call(cast, INT8, integer))
        .findFirst()
        .orElse(integer);
  }
}
