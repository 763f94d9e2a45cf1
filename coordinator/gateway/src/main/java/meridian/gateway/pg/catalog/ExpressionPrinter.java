package meridian.gateway.pg.catalog;

import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.sql.catalog.Ddl;
import meridian.sql.syntax.Identifiers;

/// Prints names and the engine's stored expressions in PostgreSQL's style.
final class ExpressionPrinter {
  private static final Pattern STRING = Pattern.compile("(?:U&)?(?:'[^']*+')++");
  private static final Pattern TOKEN =
      Pattern.compile(
          "(?:X|JSON )?"
              + STRING
              + "|\"main\"\\.|(?:U&)?(?:\"[^\"]*+\")++|\\b(?:TRUE|FALSE)\\b"
              + "|\\bRANDOM_UUID\\(4?\\)|NEXT VALUE FOR \"main\"\\.(?:\"[^\"]*+\")++");

  private ExpressionPrinter() {}

  /// A name, in quotes only if it needs them.
  static String name(String name) {
    return Identifiers.quotedIfNeeded(name);
  }

  static String shown(String stored) {
    return TOKEN.matcher(stored).replaceAll(match -> Matcher.quoteReplacement(token(match)));
  }

  static String shownAsDefault(String stored, int type) {
    return STRING.matcher(stored).matches()
        ? stored + "::" + Types.format(type, -1)
        : shown(stored);
  }

  private static String token(MatchResult match) {
    String text = match.group();
    return switch (text.charAt(0)) {
      case '"' ->
          text.endsWith(".")
              ? ""
              : name(text.substring(1, text.length() - 1).replace("\"\"", "\""));
      case 'X' -> "'\\x" + text.substring("X'".length()) + "::bytea";
      case 'J' -> text.substring("JSON ".length()) + "::jsonb";
      case 'R' -> "gen_random_uuid()";
      case 'N' ->
          "nextval(" + Ddl.literal(shown(text.substring(text.indexOf('"')))) + "::regclass)";
      case 'T', 'F' -> text.toLowerCase(Locale.ROOT);
      default -> text;
    };
  }
}
