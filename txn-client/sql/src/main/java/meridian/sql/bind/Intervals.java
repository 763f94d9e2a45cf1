package meridian.sql.bind;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.stream.Stream;
import meridian.sql.lower.Typed;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.TypeName;
import meridian.sql.types.IntervalValue;
import meridian.sql.types.Kind;
import meridian.sql.types.Type;

/// Converts intervals between PostgreSQL's form and H2's, which has either months or days and time.
final class Intervals {
  private Intervals() {}

  static Typed constant(IntervalValue value) {
    String text = value.toString();
    boolean hasDays = value.days() != 0;
    if (value.months() != 0 && !hasDays && value.seconds().signum() == 0) {
      long months = Math.abs(value.months());
      return Typed.constant(
          Type.of(Kind.MONTHS),
          "INTERVAL '"
              + (value.months() < 0 ? "-" : "")
              + months / 12
              + "-"
              + months % 12
              + "' YEAR TO MONTH",
          text);
    }
    if (value.months() != 0) {
      return Typed.string(text).as(Type.INTERVAL);
    }
    IntervalValue whole = value.justified();
    String sign = value.length().signum() < 0 ? "-" : "";
    // Hours do not become days: across a clock change, a day does not have 24 hours.
    return Typed.constant(
        Type.of(hasDays ? Kind.DAYS : Kind.HOURS),
        "INTERVAL '"
            + sign
            + (hasDays || whole.days() == 0
                ? Math.abs(whole.days()) + " " + whole.time() + "' DAY"
                : value.time() + "' HOUR")
            + " TO SECOND",
        text);
  }

  /// Binds a literal with fields, such as `INTERVAL '1 2' DAY TO HOUR`.
  static Typed standard(String text, TypeName name, Type type, boolean followsPostgres) {
    String fields = name.element().substring("INTERVAL".length());
    if (followsPostgres && text.matches("-?\\d+( \\d+)?")) {
      List<String> units = List.of(fields.strip().replaceAll(" ?\\([^)]*\\)", "").split(" TO "));
      return constant(
          IntervalValue.parse(
              text.replace(" ", " " + units.getFirst() + " ") + " " + units.getLast()));
    }
    if (followsPostgres && fields.matches(" SECOND ?\\(\\d\\)") && text.matches("-?\\d+\\.\\d+")) {
      return constant(
          IntervalValue.ofSeconds(
              new BigDecimal(text)
                  .setScale(Integer.parseInt(fields.replaceAll("\\D", "")), RoundingMode.HALF_UP)));
    }
    Kind stored =
        type.stored() == Kind.DAYS && text.matches("[-+]?0+ .*") ? Kind.HOURS : type.stored();
    String sql =
        "INTERVAL"
            + fields.replaceFirst(
                "^( \\w+)( ?\\([^)]*\\))?", fields.startsWith(" SECOND") ? "$1(18, 9)" : "$1(18)");
    return Typed.of(
        fields.contains("SECOND")
            ? Type.of(stored)
            : new Type(Kind.INTERVAL, stored, 0, 0, sql, List.of()),
        "INTERVAL ##",
        Token.literal(text),
        fields);
  }

  /// Splits a constant into its months, its days and its time, omitting those that are zero.
  static List<Typed> parts(IntervalValue value) {
    return Stream.of(
            IntervalValue.ofMonths(value.months()),
            new IntervalValue(0, value.days(), BigDecimal.ZERO),
            IntervalValue.ofSeconds(value.seconds()))
        .filter(part -> part.length().signum() != 0)
        .map(Intervals::constant)
        .toList();
  }

  /// Whether H2's type has only years, only months or only days. Added to a date, it gives a date.
  static boolean isWholeDays(Type type) {
    return type.sql().matches("INTERVAL (YEAR|MONTH|DAY)(\\(\\d+\\))?");
  }

  /// Gives an interval all fields of its representation. H2 cuts a product to the last field, and
  /// does not carry 90 minutes into hours.
  static Typed withAllFields(Typed interval) {
    return interval.cast(interval.type().unlimited());
  }

  /// Reads an integer as days. PostgreSQL refuses that, but in H2 a difference of dates is an
  /// interval.
  static Typed ofDays(Typed value) {
    return value.kind().isInteger() ? value.cast(Type.of(Kind.DAYS), "INTERVAL DAY(18)") : value;
  }

  /// Whether H2's type for days may move time between the hours and the days of an interval.
  static boolean mayCarryHours(Typed value) {
    return value.kind() == Kind.INTERVAL
        && value
            .literal()
            .map(IntervalValue::parse)
            .map(one -> one.justified().days() != one.days())
            .orElse(value.stored() == Kind.HOURS && !value.sql().isConstant());
  }

  /// Gives the library a constant as its text, in which days and hours are apart.
  static Typed exact(Typed value) {
    return value.kind() == Kind.INTERVAL
        ? value.literal().map(text -> Typed.string(text).as(Type.INTERVAL)).orElse(value)
        : value;
  }
}
