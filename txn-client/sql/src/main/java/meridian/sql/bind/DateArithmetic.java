package meridian.sql.bind;

import java.util.List;
import meridian.sql.lower.Place;
import meridian.sql.lower.Sql;
import meridian.sql.lower.Typed;
import meridian.sql.types.IntervalValue;
import meridian.sql.types.Kind;
import meridian.sql.types.Type;

/// Arithmetic on dates, times and intervals.
record DateArithmetic(Binder binder) {
  /// The type of a difference of dates: an integer that a cast to an interval reads as days.
  static final Type DAY_COUNT =
      new Type(Kind.INT4, Kind.INT4, Type.INT4.precision(), 0, "INT", List.of());

  static boolean applies(Typed operand) {
    return isPoint(operand) || operand.kind() == Kind.INTERVAL;
  }

  private static boolean isPoint(Typed value) {
    return value.kind().hasDate() || value.kind().isTime();
  }

  Typed apply(String operator, Typed first, Typed second) {
    boolean isSum = operator.equals("+") || operator.equals("-");
    Typed left = typed(first, operator, second);
    // Through JDBC, a NULL or a string that is subtracted from a date counts days, as in H2.
    boolean countsDays =
        left.kind() == Kind.DATE
            && second.isUnknown()
            && second.literal().isEmpty()
            && !binder.isGateway();
    Typed right =
        countsDays ? binder.coercion.implicit(second, Type.INT4) : typed(second, operator, left);
    if ((operator.equals("+") && isPoint(right) && !isPoint(left))
        || (operator.equals("*") && left.kind().isNumber())) {
      return apply(operator, right, left);
    }
    if (isSum && isPoint(left) && right.kind() == Kind.INTERVAL) {
      return shifted(left, operator, right);
    }
    if (isSum && left.kind() == Kind.DATE && right.stored().isInteger()) {
      return operation(
          Type.DATE, left, operator, right.stored() == Kind.INT4 ? right : right.cast(Type.INT4));
    }
    if (operator.equals("-") && left.kind().hasDate() && right.kind().hasDate()) {
      return difference(left, right);
    }
    if (isSum
        && Intervals.ofDays(left).kind() == Kind.INTERVAL
        && Intervals.ofDays(right).kind() == Kind.INTERVAL) {
      return sum(Intervals.ofDays(left), operator, Intervals.ofDays(right));
    }
    if ("*/".contains(operator) && left.kind() == Kind.INTERVAL && right.kind().isNumber()) {
      return scaled(left, operator, right);
    }
    if (left.type().isMixedInterval() || right.type().isMixedInterval()) {
      throw Operators.undefined(operator, List.of(left, right));
    }
    return binder.typedByH2("(# " + operator + " #)", List.of(left, right));
  }

  private Typed typed(Typed value, String operator, Typed other) {
    if (!value.isUnknown()) {
      return value;
    }
    String text = value.literal().orElse("");
    Type type;
    if (!"+-".contains(operator)) {
      type = value.literal().isPresent() ? Type.NUMERIC : Type.FLOAT8;
    } else if (other.kind() == Kind.INTERVAL) {
      type = text.matches("\\d{4}-\\d+-.*") ? Type.TIMESTAMP : other.type();
    } else if (other.kind() == Kind.DATE && (operator.equals("+") || text.matches("-?\\d{1,7}"))) {
      type = Type.INT4;
    } else {
      type = operator.equals("+") ? Type.of(Kind.DAYS) : other.type();
    }
    return binder.coercion.implicit(value, type);
  }

  private static Typed operation(Type type, Typed left, String operator, Typed right) {
    return Typed.of(type, "# # #", left, operator, right).marked(Sql.Trait.SUM);
  }

  private Typed difference(Typed left, Typed right) {
    binder.coercion.expectAlike(List.of(left, right));
    Typed interval = operation(Type.of(Kind.DAYS), left, "-", right);
    return left.kind() == Kind.DATE && right.kind() == Kind.DATE
        ? interval.cast(DAY_COUNT, Type.INT4.sql())
        : interval;
  }

