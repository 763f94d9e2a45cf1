package meridian.gateway.pg;

import java.sql.SQLException;
import java.time.Duration;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.gateway.pg.command.Assignment;
import meridian.gateway.pg.dialect.SqlStates;
import meridian.gateway.pg.wire.TextStyle;
import meridian.sql.bind.SessionFacts;
import meridian.sql.copy.ClientEncoding;

/// The run-time parameters of a session. Changes are transactional.
final class SessionSettings {
  private static final int CHARS_MAX = 64 << 10;
  private static final int COUNT_MAX = 250;
  private static final int DURATIONS_MAX = 16;
  private static final Pattern OPTION =
      Pattern.compile("\\G\\s*+(?:-c\\s*+|--)([\\w.-]++)=((?:[^\\s\\\\]|\\\\.)*+)");
  private static final Pattern SCHEMA = Pattern.compile("\"((?:[^\"]|\"\")*+)\"|[^\\s\",]++");
  private static final Pattern CUSTOM = Pattern.compile("(?i)(?!meridian\\.)\\w+\\.[\\w.]+");

  /// An immutable snapshot of the settings.
  ///
  /// @param lasting the values that remain after a commit
  /// @param current the values in effect, including those from `SET LOCAL`
  record State(Map<String, String> lasting, Map<String, String> current) {}

  private final String user;
  private final String database;
  private final int processId;
  private final Map<String, String> defaults = new HashMap<>();

  /// The values of timeouts by their text, since every message needs them.
  private final Map<String, Duration> durations = new HashMap<>();

  private State committed;
  private State state;

  SessionSettings(Map<String, String> startup, int processId, PgServer.Options server)
      throws SQLException {
    this.user = startup.getOrDefault("user", "");
    this.database = startup.getOrDefault("database", user);
    this.processId = processId;
    for (Setting setting : Setting.values()) {
      defaults.put(setting.label(), setting.initial());
    }
    defaults.put(Setting.SESSION_AUTHORIZATION.label(), user);
    defaults.put(Setting.MAX_CONNECTIONS.label(), String.valueOf(server.connections()));
    defaults.put(Setting.MERIDIAN_READ_COMMITTED.label(), server.isReadCommitted() ? "on" : "off");
    Map<String, String> given = options(startup.getOrDefault("options", ""));
    given.putAll(startup);
    given.keySet().removeAll(Set.of("user", "database", "options"));
    for (var entry : given.entrySet()) {
      defaults.put(label(entry.getKey()), canonical(entry.getKey(), entry.getValue()));
    }
    committed = forNextTransaction(defaults);
    state = committed;
  }

  private static Map<String, String> options(String text) throws SQLException {
    var options = new LinkedHashMap<String, String>();
    int end = 0;
    for (Matcher option = OPTION.matcher(text); option.find(); end = option.end()) {
      options.put(option.group(1).replace('-', '_'), option.group(2).replaceAll("\\\\(.)", "$1"));
    }
    if (!text.substring(end).isBlank()) {
      throw new SQLException(
          "invalid startup option \"" + text.substring(end).strip() + "\": use -c name=value",
          "42601");
    }
    return options;
  }

  /// Returns the canonical spelling of a setting's name. Names with a dot are application-defined.
  static String label(String name) throws SQLException {
    return CUSTOM.matcher(name).matches()
        ? name.toLowerCase(Locale.ROOT)
        : Setting.named(name).orElseThrow(() -> unknown(name)).label();
  }

  private String canonical(String name, String value) throws SQLException {
    Optional<Setting> known = Setting.named(name);
    if (known.isEmpty()) {
      return value;
    }
    boolean namesUser =
        known.get() == Setting.SESSION_AUTHORIZATION
            || (known.get() == Setting.ROLE && !value.equals("none"));
    if (namesUser && !value.equals(user)) {
      throw SqlStates.unsupported("changing the user of a session", "connect as that user");
    }
    return known.get().canonical(value);
  }

  private static SQLException unknown(String name) {
    String remedy =
        name.equalsIgnoreCase("meridian.conventions")
            ? ": since release 0.6.0 a gateway always has PostgreSQL's conventions, so remove this setting"
            : "";
    return new SQLException(
        "unrecognized configuration parameter \"" + name + '"' + remedy, "42704");
  }

  String user() {
    return user;
  }

  String database() {
    return database;
  }

  int processId() {
    return processId;
  }

  Map<String, String> settings() {
    return state.current();
  }

  SessionFacts facts() {
    return new SessionFacts(user, database, processId, settings());
  }

  String show(String name) throws SQLException {
    return Optional.ofNullable(settings().get(label(name))).orElseThrow(() -> unknown(name));
  }

  String get(Setting setting) {
    return settings().getOrDefault(setting.label(), setting.initial());
  }

  /// The schemas of `search_path`, without the system's.
  List<String> searchPath() {
    return SCHEMA
        .matcher(get(Setting.SEARCH_PATH))
        .results()
        .map(name -> name.group(1) == null ? name.group() : name.group(1).replace("\"\"", "\""))
        .filter(name -> !name.matches("(?i)pg_catalog|pg_temp|"))
        .map(name -> name.equals("$user") ? user : name)
        .toList();
  }

  boolean isOn(Setting setting) {
    return get(setting).equals("on");
  }

  TextStyle textStyle(ZoneId zone) {
    return new TextStyle(
        zone,
        get(Setting.INTERVALSTYLE).equals("iso_8601"),
        Integer.parseInt(get(Setting.EXTRA_FLOAT_DIGITS)),
        encoding());
  }

  ClientEncoding encoding() {
    return ClientEncoding.valueOf(get(Setting.CLIENT_ENCODING));
  }

  Duration duration(Setting setting) {
    if (durations.size() > DURATIONS_MAX) {
      durations.clear();
    }
    return durations.computeIfAbsent(get(setting), Durations::parse);
  }

  void set(Assignment assignment) throws SQLException {
    String name = label(assignment.name());
    String value = canonical(name, assignment.value().orElse(defaults.getOrDefault(name, "")));
    state =
        new State(
            assignment.isLocal() ? state.lasting() : with(state.lasting(), name, value),
            with(state.current(), name, value));
  }

  private static Map<String, String> with(Map<String, String> values, String name, String value)
      throws SQLException {
    var changed = new HashMap<>(values);
    changed.put(name, value);
    int chars =
        changed.entrySet().stream()
            .mapToInt(one -> one.getKey().length() + one.getValue().length())
            .sum();
    if (changed.size() > COUNT_MAX || chars > CHARS_MAX) {
      throw new SQLException(
          "a session may have %d settings with %d characters in all: use RESET ALL"
              .formatted(COUNT_MAX, CHARS_MAX),
          "54000");
    }
    return Map.copyOf(changed);
  }

  void resetAll() {
    var current = new HashMap<>(defaults);
    Setting.MODES.forEach(mode -> current.put(mode.label(), get(mode)));
    state = new State(Map.copyOf(defaults), Map.copyOf(current));
  }

  State state() {
    return state;
  }

  void restore(State earlier) {
    state = earlier;
  }

  void commit() {
    if (!state.equals(committed)) {
      committed = forNextTransaction(state.lasting());
    }
    state = committed;
  }

  void rollback() {
    state = committed;
  }

  private static State forNextTransaction(Map<String, String> lasting) {
    var values = new HashMap<>(lasting);
    Setting.MODES.forEach(mode -> values.put(mode.label(), values.get("default_" + mode.label())));
    Map<String, String> fixed = Map.copyOf(values);
    return new State(fixed, fixed);
  }
}
