package meridian.sql.dialect;

import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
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

  static Term translated(Term value, Node subscript, ColumnTypes columns) throws SQLException {
    List<Node> nodes = value.nodes();
    if (isOrdinal(subscript) || followsArray(nodes, nodes.size())) {
      return Term.of(Node.sql("#[#]", nodes, subscript.children()), SqlType.UNKNOWN);
    }
    if (value.type() != SqlType.JSON) {
      return Term.of(
          Node.sql(ARRAY_CHECK + "(#, 0)[#]", nodes, subscript.children()), SqlType.UNKNOWN);
    }
    if (columns.definesTable()) {
      return Term.of(inDefinition(nodes, subscript.children()), SqlType.JSON);
    }
    // As in a path, a subscript is a name or a position.
    return Term.of(
        Node.sql(
            "CAST(" + Operators.JSON_GET + "(#, ARRAY[CAST(# AS VARCHAR)]) AS JSON)",
            nodes,
            subscript.children()),
        SqlType.JSON);
  }

  /// A table's definition may use only H2's own operators, which need a constant name.
  private static List<Node> inDefinition(List<Node> value, List<Node> subscript)
      throws SQLException {
    Node only = subscript.size() == 1 ? subscript.getFirst() : Node.NONE;
    boolean isString = only.kind() == Node.Kind.STRING;
    String step = isString ? only.value() : only.text();
    List<Node> field = Node.parse('"' + step.replace("\"", "\"\"") + '"');
    // Of duplicate names H2 would take the first, and PostgreSQL the last, so this refuses them.
    List<Node> unique = Node.sql("(JSON_OBJECT(KEY 'v' VALUE # WITH UNIQUE KEYS)).\"v\"", value);
    if (isString && !step.matches("\\s*[-+]?\\d*")) {
      return Node.sql("CAST((#).# AS JSON)", unique, field);
    }
    if (!step.matches("0|[1-9]\\d{0,8}")) {
      throw new SQLFeatureNotSupportedException(
          "this subscript of JSON is not supported in a table definition: use a constant name or position from 0, or [ORDINAL(n)], which counts from 1",
          "0A000");
    }
    // Dumps of release 0.3.0 quote every column in an expression, and count from 1.
    if (!isString && quotesColumn(value)) {
      throw new SQLFeatureNotSupportedException(
          "the JSON subscript [%s] of a quoted column is ambiguous in a table definition: write ['%s'] to count from 0, or [ORDINAL(%s)] to count from 1, as dumps of release 0.3.0 do"
              .formatted(step, step, step),
          "0A000");
    }
    return Node.sql(
        "CAST(COALESCE((#)[ORDINAL(" + (Integer.parseInt(step) + 1) + ")], (#).#) AS JSON)",
        value,
        unique,
        field);
  }

  private static boolean quotesColumn(List<Node> level) {
    for (int i = 0; i < level.size(); i++) {
      Node node = level.get(i);
      if ((node.kind() == Node.Kind.QUOTED_NAME && !Node.at(level, i - 1).is("."))
          || quotesColumn(node.children())) {
        return true;
      }
    }
    return false;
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
