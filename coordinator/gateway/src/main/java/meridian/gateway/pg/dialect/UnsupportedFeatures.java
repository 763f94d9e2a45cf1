package meridian.gateway.pg.dialect;

import static meridian.sql.syntax.SqlTree.at;
import static meridian.sql.syntax.SqlTree.has;

import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import meridian.sql.syntax.Node;
import meridian.sql.syntax.Token;

/// Rejects, with specific messages, the PostgreSQL features that the SQL engine would misread or
/// report as syntax errors.
public final class UnsupportedFeatures {
  private static final String MANUAL = "see docs/sql/differences.md";
  private static final Set<String> COMMANDS =
      Token.words(
          """
      ( select values table with insert update delete merge explain create alter drop truncate comment
      grant revoke reindex check show set vacuum analyze analyse refresh do
      """);
  private static final Set<String> OTHER_COMMANDS =
      Token.words("call lock cluster checkpoint load reassign security import");

  private UnsupportedFeatures() {}

  public static void checkCommand(List<Node> statement) throws SQLException {
    Node verb = at(statement, 0);
    if (verb.isAny(OTHER_COMMANDS)) {
      throw SqlStates.unsupported(verb.text().toUpperCase(Locale.ROOT), MANUAL);
    }
    if (!verb.isAny(COMMANDS)) {
      throw SqlStates.syntaxAt(verb.text());
    }
    if (has(statement, 0, "explain", "(") && statement.size() > 2) {
      throw SqlStates.unsupported("EXPLAIN with options", "write EXPLAIN or EXPLAIN ANALYZE");
    }
  }
}
