package meridian.sql.h2;

import java.util.Arrays;
import meridian.sql.h2.correct.PostgresImplicitConversions;
import meridian.sql.h2.function.TextFunctions;
import meridian.sql.h2.internals.H2Field;
import meridian.sql.h2.internals.MappedExpression;
import org.h2.expression.ConcatenationOperation;
import org.h2.expression.Expression;
import org.h2.expression.OperationN;
import org.h2.expression.Parameter;
import org.h2.expression.function.CastSpecification;
import org.h2.expression.function.ConcatFunction;
import org.h2.expression.function.NamedExpression;
import org.h2.value.DataType;
import org.h2.value.TypeInfo;
import org.h2.value.Value;
import org.h2.value.ValueArray;
import org.h2.value.ValueVarchar;

/// Formats the operands of `||`, `concat` and `array_to_string` as PostgreSQL does. H2 writes
/// `7.0`, `1E+2` and `TRUE`. The correction is applied to the plan, which alone has the type of
/// every computed operand.
final class ConcatOperandFormatter {
  private static final H2Field<Expression[]> OPERANDS = H2Field.of(OperationN.class, "args");

  private ConcatOperandFormatter() {}

  static boolean isConcatenation(OperationN operation) {
    boolean joins =
        operation instanceof ConcatenationOperation
            || operation instanceof ConcatFunction
            || (operation instanceof NamedExpression call
                && call.getName().equals("ARRAY_TO_STRING"));
    return joins
        && operation.getType() != null
        && DataType.isCharacterStringType(operation.getType().getValueType());
  }

  static void correct(OperationN join, Engine engine) {
    Expression[] operands = OPERANDS.get(join);
    for (int i = 0; i < operands.length; i++) {
      Expression operand = operands[i];
      TypeInfo type = operand.getType();
      if (operand instanceof Parameter || !DataType.isCharacterStringType(type.getValueType())) {
        operands[i] =
            new MappedExpression(
                operand,
                type,
                join instanceof ConcatenationOperation
                    ? value -> text(value, engine)
                    : value -> output(value, engine));
      }
    }
  }

  /// Corrects the format of a number that is cast to VARCHAR, because H2 replaces `number || ''` by
  /// such a cast.
  static void correct(CastSpecification cast) {
    TypeInfo type = cast.getSubexpression(0).getType();
    if (cast.getType().getValueType() == Value.VARCHAR
        && type != null
        && DataType.isNumericType(type.getValueType())) {
      MappedExpression.installInCast(cast, TextFunctions::asText);
    }
  }

  /// Formats an operand of `concat` or `array_to_string`. Unlike `||`, they print a boolean as `t`
  /// or `f`.
  private static Value output(Value value, Engine engine) {
    if (value instanceof ValueArray array) {
      return ValueArray.get(
          Arrays.stream(array.getList()).map(one -> output(one, engine)).toArray(Value[]::new),
          engine.session());
    }
    return value.getValueType() == Value.BOOLEAN
        ? ValueVarchar.get(value.getBoolean() ? "t" : "f")
        : text(value, engine);
  }

  private static Value text(Value value, Engine engine) {
    return engine.hasPostgresDefaults()
        ? PostgresImplicitConversions.text(value, engine.session())
        : TextFunctions.asText(value);
  }
}
