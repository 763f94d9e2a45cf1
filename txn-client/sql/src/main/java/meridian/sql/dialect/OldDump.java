package meridian.sql.dialect;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.h2.util.ParserUtil;

/// Recognizes the tables and views in a `.dump` of release 0.3.0. It wrote H2's stored text, in
/// which EXTRACT yields an integer and JSON subscripts count from 1.
///
/// A dump has no header, but a spelling of its own: it declares names without quotes where it can,
/// and quotes every name in an expression. Other generators quote a name always or never.
public final class OldDump {
  private static final String NAME = "(?:(?:U&)?(?:\"[^\"]*+\")++|[^\\s(.\"]++)";

  private static final Pattern HEAD =
      Pattern.compile("\\s*+CREATE\\s++(?:TABLE|(?:FORCE\\s++)?VIEW)\\s++" + NAME + "\\s*+\\(");

  /// The exact line breaks of a dump.
  private static final Pattern LAYOUT =
      Pattern.compile(
          "CREATE TABLE "
              + NAME
              + "\\(\\R  \\S|CREATE (?:FORCE )?VIEW "
              + NAME
              + "\\(.*\\) AS\\R(?:VALUES |(?s:.*?)SELECT(?: DISTINCT.*)?\\R    )");

  /// Common syntax that release 0.3.0 never dumped.
  private static final Set<String> FOREIGN =
      Set.of("::", "STORED", "INT", "VARCHAR", "TEXT", "SERIAL", "TIMESTAMPTZ", "JSONB");

  /// The statement to run, and what to tell the user about it.
  public record Reading(String sql, String warning) {}

  private final String sql;
  private final List<Token> tokens;
  private final boolean isTable;

  /// The names of the table or view, and of its columns and constraints.
  private final List<String> declared = new ArrayList<>();

  /// The tokens of types, expressions and the query, as written.
  private final List<String> body = new ArrayList<>();

  /// A dump has no space before the list of columns, unlike most other SQL.
  private final boolean hasSpaceAfterName;

  private boolean hasColumnConstraint;

  private OldDump(String sql) {
    this.sql = sql;
    this.tokens = Token.of(sql);
    this.isTable = tokens.get(1).is("TABLE");
    int name = tokens.get(1).is("FORCE") ? 3 : 2;
    declared.add(written(tokens.get(name)));
    this.hasSpaceAfterName = !sql.startsWith("(", tokens.get(name).end());
    int start = name + 2;
    for (int i = start; i < tokens.size(); i++) {
      Token token = tokens.get(i);
      if (token.depth() == 1 && (token.is(",") || token.is(")"))) {
        addElement(written(start, i));
        start = i + 1;
        if (token.is(")")) {
          break;
        }
      }
    }
    body.addAll(written(start, tokens.size()));
  }

  /// Returns empty unless a statement may be from such a dump, and would then have another meaning.
  public static Optional<Reading> read(String statement) {
    if (!statement.contains("CREATE ")) {
      return Optional.empty();
    }
    String sql = Dialect.withoutComments(statement).strip();
    return HEAD.matcher(sql).lookingAt() ? new OldDump(sql).reading(statement) : Optional.empty();
  }

  private Optional<Reading> reading(String statement) {
    // A table refuses the old subscripts, and later dumps have ORDINAL.
    String restored =
        isTable || body.contains("ORDINAL") || body.contains("::")
            ? Dialect.withFieldFunctions(sql)
            : Dialect.reloadable(sql);
    if (restored.equals(sql) || declared.stream().anyMatch(OldDump::isNeedlesslyQuoted)) {
      return Optional.empty();
    }
    if (hasDumpSpelling() && (quotesDeclaredName() || LAYOUT.matcher(sql).lookingAt())) {
      return Optional.of(
          new Reading(
              restored,
              "this definition has the form of a dump of release 0.3.0, so EXTRACT and subscripts keep their stored meaning: for the current one, write create in lower case"));
    }
    if (!sql.contains("\"")) {
      return Optional.empty();
    }
    // Release 0.3.0 accepted such a statement from applications too, so it cannot be refused.
    return Optional.of(
        new Reading(
            statement,
            "EXTRACT keeps fractions, also in a division, and JSON subscripts count from 0: if this is from a dump of release 0.3.0, replace EXTRACT(YEAR FROM d) by YEAR(d), likewise for other fields, and j[1] by j[ORDINAL(1)], and load it again"));
  }

  /// Adds a column or a constraint. Keys have no expressions.
  private void addElement(List<String> words) {
    if (words.size() > 2 && words.getFirst().equals("CONSTRAINT")) {
      declared.add(words.get(1));
      addElement(words.subList(2, words.size()));
    } else if (!words.isEmpty() && !words.getFirst().matches("PRIMARY|UNIQUE|FOREIGN")) {
      if (!words.getFirst().equals("CHECK")) {
        declared.add(words.getFirst());
        hasColumnConstraint |= words.contains("CHECK") || words.contains("PRIMARY");
      }
      body.addAll(words.subList(1, words.size()));
    }
  }

  private boolean hasDumpSpelling() {
    for (int i = 0; i < body.size(); i++) {
      String word = body.get(i);
      String next = i + 1 < body.size() ? body.get(i + 1) : ";";
      boolean isOperand =
          next.matches("[.\\[]")
              || (i > 0 && body.get(i - 1).equals("FROM") && next.matches("[);]"));
      if (FOREIGN.contains(word) || (isSimple(word) && isOperand) || hasUnquotedLowerCase(word)) {
        return false;
      }
    }
    return !hasColumnConstraint && !hasSpaceAfterName;
  }

  private boolean quotesDeclaredName() {
    Set<String> quoted =
        declared.stream().map(name -> '"' + name + '"').collect(Collectors.toSet());
    return body.stream().anyMatch(quoted::contains);
  }

  private static boolean hasUnquotedLowerCase(String word) {
    return !word.endsWith("\"")
        && !word.endsWith("'")
        && word.chars().anyMatch(Character::isLowerCase);
  }

  private static boolean isNeedlesslyQuoted(String name) {
    return name.length() > 2
        && name.startsWith("\"")
        && isSimple(name.substring(1, name.length() - 1));
  }

  private static boolean isSimple(String name) {
    return ParserUtil.isSimpleIdentifier(name, false, false);
  }

  private List<String> written(int from, int to) {
    return tokens.stream().limit(to).skip(from).map(this::written).toList();
  }

  private String written(Token token) {
    return sql.substring(token.start(), token.end());
  }
}
