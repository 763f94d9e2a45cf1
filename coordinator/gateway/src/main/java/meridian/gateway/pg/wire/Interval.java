package meridian.gateway.pg.wire;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.sql.SQLException;
import meridian.sql.h2.function.IntervalLibrary;
import meridian.sql.syntax.SqlError;
import meridian.sql.types.IntervalValue;
import org.h2.api.IntervalQualifier;
import org.h2.util.IntervalUtils;
import org.h2.value.Value;
import org.h2.value.ValueVarchar;

/// PostgreSQL's representation of an interval.
record Interval(int months, int days, long micros) {
  private static final long SECOND = 1_000_000;
  private static final long MINUTE = 60 * SECOND;
  private static final long HOUR = 60 * MINUTE;
  private static final long DAY = 24 * HOUR;
  private static final BigInteger NANOS_PER_MICRO = BigInteger.valueOf(1_000);

  /// @param value an interval of H2, or the text that represents one with both months and days
  static Interval of(Value value) {
    return of(IntervalLibrary.interval(value));
  }

  private static Interval of(IntervalValue parts) {
    return new Interval(
        Math.toIntExact(parts.months()),
        Math.toIntExact(parts.days()),
        parts.seconds().movePointRight(6).toBigInteger().longValueExact());
  }

  Value toValue() throws SQLException {
    if (months == 0) {
      long total = Math.addExact(Math.multiplyExact(days, DAY), micros);
      return IntervalUtils.intervalFromAbsolute(
          days == 0 ? IntervalQualifier.HOUR_TO_SECOND : IntervalQualifier.DAY_TO_SECOND,
          BigInteger.valueOf(total).multiply(NANOS_PER_MICRO));
    }
    if (days != 0 || micros != 0) {
      return ValueVarchar.get(format());
    }
    return IntervalUtils.intervalFromAbsolute(IntervalQualifier.MONTH, BigInteger.valueOf(months));
  }

  /// @throws SqlError if the text is not an interval
  static Interval parse(String text) {
    IntervalValue parts = IntervalValue.parse(text);
    return of(
        new IntervalValue(
            parts.months(), parts.days(), parts.seconds().setScale(6, RoundingMode.HALF_EVEN)));
  }

  /// The text in the `postgres` interval style.
  String format() {
    return new IntervalValue(months, days, BigDecimal.valueOf(micros, 6)).toString();
  }

  /// The text in the `iso_8601` interval style.
  String formatIso() {
    String date = isoPart(months / 12, "Y") + isoPart(months % 12, "M") + isoPart(days, "D");
    if (micros == 0) {
      return date.isEmpty() ? "PT0S" : "P" + date;
    }
    String seconds = BigDecimal.valueOf(micros % MINUTE, 6).stripTrailingZeros().toPlainString();
    return "P"
        + date
        + "T"
        + isoPart(micros / HOUR, "H")
        + isoPart(micros % HOUR / MINUTE, "M")
        + (micros % MINUTE == 0 ? "" : seconds + "S");
  }

  private static String isoPart(long count, String unit) {
    return count == 0 ? "" : count + unit;
  }
}
