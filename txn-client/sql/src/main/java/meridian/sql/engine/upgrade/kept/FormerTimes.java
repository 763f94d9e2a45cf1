package meridian.sql.engine.upgrade.kept;

import static meridian.sql.engine.time.TimeType.TIME;
import static meridian.sql.engine.time.TimestampType.TIMESTAMP;
import static meridian.sql.engine.time.TimestampType.TIMESTAMPTZ;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.sql.engine.time.Time;
import meridian.sql.engine.time.Timestamp;
import meridian.sql.engine.types.ArrayType;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.Token;

/// Spells the times with more than six decimal places, which tables of the formats 1 to 4 can hold,
/// and which a literal would round. Dumps use this to restore them unchanged.
public final class FormerTimes {
  static final List<Type<Object>> TYPES =
      List.of(TIME.erased(), TIMESTAMP.erased(), TIMESTAMPTZ.erased());

  private static final Pattern NANOS = Pattern.compile("(?<=:\\d\\d\\.\\d{6})\\d{1,3}");

  private FormerTimes() {}

  /// Returns a call whose result is a value, if a literal of its text form would round it.
  public static Optional<String> call(String text, Type<?> type) {
    Type<?> element = type instanceof ArrayType array ? array.element() : type;
    if (!TYPES.contains(element.erased()) || !NANOS.matcher(text).find()) {
      return Optional.empty();
    }
    return Optional.of(
        "former_%s(%s%s)"
            .formatted(
                element.name(), Token.literal(text), type instanceof ArrayType ? "::text[]" : ""));
  }

  static Object parse(String text, Type<Object> type, Context context) {
    Matcher digits = NANOS.matcher(text);
    int nanos = digits.find() ? Integer.parseInt((digits.group() + "00").substring(0, 3)) : 0;
    return switch (type.parse(digits.replaceFirst(""), context)) {
      case Time time -> new Time(time.micros(), nanos);
      case Timestamp time -> new Timestamp(time.micros(), nanos);
      case Object other -> other;
    };
  }
}
