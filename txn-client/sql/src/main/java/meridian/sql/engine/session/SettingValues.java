package meridian.sql.engine.session;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.sql.copy.ClientEncoding;
import meridian.sql.engine.time.Zones;
import meridian.sql.engine.types.Ascii;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.Identifiers;
import meridian.sql.syntax.SqlError;

/// Checks the values of each kind of [Setting], and returns them as SHOW writes them.
final class SettingValues {
  private static final Pattern TIME =
      Pattern.compile("\\s*(\\d{1,10}(?:\\.\\d+)?)\\s*(us|ms|s|min|h|d|)\\s*");
  private static final List<Map.Entry<String, Long>> UNITS =
      List.of(
          Map.entry("d", 86_400_000L),
          Map.entry("h", 3_600_000L),
          Map.entry("min", 60_000L),
          Map.entry("s", 1_000L),
          Map.entry("ms", 1L));

  private static final List<String> SIZE_UNITS = List.of("B", "kB", "MB", "GB", "TB");
  private static final Pattern SIZE =
      Pattern.compile("\\s*(\\d{1,15}(?:\\.\\d+)?)\\s*([kMGT]?B)?\\s*");

  private SettingValues() {}

  /// Reads a time, which is in milliseconds unless it has a unit.
  static Duration duration(String text) {
    Matcher parts = TIME.matcher(text);
    if (!parts.matches()) {
      throw invalid(text, "milliseconds, or a time such as '2s'");
    }
    long unit =
        UNITS.stream()
            .filter(one -> one.getKey().equals(parts.group(2)))
            .mapToLong(Map.Entry::getValue)
            .findFirst()
            .orElse(1);
    double count = Double.parseDouble(parts.group(1));
    double millis = Math.rint(parts.group(2).equals("us") ? count / 1_000 : count * unit);
    if (millis > Integer.MAX_VALUE) {
      throw invalid(text, "at most 24 days");
    }
    return Duration.ofMillis((long) millis);
  }

  static String timeout(String text) {
    long millis = duration(text).toMillis();
    return UNITS.stream()
        .filter(unit -> millis > 0 && millis % unit.getValue() == 0)
        .map(unit -> millis / unit.getValue() + unit.getKey())
        .findFirst()
        .orElse("0");
  }

  /// Returns the names in a value of `search_path`.
  static List<String> schemas(String text) {
    return text.isBlank()
        ? List.of()
        : Pattern.compile("\"((?:[^\"]|\"\")*+)\"|[^\\s,\"]+")
            .matcher(text)
            .results()
            .map(
                one ->
                    one.group(1) == null
                        ? Ascii.toLowerCase(one.group())
                        : one.group(1).replace("\"\"", "\""))
            .toList();
  }

  static String searchPath(String text) {
    String name = "\\s*(\"([^\"]|\"\")*+\"|[^\\s,\"]+)\\s*";
    if (!text.isBlank() && !text.matches(name + "(," + name + ")*+")) {
      throw invalid(text, "a list of schemas");
    }
    return text;
  }

  /// A number counts hours eastward, unlike the offset in the POSIX name that it becomes.
  static String zone(String text) {
    if (text.matches("[+-]?(\\d{1,3}(\\.\\d*)?|\\.\\d+)")) {
      return zone(Math.round(Double.parseDouble(text) * 3_600));
    }
    ZoneId zone = Zones.named(text).orElseThrow(() -> invalid(text, "a time zone"));
    return zone.getId().equalsIgnoreCase(text) ? zone.getId() : text.toUpperCase(Locale.ROOT);
  }

  static String zone(long secondsEast) {
    if (Math.abs(secondsEast) > ZoneOffset.MAX.getTotalSeconds()) {
      throw SqlError.unsupported("a time zone over 18 hours from UTC", "name the zone");
    }
    String offset =
        ZoneOffset.ofTotalSeconds((int) Math.abs(secondsEast))
            .getId()
            .replace("Z", "+00")
            .replaceFirst(":00$", "")
            .substring(1);
    return (secondsEast < 0 ? "<-%1$s>+%1$s" : "<+%1$s>-%1$s").formatted(offset);
  }

