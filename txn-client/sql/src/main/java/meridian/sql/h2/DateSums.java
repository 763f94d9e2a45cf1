package meridian.sql.h2;

import java.lang.reflect.Field;
import java.math.BigInteger;
import org.h2.expression.Expression;
import org.h2.expression.IntervalOperation;
import org.h2.expression.Operation2;
import org.h2.message.DbException;
import org.h2.util.DateTimeUtils;
import org.h2.util.IntervalUtils;
import org.h2.value.DataType;
import org.h2.value.Value;
import org.h2.value.ValueInterval;

/// H2 adds only the whole days of an interval to a date. The dialect casts the date to a timestamp
/// if the statement shows the types; this refuses the remaining sums that would lose a time of day.
final class DateSums {
  private static final Field INTERVAL = H2Release.field(Operation2.class, "right");
  private static final BigInteger DAY = BigInteger.valueOf(DateTimeUtils.NANOS_PER_DAY);

  private DateSums() {}

  static boolean dropsTime(IntervalOperation sum) {
    int interval = sum.getSubexpression(1).getType().getValueType();
    return sum.getType().getValueType() == Value.DATE
        && interval != Value.INTERVAL_DAY
        && !DataType.isYearMonthIntervalType(interval);
  }

  static void refuseTime(IntervalOperation sum) {
    Expression interval = sum.getSubexpression(1);
    H2Release.write(
        INTERVAL, sum, new MappedValue(interval, interval.getType(), DateSums::wholeDays));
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
