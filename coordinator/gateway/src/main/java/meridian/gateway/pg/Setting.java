package meridian.gateway.pg;

import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import meridian.sql.copy.ClientEncoding;

/// The run-time parameters, with their defaults and their valid values.
enum Setting {
  APPLICATION_NAME("", text -> text),
  BYTEA_OUTPUT("hex", oneOf("hex")),
  CLIENT_ENCODING("UTF8", Setting::encoding),
  CLIENT_MIN_MESSAGES(
      "notice", oneOf("debug", "log", "notice", "warning", "error", "fatal", "panic")),
  DATESTYLE("ISO, MDY", Setting::dateStyle),
  DEFAULT_TABLESPACE("", text -> text),
  DEFAULT_TRANSACTION_DEFERRABLE("off", Setting::bool),
  DEFAULT_TRANSACTION_ISOLATION("read committed", Setting::isolation),
  DEFAULT_TRANSACTION_READ_ONLY("off", Setting::bool),
  EXTRA_FLOAT_DIGITS("1", Setting::floatDigits),
  IDLE_IN_TRANSACTION_SESSION_TIMEOUT("0", Durations::canonical),
  IDLE_SESSION_TIMEOUT("0", Durations::canonical),
  INTERVALSTYLE("postgres", oneOf("postgres", "iso_8601")),
  LOCK_TIMEOUT("0", Durations::canonical),
  MERIDIAN_COPY("atomic", oneOf("atomic", "pieces")),
  MERIDIAN_HOME("", text -> text),
  MERIDIAN_LARGE_CHANGES("atomic", oneOf("atomic", "pieces")),
  MERIDIAN_READ_COMMITTED("off", Setting::bool),
  MERIDIAN_READS("strict", Setting::reads),
  MERIDIAN_REPLAY("on", Setting::bool),
  SEARCH_PATH("\"$user\", public", Setting::searchPath),
  ROLE("none", text -> text),
  SESSION_AUTHORIZATION("", text -> text),
  SESSION_REPLICATION_ROLE("origin", oneOf("origin", "local")),
  STANDARD_CONFORMING_STRINGS("on", Setting::bool),
  STATEMENT_TIMEOUT("1min", Durations::canonical),
  TIMEZONE("UTC", TimeZones::canonical),
  TRANSACTION_DEFERRABLE("off", Setting::bool),
  TRANSACTION_ISOLATION("read committed", Setting::isolation),
  TRANSACTION_READ_ONLY("off", Setting::bool),

  // The following settings have no effect, but drivers and dumps set them.
  CHECK_FUNCTION_BODIES("on", Setting::bool),
  DEFAULT_TABLE_ACCESS_METHOD("heap", oneOf("heap")),
  DEFAULT_WITH_OIDS("off", text -> oneOf("off").apply(bool(text))),
  ENABLE_BITMAPSCAN("on", Setting::bool),
  ENABLE_HASHJOIN("on", Setting::bool),
  ENABLE_INDEXSCAN("on", Setting::bool),
  ENABLE_MERGEJOIN("on", Setting::bool),
  ENABLE_NESTLOOP("on", Setting::bool),
  ENABLE_SEQSCAN("on", Setting::bool),
  ESCAPE_STRING_WARNING("on", Setting::bool),
  JIT("off", Setting::bool),
  LC_MESSAGES("C", text -> text),
  MAINTENANCE_WORK_MEM("64MB", Setting::memory),
  PLAN_CACHE_MODE("auto", oneOf("auto", "force_generic_plan", "force_custom_plan")),

  ROW_SECURITY("on", Setting::bool),
  SYNCHRONIZE_SEQSCANS("on", Setting::bool),
  SYNCHRONOUS_COMMIT("on", oneOf("on", "off", "local", "remote_write", "remote_apply")),
  TRANSACTION_TIMEOUT("0", oneOf("0")),
  WORK_MEM("4MB", Setting::memory),
  XMLOPTION("content", oneOf("content", "document")),

  // The following settings are read-only.
  IN_HOT_STANDBY("off"),
  INTEGER_DATETIMES("on"),
  IS_SUPERUSER("off"),
  LC_COLLATE("C"),
  LC_CTYPE("C"),
  LC_MONETARY("C"),
  LC_NUMERIC("C"),
  LC_TIME("C"),
  MAX_CONNECTIONS(""),
  MAX_IDENTIFIER_LENGTH("63"),
  MAX_INDEX_KEYS("32"),
  MAX_PREPARED_TRANSACTIONS("0"),
  SERVER_ENCODING("UTF8"),
  SERVER_VERSION("15.0"),
  SERVER_VERSION_NUM("150000");

