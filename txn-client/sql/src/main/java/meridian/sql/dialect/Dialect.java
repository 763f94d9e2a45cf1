package meridian.sql.dialect;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.Node;
import meridian.sql.syntax.SqlTree;
import meridian.sql.syntax.Token;

/// Corrects the stored text of definitions, which is never bound again.
public final class Dialect {
  static final int DEPTH_MAX = 1_000;

  /// Detects a WITH query in SQL that H2 has generated, where its name is always quoted.
  private static final Pattern WITH_QUERY = Pattern.compile("WITH\\s+(RECURSIVE\\s+)?(U&)?\"");

  private static final Pattern MAY_NEED_FENCE =
      Pattern.compile("\\b(QUALIFY|ROWNUM|OFFSET|FETCH)\\b");

  /// Matches the start of an EXTRACT whose field H2 also has a function for, or else quoted text.
  private static final Pattern EXTRACT_OR_QUOTED =
      Pattern.compile(
          "\\bEXTRACT\\((YEAR|QUARTER|MONTH|DAY|DAY_OF_YEAR|HOUR|MINUTE|SECOND|ISO_\\w+) FROM |'[^']*+'|\"[^\"]*+\"");

  /// Dumps have keywords in upper case, and quote the names in expressions.
  private static final Pattern DUMPED_DEFINITION =
      Pattern.compile("\\s*+(CREATE|ALTER) (TABLE|(FORCE )?VIEW) [^\"]*+\"");

  /// The exact layout of a dump's tables and views.
  private static final Pattern DUMP_LAYOUT =
      Pattern.compile(
          "CREATE TABLE [^\\s(]++\\((\\R  \\S.*+)++\\R\\);?|CREATE (FORCE )?VIEW [^\\s(]++\\(.*\\) AS\\R(?s:.*)");

  /// H2 prints no lower case outside quotes.
  private static final Pattern HANDWRITTEN =
      Pattern.compile("EXTRACT\\(.*[a-z]|\\) AS\\R(?s:.*)[a-z]");

  private Dialect() {}

  /// Rewrites a stored definition so that it keeps its meaning in a new statement. H2 stores
  /// `year(d)` as an EXTRACT, which would follow PostgreSQL's rules for fractions and time zones.
  public static String reloadable(String stored) {
    return withFieldFunctions(withOrdinals(stored));
  }

  /// Gives a definition the meaning that it had when it was dumped in dialect 1. Returns empty
  /// unless it has exactly the form of such a dump, and needs a change.
  public static Optional<String> ofOldDump(String sql) {
    if (!DUMPED_DEFINITION.matcher(sql).lookingAt()) {
      return Optional.empty();
    }
    String masked = sql.strip().replaceAll("'[^']*+'|\"[^\"]*+\"", "?");
    if (!DUMP_LAYOUT.matcher(masked).matches() || HANDWRITTEN.matcher(masked).find()) {
      return Optional.empty();
    }
    // A table refuses the old subscripts, and later dumps have ORDINAL.
    boolean keepsSubscripts = masked.startsWith("CREATE TABLE") || masked.contains("ORDINAL(");
    return Optional.of(keepsSubscripts ? withFieldFunctions(sql) : reloadable(sql))
        .filter(restored -> !restored.equals(sql));
  }

  private static String withFieldFunctions(String stored) {
    return EXTRACT_OR_QUOTED
        .matcher(stored)
        .replaceAll(
            found ->
                found.group(1) == null ? "$0" : found.group(1).replace("WEEK_YEAR", "YEAR") + "(");
  }

  /// Whether a statement looks like a definition that was dumped in dialect 1, with an EXTRACT that
  /// [#reloadable] would have rewritten.
  public static boolean hasDumpedExtract(String sql) {
    return DUMPED_DEFINITION.matcher(sql).lookingAt()
        && EXTRACT_OR_QUOTED.matcher(sql).results().anyMatch(found -> found.group(1) != null);
  }

  /// Rewrites the subscripts of a stored definition as `[ORDINAL(n)]`, so that they still count
  /// from 1 in a new statement.
  private static String withOrdinals(String stored) {
    var sql = new StringBuilder(stored);
    var areSubscripts = new ArrayList<Boolean>();
    boolean followsArray = false;
    for (Token token : Lexer.verbatim(stored).remaining()) {
      int shift = sql.length() - stored.length();
      if (token.is("[")) {
        areSubscripts.add(!followsArray);
        sql.insert(token.end() + shift, followsArray ? "" : "ORDINAL(");
      } else if (token.is("]") && !areSubscripts.isEmpty() && areSubscripts.removeLast()) {
        sql.insert(token.start() + shift, ")");
      }
      followsArray = token.is("ARRAY");
    }
    return sql.toString();
  }

  /// Rewrites a view's stored query so that no table can shadow its WITH queries, its window frames
  /// can be cancelled, and a pushed-down outer condition cannot change its rows.
  public static String ofStored(String sql) {
    try {
      boolean hasWith = WITH_QUERY.matcher(sql).find();
      boolean hasFrame = sql.contains(" PRECEDING") || sql.contains(" FOLLOWING");
      boolean mayNeedFence = MAY_NEED_FENCE.matcher(sql).find();
      if (!hasWith && !hasFrame && !mayNeedFence) {
        return sql;
      }
      List<Node> query = hasWith ? CteRenamer.renamed(nodes(sql), Map.of(), false) : nodes(sql);
      query = hasFrame ? SqlTree.rewrite(query, WindowFrameRewriter::cancellable) : query;
      return SqlTree.text(mayNeedFence ? PredicatePushdownFence.ofQuery(query) : query);
    } catch (SQLException unreadable) {
      return sql; // H2 marks this view as invalid, and the other definitions still load
    }
  }

  private static List<Node> nodes(String stored) throws SQLException {
    return SqlTree.of(
        stored,
        Lexer.verbatim(stored).remaining().stream().map(Dialect::unquoted).toList(),
        DEPTH_MAX);
  }

  private static Token unquoted(Token token) {
    String text = token.value();
    return text.length() > 1 && text.startsWith("\"")
        ? new Token(
            token.category(),
            text.substring(1, text.length() - 1).replace("\"\"", "\""),
            "",
            token.start(),
            token.end())
        : token;
  }

  /// Gives each table without an alias its own name as an alias, in a query that H2 has generated.
  /// Column references then use that alias too.
  ///
  /// @param schema the schema that qualifies all table names
  /// @param isTable tests whether a name in that schema is a table
  public static String withAliases(String query, String schema, Predicate<String> isTable) {
    List<Token> tokens = Lexer.verbatim(query).remaining();
    var sql = new StringBuilder(query);
    for (int i = tokens.size() - 2; i >= 2; i--) {
      Token name = tokens.get(i);
      boolean isNamed =
          tokens.get(i - 2).value().equals('"' + schema + '"')
              && tokens.get(i - 1).is(".")
              && isTable.test(name.value().replace("\"", ""));
      String next = tokens.get(i + 1).value();
      if (isNamed && next.equals(".")) {
        sql.delete(tokens.get(i - 2).start(), name.start());
      } else if (isNamed && !next.startsWith("\"")) {
        sql.insert(name.end(), " " + name.value());
      }
    }
    return sql.toString();
  }
}
