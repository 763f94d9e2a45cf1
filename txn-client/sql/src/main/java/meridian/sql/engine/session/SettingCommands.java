package meridian.sql.engine.session;

import static meridian.sql.engine.types.TextType.TEXT;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.types.Ascii;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.Identifiers;

/// SET, RESET and SHOW.
final class SettingCommands {
  private SettingCommands() {}

  /// SET or RESET. It has no values for the default.
  record Assign(String command, String name, List<String> values, boolean isLocal)
      implements Request.Action {
    @Override
    public StatementResult run(Utilities.Host host) {
      Optional<Setting> known = Setting.of(Ascii.toLowerCase(name));
      List<String> items = values;
      if (known.equals(Optional.of(Setting.SEARCH_PATH))) {
        items = values.stream().map(Identifiers::quotedIfNeeded).toList();
      } else if (values.size() > 1 && !known.equals(Optional.of(Setting.DATE_STYLE))) {
        throw SqlState.INVALID_PARAMETER_VALUE.error("SET %s takes only one argument", name);
      }
      if (isLocal) {
        host.warnOutsideTransaction("SET LOCAL");
      }
      host.environment()
          .settings
          .set(name, items.isEmpty() ? null : String.join(", ", items), isLocal);
      return StatementResult.of(command);
    }
  }

  /// SET TRANSACTION, or SET SESSION CHARACTERISTICS.
  record SetModes(Request.Modes modes, boolean isForSession) implements Request.Action {
    @Override
    public StatementResult run(Utilities.Host host) {
      if (!isForSession) {
        host.warnOutsideTransaction("SET TRANSACTION");
      }
      setModes(modes, isForSession, host.environment().settings);
      return StatementResult.of("SET");
    }
  }

  record ResetAll() implements Request.Action {
    @Override
    public StatementResult run(Utilities.Host host) {
      host.environment().settings.resetAll();
      return StatementResult.of("RESET");
    }
  }

  record Show(String name) implements Request.Action {
    @Override
    public Optional<List<Field>> fields() {
      String label = Setting.of(Ascii.toLowerCase(name)).map(one -> one.label).orElse(name);
      return Optional.of(List.of(new Field(label, TEXT)));
    }

    @Override
    public StatementResult run(Utilities.Host host) {
      String value =
          host.environment()
              .settings
              .find(Ascii.toLowerCase(name))
              .orElseThrow(() -> Setting.unknown(name));
      return Utilities.table("SHOW", fields(), List.of(List.of(value)));
    }
  }

  record ShowAll() implements Request.Action {
    @Override
    public Optional<List<Field>> fields() {
      return Utilities.texts("name", "setting", "description");
    }

    @Override
    public StatementResult run(Utilities.Host host) {
      return Utilities.table(
          "SHOW",
          fields(),
          Stream.of(Setting.values())
              .sorted(Comparator.comparing(Setting::key))
              .map(one -> List.of(one.label, host.environment().settings.get(one), ""))
              .toList());
    }
  }

  static void setModes(Request.Modes modes, boolean isForSession, Settings settings) {
    String prefix = isForSession ? "default_" : "";
    modes
        .isolation()
        .ifPresent(level -> settings.set(prefix + "transaction_isolation", level, false));
    modes.readOnly().ifPresent(mode -> settings.set(prefix + "transaction_read_only", mode, false));
    modes
        .deferrable()
        .ifPresent(mode -> settings.set(prefix + "transaction_deferrable", mode, false));
  }
}
