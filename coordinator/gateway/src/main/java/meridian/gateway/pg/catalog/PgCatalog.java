package meridian.gateway.pg.catalog;

import static meridian.sql.syntax.SqlTree.at;
import static meridian.sql.syntax.SqlTree.has;

import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import meridian.gateway.pg.dialect.SqlStates;
import meridian.gateway.pg.dialect.WrittenStatement;
import meridian.sql.SqlSession;
import meridian.sql.bind.SessionFacts;
import meridian.sql.catalog.Definition;
import meridian.sql.syntax.Node;
import meridian.sql.syntax.SqlTree;
import meridian.sql.syntax.Token;
import org.h2.value.Value;

/// The system catalogs as one connection sees them.
///
/// @param textCast the class that implements casts to text
public record PgCatalog(SqlSession session, Supplier<SessionFacts> values, Class<?> textCast) {
  /// Matches H2's SQLSTATEs for an unknown table, column, function or type, and for unsupported
  /// syntax.
  private static final Pattern UNSUPPORTED = Pattern.compile("42S.*|4200.|90...|HY...|07001");

  private static final Set<String> OID_TYPES =
      Token.words("regclass regtype regnamespace regproc regprocedure regrole");
  private static final Set<String> BEFORE_TABLE = Token.words("from join update");
  private static final Set<String> SEQUENCE_COLUMNS = Token.words("last_value is_called");

  /// Whether a statement names a system table, function or type.
  public boolean isQueried(List<Node> statement) throws SQLException {
    return hasSystemName(statement) || readsSequence(statement);
  }

  /// Whether [#isQueried] can be true under any schema, or a name is that of a system function.
  public static boolean mayBeQueried(List<Node> statement) {
    return readsOneRelation(statement)
        || SqlTree.any(
            statement,
            (level, i) -> {
              String name = level.get(i).text();
              return level.get(i).isName()
                  && (name.startsWith("pg_")
                      || name.equals("information_schema")
                      || OID_TYPES.contains(name)
                      || (has(level, i + 1, "(") && CatalogDatabase.hasFunction(name)));
            });
  }

  private static boolean readsOneRelation(List<Node> statement) {
    int from = SqlTree.find(statement, 0, "from");
    return has(statement, 0, "select")
        && statement.size() == from + (has(statement, from + 2, ".") ? 4 : 2);
  }

  /// Whether a query reads a sequence as a table.
  private boolean readsSequence(List<Node> statement) throws SQLException {
    if (!readsOneRelation(statement)) {
      return false;
    }
    int from = SqlTree.find(statement, 0, "from");
    if (SqlTree.anyNode(statement, node -> node.isAny(SEQUENCE_COLUMNS))) {
      session.refreshKnown();
    }
    List<String> name =
        SqlTree.tail(statement, from + 1).stream().filter(Node::isName).map(Node::text).toList();
    return !name.isEmpty() && session.relation(name).orElse(null) instanceof Definition.Sequence;
  }

  private boolean hasSystemName(List<Node> statement) throws SQLException {
    for (int i = 0; i < statement.size(); i++) {
      List<Node> inner = statement.get(i).children();
      if (isSystemName(statement, i)
          || (!namesSequence(at(statement, i - 1), inner) && hasSystemName(inner))) {
        return true;
      }
    }
    return false;
  }

  /// Whether a call is `nextval` or `currval` of a literal, which needs no catalog for
  /// `::regclass`.
  private static boolean namesSequence(Node function, List<Node> arguments) {
    return (function.is("nextval") || function.is("currval"))
        && at(arguments, 0).kind() == Token.Category.STRING
        && arguments.size() == (has(arguments, 1, "::", "regclass") ? 3 : 1);
  }

  private boolean isSystemName(List<Node> level, int index) throws SQLException {
    Node node = level.get(index);
    Node before = at(level, index - 1);
    if (!node.isName()) {
      return false;
    }
    if (has(level, index + 1, ".")) {
      return node.isName("information_schema");
    }
    if (OID_TYPES.contains(node.text())) {
      return before.isAny(Set.of("::", "as", "."));
    }
    if (has(level, index + 1, "(")
        ? !CatalogDatabase.hasFunction(node.text())
        : !node.text().startsWith("pg_")) {
      return false;
    }
    if (before.is(".")) {
      return at(level, index - 2).isName("pg_catalog");
    }
    // Users may give system-like names to their own tables and columns. Count the name only if it
    // is used as a function or table, and the user's schema has no object with that name.
    boolean isCall = has(level, index + 1, "(") && !before.isIdentifier();
    boolean isTable =
        before.isAny(BEFORE_TABLE)
            || (before.is(",")
                && SqlTree.find(level, 0, "from") < index
                && SqlTree.nextClause(level, SqlTree.find(level, 0, "from") + 1) > index)
            || (index == 1 && before.is("table"));
    return (isCall || isTable) && session.catalog().named(node.text()).isEmpty();
  }

  /// Prepares a catalog query against the current schema.
  public CatalogQuery prepare(List<Node> statement, List<Value> parameters) throws SQLException {
    if (!at(statement, 0).isAny(Set.of("select", "with", "values", "table", "("))) {
      throw CatalogQuery.notQuery();
    }
    boolean listsDatabases =
        SqlTree.anyNode(
            statement,
            node ->
                node.isName()
                    && node.text().contains("database")
                    && !node.isName("current_database"));
    CatalogDatabase database = CatalogDatabase.of(textCast);
    CatalogContents contents = CatalogContents.of(session, values.get(), listsDatabases);
    var context = new CatalogContext(database, contents, session, values.get(), new HashMap<>());
    try {
      return CatalogQuery.prepare(context, WrittenStatement.text(statement), parameters);
    } catch (SQLException failed) {
      throw UNSUPPORTED.matcher(failed.getSQLState()).matches()
          ? SqlStates.unsupported(
              "this catalog query",
              SqlStates.of(failed, session.knownCatalog()).message()
                  + "; it may use only the system tables and functions in docs/sql/catalogs.md")
          : failed;
    }
  }
}
