package meridian.sql.engine.session;

import static meridian.sql.engine.types.TextType.TEXT;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.types.Ascii;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.Identifiers;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// Runs SET, RESET and SHOW.
final class SettingCommands {
  private SettingCommands() {}

  static StatementResult assign(Request.Assign written, Settings settings) {
    Optional<Setting> known = Setting.of(Ascii.toLowerCase(written.name()));
    List<String> values = written.values();
    if (known.equals(Optional.of(Setting.SEARCH_PATH))) {
      values = values.stream().map(Identifiers::quotedIfNeeded).toList();
    } else if (values.size() > 1 && !known.equals(Optional.of(Setting.DATE_STYLE))) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "SET %s takes only one argument", written.name());
    }
    settings.set(
        written.name(), values.isEmpty() ? null : String.join(", ", values), written.isLocal());
    return StatementResult.of(written.command());
  }

  static void setModes(Request.Modes modes, boolean isForSession, Settings settings) {
    String prefix = isForSession ? "default_" : "";
    modes
        .isolation()
        .ifPresent(level -> settings.set(prefix + "transaction_isolation", level, false));
    modes.readOnly().ifPresent(mode -> settings.set(prefix + "transaction_read_only", mode, false));
  }

  static List<Field> fields(Request.Show written) {
    String key = Ascii.toLowerCase(written.name());
    return List.of(
        new Field(Setting.of(key).map(setting -> setting.label).orElse(written.name()), TEXT));
  }

  static StatementResult show(Request.Show written, Settings settings) {
    String name = written.name();
    @Nullable Object[] row = {
      settings
          .find(Ascii.toLowerCase(name))
          .orElseThrow(
              () ->
                  name.contains(".")
                      ? SqlState.UNDEFINED_OBJECT.error(
                          "unrecognized configuration parameter \"%s\"", name)
                      : SqlError.unsupported("the parameter " + name, "leave it out"))
    };
    return new StatementResult(
        "SHOW",
        Optional.of(fields(written)),
        Batches.of(Collections.singletonList(row).iterator()),
        0);
  }
}
