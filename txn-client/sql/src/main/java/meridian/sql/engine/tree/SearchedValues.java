package meridian.sql.engine.tree;

import static meridian.sql.engine.time.DateType.DATE;
import static meridian.sql.engine.time.TimestampType.TIMESTAMP;
import static meridian.sql.engine.time.TimestampType.TIMESTAMPTZ;
import static meridian.sql.engine.types.TextType.BPCHAR;

import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import meridian.sql.engine.catalog.Table;
import meridian.sql.engine.time.Date;
import meridian.sql.engine.time.Timestamp;
import meridian.sql.engine.time.Zones;
import meridian.sql.engine.types.IntegerType;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.TextType;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.SqlError;

/// Converts the values with which a query compares a key column to that column's type.
public final class SearchedValues {
  private static final long SECOND = 1_000_000;
  private static final long DAY = 86_400 * SECOND;

  private static final char LAST_LOW_CHARACTER = Character.MIN_SURROGATE - 1;

  private SearchedValues() {}

  /// Returns the index of the first character from U+D800 on, or -1. Keys are in the order of
  /// UTF-16, which has U+E000 to U+FFFF after all higher characters. Up to that index, the orders
  /// agree.
  public static int firstHighCharacter(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) > LAST_LOW_CHARACTER) {
        return i;
      }
    }
    return -1;
  }

  /// Whether `=` and `<` between two types agree with the order of the first.
  public static boolean orderAlike(Type<?> key, Type<?> value) {
    return (key.equals(value) && !(key instanceof RecordType))
        || (key instanceof IntegerType && value instanceof IntegerType)
        || (key instanceof TextType
            && value instanceof TextType
            && !key.equals(BPCHAR)
            && !value.equals(BPCHAR));
  }

  /// Whether both are dates or timestamps, so that a value gives at least a [#bound] for a key.
  public static boolean areTimes(Type<?> key, Type<?> value) {
    return List.of(DATE, TIMESTAMP, TIMESTAMPTZ).containsAll(List.of(key, value));
  }

  /// Returns the equal value of a type that [orders alike][#orderAlike], if there is one.
  public static Optional<Object> of(Object value, Type<?> key) {
    if (!(key instanceof IntegerType<?> integer)) {
      return Optional.of(value);
    }
    long n = ((Number) value).longValue();
    return integer.holds(n) ? Optional.of(integer.wrap(n)) : Optional.empty();
  }

  /// Returns a bound that excludes no key within the end of a range. It is empty if none is known.
  public static Optional<Table.Bound> bound(
      Object value, Access.End end, boolean isHigh, Type<?> key, ZoneId zone) {
    Type<?> type = end.value().type().base();
    if (end.kind() == Access.End.Kind.PATTERN) {
      String start = startOfPattern((String) value);
      return isHigh ? above(start) : Optional.of(new Table.Bound(start, true));
    }
    if (key instanceof TextType && value instanceof String text && firstHighCharacter(text) >= 0) {
      String start = text.substring(0, firstHighCharacter(text));
      return isHigh ? above(start) : Optional.of(new Table.Bound(start + LAST_LOW_CHARACTER, true));
    }
    return orderAlike(key, type)
        ? of(value, key).map(one -> new Table.Bound(one, end.kind() == Access.End.Kind.INCLUSIVE))
        : nearTime(value, type, isHigh, key, zone).map(one -> new Table.Bound(one, true));
  }

  /// Returns the text with which every match of a pattern of LIKE begins.
  public static String startOfPattern(String pattern) {
    var start = new StringBuilder();
    for (int i = 0; i < pattern.length() && "%_".indexOf(pattern.charAt(i)) < 0; i++) {
      if (pattern.charAt(i) != '\\' || ++i < pattern.length()) {
        start.append(pattern.charAt(i));
      }
    }
    return start.toString();
  }

  /// Returns a bound above all texts that have this start.
  private static Optional<Table.Bound> above(String start) {
    for (int i = start.length() - 1; i >= 0; i--) {
      char next = (char) (start.charAt(i) + 1);
      if (next > ' ' && next <= LAST_LOW_CHARACTER) {
        return Optional.of(new Table.Bound(start.substring(0, i) + next, false));
      }
    }
    return Optional.empty();
  }

  /// Near a change of the zone's offset, local times are not in the order of their instants. The
  /// bound then uses the offset that makes the range widest.
  private static Optional<Object> nearTime(
      Object value, Type<?> type, boolean isHigh, Type<?> key, ZoneId zone) {
    try {
      Timestamp time = value instanceof Date date ? date.toTimestamp() : (Timestamp) value;
      if (!time.isFinite()) {
        return Optional.empty();
      }
      int sign = Boolean.compare(type.equals(TIMESTAMPTZ), key.equals(TIMESTAMPTZ));
      LongStream options =
          LongStream.of(-2 * DAY, 0, 2 * DAY)
              .map(shift -> Zones.offsetAt(zone, Timestamp.ofMicros(time.micros() + shift)))
              .map(offset -> time.micros() + sign * offset * SECOND);
      long micros = (isHigh ? options.max() : options.min()).orElseThrow();
      return Optional.of(
          key.equals(DATE) ? Date.ofDays(Math.floorDiv(micros, DAY)) : Timestamp.ofMicros(micros));
    } catch (SqlError outOfRange) {
      return Optional.empty();
    }
  }
}
