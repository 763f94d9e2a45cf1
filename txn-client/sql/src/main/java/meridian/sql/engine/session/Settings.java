package meridian.sql.engine.session;

import java.time.Duration;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.sql.copy.ClientEncoding;
import meridian.sql.engine.time.Zones;
import meridian.sql.engine.types.Ascii;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SettingClause;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// The values of a session's run-time parameters. A rollback undoes their changes.
final class Settings {
  /// The parameters that would change the results of PL/pgSQL, with the spellings of their
  /// defaults.
  private static final Map<String, String> PLPGSQL =
      Map.of(
          "plpgsql.check_asserts", "(?i)on|true|yes|1",
          "plpgsql.extra_errors", "(?i)none",
          "plpgsql.variable_conflict", "(?i)error");

  /// See [Session#assumeText]. No statement changes it.
  boolean assumesText;

  private static final int CUSTOM_NAMES_MAX = 250;
  private static final int CHARS_MAX = 64 << 10;
  private static final Pattern CUSTOM = Pattern.compile("(?U)(?!meridian\\.)[\\w$]+\\.[\\w$.]+");
  private static final Pattern OPTION =
      Pattern.compile("\\G\\s*+(?:-c\\s*+|--)([\\w.-]++)=((?:[^\\s\\\\]|\\\\.)*+)");

  private final Consumer<String> requireTablespace;

  /// The values that RESET returns to, where they are not the initial ones.
  private Map<String, String> defaults = Map.of();

  /// A map is never changed, so that a savepoint can keep it.
  private Map<String, String> ofSession = Map.of();

  /// The values that end with the transaction.
  private Map<String, String> local = Map.of();

  /// A custom parameter that was ever set stays defined, as an empty text.
  private final Set<String> customNames = new HashSet<>();

  private Map<String, String> reported = Map.of();
  private Map.Entry<String, ZoneId> zone = Map.entry("UTC", ZoneId.of("UTC"));
  private final Map<Setting, Map.Entry<String, Duration>> durations = new HashMap<>();

  /// Whether the transaction has read or written, after which its modes can only get stricter.
  private boolean areModesFixed;

  Settings(String user, Consumer<String> requireTablespace) {
    this.requireTablespace = requireTablespace;
    setDefault(Setting.SESSION_AUTHORIZATION, user);
  }

  /// Sets the value that RESET returns to, without checking it.
  void setDefault(Setting setting, String value) {
    defaults = with(defaults, setting.key(), value);
  }

  /// Takes the defaults from the parameters of a connection, and from `-c name=value` in the one
  /// that is named `options`.
  void configure(Map<String, String> startup) {
    Map<String, String> given = options(startup.getOrDefault("options", ""));
    given.putAll(startup);
    given.keySet().removeAll(Set.of("user", "database", "options"));
    given.forEach(this::setDefault);
  }

  private static Map<String, String> options(String text) {
    var options = new LinkedHashMap<String, String>();
    int end = 0;
    for (Matcher option = OPTION.matcher(text); option.find(); end = option.end()) {
      options.put(option.group(1).replace('-', '_'), option.group(2).replaceAll("\\\\(.)", "$1"));
    }
    if (!text.substring(end).isBlank()) {
      throw SqlState.SYNTAX_ERROR.error(
          "invalid startup option \"%s\": use -c name=value", text.substring(end).strip());
    }
    return options;
  }

  /// @param key a name in lower case
  Optional<String> find(String key) {
    Optional<Setting> known = Setting.of(key);
    if (known.isPresent()) {
      return Optional.of(get(known.get()));
    }
    return Optional.ofNullable(assigned(key))
        .or(() -> Optional.of("").filter(_ -> customNames.contains(key)));
  }

  String get(Setting setting) {
    String value = assigned(setting.key());
    return value != null ? value : initial(setting);
  }

  private @Nullable String assigned(String key) {
    return local.getOrDefault(key, ofSession.getOrDefault(key, defaults.get(key)));
  }

  private String initial(Setting setting) {
    return switch (setting) {
      case TRANSACTION_ISOLATION -> get(Setting.DEFAULT_TRANSACTION_ISOLATION);
      case TRANSACTION_READ_ONLY -> get(Setting.DEFAULT_TRANSACTION_READ_ONLY);
      case TRANSACTION_DEFERRABLE -> get(Setting.DEFAULT_TRANSACTION_DEFERRABLE);
      default -> setting.initial;
    };
  }

  /// Returns the values that the protocol reports: the same instance for as long as none changes.
  Map<String, String> reported() {
    for (Setting setting : Setting.REPORTED) {
      if (!get(setting).equals(reported.get(setting.label))) {
        var values = new LinkedHashMap<String, String>();
        Setting.REPORTED.forEach(one -> values.put(one.label, get(one)));
        reported = values;
      }
    }
    return reported;
  }

  boolean isOn(Setting setting) {
    return get(setting).equals("on");
  }

  Duration duration(Setting setting) {
    String text = get(setting);
    Map.Entry<String, Duration> known = durations.get(setting);
    if (known == null || !known.getKey().equals(text)) {
      known = Map.entry(text, SettingValues.duration(text));
      durations.put(setting, known);
    }
    return known.getValue();
  }

  ZoneId zone() {
    String name = get(Setting.TIME_ZONE);
    if (!zone.getKey().equals(name)) {
      zone = Map.entry(name, Zones.named(name).orElseThrow());
    }
    return zone.getValue();
  }

  ClientEncoding encoding() {
    return ClientEncoding.valueOf(get(Setting.CLIENT_ENCODING));
  }

  /// Whether the transaction asks for a level above READ COMMITTED.
  boolean isStronger() {
    return !get(Setting.TRANSACTION_ISOLATION).startsWith("read");
  }

