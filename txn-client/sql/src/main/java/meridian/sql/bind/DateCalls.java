package meridian.sql.bind;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.sql.lower.Place;
import meridian.sql.lower.Sql;
import meridian.sql.lower.Typed;
import meridian.sql.syntax.SqlError;
import meridian.sql.types.Kind;
import meridian.sql.types.Type;

/// The functions on dates and times that need more than a signature.
record DateCalls(Binder binder, String name, List<Typed> arguments) {
  /// The fields that include the seconds and their fraction, with their units per second.
  private static final Map<String, Integer> SECONDS =
      Map.of("SECOND", 1, "S", 1, "MILLISECOND", 1_000, "MS", 1_000, "MICROSECOND", 1_000_000);

  /// The fields that are the same in all time zones, or describe the zone.
  private static final Pattern ZONELESS = Pattern.compile("EPOCH|\\w*SECOND|TIMEZONE\\w*");

  /// The formats that use no names, separators or symbols of the JVM's locale.
  private static final Pattern NEUTRAL_FORMAT =
      Pattern.compile(
          "(?i)(?:YYYY|YY|MM|DDD|DD|HH24|HH12|HH|MI|SS|IW|IYYY|IY|ID|W|FM|\"[^\"]*\"|[-09 :/.,])*+");

  /// Digits in a date format that are not part of a field, or text that must be skipped.
  private static final Pattern DIGITS = Pattern.compile("(?i)\"[^\"]*\"|HH24|HH12|FF\\d|(\\d+)");

  private static final Pattern FRACTION = Pattern.compile("(?i)FF([1-5])");

  Optional<Typed> bind() {
    Typed last = arguments.getLast();
    return Optional.ofNullable(
        switch (name + "/" + arguments.size()) {
          case "extract/2", "date_part/2" -> extract(field(), Intervals.ofDays(timestamp(last)));
          case "year/1", "month/1", "day/1", "hour/1", "minute/1", "second/1" ->
              binder.calls.ofH2(name, List.of(Intervals.ofDays(last)));
          case "date_trunc/2" -> truncate(timestamp(last));
          case "date_trunc/3" -> {
            Typed instant = binder.casts.convert(arguments.get(1), Type.TIMESTAMPTZ);
            Typed local = binder.calls.scalar("timezone", List.of(last, instant));
            yield binder.calls.scalar("timezone", List.of(last, truncate(local)));
          }
          case "dateadd/3", "timestampadd/3" ->
              binder.typedByH2(
                  "DATEADD(" + writtenField() + ", #, #)",
                  List.of(binder.coercion.implicit(arguments.get(1), Type.INT8), timestamp(last)));
          case "datediff/3", "timestampdiff/3" -> {
            binder.coercion.expectAlike(arguments.subList(1, 3));
            yield Typed.of(Type.INT8, "DATEDIFF(#, #, #)", field(), arguments.get(1), last);
          }
          case "formatdatetime/2", "parsedatetime/2" ->
              binder.calls.ofH2(name, List.of(arguments.getFirst(), last, Typed.string("en")));
          case "to_char/1", "to_char/2", "to_char/3", "to_date/2", "to_timestamp/2" -> formatted();
          case "age/1" ->
              binder.calls.scalar(
                  name, List.of(new SessionCalls(binder).keyword("current_date", ""), last));
          // This is a common default, and earlier drivers lack the function.
          case "timezone/2" ->
              binder.isIn(Place.TABLE)
                      && last.has(Sql.Trait.STABLE)
                      && last.kind() == Kind.TIMESTAMPTZ
                      && arguments.getFirst().literal().orElse("").equalsIgnoreCase("UTC")
                  ? Typed.of(
                      Type.TIMESTAMP,
                      "(TIMESTAMP '1970-01-01 00:00:00' + (# - TIMESTAMP WITH TIME ZONE '1970-01-01 00:00:00+00'))",
                      last.sql().startsWith("NOW(") ? "CURRENT_TIMESTAMP" : last)
                  : null;
          default -> null;
        });
  }

  private Typed timestamp(Typed value) {
    return value.isUnknown() ? binder.coercion.implicit(value, Type.TIMESTAMP) : value;
  }

  private String writtenField() {
    String field =
        arguments
            .getFirst()
            .literal()
            .orElseThrow(
                () ->
                    SqlError.unsupported("a parameter as the field of " + name, "write a literal"))
            .toUpperCase(Locale.ROOT);
    if (!field.matches("\\w+")) {
      throw new SqlError("22023", "unknown date field " + field);
    }
    return field.replaceFirst("(?<=SECOND|MINUTE|HOUR|DAY|WEEK|MONTH|YEAR)S$", "");
  }

  private String field() {
    String field = writtenField();
    if (field.matches("MM?") && !name.endsWith("diff")) {
      throw SqlError.unsupported(
          "the field " + field, "write MONTH or MINUTE"); // H2 and PostgreSQL disagree
    }
    return switch (field) {
      case "WEEK", "WK", "WW", "SQL_TSI_WEEK" -> "ISO_WEEK";
      case "WEEK_YEAR" -> "ISO_WEEK_YEAR";
      default -> field;
    };
  }

