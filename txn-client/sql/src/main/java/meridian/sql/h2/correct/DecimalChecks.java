package meridian.sql.h2.correct;

import java.lang.reflect.Field;
import java.util.List;
import meridian.sql.h2.function.DecimalMath;
import meridian.sql.h2.function.Functions;
import meridian.sql.h2.internals.H2Internals;
import meridian.sql.h2.internals.MappedExpression;
import meridian.sql.types.NumberRange;
import org.h2.expression.BinaryOperation;
import org.h2.expression.Expression;
import org.h2.expression.Operation1_2;
import org.h2.expression.Operation2;
import org.h2.expression.function.CastSpecification;
import org.h2.value.DataType;
import org.h2.value.Value;

/// Keeps the operands of a plan's decimal arithmetic and casts within the [NumberRange].
public final class DecimalChecks {

  private static final Field CAST_OPERAND = H2Internals.field(Operation1_2.class, "left");
  private static final List<Field> OPERANDS =
      List.of(
          H2Internals.field(Operation2.class, "left"),
          H2Internals.field(Operation2.class, "right"));

  private DecimalChecks() {}

  public static void install(BinaryOperation operation) {
    for (int i = 0; i < OPERANDS.size(); i++) {
      Expression operand = operation.getSubexpression(i);
      if (operand.getType().getValueType() == Value.DECFLOAT) {
        H2Internals.write(OPERANDS.get(i), operation, checking(operand));
      }
    }
  }

  public static void install(CastSpecification cast) {
    Expression operand = cast.getSubexpression(0);
    int to = cast.getType().getValueType();
    int from = operand.getType().getValueType();
    if (from == Value.DECFLOAT
        ? DataType.isNumericType(to)
        : (to == Value.NUMERIC || to == Value.DECFLOAT) && !DataType.isNumericType(from)) {
      H2Internals.write(CAST_OPERAND, cast, checking(operand));
    }
  }

  private static Expression checking(Expression operand) {
    return new MappedExpression(
        operand,
        operand.getType(),
        value -> {
          Functions.checkCancelled(); // H2 itself checks only every 128 rows
          return DecimalMath.inRange(value);
        });
  }
}