  /// The settings whose changes are reported to the client.
  static final List<Setting> REPORTED =
      List.of(
          APPLICATION_NAME,
          CLIENT_ENCODING,
          DATESTYLE,
          DEFAULT_TRANSACTION_READ_ONLY,
          IN_HOT_STANDBY,
          INTEGER_DATETIMES,
          INTERVALSTYLE,
          IS_SUPERUSER,
          SERVER_ENCODING,
          SERVER_VERSION,
          SESSION_AUTHORIZATION,
          STANDARD_CONFORMING_STRINGS,
          TIMEZONE);

  /// The transaction modes. Each transaction initializes them from the corresponding `default_`
  /// settings.
  static final List<Setting> MODES =
      List.of(TRANSACTION_ISOLATION, TRANSACTION_READ_ONLY, TRANSACTION_DEFERRABLE);

  private final String label;
  private final String initial;

  /// Returns the canonical form of a value, or throws [IllegalArgumentException] with a remedy.
  @SuppressWarnings("ImmutableEnumChecker") // the functions have no state
  private final Optional<Function<String, String>> parser;

  Setting(String constant) {
    this(constant, Optional.empty());
  }

  Setting(String initial, Function<String, String> parser) {
    this(initial, Optional.of(parser));
  }

  Setting(String initial, Optional<Function<String, String>> parser) {
    this.initial = initial;
    this.parser = parser;
    this.label =
        Stream.of("DateStyle", "IntervalStyle", "TimeZone")
            .filter(name()::equalsIgnoreCase)
            .findFirst()
            .orElse(name().toLowerCase(Locale.ROOT).replace("meridian_", "meridian."));
  }

  static Optional<Setting> named(String name) {
    return Stream.of(values()).filter(setting -> setting.label.equalsIgnoreCase(name)).findFirst();
  }

  String label() {
    return label;
  }

  String initial() {
    return initial;
  }

  String canonical(String value) throws SQLException {
    try {
      return parser
          .orElseThrow(
              () -> new SQLException("parameter \"" + label + "\" cannot be changed", "55P02"))
          .apply(value);
    } catch (IllegalArgumentException invalid) {
      throw new SQLException(
          "invalid value for parameter \"%s\": \"%s\": %s"
              .formatted(label, value, invalid.getMessage()),
          "22023");
    }
  }

  private static Function<String, String> oneOf(String... choices) {
    return text ->
        Stream.of(choices)
            .filter(text::equalsIgnoreCase)
            .findFirst()
            .orElseThrow(
                () -> new IllegalArgumentException("use '" + String.join("' or '", choices) + "'"));
  }

  private static String bool(String text) {
    require(text, "on|true|t|yes|1|off|false|f|no|0", "use on or off");
    return text.matches("(?i)on|true|t|yes|1") ? "on" : "off";
  }

  private static String isolation(String text) {
    return oneOf("serializable", "repeatable read", "read committed", "read uncommitted")
        .apply(text);
  }

  private static String encoding(String text) {
    return ClientEncoding.named(text)
        .orElseThrow(() -> new IllegalArgumentException(ClientEncoding.CHOICES))
        .name();
  }

  /// Validates `DateStyle`. Its field order has no effect, because dates must be in ISO form.
  private static String dateStyle(String text) {
    require(text, "iso( *, *(mdy|dmy|ymd))?|(mdy|dmy|ymd)( *, *iso)?", "use ISO");
    return "ISO, "
        + Stream.of("DMY", "YMD")
            .filter(text.toUpperCase(Locale.ROOT)::contains)
            .findFirst()
            .orElse("MDY");
  }

  private static String memory(String text) {
    require(text, "\\d{1,10} *([kMGT]?B)?", "use a size, such as '64MB'");
    return text;
  }

  private static String floatDigits(String text) {
    require(text, "[0-3]|-[1-9]|-1[0-5]", "use a number from -15 to 3");
    return text;
  }

  private static String searchPath(String text) {
    require(
        text,
        "\\s*+(N\\s*+(,\\s*+N\\s*+)*+)?".replace("N", "(?:(?:\"[^\"]*+\")++|[^\\s\",]*+)"),
        "use a list of schemas");
    return text;
  }

  /// Checks only the characters of a read level. The SQL engine validates the level itself.
  private static String reads(String text) {
    require(text, "[\\w -]+", "use a read level, such as 'stale 5s'");
    return text.toLowerCase(Locale.ROOT);
  }

  private static void require(String text, String pattern, String remedy) {
    if (!text.matches("(?i)" + pattern)) {
      throw new IllegalArgumentException(remedy);
    }
  }
}
