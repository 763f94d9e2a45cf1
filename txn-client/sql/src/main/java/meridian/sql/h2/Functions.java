package meridian.sql.h2;

import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.IsoFields;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import meridian.sql.dialect.Literals;
import org.h2.api.ErrorCode;
import org.h2.message.DbException;
import org.h2.util.json.JSONArray;
import org.h2.util.json.JSONNull;
import org.h2.util.json.JSONObject;
import org.h2.util.json.JSONString;
import org.h2.util.json.JSONValue;
import org.h2.value.DataType;
import org.h2.value.Value;
import org.h2.value.ValueJson;
import org.h2.value.ValueNull;
import org.jspecify.annotations.Nullable;

/// SQL functions that H2 lacks, and replacements for those of its own that depend on the locale or
/// cannot be cancelled. H2 calls them by reflection, with null for NULL.
public final class Functions {
  private static final Pattern BACK_REFERENCE = Pattern.compile("(?s)\\\\(.)|[\\\\$]");

  private Functions() {}

  // --- independent of the locale ---

  public static @Nullable String upper(@Nullable String text) {
    return text == null ? null : text.toUpperCase(Locale.ROOT);
  }

  public static @Nullable String lower(@Nullable String text) {
    return text == null ? null : text.toLowerCase(Locale.ROOT);
  }

