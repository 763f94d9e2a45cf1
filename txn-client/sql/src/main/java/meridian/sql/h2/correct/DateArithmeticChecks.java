package meridian.sql.h2.correct;

import java.math.BigInteger;
import meridian.sql.h2.internals.H2Field;
import meridian.sql.h2.internals.MappedExpression;
import org.h2.expression.Expression;
import org.h2.expression.IntervalOperation;
import org.h2.expression.Operation2;
import org.h2.message.DbException;
import org.h2.util.DateTimeUtils;
import org.h2.util.IntervalUtils;
import org.h2.value.DataType;
import org.h2.value.Value;
import org.h2.value.ValueInterval;

/// Rejects date arithmetic that H2 would truncate. H2 adds only the whole days of an interval to a
/// date. The dialect casts the date to a timestamp if it can infer the types; this class rejects
/// the remaining sums that would lose a time of day.
///
/// Likewise, a difference of dates stays an interval if the types cannot be inferred, and H2
/// truncates its products and quotients to whole days. Non-integer factors and divisors are
/// rejected.
public final class DateArithmeticChecks {
  private static final H2Field<Expression> RIGHT = H2Field.of(Operation2.class, "right");
  private static final BigInteger DAY = BigInteger.valueOf(DateTimeUtils.NANOS_PER_DAY);

  private DateArithmeticChecks() {}

  public static boolean dropsFraction(IntervalOperation operation) {
    return dropsTime(operation) || scalesDays(operation);
  }

  private static boolean scalesDays(IntervalOperation product) {
    return product.getType().getValueType() == Value.INTERVAL_DAY
        && isFractional(product.getSubexpression(1).getType().getValueType());
  }

  private static boolean isFractional(int type) {
    return switch (type) {
      case Value.NUMERIC, Value.DECFLOAT, Value.REAL, Value.DOUBLE -> true;
      default -> false;
    };
  }

  private static boolean dropsTime(IntervalOperation sum) {
    int interval = sum.getSubexpression(1).getType().getValueType();
    return sum.getType().getValueType() == Value.DATE
        && interval != Value.INTERVAL_DAY
        && !DataType.isYearMonthIntervalType(interval);
  }

  public static void refuseFraction(IntervalOperation operation) {
    MappedExpression.install(
        RIGHT,
        operation,
        dropsTime(operation) ? DateArithmeticChecks::wholeDays : DateArithmeticChecks::integer);
  }

  private static Value integer(Value factor) {
    if (isFractional(factor.getValueType())) {
      throw DbException.fromUser(
          "0A000",
          "a product or quotient of these days would lose its fraction: cast the dates, as in ?::date - d, or write interval '1 day'");
    }
    return factor;
  }

  private static Value wholeDays(Value value) {
    if (value instanceof ValueInterval interval
        && IntervalUtils.intervalToAbsolute(interval).remainder(DAY).signum() != 0) {
      throw DbException.fromUser(
          "0A000",
          "a date plus this interval would lose the time of day: cast the date, as in d::timestamp");
    }
    return value;
  }
}
