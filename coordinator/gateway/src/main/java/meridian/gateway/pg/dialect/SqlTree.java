package meridian.gateway.pg.dialect;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiPredicate;
import meridian.gateway.pg.dialect.Node.Kind;
import meridian.sql.catalog.Ddl;
import meridian.sql.syntax.Profile;
import meridian.sql.syntax.Script;
import meridian.sql.syntax.StatementText;
import meridian.sql.syntax.Token;

/// Groups the tokens of statements into lists of [Node]s, and searches and prints those. A *level*
/// is a whole statement or the contents of one pair of brackets.
public final class SqlTree {
  private static final int DEPTH_MAX = 200;

  private final String sql;
  private final Iterator<Token> tokens;

  /// Rewrites the nodes of one nesting level.
  public interface Rule {
    List<Node> apply(List<Node> level) throws SQLException;
  }

  private SqlTree(StatementText statement) throws SQLException {
    sql = statement.sql();
    tokens = statement.tokens().iterator();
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
    return new SqlTree(statement).level("", 0);
  }

  private List<Node> level(String closing, int depth) throws SQLException {
    if (depth > DEPTH_MAX) {
      throw new SQLException(
          "brackets are nested more than " + DEPTH_MAX + " deep: simplify the statement", "54001");
    }
    var nodes = new ArrayList<Node>();
    for (Node node = next(); node.kind() != Kind.END; node = next()) {
      if (node.is(closing)) {
        return nodes;
      }
      boolean isSecondString =
          node.kind() == Kind.STRING
              && last(nodes).kind() == Kind.STRING
              && !has(nodes, nodes.size() - 2, "language");
      if (node.is(")") || node.is("]") || isSecondString) {
        throw SqlStates.syntaxAt(node.text());
      }
      nodes.add(
          node.is("(") || node.is("[")
              ? new Node(Kind.GROUP, node.text(), level(closing(node), depth + 1))
              : node);
    }
    if (depth > 0) {
      throw SqlStates.syntax("syntax error at end of input: missing " + closing);
    }
    return nodes;
  }

  private Node next() throws SQLException {
    return PgTokens.node(tokens.next(), sql);
  }

  private static String closing(Node opening) {
    return opening.is("(") ? ")" : "]";
  }

  /// Parses an SQL template, and substitutes the arguments for `$1`, `$2` and so on.
  @SafeVarargs
  public static List<Node> sql(String template, List<Node>... arguments) throws SQLException {
    return rewrite(
        nodes(StatementText.of(template, Profile.GATEWAY)),
        level -> {
          var out = new ArrayList<Node>();
          for (Node node : level) {
            out.addAll(
                node.kind() == Kind.PARAMETER
                    ? arguments[Integer.parseInt(node.text()) - 1]
                    : List.of(node));
          }
          return out;
        });
  }

  /// Applies a rule to every nesting level, innermost first.
  public static List<Node> rewrite(List<Node> level, Rule rule) throws SQLException {
    var out = new ArrayList<Node>(level.size());
    for (Node node : level) {
      out.add(node.children().isEmpty() ? node : node.with(rewrite(node.children(), rule)));
    }
    return rule.apply(out);
  }

  /// Whether a condition holds at any position, at any nesting level.
  public static boolean any(List<Node> level, BiPredicate<List<Node>, Integer> condition) {
    for (int i = 0; i < level.size(); i++) {
      if (condition.test(level, i) || any(level.get(i).children(), condition)) {
        return true;
      }
    }
    return false;
  }

  /// Prints nodes as SQL text that parses to the same nodes.
  public static String text(List<Node> level) {
    var out = new StringBuilder();
    write(level, out);
    return out.toString();
  }

  private static void write(List<Node> level, StringBuilder out) {
    Node before = Node.END;
    for (Node node : level) {
      out.append(areAdjacent(before, node) ? "" : " ")
          .append(
              switch (node.kind()) {
                case QUOTED -> Ddl.quoted(node.text());
                case STRING -> Ddl.literal(node.text());
                case PARAMETER -> "$" + node.text();
                case WORD, NUMBER, SIGN, GROUP, END -> node.text();
              });
      if (node.kind() == Kind.GROUP) {
        write(node.children(), out);
        out.append(closing(node));
      }
      before = node;
    }
  }

  private static boolean areAdjacent(Node left, Node right) {
    return left.kind() == Kind.END
        || right.is(",")
        || (right.is(".") && left.isName())
        || (left.is(".") && right.kind() != Kind.NUMBER)
        || (right.is("::") && left.kind() != Kind.SIGN)
        || (left.is("::") && right.isName())
        || (right.kind() == Kind.GROUP && OperandBoundaries.isIdentifier(left));
  }

  public static Node at(List<Node> level, int index) {
    return index >= 0 && index < level.size() ? level.get(index) : Node.END;
  }

  public static Node last(List<Node> level) {
    return at(level, level.size() - 1);
  }

  /// Returns the nodes from `start` to the end; none if `start` is past the end.
  public static List<Node> tail(List<Node> level, int start) {
    return level.subList(Math.min(start, level.size()), level.size());
  }

  /// Whether the given sequence of keywords or operators begins at `start`.
  public static boolean has(List<Node> level, int start, String... syntax) {
    for (int i = 0; i < syntax.length; i++) {
      if (!at(level, start + i).is(syntax[i])) {
        return false;
      }
    }
    return true;
  }

  /// Returns the first position, from `start`, of a sequence of keywords or operators;
  /// `level.size()` if it is absent.
  public static int find(List<Node> level, int start, String... syntax) {
    int index = Math.min(start, level.size());
    while (index < level.size() && !has(level, index, syntax)) {
      index++;
    }
    return index;
  }

  /// Splits nodes at a separator. An empty list has no parts.
  public static List<List<Node>> split(List<Node> level, String separator) {
    var parts = new ArrayList<List<Node>>();
    for (int start = 0; !level.isEmpty() && start <= level.size(); ) {
      int end = find(level, start, separator);
      parts.add(level.subList(start, end));
      start = end + 1;
    }
    return parts;
  }

  /// Joins lists of nodes with commas.
  public static List<Node> join(List<List<Node>> parts) {
    var out = new ArrayList<Node>();
    for (List<Node> part : parts) {
      out.add(new Node(Kind.SIGN, ","));
      out.addAll(part);
    }
    return tail(out, 1);
  }
}
