package meridian.gateway.pg.dialect;

import java.util.AbstractList;
import java.util.List;

/// The nodes of a statement, which remember the client's text so that errors can point into it.
public final class WrittenStatement extends AbstractList<Node> {
  private final List<Node> nodes;
  private final String text;
  private final int charactersBefore;

  WrittenStatement(List<Node> nodes, String text, int charactersBefore) {
    this.nodes = nodes;
    this.text = text;
    this.charactersBefore = charactersBefore;
  }

  /// Returns the client's text of a statement, or an equivalent one if the gateway has composed it.
  public static String text(List<Node> statement) {
    return statement instanceof WrittenStatement written ? written.text : SqlTree.text(statement);
  }

  /// Converts an offset in the statement to a position in the client's message, in characters from
  /// 1.
  public int position(int offset) {
    return charactersBefore + text.codePointCount(0, Math.min(offset, text.length())) + 1;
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
