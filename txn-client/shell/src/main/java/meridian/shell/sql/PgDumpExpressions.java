package meridian.shell.sql;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// Rewrites expressions as printed by `pg_dump` into ordinary SQL syntax. It relies on that output:
/// every compound operand has parentheses, and every constant is normalized.
final class PgDumpExpressions {
  private static final String FIELD = "(?:year|month|day|hour|minute|second)";

  /// An interval constant with a field qualifier. The qualifier can be dropped: PostgreSQL has
  /// already truncated the value, and prints its units.
  private static final Pattern INTERVAL =
      MaskedStatement.pattern(
          "((?:<string>|NULL)::interval)(?: "
              + FIELD
              + "(?: to "
              + FIELD
              + ")?\\b)?(?:\\(\\d\\))?");

  /// A function call: a name followed by a parenthesis, unless it is a table or an alias with a
  /// column list.
  private static final Pattern CALL =
      MaskedStatement.pattern("(?<![\\w.$]|\\) |REFERENCES |WITH |RECURSIVE )(<name>)\\(");

  private static final Pattern COLLATION =
      MaskedStatement.pattern(" COLLATE (?:pg_catalog\\.)?(<name>)");

  /// Matches a quoted name in the position of a type or an index method. `pg_dump
  /// --quote-all-identifiers` quotes these, but they are keywords in Meridian.
  private static final Pattern QUOTED_TYPE =
      MaskedStatement.pattern("(::|USING |\"\\d+\" )(\"\\d+\")");

  private static final Pattern TYPES =
      Pattern.compile("text|jsonb?|bytea|date|uuid|bpchar|regclass|btree|hash");

  private PgDumpExpressions() {}

  /// @param text a definition with the placeholders of `statement`
  static String asWritten(MaskedStatement statement, String text) {
    String plain =
        COLLATION
            .matcher(INTERVAL.matcher(withPlainTypes(statement, text)).replaceAll("$1"))
            .replaceAll(one -> statement.value(one.group(1)).matches("C|POSIX") ? "" : "$0");
    var result = new StringBuilder(plain);
    // Work from right to left, so that a replacement does not shift the remaining matches.
    for (var call : CALL.matcher(plain).results().toList().reversed()) {
      int close = closing(result, call.end());
      if (close < result.length()) {
        call(statement.value(call.group(1)), result.substring(call.end(), close))
            .ifPresent(ours -> result.replace(call.start(), close + 1, ours));
      }
    }
    return result.toString();
  }

  private static String withPlainTypes(MaskedStatement statement, String text) {
    return QUOTED_TYPE
        .matcher(text)
        .replaceAll(
            one -> {
              String name = statement.value(one.group(2));
              // A quoted name that follows another is a column's type only in CREATE TABLE; in a
              // view it is an alias.
              boolean isType =
                  !one.group(1).startsWith("\"") || text.matches("CREATE (UNLOGGED )?TABLE .*");
              return isType && TYPES.matcher(name).matches() ? "$1" + name : "$0";
            });
  }

  private static Optional<String> call(String name, String list) {
    if (name.equals("nextval")) {
      return Optional.of(name + "(" + list + ")"); // unquote the function name
    }
    List<String> arguments = MaskedStatement.split(list);
    if (!name.equals("like_escape") || arguments.size() != 2) {
      return Optional.empty();
    }
    String escape = arguments.getLast().replaceFirst("::text$", "");
    return Optional.of(arguments.getFirst() + " ESCAPE " + escape);
  }

  /// The position of the parenthesis that ends a list, or the end of the text.
  private static int closing(CharSequence text, int start) {
    int at = start;
    for (int depth = 0; at < text.length() && (depth > 0 || text.charAt(at) != ')'); at++) {
      depth += text.charAt(at) == '(' ? 1 : text.charAt(at) == ')' ? -1 : 0;
    }
    return at;
  }
}
