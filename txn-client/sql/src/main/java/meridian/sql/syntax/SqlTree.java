package meridian.sql.syntax;

import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import meridian.sql.syntax.Token.Category;

/// Groups the tokens of a statement into [Node]s, for rewrites that need no grammar. A *level* is a
/// whole statement or the contents of one pair of brackets. Rewrites move whole nodes, so they can
/// neither split a literal nor renumber a parameter.
public final class SqlTree {
  private static final Set<String> CLAUSES =
      Token.words(
          "from where group having window order limit offset fetch for union intersect except");

  /// Rewrites the nodes of one nesting level.
  public interface Rule {
    List<Node> apply(List<Node> level) throws SQLException;
  }

  private SqlTree() {}

  /// @param tokens those of `sql`, of which the last marks the end
  public static List<Node> of(String sql, List<Token> tokens, int depthMax) throws SQLException {
    var outer = new ArrayDeque<List<Node>>();
    List<Node> level = new ArrayList<>();
    int at = tokens.getFirst().start();
    for (Token token : tokens.subList(0, tokens.size() - 1)) {
      Node node = node(token, sql, at);
      at = token.end();
      if (node.isGroup()) {
        outer.push(level);
        level = new ArrayList<>();
        outer.element().add(node.with(level));
        if (outer.size() > depthMax) {
          throw new SQLException(
              "brackets are nested more than " + depthMax + " deep: simplify the statement",
              "54001");
        }
      } else if (!outer.isEmpty() && node.is(closing(outer.element().getLast()))) {
        level = outer.pop();
      } else if (node.is(")") || node.is("]") || node.is("}")) {
        throw new SQLException("syntax error at or near \"" + node.text() + '"', "42601");
      } else {
        level.add(node);
      }
    }
    if (!outer.isEmpty()) {
      throw new SQLException(
          "syntax error at end of input: missing " + closing(outer.element().getLast()), "42601");
    }
    return level;
  }

  private static Node node(Token token, String sql, int start) {
    if (token.category() == Category.PARAMETER
        && sql.charAt(token.start()) == '?'
        && !token.value().startsWith("?")) {
      return Node.of(Category.PARAMETER, token.value(), token.sql());
    }
    // No keyword has other letters, although some of them equal an ASCII one if case is ignored.
    boolean isForeign =
        token.category() == Category.WORD && token.value().chars().anyMatch(c -> c >= 128);
    return new Node(
        isForeign ? Category.QUOTED : token.category(),
        token.value(),
        List.of(),
        sql,
        start,
        token.end());
  }

  private static String closing(Node opening) {
    return opening.is("(") ? ")" : opening.is("[") ? "]" : "}";
  }

  /// Parses an SQL template, and substitutes the arguments for `$1`, `$2` and so on.
  @SafeVarargs
  public static List<Node> sql(String template, List<Node>... arguments) throws SQLException {
    return rewrite(
        of(template, Lexer.tokens(template, Profile.GATEWAY), Tokens.DEPTH_MAX),
        level -> {
          var out = new ArrayList<Node>();
          for (Node node : level) {
            out.addAll(
                node.kind() == Category.PARAMETER
                    ? arguments[Integer.parseInt(node.text()) - 1]
                    : List.of(node));
          }
          return out;
        });
  }

  /// Prints nodes as they were written.
  public static String text(List<Node> level) {
    var out = new StringBuilder();
    write(level, out);
    return out.toString().trim();
  }

  private static void write(List<Node> level, StringBuilder out) {
    Node before = Node.END;
    for (Node node : level) {
      // Nodes that a rewrite has made neighbors must not be read as one token.
      boolean isMoved =
          before.kind() != Category.END
              && (before.end() != node.start() || !before.source().equals(node.source()))
              && !before.isGroup();
      out.append(isMoved && node.source().charAt(node.start()) != ' ' ? " " : "")
          .append(node.source(), node.start(), node.end());
      if (node.isGroup()) {
        write(node.children(), out);
        out.append(closing(node));
      }
      before = node;
    }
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

  public static boolean anyNode(List<Node> level, Predicate<Node> condition) {
    return any(level, (nodes, i) -> condition.test(nodes.get(i)));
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
      out.add(Node.of(Category.SIGN, ",", ","));
      out.addAll(part);
    }
    return tail(out, 1);
  }

  /// Returns the position of the query's next clause, or `level.size()` if there is none.
  public static int nextClause(List<Node> level, int start) {
    int end = Math.min(start, level.size());
    while (end < level.size() && !startsClause(level, end)) {
      end++;
    }
    return end;
  }

  private static boolean startsClause(List<Node> level, int index) {
    return level.get(index).isAny(CLAUSES)
        && !at(level, index - 1).isAny(Set.of("as", ".", "distinct", "within"));
  }
}
