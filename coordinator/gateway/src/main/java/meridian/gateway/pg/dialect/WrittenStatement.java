package meridian.gateway.pg.dialect;

import java.sql.SQLException;
import java.util.AbstractList;
import java.util.List;
import meridian.sql.syntax.Profile;
import meridian.sql.syntax.StatementText;

/// The nodes of a statement, which remember the client's text so that errors can point into it.
public final class WrittenStatement extends AbstractList<Node> {
  private final List<Node> nodes;
  private final StatementText text;
  private final int charactersBefore;

  public WrittenStatement(List<Node> nodes, StatementText text, int charactersBefore) {
    this.nodes = nodes;
    this.text = text;
    this.charactersBefore = charactersBefore;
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
