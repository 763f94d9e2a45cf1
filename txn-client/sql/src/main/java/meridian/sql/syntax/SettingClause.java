package meridian.sql.syntax;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// SET or RESET, as a clause of a function, a database or a role.
///
/// @param name empty for RESET ALL
/// @param value as SHOW would give it; empty for RESET
public record SettingClause(String name, Optional<String> value) {
  /// The names that PostgreSQL spells with capitals.
  private static final Map<String, String> SPELLINGS =
      Map.of("timezone", "TimeZone", "datestyle", "DateStyle", "intervalstyle", "IntervalStyle");

  private static final String SEARCH_PATH = "search_path";

  static boolean isNext(Tokens in) {
    return (in.is("SET") && !in.is("SET", "TABLESPACE")) || in.is("RESET");
  }

  static SettingClause parse(Tokens in) {
    boolean resets = in.next().is("RESET");
    if (resets && in.take("ALL")) {
      return new SettingClause("", Optional.empty());
    }
    boolean isZone = in.take("TIME", "ZONE");
    String written =
        isZone ? "timezone" : String.join(".", in.dottedLabels()).toLowerCase(Locale.ROOT);
    String name = SPELLINGS.getOrDefault(written, written);
    in.refuse("FROM CURRENT", "give the value");
    if (!resets && !isZone) {
      in.expectAny("TO", "=");
    }
    if (resets || in.take("DEFAULT")) {
      return new SettingClause(name, Optional.empty());
    }
    List<String> items = in.list(() -> item(in));
    if (items.size() > 1 && !name.equals(SEARCH_PATH) && !name.equals("DateStyle")) {
      throw new SqlError("22023", "SET " + name + " takes only one argument");
    }
    return new SettingClause(
        name,
        Optional.of(
            items.stream()
                .map(item -> name.equals(SEARCH_PATH) ? Identifiers.quoteIdent(item) : item)
                .collect(Collectors.joining(", "))));
  }

  private static String item(Tokens in) {
    String sign = in.takeAny("-", "+").replace("+", "");
    return in.is(Token.Category.NUMBER)
        ? sign + in.next().value()
        : in.is(Token.Category.STRING) ? in.string() : in.label();
  }

  /// Returns a list of assignments after this clause.
  public List<SettingClause> applyTo(List<SettingClause> assignments) {
    var changed = new LinkedHashMap<String, SettingClause>();
    assignments.forEach(one -> changed.put(one.name, one));
    changed.keySet().removeIf(key -> value.isEmpty() && (name.isEmpty() || key.equals(name)));
    value.ifPresent(_ -> changed.put(name, this));
    return List.copyOf(changed.values());
  }

  /// Returns an assignment as the system catalogs list it.
  public String entry() {
    return name + "=" + value.orElseThrow();
  }

  /// Returns an assignment in the form of `pg_get_functiondef`.
  String sql() {
    String text = value.orElseThrow();
    Stream<String> items =
        !name.equals(SEARCH_PATH)
            ? Stream.of(text)
            : Pattern.compile("\"((?:[^\"]|\"\")*+)\"|[^\", ]+")
                .matcher(text)
                .results()
                .map(
                    item ->
                        item.group(1) == null ? item.group() : item.group(1).replace("\"\"", "\""));
    return "SET "
        + Identifiers.quoteIdent(name)
        + " TO "
        + items.map(Token::literal).collect(Collectors.joining(", "));
  }
}
