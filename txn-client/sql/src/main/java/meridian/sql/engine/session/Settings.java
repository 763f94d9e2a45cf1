package meridian.sql.engine.session;

import java.time.Duration;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import meridian.sql.engine.time.Zones;
import meridian.sql.engine.types.Ascii;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// The values of a session's run-time parameters. A rollback undoes their changes.
final class Settings {
  /// A map is never changed, so that a savepoint can keep it.
  private Map<String, String> ofSession = Map.of();

  /// The values that end with the transaction.
  private Map<String, String> local = Map.of();

  /// A custom parameter that was ever set stays defined, as an empty text.
  private final Set<String> customNames = new HashSet<>();

  private final Map<String, ZoneId> zones = new HashMap<>();

  /// Whether the transaction has read or written, after which its modes can only get stricter.
  private boolean areModesFixed;

  /// @param key a name in lower case
  Optional<String> find(String key) {
    Optional<Setting> known = Setting.of(key);
    if (known.isPresent()) {
      return Optional.of(get(known.get()));
    }
    return customNames.contains(key)
        ? Optional.of(local.getOrDefault(key, ofSession.getOrDefault(key, "")))
        : Optional.empty();
  }

  String get(Setting setting) {
    String key = setting.key();
    String value = local.getOrDefault(key, ofSession.get(key));
    return value != null ? value : initial(setting);
  }

  private String initial(Setting setting) {
    return switch (setting) {
      case TRANSACTION_ISOLATION -> get(Setting.DEFAULT_TRANSACTION_ISOLATION);
      case TRANSACTION_READ_ONLY -> get(Setting.DEFAULT_TRANSACTION_READ_ONLY);
      default -> setting.initial;
    };
  }

  boolean isOn(Setting setting) {
    return get(setting).equals("on");
  }

  Duration duration(Setting setting) {
    String value = get(setting);
    return value.equals("0") ? Duration.ZERO : Setting.duration(value);
  }

  ZoneId zone() {
    return zones.computeIfAbsent(get(Setting.TIME_ZONE), name -> Zones.named(name).orElseThrow());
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
    if (known.isEmpty() && (!key.contains(".") || key.startsWith("meridian."))) {
      throw SqlError.unsupported("the parameter " + name, "leave it out");
    }
    String text = known.map(setting -> checked(setting, value)).orElse(value == null ? "" : value);
    if (known.isEmpty()) {
      customNames.add(key);
    }
    local = with(local, key, text);
    if (!isLocal && known.filter(Settings::isOfTransaction).isEmpty()) {
      ofSession = with(ofSession, key, text);
    }
  }

  private String checked(Setting setting, @Nullable String value) {
    String given = value == null ? setting.initial : value;
    String text =
        setting.normalizer.apply(
            setting == Setting.DATE_STYLE ? get(setting) + "," + given : given);
    boolean isStricter = setting == Setting.TRANSACTION_READ_ONLY && text.equals("on");
    if (areModesFixed && isOfTransaction(setting) && !isStricter && !text.equals(get(setting))) {
      throw SqlState.ACTIVE_SQL_TRANSACTION.error("%s must be set before any query", setting.label);
    }
    return text;
  }

  private static boolean isOfTransaction(Setting setting) {
    return setting == Setting.TRANSACTION_ISOLATION || setting == Setting.TRANSACTION_READ_ONLY;
  }

  void resetAll() {
    ofSession = Map.of();
    var modes = new HashMap<>(local);
    modes.keySet().removeIf(key -> Setting.of(key).filter(Settings::isOfTransaction).isEmpty());
    local = modes;
  }

  /// Gives a new transaction its modes, which later changes of the defaults do not affect.
  void beginTransaction() {
    for (Setting mode : List.of(Setting.TRANSACTION_ISOLATION, Setting.TRANSACTION_READ_ONLY)) {
      local = with(local, mode.key(), get(mode));
    }
  }

  void fixModes() {
    areModesFixed = true;
  }

  void endTransaction() {
    local = Map.of();
    areModesFixed = false;
  }

  /// Returns an action that restores the present values.
  Runnable savepoint() {
    Map<String, String> keptOfSession = ofSession;
    Map<String, String> keptLocal = local;
    return () -> {
      ofSession = keptOfSession;
      local = keptLocal;
    };
  }

  private static Map<String, String> with(Map<String, String> values, String key, String value) {
    var changed = new HashMap<>(values);
    changed.put(key, value);
    return changed;
  }
}
