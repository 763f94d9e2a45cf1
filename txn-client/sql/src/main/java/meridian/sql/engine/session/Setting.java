package meridian.sql.engine.session;

import static meridian.sql.engine.session.SettingValues.bool;
import static meridian.sql.engine.session.SettingValues.oneOf;
import static meridian.sql.engine.session.SettingValues.supported;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.sql.engine.functions.ResourceFiles;
import meridian.sql.engine.types.Ascii;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;

/// The run-time parameters that the engine knows, with their defaults.
enum Setting {
  APPLICATION_NAME("application_name", "", SettingValues::applicationName),
  BYTEA_OUTPUT("bytea_output", "hex", oneOf("hex", "escape")),
  CHECK_FUNCTION_BODIES("check_function_bodies", "on", SettingValues::bool),
  CLIENT_ENCODING("client_encoding", "UTF8", SettingValues::encoding),
  CLIENT_MIN_MESSAGES("client_min_messages", "notice", SettingValues::messageLevel),
  DATE_STYLE("DateStyle", "ISO, MDY", SettingValues::dateStyle),
  DEFAULT_TABLESPACE("default_tablespace", "", text -> text),
  DEFAULT_TRANSACTION_DEFERRABLE("default_transaction_deferrable", "off", SettingValues::bool),
  DEFAULT_TRANSACTION_ISOLATION(
      "default_transaction_isolation", "read committed", SettingValues::level),
  DEFAULT_TRANSACTION_READ_ONLY("default_transaction_read_only", "off", SettingValues::bool),
  EXTRA_FLOAT_DIGITS("extra_float_digits", "1", SettingValues::floatDigits),
  HOME("meridian.home", "", text -> text),
  IDLE_IN_TRANSACTION_TIMEOUT("idle_in_transaction_session_timeout", "0", SettingValues::timeout),
  IDLE_SESSION_TIMEOUT("idle_session_timeout", "0", SettingValues::timeout),
  INTERVAL_STYLE(
      "IntervalStyle",
      "postgres",
      oneOf("postgres", "postgres_verbose", "sql_standard", "iso_8601")),
  LOCK_TIMEOUT("lock_timeout", "0", SettingValues::timeout),
  READ_COMMITTED("meridian.read_committed", "off", SettingValues::bool),
  READS("meridian.reads", "strict", text -> ReadLevel.parse(text).text()),
  REPLAY("meridian.replay", "on", SettingValues::bool),
  ROLE("role", "none", text -> text),
  SEARCH_PATH("search_path", "\"$user\", public", SettingValues::searchPath),
  SESSION_AUTHORIZATION("session_authorization", "", text -> text),
  STATEMENT_TIMEOUT("statement_timeout", "0", SettingValues::timeout),
  TIME_ZONE("TimeZone", "UTC", SettingValues::zone),
  TRANSACTION_DEFERRABLE("transaction_deferrable", "off", SettingValues::bool),
  TRANSACTION_ISOLATION("transaction_isolation", "read committed", SettingValues::level),
  TRANSACTION_READ_ONLY("transaction_read_only", "off", SettingValues::bool),

  // These have no effect, but drivers and dumps set them.
  DEFAULT_TABLE_ACCESS_METHOD(
      "default_table_access_method", "heap", text -> supported(text, "heap")),
  DEFAULT_WITH_OIDS("default_with_oids", "off", text -> supported(bool(text), "off")),
  ENABLE_BITMAPSCAN("enable_bitmapscan", "on", SettingValues::bool),
  ENABLE_HASHJOIN("enable_hashjoin", "on", SettingValues::bool),
  ENABLE_INDEXSCAN("enable_indexscan", "on", SettingValues::bool),
  ENABLE_MERGEJOIN("enable_mergejoin", "on", SettingValues::bool),
  ENABLE_NESTLOOP("enable_nestloop", "on", SettingValues::bool),
  ENABLE_SEQSCAN("enable_seqscan", "on", SettingValues::bool),
  ESCAPE_STRING_WARNING("escape_string_warning", "on", SettingValues::bool),
  JIT("jit", "off", SettingValues::bool),
  LC_MESSAGES("lc_messages", "C", text -> text),
  MAINTENANCE_WORK_MEM("maintenance_work_mem", "64MB", SettingValues::memory),
  PLAN_CACHE_MODE(
      "plan_cache_mode", "auto", oneOf("auto", "force_generic_plan", "force_custom_plan")),
  REPLICATION_ROLE("session_replication_role", "origin", SettingValues::replicationRole),
  ROW_SECURITY("row_security", "on", SettingValues::bool),
  STANDARD_STRINGS("standard_conforming_strings", "on", SettingValues::bool),
  SYNCHRONIZE_SEQSCANS("synchronize_seqscans", "on", SettingValues::bool),
  SYNCHRONOUS_COMMIT("synchronous_commit", "on", SettingValues::synchronousCommit),
  TRANSACTION_TIMEOUT("transaction_timeout", "0", text -> supported(text, "0")),
  WORK_MEM("work_mem", "4MB", SettingValues::memory),
  XML_OPTION("xmloption", "content", oneOf("content", "document")),

