package meridian.gateway.pg.dialect;

import static meridian.gateway.pg.dialect.SqlTree.at;
import static meridian.gateway.pg.dialect.SqlTree.has;

import java.sql.SQLException;
import java.util.List;
import java.util.Set;

/// Prepares statements for the SQL engine. They pass as the client wrote them, unless they have no
/// effect.
public final class PgDialect {
  private PgDialect() {}

  public static List<String> translate(List<Node> statement) throws SQLException {
    UnsupportedFeatures.checkCommand(statement);
    Node verb = at(statement, 0);
    if (verb.is("vacuum")
        && !SqlTree.any(
            statement, (level, i) -> level.get(i).isAny(Set.of("analyze", "analyse")))) {
      return List.of();
    }
    // The engine keeps the letter case of users' names, so it gets them folded.
    return List.of(
        verb.isAny(Set.of("grant", "revoke", "show", "check"))
            ? SqlTree.text(statement)
            : WrittenStatement.text(statement));
  }

  /// Whether a call is `nextval` or `currval` of a literal, which needs no catalog for
  /// `::regclass`.
  public static boolean namesSequence(Node function, List<Node> arguments) {
    return (function.is("nextval") || function.is("currval"))
        && at(arguments, 0).kind() == Node.Kind.STRING
        && arguments.size() == (has(arguments, 1, "::", "regclass") ? 3 : 1);
  }
}
