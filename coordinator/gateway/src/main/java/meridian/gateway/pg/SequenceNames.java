package meridian.gateway.pg;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import meridian.gateway.pg.catalog.PgCatalog;
import meridian.sql.syntax.Identifiers;
import meridian.sql.syntax.Node;
import meridian.sql.syntax.Profile;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.SqlTree;
import meridian.sql.syntax.Token;

/// Resolves the sequence name in the first argument of `nextval`, `currval` and `setval`.
final class SequenceNames {
  private static final Set<String> FUNCTIONS = Token.words("nextval currval setval");

  private SequenceNames() {}

  /// Replaces sequence arguments such as `pg_get_serial_sequence('t', 'id')` and `'s'::regclass`
  /// with literals, because one statement cannot use both the system catalogs and a sequence.
  static List<Node> inline(List<Node> statement, PgCatalog catalog) throws SQLException {
    if (!SqlTree.any(statement, SequenceNames::isCall)) {
      return statement;
    }
    return SqlTree.rewrite(
        statement,
        level -> {
          var out = new ArrayList<>(level);
          for (int i = 0; i < level.size(); i++) {
            if (isCall(level, i)) {
              var arguments = new ArrayList<>(SqlTree.split(level.get(i + 1).children(), ","));
              List<Node> name = literal(arguments.getFirst(), catalog);
              if (!name.equals(arguments.set(0, name))) {
                out.set(i + 1, level.get(i + 1).with(SqlTree.join(arguments)));
              }
            }
          }
          return out;
        });
  }

  private static boolean isCall(List<Node> level, int index) {
    return level.get(index).isAny(FUNCTIONS)
        && SqlTree.has(level, index + 1, "(")
        && !level.get(index + 1).children().isEmpty();
  }

  private static List<Node> literal(List<Node> argument, PgCatalog catalog) throws SQLException {
    if (argument.size() == 2
        && SqlTree.has(argument, 0, "cast", "(")
        && SqlTree.has(argument.getLast().children(), 1, "as", "regclass")) {
      return argument.getLast().children().subList(0, 1);
    }
    if (argument.size() == 3 && SqlTree.has(argument, 1, "::", "regclass")) {

      return argument.subList(0, 1);
    }
    if (!SqlTree.has(argument, argument.size() - 2, "pg_get_serial_sequence", "(")
        || SqlTree.any(argument, (level, i) -> level.get(i).kind() == Token.Category.PARAMETER)) {
      return argument;
    }
    try (ResultSet row = catalog.prepare(SqlTree.sql("select $1", argument), List.of()).execute()) {
      String name = row.next() ? row.getString(1) : null;
      return List.of(name == null ? Node.word("null") : Node.string(name));
    }
  }

  /// Extracts the sequence name from a text such as `public."Ids"`.
  static List<String> parse(String text) throws SQLException {
    try {
      return Identifiers.parts(text, Profile.GATEWAY);
    } catch (SqlError invalid) {
      throw new SQLException("relation \"" + text + "\" does not exist", "42P01", invalid);
    }
  }
}
