package meridian.sql.dialect;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/// The statements in a text that was given to one JDBC call.
///
/// @param statements at least one; if there are several, their parameters carry their numbers
/// @param parameters how many parameters the text has
public record Script(List<String> statements, int parameters) {
  public static Script of(String sql) throws SQLException {
    List<Node> nodes = Node.parse(sql);
    var statements = new ArrayList<String>();
    List<List<Node>> parts = Node.split(nodes, ";").stream().filter(p -> !p.isEmpty()).toList();
    if (parts.size() > 1) {
      parts.forEach(part -> statements.add(Node.written(part)));
    } else {
      statements.add(sql);
    }
    return new Script(List.copyOf(statements), lastParameter(nodes));
  }

  private static int lastParameter(List<Node> level) {
    int last = 0;
    for (Node node : level) {
      boolean isParameter = node.kind() == Node.Kind.PARAMETER;
      last = Math.max(last, isParameter ? node.number() : lastParameter(node.children()));
    }
    return last;
  }

  /// Whether a statement begins, ends or marks a transaction.
  public boolean controlsTransactions() throws SQLException {
    for (String sql : statements) {
      if (TransactionWords.translate(sql, Token.of(sql)).isPresent()) {
        return true;
      }
    }
    return false;
  }
}
