package meridian.sql.h2.correct;

import java.util.List;
import meridian.sql.h2.function.DecimalMath;
import meridian.sql.h2.function.Functions;
import meridian.sql.h2.internals.H2Field;
import meridian.sql.h2.internals.MappedExpression;
import meridian.sql.types.NumberRange;
import org.h2.expression.BinaryOperation;
import org.h2.expression.Expression;
import org.h2.expression.Operation2;
import org.h2.expression.function.CastSpecification;
import org.h2.value.DataType;
import org.h2.value.Value;

/// Keeps the operands of a plan's decimal arithmetic and casts within the [NumberRange].
public final class DecimalChecks {

  private static final List<H2Field<Expression>> OPERANDS =
      List.of(H2Field.of(Operation2.class, "left"), H2Field.of(Operation2.class, "right"));

  private DecimalChecks() {}

  public static void install(BinaryOperation operation) {
    for (H2Field<Expression> operand : OPERANDS) {
      if (operand.get(operation).getType().getValueType() == Value.DECFLOAT) {
        MappedExpression.install(operand, operation, DecimalChecks::checked);
      }
    }
  }

  public static void install(CastSpecification cast) {

    int to = cast.getType().getValueType();
    int from = cast.getSubexpression(0).getType().getValueType();
    if (from == Value.DECFLOAT
        ? DataType.isNumericType(to)
        : (to == Value.NUMERIC || to == Value.DECFLOAT) && !DataType.isNumericType(from)) {
      MappedExpression.installInCast(cast, DecimalChecks::checked);
    }
  }

  private static Value checked(Value value) {
    Functions.checkCancelled(); // H2 itself checks only every 128 rows
    return DecimalMath.inRange(value);
  }
}