  private Typed shifted(Typed time, String operator, Typed interval) {
    boolean isZoned = time.stored() == Kind.TIMESTAMPTZ;
    List<Typed> parts =
        interval.literal().map(IntervalValue::parse).map(Intervals::parts).orElse(List.of());
    if (parts.size() > 1 && (isZoned || interval.type().isMixedInterval())) {
      Typed sum = time;
      for (Typed part : parts) {
        sum = shifted(sum, operator, part);
      }
      return sum;
    }
    if (time.stored() == Kind.DATE) {
      return Intervals.isWholeDays(interval.type()) && !binder.isGateway()
          ? operation(Type.DATE.as(Kind.TIMESTAMP), time, operator, interval)
          : shifted(time.cast(Type.TIMESTAMP, "TIMESTAMP"), operator, interval);
    }
    Type type = time.type().unlimited();
    Typed signed = operator.equals("-") ? binder.operators.negated(interval) : interval;
    if (interval.type().isMixedInterval()
        || (time.kind() == Kind.TIME && binder.prefersLibrary() && !binder.isIn(Place.TABLE))) {
      return binder.library("plus_interval", type, time, signed);
    }
    if (isZoned) {
      binder.dependsOnSession("arithmetic on a TIMESTAMPTZ");
    }
    boolean mayKeepOffset =
        binder.isIn(Place.TABLE) && (!binder.isGateway() || time.has(Sql.Trait.COLUMN));
    if (!isZoned || interval.stored() == Kind.HOURS || (mayKeepOffset && !binder.isGateway())) {
      return operation(type, time, operator, interval);
    }
    // H2 adds days and months at the value's own offset, and PostgreSQL in the session's zone.
    return binder.isIn(Place.STATEMENT)
        ? Typed.of(type, "MERIDIAN_SHIFT(#, #)", time, signed)
        : operation(Type.TIMESTAMP, time.cast(Type.TIMESTAMP), operator, interval)
            .cast(type, "TIMESTAMP WITH TIME ZONE");
  }

  private Typed sum(Typed left, String operator, Typed right) {
    Type type = binder.coercion.common(List.of(left, right));
    // A view has no column for the library's result, so there a difference of timestamps stays in
    // H2's type.
    boolean keepsApart =
        type.stored() == Kind.DAYS
            && (binder.isIn(Place.STATEMENT) || left.sql().trait() != Sql.Trait.SUM)
            && binder.isExactGateway();
    if (type.stored() == Kind.HOURS && binder.isExactGateway()) {
      // Less than a day of hours is held in H2's type for days, which would prevail.
      return Intervals.withAllFields(operation(type, left, operator, right));
    }
    return type.isMixedInterval() || keepsApart
        ? binder.library(
            "interval_plus",
            Type.INTERVAL,
            Intervals.exact(left),
            Intervals.exact(operator.equals("-") ? binder.operators.negated(right) : right))
        : operation(type, left, operator, right);
  }

  private Typed scaled(Typed interval, String operator, Typed factor) {
    if (interval.stored() == Kind.DAYS
        && interval
            .literal()
            .map(IntervalValue::parse)
            .filter(one -> one.seconds().signum() != 0)
            .isPresent()
        && binder.isExactGateway()) {
      return scaled(Intervals.exact(interval), operator, factor);
    }
    boolean isProduct = operator.equals("*");
    Type type = interval.type().unlimited();
    if (isProduct && factor.stored().isInteger() && !type.isMixedInterval()) {
      boolean keepsHours = interval.stored() == Kind.HOURS && interval.literal().isPresent();
      return Typed.of(
          interval.type(),
          "(# * #)",
          keepsHours ? Intervals.withAllFields(interval) : interval,
          factor);
    }
    // Through JDBC a multiple of months remains one of H2's intervals, rather than become a text.
    if ((binder.isIn(Place.STATEMENT) && (binder.isGateway() || type.stored() != Kind.MONTHS))
        || type.isMixedInterval()) {
      Typed result =
          binder.library(
              isProduct ? "interval_times" : "interval_divided", Type.INTERVAL, interval, factor);
      return type.stored() == Kind.MONTHS || type.isMixedInterval()
          ? result
          : binder.library("interval_without_months", type, result);
    }
    Typed wide =
        interval.type().sql().startsWith("INTERVAL MONTH")
            ? interval
            : Intervals.withAllFields(interval);
    // These functions refuse a result with a fraction of a month, which H2 would drop.
    Typed checked =
        type.stored() != Kind.MONTHS || factor.sql().startsWith("MERIDIAN_")
            ? factor
            : Typed.of(
                Type.NUMERIC,
                "MERIDIAN_#(#, 12 * EXTRACT(YEAR FROM #3) + EXTRACT(MONTH FROM #3))",
                isProduct ? "FACTOR" : "DIVISOR",
                factor,
                wide);
    return Typed.of(type, "(# # #)", wide, operator, checked);
  }
}
