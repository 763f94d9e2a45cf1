package meridian.gateway.pg.dialect;

import java.sql.SQLException;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import meridian.sql.syntax.Node;
import meridian.sql.syntax.Profile;
import meridian.sql.syntax.Script;
import meridian.sql.syntax.SqlTree;
import meridian.sql.syntax.StatementText;

/// The nodes of a statement, which remember the client's text so that errors can point into it.
public final class WrittenStatement extends AbstractList<Node> {
  private static final int DEPTH_MAX = 200;

  private final List<Node> nodes;
  private final StatementText text;
  private final int charactersBefore;

  public WrittenStatement(List<Node> nodes, StatementText text, int charactersBefore) {
    this.nodes = nodes;
    this.text = text;
    this.charactersBefore = charactersBefore;
  }

  /// Parses a text into its non-empty statements.
  public static List<List<Node>> parse(String text) throws SQLException {
    var statements = new ArrayList<List<Node>>();
    int counted = 0;
    int characters = 0;
    for (StatementText one : Script.of(text, Profile.GATEWAY).statements()) {
      characters += text.codePointCount(counted, one.offset());
      counted = one.offset();
      List<Node> nodes = nodes(one);
      if (!nodes.isEmpty()) {
        statements.add(new WrittenStatement(nodes, one, characters));
      }
    }
    return statements;
  }

  /// Parses a text for which `standard_conforming_strings` is off.
  public static List<List<Node>> parseWithEscapes(String text) throws SQLException {
    return parse(PgTokens.withEscapeStrings(text));
  }

  public static List<Node> nodes(StatementText statement) throws SQLException {
    PgTokens.check(statement);
    return nodes(statement, 0, statement.tokens().size() - 1);
  }

  /// Returns the nodes of the tokens from `start` up to, but excluding, `end`.
  public static List<Node> nodes(StatementText statement, int start, int end) throws SQLException {
    return SqlTree.of(statement.sql(), statement.tokens().subList(start, end + 1), DEPTH_MAX);
  }

  /// Returns the client's text of a statement, or an equivalent one if the gateway has composed it.
  public static StatementText text(List<Node> statement) throws SQLException {
    return statement instanceof WrittenStatement written
        ? written.text
        : StatementText.of(SqlTree.text(statement), Profile.GATEWAY);
  }

  /// The number of characters that precede the statement in the client's message.
  public int charactersBefore() {
    return charactersBefore;
  }

  @Override
  public Node get(int index) {
    return nodes.get(index);
  }

  @Override
  public int size() {
    return nodes.size();
  }
}