  private Typed extract(String field, Typed value) {
    if (field.equals("DAY_OF_WEEK") || field.equals("DAYOFWEEK")) {
      return extract("DOW", value).wrapped("(# + 1)");
    }
    boolean hasFraction = SECONDS.containsKey(field) || field.equals("EPOCH");
    Type integer = Type.INT4.as(Kind.NUMERIC);
    if (value.type().isMixedInterval()
        || (value.stored() == Kind.MONTHS
            && !field.equals("EPOCH")
            && binder.isIn(Place.STATEMENT))) {
      return binder.library(
          "interval_field",
          hasFraction ? Type.numeric(30, 6) : integer,
          Typed.string(field),
          value);
    }
    Typed operand = value;
    if (value.kind() == Kind.INTERVAL) {
      operand =
          value.stored() == Kind.DAYS || field.equals("EPOCH")
              ? value
              : Intervals.withAllFields(value);
    } else if (value.kind() == Kind.TIMESTAMPTZ) {
      binder.dependsOnSession("a field of a TIMESTAMPTZ");
      // H2 reads a value at its own offset, and PostgreSQL in the session's zone.
      Type wanted = ZONELESS.matcher(field).matches() ? Type.TIMESTAMPTZ : Type.TIMESTAMP;
      operand = value.stored() == wanted.stored() ? value : value.cast(wanted);
    }
    if (SECONDS.containsKey(field) && (!binder.isIn(Place.TABLE) || binder.isGateway())) {
      return Typed.of(Type.NUMERIC, "MERIDIAN_SECONDS(#, #)", operand, SECONDS.get(field))
          .cast(Type.numeric(17, 6));
    }
    return Typed.of(
        field.equals("EPOCH") ? Type.numeric(28, 9) : integer, "EXTRACT(# FROM #)", field, operand);
  }

  private Typed truncate(Typed given) {
    // H2 forgets the type of a function's constant NULL.
    Typed value =
        given.sql().isConstant() && given.kind().hasDate() ? given.cast(given.type()) : given;
    String field = field();
    if (value.type().isMixedInterval()) {
      throw SqlError.unsupported("date_trunc of an interval with months and days", "use extract");
    }
    if (value.kind() == Kind.DATE || value.kind() == Kind.TIMESTAMPTZ) {
      binder.dependsOnSession("date_trunc of " + value.type());
    }
    if (value.stored() == Kind.DATE) {
      return Typed.of(Type.TIMESTAMPTZ, "DATE_TRUNC(#, #)", field, value);
    }
    if (value.stored() != Kind.TIMESTAMPTZ || field.matches("MINUTE|\\w*SECOND")) {
      return Typed.of(value.type(), "DATE_TRUNC(#, #)", field, value);
    }
    // A local hour can occur twice when clocks change, so its start must keep the offset.
    return field.equals("HOUR")
        ? Typed.of(
            value.type(),
            value.sql().parts().contains(new Sql.Text(" AT LOCAL)"))
                ? "DATE_TRUNC(HOUR, #)"
                : "DATE_TRUNC(HOUR, # AT LOCAL)",
            value)
        : Typed.of(
            Type.TIMESTAMPTZ,
            "CAST(DATE_TRUNC(#, #) AS TIMESTAMP WITH TIME ZONE)",
            field,
            value.cast(Type.TIMESTAMP));
  }

  private static String quotedDigits(String format) {
    return DIGITS.matcher(format).replaceAll(found -> found.group(1) == null ? "$0" : "\"$0\"");
  }

  private Typed formatted() {
    Typed value = arguments.getFirst();
    var given = new ArrayList<>(arguments);
    binder.dependsOnSession(name);
    boolean isExact =
        binder.isGatewayStatement()
            || (given.size() == 2
                && value.kind() != Kind.INTERVAL
                && (binder.isIn(Place.TABLE) || name.equals("to_char"))
                && binder.isGateway());
    if (given.size() > 1) {
      if (value.kind() == Kind.INTERVAL) {
        return binder.library("interval_to_char", Type.TEXT, value, given.get(1));
      }
      Optional<String> format =
          given.get(1).literal().map(text -> value.kind().hasDate() ? quotedDigits(text) : text);
      format.ifPresent(text -> given.set(1, Typed.string(text)));
      if (isExact && name.equals("to_char")) {
        if (value.kind().isNumber()
            && format.orElse("").matches("(?i)[09]++([.D][09]{1,99})?EEEE")) {
          return binder.library(
              "scientific",
              Type.TEXT,
              value,
              format.orElseThrow().replaceAll("^[09]+|\\D", "").length());
        }
        String check =
            value.kind().isNumber()
                ? "number_format"
                : value.kind() == Kind.TIMESTAMP ? "local_format" : "zoned_format";
        given.set(1, binder.library(check, Type.TEXT, given.get(1)));
      }
      Locale locale = Locale.getDefault(Locale.Category.FORMAT);
      if (!Set.of(Locale.ROOT, Locale.ENGLISH, Locale.US).contains(locale)
          && format.filter(NEUTRAL_FORMAT.asMatchPredicate()).isEmpty()) {
        throw SqlError.unsupported(
            "%s with this format in the locale %s".formatted(Calls.checked(name), locale),
            "use a literal format of numeric fields, or FORMATDATETIME and PARSEDATETIME");
      }
    }
    Typed result = new TextCalls(binder, name, given).versioned(isExact);
    Matcher fraction = FRACTION.matcher(arguments.getLast().literal().orElse(""));
    return binder.isGateway() && name.equals("to_timestamp") && fraction.find()
        ? result.cast(result.type(), "TIMESTAMP(" + fraction.group(1) + ") WITH TIME ZONE")
        : result;
  }
}
