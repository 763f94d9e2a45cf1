package meridian.gateway.pg.dialect;

import static meridian.gateway.pg.dialect.SqlTree.at;
import static meridian.gateway.pg.dialect.SqlTree.has;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Prepares statements for the SQL engine. Queries and changes pass as the client wrote them. Other
/// statements lose the clauses that have no effect, and are split if they name several objects.
public final class PgDialect {
  private static final Set<String> UNCHANGED =
      SqlTree.words("( select values table with insert update delete merge explain");
  private static final Set<String> DEFINITIONS = SqlTree.words("create alter drop");
  private static final Set<String> RESERVED_BY_H2 =
      SqlTree.words("minus rownum qualify system_user current_path _rowid_");
  private static final Set<String> COLLATIONS = SqlTree.words("default C POSIX ucs_basic");

  private PgDialect() {}

  public static Translation translate(List<Node> statement) throws SQLException {
    UnsupportedFeatures.checkCommand(statement);
    Node verb = at(statement, 0);
    if (verb.is("vacuum")
        && !SqlTree.any(
            statement, (level, i) -> level.get(i).isAny(Set.of("analyze", "analyse")))) {
      return new Translation(List.of(), List.of());
    }
    if (verb.isAny(UNCHANGED)) {
      return new Translation(List.of(WrittenStatement.text(statement)), List.of());
    }
    List<Node> nodes = normalize(statement);
    return verb.isAny(DEFINITIONS)
        ? DdlTranslator.translate(nodes)
        : new Translation(List.of(SqlTree.text(nodes)), List.of());
  }

  /// Removes schemas, collations and ONLY, and quotes the names that H2 would take for keywords.
  public static List<Node> normalize(List<Node> statement) throws SQLException {
    return SqlTree.rewrite(statement, PgDialect::unqualified);
  }

  private static List<Node> unqualified(List<Node> level) throws SQLException {
    var out = new ArrayList<Node>(level.size());
    for (int i = 0; i < level.size(); i++) {
      UnsupportedFeatures.checkClause(level, i);
      Node node = level.get(i);
      if ((node.isName("public") || node.isName("pg_catalog")) && has(level, i + 1, ".")) {
        i++;
      } else if (node.is("collate")) {
        i += has(level, i + 2, ".") ? 3 : 1;
        if (!COLLATIONS.contains(at(level, i).text())) {
          throw SqlStates.unsupported(
              "the collation " + at(level, i).text(), "all text has the collation C");
        }
      } else if (node.kind() == Node.Kind.WORD
          && (node.isAny(RESERVED_BY_H2) || SqlTree.last(out).is("."))) {
        out.add(Node.quoted(node.text()));
      } else if (!node.is("only") || at(level, i - 1).isAny(Set.of("row", "rows"))) {
        out.add(node);
      }
    }
    return out;
  }

  /// Whether a call is `nextval` or `currval` of a literal, which needs no catalog for
  /// `::regclass`.
  public static boolean namesSequence(Node function, List<Node> arguments) {
    return (function.is("nextval") || function.is("currval"))
        && at(arguments, 0).kind() == Node.Kind.STRING
        && arguments.size() == (has(arguments, 1, "::", "regclass") ? 3 : 1);
  }
}