  IN_HOT_STANDBY("in_hot_standby", "off", SettingValues::fixed),
  INTEGER_DATETIMES("integer_datetimes", "on", SettingValues::fixed),
  IS_SUPERUSER("is_superuser", "off", SettingValues::fixed),
  LC_COLLATE("lc_collate", "C", SettingValues::fixed),
  LC_CTYPE("lc_ctype", "C.UTF-8", SettingValues::fixed),
  LC_MONETARY("lc_monetary", "C", text -> supported(text, "C")),
  LC_NUMERIC("lc_numeric", "C", text -> supported(text, "C")),
  LC_TIME("lc_time", "C", text -> supported(text, "C")),
  MAX_CONNECTIONS("max_connections", "100", SettingValues::fixed),
  MAX_IDENTIFIER_LENGTH("max_identifier_length", "63", SettingValues::fixed),
  MAX_INDEX_KEYS("max_index_keys", "32", SettingValues::fixed),
  MAX_PREPARED_TRANSACTIONS("max_prepared_transactions", "0", SettingValues::fixed),
  SERVER_ENCODING("server_encoding", "UTF8", SettingValues::fixed),
  SERVER_VERSION("server_version", "15.0", SettingValues::fixed),
  SERVER_VERSION_NUM("server_version_num", "150000", SettingValues::fixed);

  /// The settings whose changes the protocol reports to the client.
  static final List<Setting> REPORTED =
      List.of(
          APPLICATION_NAME,
          CLIENT_ENCODING,
          DATE_STYLE,
          DEFAULT_TRANSACTION_READ_ONLY,
          IN_HOT_STANDBY,
          INTEGER_DATETIMES,
          INTERVAL_STYLE,
          IS_SUPERUSER,
          SERVER_ENCODING,
          SERVER_VERSION,
          SESSION_AUTHORIZATION,
          STANDARD_STRINGS,
          TIME_ZONE);

  /// Each transaction takes these from the settings whose names begin with `default_`.
  static final List<Setting> MODES =
      List.of(TRANSACTION_ISOLATION, TRANSACTION_READ_ONLY, TRANSACTION_DEFERRABLE);

  private static final Map<String, Setting> BY_KEY =
      Stream.of(values()).collect(Collectors.toMap(Setting::key, one -> one));

  /// The name as SHOW writes it.
  final String label;

  final String initial;
  private final String key;

  @SuppressWarnings("ImmutableEnumChecker")
  private final UnaryOperator<String> normalizer;

  Setting(String label, String initial, UnaryOperator<String> normalizer) {
    this.label = label;
    this.key = Ascii.toLowerCase(label);
    this.initial = initial;
    this.normalizer = normalizer;
  }

  static Optional<Setting> of(String key) {
    return Optional.ofNullable(BY_KEY.get(key));
  }

  String key() {
    return key;
  }

  /// Checks a value, and returns it as SHOW writes it.
  String normalized(String value) {
    try {
      return normalizer.apply(value);
    } catch (SqlError invalid) {
      throw new SqlError(
          invalid.state(),
          "invalid value for parameter \"%s\": %s".formatted(label, invalid.getMessage()));
    }
  }

  /// Returns the error for a name that is neither a setting nor a custom parameter with a value.
  static SqlError unknown(String name) {
    String key = Ascii.toLowerCase(name);
    Set<String> ofPostgres =
        Token.words(
            String.join(" ", ResourceFiles.entries(Setting.class, "postgresql-settings.txt")));
    return ofPostgres.contains(key)
        ? SqlError.unsupported("the parameter " + name, "see docs/sql/settings.md")
        : SqlState.UNDEFINED_OBJECT.error(
            "unrecognized configuration parameter \"%s\"%s",
            name, FormerStatements.remedyForSetting(key).map(": "::concat).orElse(""));
  }
}
