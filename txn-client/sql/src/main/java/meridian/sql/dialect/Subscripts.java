package meridian.sql.dialect;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import meridian.sql.dialect.Term.SqlType;

/// Subscripts of JSON count from 0, as in PostgreSQL. H2 counts from 1, which only definitions of
/// earlier releases and the explicit form `value[ORDINAL(n)]` keep.
public final class Subscripts {
  /// H2 refuses this function for anything but an array, before it folds constants or stores a
  /// definition. Earlier releases have it too.
  public static final String ARRAY_CHECK = "TRIM_ARRAY";

  private static final String ORDINAL = "ORDINAL";

  private Subscripts() {}

  static boolean isAt(List<Node> level, int at) {
    Node node = Node.at(level, at);
    return node.is("[") && !node.children().isEmpty() && !Node.at(level, at - 1).is("ARRAY");
  }

  static Term translated(Term value, Node subscript) throws SQLException {
    List<Node> nodes = value.nodes();
    if (isOrdinal(subscript) || followsArray(nodes, nodes.size())) {
      return Term.of(Node.sql("#[#]", nodes, subscript.children()), SqlType.UNKNOWN);
    }
    if (value.type() != SqlType.JSON) {
      return Term.of(
          Node.sql(ARRAY_CHECK + "(#, 0)[#]", nodes, subscript.children()), SqlType.UNKNOWN);
    }
    // As in a path, a subscript is a name or a position.
    return Term.of(
        Node.sql(
            "CAST(" + Operators.JSON_GET + "(#, ARRAY[CAST(# AS VARCHAR)]) AS JSON)",
            nodes,
            subscript.children()),
        SqlType.JSON);
  }

  /// Gives the explicit form H2's syntax, after all other translations.
  static List<Node> withoutOrdinals(List<Node> level) {
    return level.stream()
        .map(node -> isOrdinal(node) ? node.with(node.children().getLast().children()) : node)
        .toList();
  }

  /// A stored definition, written so that its subscripts keep their meaning in a new statement.
  public static String explicit(String stored) {
    try {
      return stored.contains("[")
          ? Node.written(Node.everywhere(Node.parse(stored), Subscripts::withOrdinals))
          : stored;
    } catch (SQLException unreadable) {
      return stored; // loading it reports the same error
    }
  }

  private static List<Node> withOrdinals(List<Node> level) throws SQLException {
    var result = new ArrayList<>(level);
    for (int i = 0; i < level.size(); i++) {
      if (isAt(level, i) && !followsArray(level, i)) {
        result.set(i, level.get(i).with(Node.sql(ORDINAL + "(#)", level.get(i).children())));
      }
    }
    return result;
  }

  private static boolean followsArray(List<Node> level, int at) {
    return Node.startsWith(level, at - 2, ARRAY_CHECK, "(")
        || Node.startsWith(level, at - 2, "ARRAY", "[");
  }

  private static boolean isOrdinal(Node node) {
    return node.is("[")
        && node.children().size() == 2
        && Node.startsWith(node.children(), 0, ORDINAL, "(");
  }
}