  /// A value without an order keeps the present one, which [Settings] has put before it.
  static String dateStyle(String text) {
    String order = "MDY";
    for (String word : text.toUpperCase(Locale.ROOT).strip().split("\\s*,\\s*", -1)) {
      order =
          switch (word) {
            case "ISO" -> order;
            case "MDY", "US", "NONEURO", "NONEUROPEAN", "DEFAULT" -> "MDY";
            case "DMY", "EURO", "EUROPEAN" -> "DMY";
            case "YMD" -> word;
            case "SQL", "POSTGRES", "GERMAN" ->
                throw SqlError.unsupported("the date style " + word, "use ISO");
            default -> throw invalid(text, "ISO, and MDY, DMY or YMD");
          };
    }
    return "ISO, " + order;
  }

  static String encoding(String text) {
    return ClientEncoding.named(text)
        .orElseThrow(
            () ->
                ClientEncoding.isMissing(text)
                    ? SqlError.unsupported("the encoding " + text, ClientEncoding.CHOICES)
                    : invalid(text, "UTF8, or a single-byte encoding such as LATIN1 or WIN1252"))
        .name();
  }

  static String floatDigits(String text) {
    if (!text.matches("[0-3]|-[1-9]|-1[0-5]")) {
      throw invalid(text, "a number from -15 to 3");
    }
    return text;
  }

  /// Reads a size, which is in kilobytes unless it has a unit.
  static String memory(String text) {
    Matcher parts = SIZE.matcher(text);
    long kilobytes = 0;
    if (parts.matches()) {
      int power = parts.group(2) == null ? 0 : SIZE_UNITS.indexOf(parts.group(2)) - 1;
      kilobytes = Math.round(Math.scalb(Double.parseDouble(parts.group(1)), 10 * power));
    }
    if (kilobytes < 64 || kilobytes > Integer.MAX_VALUE) {
      throw invalid(text, "a size from 64kB to 1TB, such as '64MB'");
    }
    int power = Long.numberOfTrailingZeros(kilobytes) / 10;
    return (kilobytes >> (10 * power)) + SIZE_UNITS.get(power + 1);
  }

  /// Like PostgreSQL, it replaces each byte that is not printable ASCII.
  static String applicationName(String text) {
    return new String(Identifiers.truncated(text).getBytes(UTF_8), ISO_8859_1)
        .replaceAll("[^ -~]", "?");
  }

  static String messageLevel(String text) {
    return oneOf("debug5 debug4 debug3 debug2 debug1 log info notice warning error".split(" "))
        .apply(text.equalsIgnoreCase("debug") ? "debug2" : text);
  }

  static String replicationRole(String text) {
    return supported(oneOf("origin", "local", "replica").apply(text), "origin", "local");
  }

  static String synchronousCommit(String text) {
    return Ascii.toLowerCase(text).matches("local|remote_write|remote_apply")
        ? Ascii.toLowerCase(text)
        : bool(text);
  }

  static String level(String text) {
    return oneOf("serializable", "repeatable read", "read committed", "read uncommitted")
        .apply(text);
  }

  static String bool(String text) {
    String word = Ascii.toLowerCase(text);
    if (word.matches("on|1|t(r(ue?)?)?|y(es?)?")) {
      return "on";
    }
    if (word.matches("off?|0|f(a(l(se?)?)?)?|no?")) {
      return "off";
    }
    throw invalid(text, "on or off");
  }

  static UnaryOperator<String> oneOf(String... choices) {
    return text ->
        Stream.of(choices)
            .filter(text::equalsIgnoreCase)
            .findFirst()
            .orElseThrow(() -> invalid(text, "one of " + String.join(", ", choices)));
  }

  static String supported(String text, String... choices) {
    if (!List.of(choices).contains(text)) {
      throw SqlError.unsupported("the value " + text, "use " + choices[0]);
    }
    return text;
  }

  @SuppressWarnings("DoNotCallSuggester")
  static String fixed(String text) {
    throw SqlState.CANT_CHANGE_RUNTIME_PARAM.error("it cannot be changed to \"%s\"", text);
  }

  private static SqlError invalid(String text, String expected) {
    return SqlState.INVALID_PARAMETER_VALUE.error("\"%s\": use %s", text, expected);
  }
}