  /// Without `meridian.read_committed`, READ COMMITTED transactions are serializable.
  boolean isReadCommitted() {
    return isOn(Setting.READ_COMMITTED) && !isStronger();
  }

  /// @param value null for the default
  void set(String name, @Nullable String value, boolean isLocal) {
    String key = Ascii.toLowerCase(name);
    Optional<Setting> known = Setting.of(key);
    String initial = defaults.getOrDefault(key, known.map(one -> one.initial).orElse(""));
    String text = checked(name, value == null ? initial : value);
    Map<String, String> changed = with(local, key, text);
    if (!isLocal && known.filter(Setting.MODES::contains).isEmpty()) {
      ofSession = with(ofSession, key, text);
    }
    local = changed;
  }

  /// Ends a SET TRANSACTION READ ONLY, which lasts only as long as the savepoint before it.
  void allowWrites() {
    if (isOn(Setting.TRANSACTION_READ_ONLY)) {
      local = with(local, Setting.TRANSACTION_READ_ONLY.label, "off");
    }
  }

  /// Applies the SET clauses of a function, and returns the action that ends them. As in
  /// PostgreSQL, a plain SET within the function outlasts it.
  Runnable override(List<SettingClause> assignments) {
    Values before = values();
    try {
      assignments.forEach(one -> set(one.name(), one.value().orElseThrow(), true));
    } catch (SqlError invalid) {
      restore(before);
      throw invalid;
    }
    return () -> {
      var restored = new HashMap<>(local);
      assignments.stream()
          .map(one -> Ascii.toLowerCase(one.name()))
          .filter(key -> Objects.equals(ofSession.get(key), before.ofSession().get(key)))
          .forEach(key -> restored.compute(key, (_, _) -> before.local().get(key)));
      local = restored;
    };
  }

  /// Sets the value that RESET returns to.
  void setDefault(String name, String value) {
    defaults = with(defaults, Ascii.toLowerCase(name), checked(name, value));
  }

  /// Returns a value in its normal form, unless the setting cannot have it.
  String checked(String name, String value) {
    String key = Ascii.toLowerCase(name);
    Optional<Setting> known = Setting.of(key);
    if (known.isEmpty()) {
      if (PLPGSQL.containsKey(key) && !value.isEmpty() && !value.matches(PLPGSQL.get(key))) {
        throw SqlError.unsupported("changing the parameter " + key, "leave it at its default");
      }
      defineCustom(name, key);
      return value;
    }
    Setting setting = known.get();
    String text =
        setting.normalized(setting == Setting.DATE_STYLE ? get(setting) + "," + value : value);
    switch (setting) {
      case HOME, DEFAULT_TABLESPACE ->
          Optional.of(text).filter(one -> !one.isEmpty()).ifPresent(requireTablespace);
      case ROLE, SESSION_AUTHORIZATION -> {
        if (!text.equals(get(Setting.SESSION_AUTHORIZATION))
            && !(setting == Setting.ROLE && text.equals(setting.initial))) {
          throw SqlError.unsupported("changing the user of a session", "connect as that user");
        }
      }
      case TRANSACTION_ISOLATION, TRANSACTION_READ_ONLY, TRANSACTION_DEFERRABLE -> {
        boolean isStricter = setting == Setting.TRANSACTION_READ_ONLY && text.equals("on");
        if (areModesFixed && !isStricter && !text.equals(get(setting))) {
          throw SqlState.ACTIVE_SQL_TRANSACTION.error(
              "%s must be set before any query", setting.label);
        }
      }
      default -> {}
    }
    return text;
  }

  private void defineCustom(String name, String key) {
    if (!CUSTOM.matcher(key).matches()) {
      throw Setting.unknown(name);
    }
    if (!customNames.contains(key) && customNames.size() == CUSTOM_NAMES_MAX) {
      customNames.removeIf(one -> assigned(one) == null);
      if (customNames.size() == CUSTOM_NAMES_MAX) {
        throw tooLarge();
      }
    }
    customNames.add(key);
  }

  void resetAll() {
    ofSession = Map.of();
    var modes = new HashMap<>(local);
    modes.keySet().removeIf(key -> Setting.of(key).filter(Setting.MODES::contains).isEmpty());
    local = modes;
  }

  /// Gives a new transaction its modes, which later changes of the defaults do not affect.
  void beginTransaction() {
    var modes = new HashMap<>(local);
    Setting.MODES.forEach(mode -> modes.put(mode.key(), get(mode)));
    local = modes;
  }

  void fixModes() {
    areModesFixed = true;
  }

  void endTransaction() {
    local = Map.of();
    areModesFixed = false;
  }

  /// The values at one moment.
  record Values(Map<String, String> ofSession, Map<String, String> local) {}

  Values values() {
    return new Values(ofSession, local);
  }

  void restore(Values kept) {
    ofSession = kept.ofSession();
    local = kept.local();
  }

  /// Returns an action that restores the present values.
  Runnable savepoint() {
    Values kept = values();
    return () -> restore(kept);
  }

  private static Map<String, String> with(Map<String, String> values, String key, String value) {
    var changed = new HashMap<>(values);
    changed.put(key, value);
    long chars =
        changed.entrySet().stream()
            .mapToLong(one -> (long) one.getKey().length() + one.getValue().length())
            .sum();
    if (chars > CHARS_MAX) {
      throw tooLarge();
    }
    return changed;
  }

  private static SqlError tooLarge() {
    return SqlState.PROGRAM_LIMIT_EXCEEDED.error(
        "a session may have %d custom settings, and %d characters in all settings: use RESET ALL",
        CUSTOM_NAMES_MAX, CHARS_MAX);
  }
}
