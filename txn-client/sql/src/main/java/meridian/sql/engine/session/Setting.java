package meridian.sql.engine.session;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.sql.engine.time.Zones;
import meridian.sql.engine.types.Ascii;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;

/// The run-time parameters that the engine knows, with their defaults.
enum Setting {
  APPLICATION_NAME("application_name", "", text -> text),
  BYTEA_OUTPUT("bytea_output", "hex", oneOf("hex", "escape")),
  CHECK_FUNCTION_BODIES("check_function_bodies", "on", Setting::bool),
  CLIENT_ENCODING("client_encoding", "UTF8", Setting::encoding),
  CLIENT_MIN_MESSAGES(
      "client_min_messages",
      "notice",
      oneOf("debug5", "debug4", "debug3", "debug2", "debug1", "log", "notice", "warning", "error")),
  DATE_STYLE("DateStyle", "ISO, MDY", Setting::dateStyle),
  DEFAULT_TABLE_ACCESS_METHOD(
      "default_table_access_method", "heap", text -> supported(text, "heap")),
  DEFAULT_TABLESPACE("default_tablespace", "", text -> text),
  DEFAULT_TRANSACTION_ISOLATION("default_transaction_isolation", "read committed", Setting::level),
  DEFAULT_TRANSACTION_READ_ONLY("default_transaction_read_only", "off", Setting::bool),
  EXTRA_FLOAT_DIGITS("extra_float_digits", "1", text -> supported(text, "1", "2", "3")),
  HOME("meridian.home", "", text -> text),
  IDLE_TIMEOUT("idle_in_transaction_session_timeout", "0", text -> supported(text, "0")),
  INTERVAL_STYLE(
      "IntervalStyle",
      "postgres",
      oneOf("postgres", "postgres_verbose", "sql_standard", "iso_8601")),
  LOCK_TIMEOUT("lock_timeout", "0", Setting::timeout),
  READ_COMMITTED("meridian.read_committed", "off", Setting::bool),
  READS("meridian.reads", "strict", text -> ReadLevel.parse(text).text()),
  ROW_SECURITY("row_security", "on", Setting::bool),
  SEARCH_PATH("search_path", "\"$user\", public", Setting::searchPath),
  STANDARD_STRINGS("standard_conforming_strings", "on", text -> supported(bool(text), "on")),
  STATEMENT_TIMEOUT("statement_timeout", "0", Setting::timeout),
  SYNCHRONIZE_SEQSCANS("synchronize_seqscans", "on", Setting::bool),
  TIME_ZONE("TimeZone", "UTC", Setting::zone),
  TRANSACTION_ISOLATION("transaction_isolation", "read committed", Setting::level),
  TRANSACTION_READ_ONLY("transaction_read_only", "off", Setting::bool),
  XML_OPTION("xmloption", "content", oneOf("content", "document")),

  INTEGER_DATETIMES("integer_datetimes", "on", Setting::fixed),
  LC_COLLATE("lc_collate", "C", Setting::fixed),
  LC_CTYPE("lc_ctype", "C.UTF-8", Setting::fixed),
  MAX_IDENTIFIER_LENGTH("max_identifier_length", "63", Setting::fixed),
  MAX_INDEX_KEYS("max_index_keys", "32", Setting::fixed),
  SERVER_ENCODING("server_encoding", "UTF8", Setting::fixed),
  SERVER_VERSION("server_version", "15.0", Setting::fixed),
  SERVER_VERSION_NUM("server_version_num", "150000", Setting::fixed);

  private static final Pattern TIME =
      Pattern.compile("\\s*(\\d{1,10}(?:\\.\\d+)?)\\s*(ms|s|min|h|d|)\\s*");
  private static final List<Map.Entry<String, Long>> UNITS =
      List.of(
          Map.entry("d", 86_400_000L),
          Map.entry("h", 3_600_000L),
          Map.entry("min", 60_000L),
          Map.entry("s", 1_000L),
          Map.entry("ms", 1L));
  private static final Map<String, Setting> BY_KEY =
      Stream.of(values()).collect(Collectors.toMap(Setting::key, one -> one));

  /// The name as SHOW writes it.
  final String label;

  final String initial;

  /// Checks a value, and returns it as SHOW writes it.
  @SuppressWarnings("ImmutableEnumChecker")
  final UnaryOperator<String> normalizer;

  Setting(String label, String initial, UnaryOperator<String> normalizer) {
    this.label = label;
    this.initial = initial;
    this.normalizer = normalizer;
  }

  static Optional<Setting> of(String key) {
    return Optional.ofNullable(BY_KEY.get(key));
  }

  String key() {
    return Ascii.toLowerCase(label);
  }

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
    double millis = Math.rint(Double.parseDouble(parts.group(1)) * unit);
    if (millis > Integer.MAX_VALUE) {
      throw invalid(text, "at most 24 days");
    }
    return Duration.ofMillis((long) millis);
  }

  private static String timeout(String text) {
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

  private static String searchPath(String text) {
    String name = "\\s*(\"([^\"]|\"\")*+\"|[^\\s,\"]+)\\s*";
    if (!text.isBlank() && !text.matches(name + "(," + name + ")*+")) {
      throw invalid(text, "a list of schemas");
    }
    return text;
  }

  private static String zone(String text) {
    if (text.matches("[+-]?[\\d.]+")) {
      throw SqlError.unsupported("a number as the time zone", "name the zone");
    }
    String id = Zones.named(text).orElseThrow(() -> invalid(text, "a time zone")).getId();
    return id.equalsIgnoreCase(text) ? id : text.toUpperCase(Locale.ROOT);
  }

  /// A value without an order keeps the present one, which [Settings] has put before it.
  private static String dateStyle(String text) {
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

  private static String encoding(String text) {
    return supported(
        text.toUpperCase(Locale.ROOT).replace("-", "").replace("UNICODE", "UTF8"), "UTF8");
  }

  private static String level(String text) {
    return oneOf("serializable", "repeatable read", "read committed", "read uncommitted")
        .apply(text);
  }

  private static String bool(String text) {
    String word = Ascii.toLowerCase(text);
    if (word.matches("on|1|t(r(ue?)?)?|y(es?)?")) {
      return "on";
    }
    if (word.matches("off?|0|f(a(l(se?)?)?)?|no?")) {
      return "off";
    }
    throw invalid(text, "on or off");
  }

  private static UnaryOperator<String> oneOf(String... choices) {
    return text ->
        Stream.of(choices)
            .filter(text::equalsIgnoreCase)
            .findFirst()
            .orElseThrow(() -> invalid(text, "one of " + String.join(", ", choices)));
  }

  private static String supported(String text, String... choices) {
    if (!List.of(choices).contains(text)) {
      throw SqlError.unsupported("the value " + text + " for this setting", "use " + choices[0]);
    }
    return text;
  }

  private static String fixed(String text) {
    throw SqlState.CANT_CHANGE_RUNTIME_PARAM.error("this parameter cannot be changed to %s", text);
  }

  private static SqlError invalid(String text, String expected) {
    return SqlState.INVALID_PARAMETER_VALUE.error(
        "invalid value \"%s\" for the parameter: use %s", text, expected);
  }
}