  public static @Nullable Integer week(@Nullable LocalDate date) {
    return date == null ? null : date.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR);
  }

  /// From 1 for Sunday, as JDBC's DAYOFWEEK.
  public static @Nullable Integer dayOfWeek(@Nullable LocalDate date) {
    return date == null ? null : date.getDayOfWeek().getValue() % 7 + 1;
  }

  // --- padding, for which H2 uses only the first character of the fill ---

  public static @Nullable String lpad(Value text, Value length, Value... fill) {
    return pad(text, length, fill, true);
  }

  public static @Nullable String rpad(Value text, Value length, Value... fill) {
    return pad(text, length, fill, false);
  }

  private static @Nullable String pad(Value text, Value length, Value[] fill, boolean isLeft) {
    if (isNull(text, length) || isNull(fill)) {
      return null;
    }
    String given = text.getString();
    String unit = fill.length == 0 ? " " : fill[0].getString();
    int missing = Math.max(length.getInt(), 0) - given.length();
    if (missing <= 0 || unit.isEmpty()) {
      return given.substring(0, given.length() + Math.min(missing, 0));
    }
    String padding = unit.repeat(Math.ceilDiv(missing, unit.length())).substring(0, missing);
    return isLeft ? padding + given : given + padding;
  }

  // --- regular expressions ---

  public static @Nullable Boolean regexpLike(Value text, Value pattern, Value... flags) {
    return (isNull(text, pattern) || isNull(flags))
        ? null
        : matcher(text, pattern, flags.length > 0 ? flags[0].getString() : "").find();
  }

  public static @Nullable String regexpReplace(
      Value text, Value pattern, Value replacement, Value... options) {
    if (isNull(text, pattern, replacement) || isNull(options)) {
      return null;
    }
    if (options.length > 1) {
      throw DbException.get(ErrorCode.INVALID_PARAMETER_COUNT_2, "REGEXP_REPLACE", "3..4");
    }
    String flags = options.length > 0 ? options[0].getString() : "";
    Matcher matcher = matcher(text, pattern, flags.replace("g", ""));
    String inJava =
        BACK_REFERENCE
            .matcher(replacement.getString())
            .replaceAll(found -> Matcher.quoteReplacement(inJava(found.group(), matcher)));
    return flags.contains("g") ? matcher.replaceAll(inJava) : matcher.replaceFirst(inJava);
  }

  /// PostgreSQL's `\1` and `\&`, and what Java would take for a reference, in Java's syntax.
  private static String inJava(String special, Matcher matcher) {
    char last = special.charAt(special.length() - 1);
    if (last >= '1' && last <= '9') {
      return last - '0' <= matcher.groupCount() ? "$" + last : "";
    }
    return last == '&' ? "$0" : Matcher.quoteReplacement(last == '\\' ? "\\" : special);
  }

  /// @param options the position, the occurrence, the flags and the group
  public static @Nullable String regexpSubstr(Value text, Value pattern, Value... options) {
    boolean hasFlags = options.length > 2 && !isNull(options[2]);
    for (int i = 0; i < options.length; i++) {
      if (i != 2 && isNull(options[i])) {
        return null;
      }
    }
    if (isNull(text, pattern)) {
      return null;
    }
    Matcher matcher = matcher(text, pattern, hasFlags ? options[2].getString() : "");
    int start = options.length > 0 ? options[0].getInt() - 1 : 0;
    int group = options.length > 3 ? options[3].getInt() : 0;
    boolean isFound = start >= 0 && start <= matcher.regionEnd() && matcher.find(start);
    for (int left = options.length > 1 ? options[1].getInt() : 1; left > 1 && isFound; left--) {
      isFound = matcher.find();
    }
    return isFound && group >= 0 && group <= matcher.groupCount() ? matcher.group(group) : null;
  }

  private static Matcher matcher(Value text, Value pattern, String letters) {
    int flags = Pattern.UNICODE_CASE;
    for (int i = 0; i < letters.length(); i++) {
      flags =
          switch (letters.charAt(i)) {
            case 'i' -> flags | Pattern.CASE_INSENSITIVE;
            case 'c' -> flags & ~Pattern.CASE_INSENSITIVE;
            case 'n' -> flags | Pattern.DOTALL;
            case 'm' -> flags | Pattern.MULTILINE;
            default -> throw DbException.getInvalidValueException("flags", letters);
          };
    }
    try {
      return Pattern.compile(pattern.getString(), flags)
          .matcher(new Interruptible(text.getString()));
    } catch (PatternSyntaxException invalid) {
      throw DbException.fromUser(
          "2201B", "invalid regular expression: " + invalid.getDescription());
    }
  }

  /// A text that ends a match when its thread is interrupted: backtracking may take for ever.
  private record Interruptible(String text) implements CharSequence {
    @Override
    public char charAt(int index) {
      if (Thread.currentThread().isInterrupted()) {
        throw DbException.get(ErrorCode.STATEMENT_WAS_CANCELED);
      }
      return text.charAt(index);
    }

    @Override
    public int length() {
      return text.length();
    }

    @Override
    public CharSequence subSequence(int start, int end) {
      return text.subSequence(start, end);
    }

    @Override
    public String toString() {
      return text;
    }
  }

  // --- bytes and JSON ---

  public static byte @Nullable [] bytea(Value value) {
    try {
      return DataType.isCharacterStringType(value.getValueType())
          ? Literals.bytea(value.getString())
          : value.getBytes();
    } catch (SQLException invalid) {
      throw DbException.fromUser(invalid.getSQLState(), invalid.getMessage());
    }
  }

  /// The operator `->`, as JSON text.
  public static byte @Nullable [] jsonGet(Value json, Value key) {
    return member(json, key)
        .map(one -> one.toString().getBytes(StandardCharsets.UTF_8))
        .orElse(null);
  }

  /// The operator `->>`.
  public static @Nullable String jsonText(Value json, Value key) {
    return member(json, key)
        .filter(one -> !(one instanceof JSONNull))
        .map(one -> one instanceof JSONString string ? string.getString() : one.toString())
        .orElse(null);
  }

  private static Optional<JSONValue> member(Value json, Value key) {
    if (isNull(json, key)) {
      return Optional.empty();
    }
    JSONValue whole =
        (json instanceof ValueJson parsed ? parsed : ValueJson.fromJson(json.getString()))
            .getDecomposition();
    if (DataType.isNumericType(key.getValueType())) {
      int index = key.getInt();
      return whole instanceof JSONArray array
          ? Optional.ofNullable(array.getElement(index < 0 ? array.length() + index : index))
          : Optional.empty();
    }
    return whole instanceof JSONObject object
        ? Arrays.stream(object.getMembers())
            .filter(member -> member.getKey().equals(key.getString()))
            .map(member -> member.getValue())
            .reduce((earlier, later) -> later)
        : Optional.empty();
  }

  // --- time zones ---

  /// The instant at which clocks in a zone show a time; the later one if they show it twice.
  public static @Nullable OffsetDateTime inZone(
      @Nullable LocalDateTime time, @Nullable String zone) {
    return time == null || zone == null
        ? null
        : time.atZone(zone(zone))
            .withLaterOffsetAtOverlap()
            .toOffsetDateTime()
            .withOffsetSameInstant(ZoneOffset.UTC);
  }

  /// The time that clocks in a zone show at an instant.
  public static @Nullable LocalDateTime localTime(
      @Nullable OffsetDateTime instant, @Nullable String zone) {
    return instant == null || zone == null
        ? null
        : instant.atZoneSameInstant(zone(zone)).toLocalDateTime();
  }

  /// Offsets are refused: PostgreSQL reads their sign the other way round than ISO 8601 and H2.
  private static ZoneId zone(String name) {
    try {
      if (name.contains("/") || !name.matches(".*[+-].*")) {
        return ZoneId.of(name.equalsIgnoreCase("UTC") ? "UTC" : name);
      }
    } catch (DateTimeException unknown) {
      // reported below
    }
    throw DbException.fromUser(
        "22023", "unknown time zone '" + name + "': use a name such as 'UTC' or 'Europe/Paris'");
  }

  private static boolean isNull(Value... values) {
    return Arrays.asList(values).contains(ValueNull.INSTANCE);
  }
}
