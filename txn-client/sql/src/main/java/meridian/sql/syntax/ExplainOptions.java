package meridian.sql.syntax;

import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Parses the options of EXPLAIN, in either of PostgreSQL's forms.
final class ExplainOptions {
  private static final Set<String> SWITCHES =
      Set.of("analyze", "verbose", "costs", "settings", "buffers", "wal", "timing", "summary");

  private ExplainOptions() {}

  /// Returns the names of those that are on.
  static Set<String> read(Tokens in) {
    var values = new TreeMap<String, Boolean>(Map.of("costs", true));
    if (in.is("(") && !in.isSubquery()) {
      in.enclosed(() -> in.list(() -> option(in))).forEach(values::putAll);
    } else {
      values.put("analyze", !in.takeAny("ANALYZE", "ANALYSE").isEmpty());
      values.put("verbose", in.take("VERBOSE"));
    }
    boolean analyzes = values.getOrDefault("analyze", false);
    if (!analyzes && (values.getOrDefault("timing", false) || values.getOrDefault("wal", false))) {
      throw new SqlError("22023", "the EXPLAIN options TIMING and WAL require ANALYZE");
    }
    values.putIfAbsent("summary", analyzes);
    values.values().removeIf(isOn -> !isOn);
    return values.keySet();
  }

  private static Map<String, Boolean> option(Tokens in) {
    int at = in.offset();
    String name = in.label().replace("analyse", "analyze");
    String value = in.is(",") || in.is(")") ? "true" : in.next().value().toLowerCase(Locale.ROOT);
    if (name.equals("format")) {
      return switch (value) {
        case "text" -> Map.of();
        case "json", "xml", "yaml" ->
            throw SqlError.unsupported("EXPLAIN with FORMAT " + value, "use FORMAT TEXT").at(at);
        default ->
            throw new SqlError("22023", "unrecognized value for EXPLAIN option \"format\"").at(at);
      };
    }
    if (!SWITCHES.contains(name)) {
      throw new SqlError("42601", "unrecognized EXPLAIN option \"" + name + '"').at(at);
    }
    return switch (value) {
      case "true", "on", "1" -> Map.of(name, true);
      case "false", "off", "0" -> Map.of(name, false);
      default -> throw new SqlError("42601", name + " requires a Boolean value").at(at);
    };
  }
}
