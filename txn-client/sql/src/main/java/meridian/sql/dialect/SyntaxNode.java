package meridian.sql.dialect;

import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.Token;

/// A token of a statement, or a pair of brackets with the nodes between them. A list of nodes at
/// one nesting depth is a *level*. Rewrites move whole nodes, and a parameter carries its number,
/// so a rewrite can neither split a literal nor renumber a parameter.
///
/// @param space the white space before the node; a comment counts as one blank
/// @param text the text as written; for a group, its opening bracket
/// @param word the form used in comparisons: upper case for an unquoted word, otherwise the text
record SyntaxNode(Kind kind, String space, String text, String word, List<SyntaxNode> children) {
  /// The placeholder returned for a position outside a list of nodes.
  static final SyntaxNode NONE = new SyntaxNode(Kind.SIGN, "", "", "", List.of());

  private static final int DEPTH_MAX = 1_000;
  private static final String OPENING = "([{";
  private static final String CLOSING = ")]}";

  enum Kind {
    WORD,
    QUOTED_NAME,
    LITERAL,
    GROUP,
    /// An operator, punctuation, or any other token that is passed to H2 uninterpreted.
    SIGN
  }

  /// A rewrite of the nodes of one nesting level.
  @FunctionalInterface
  interface Rule {
    List<SyntaxNode> apply(List<SyntaxNode> level) throws SQLException;
  }

  // --- reading ---

  static List<SyntaxNode> parse(String sql) throws SQLException {
    return parse(sql, Lexer.verbatim(sql).remaining());
  }

  static List<SyntaxNode> parse(String sql, List<Token> tokens) throws SQLException {
    var outer = new ArrayDeque<List<SyntaxNode>>();
    List<SyntaxNode> level = new ArrayList<>();
    int at = 0;
    for (Token token : tokens.subList(0, tokens.size() - 1)) {
      String before = sql.substring(at, token.start());
      String space = before.isBlank() ? before : " ";
      String text = sql.substring(token.start(), token.end());
      at = token.end();
      if (text.length() == 1 && OPENING.contains(text)) {
        var children = new ArrayList<SyntaxNode>();
        level.add(new SyntaxNode(Kind.GROUP, space, text, text, children));
        outer.push(level);
        level = children;
        if (outer.size() > DEPTH_MAX) {
          throw new SQLException(
              "the statement is nested too deeply: use at most %d levels of parentheses"
                  .formatted(DEPTH_MAX),
              "54001");
        }
      } else if (text.length() == 1 && CLOSING.contains(text)) {
        if (outer.isEmpty() || !outer.peek().getLast().closing().equals(text)) {
          throw syntax("unexpected \"%s\" at character %d".formatted(text, token.end()));
        }
        level = outer.pop();
      } else {
        level.add(of(token, space, text));
      }
    }
    if (!outer.isEmpty()) {
      throw syntax(
          "\"%s\" or a closing quote is missing".formatted(outer.peek().getLast().closing()));
    }
    return level;
  }

  private static SyntaxNode of(Token token, String space, String text) {
    Kind kind =
        switch (token.category()) {
          case WORD -> Kind.WORD;
          case QUOTED ->
              Character.isLetter(text.charAt(0)) ? Kind.SIGN : Kind.QUOTED_NAME; // U&"..."
          case STRING, BYTES, NUMBER, PARAMETER -> Kind.LITERAL;
          case SIGN, END -> Kind.SIGN;
        };
    boolean isUnnumbered =
        text.equals("?")
            && token.category() == Token.Category.PARAMETER
            && !token.value().equals(text);
    return new SyntaxNode(
        kind,
        space,
        isUnnumbered ? token.sql() : text,
        kind == Kind.WORD ? token.key() : text,
        List.of());
  }

  // --- building ---

  static SyntaxNode quoted(String name) {
    String text = Token.quoted(name);
    return new SyntaxNode(Kind.QUOTED_NAME, " ", text, text, List.of());
  }

  /// Parses a SQL template, replacing each `#` with the next part.
  ///
  /// @param parts the replacements, each a node or a list of nodes
  static List<SyntaxNode> sql(String template, Object... parts) throws SQLException {
    return filled(parse(" " + template), List.of(parts).iterator());
  }

  private static List<SyntaxNode> filled(List<SyntaxNode> template, Iterator<Object> parts) {
    var level = new ArrayList<SyntaxNode>();
    for (SyntaxNode node : template) {
      if (node.is("#")) {
        Object part = parts.next();
        int first = level.size();
        for (Object one : part instanceof List<?> several ? several : List.of(part)) {
          level.add(
              level.size() == first ? ((SyntaxNode) one).after(node.space) : (SyntaxNode) one);
        }
      } else {
        level.add(node.kind == Kind.GROUP ? node.with(filled(node.children, parts)) : node);
      }
    }
    return level;
  }

  SyntaxNode with(List<SyntaxNode> others) {
    return new SyntaxNode(kind, space, text, word, others);
  }

  SyntaxNode after(String blanks) {
    return new SyntaxNode(kind, blanks, text, word, children);
  }

  /// Applies a rule to a level and to all levels within it, the innermost first.
  static List<SyntaxNode> everywhere(List<SyntaxNode> level, Rule rule) throws SQLException {
    var inner = new ArrayList<SyntaxNode>(level.size());
    for (SyntaxNode node : level) {
      inner.add(node.kind == Kind.GROUP ? node.with(everywhere(node.children, rule)) : node);
    }
    return rule.apply(inner);
  }

  // --- inspecting ---

  boolean is(String other) {
    return word.equals(other);
  }

  boolean isAny(Set<String> words) {
    return words.contains(word);
  }

  boolean isName() {
    return kind == Kind.WORD || kind == Kind.QUOTED_NAME;
  }

  /// A name without its quotes.
  String value() {
    if (kind != Kind.QUOTED_NAME) {
      return text;
    }
    String quote = text.substring(0, 1);
    return text.substring(1, text.length() - 1).replace(quote + quote, quote);
  }

  /// Returns the unquoted name in upper case, for comparisons. Names are case-insensitive even if
  /// quoted.
  String key() {
    return value().toUpperCase(Locale.ROOT);
  }

  static SyntaxNode at(List<SyntaxNode> level, int index) {
    return index >= 0 && index < level.size() ? level.get(index) : NONE;
  }

  static boolean startsWith(List<SyntaxNode> level, int from, String... words) {
    for (int i = 0; i < words.length; i++) {
      if (!at(level, from + i).is(words[i])) {
        return false;
      }
    }
    return true;
  }

  /// Returns the position of the first occurrence of a sequence of words, or `level.size()` if
  /// there is none.
  static int find(List<SyntaxNode> level, int from, String... words) {
    for (int i = from; i < level.size(); i++) {
      if (startsWith(level, i, words)) {
        return i;
      }
    }
    return level.size();
  }

  static List<SyntaxNode> from(List<SyntaxNode> level, int start) {
    return level.subList(Math.min(start, level.size()), level.size());
  }

  static List<List<SyntaxNode>> split(List<SyntaxNode> level, String separator) {
    var parts = new ArrayList<List<SyntaxNode>>();
    for (int start = 0; start <= level.size(); ) {
      int end = find(level, start, separator);
      parts.add(level.subList(start, end));
      start = end + 1;
    }
    return parts;
  }

  /// Whether a node passes a test, at any depth.
  static boolean any(List<SyntaxNode> level, Predicate<SyntaxNode> test) {
    for (SyntaxNode node : level) {
      if (test.test(node) || any(node.children, test)) {
        return true;
      }
    }
    return false;
  }

  // --- writing ---

  /// Returns the SQL text of a list of nodes, with numbered parameters.
  static String written(List<SyntaxNode> level) {
    var sql = new StringBuilder();
    write(sql, level);
    return sql.toString().strip();
  }

  private static void write(StringBuilder sql, List<SyntaxNode> level) {
    SyntaxNode previous = NONE;
    for (SyntaxNode node : level) {
      // Insert a space where a rewrite has made two nodes adjacent that would be read as one token.
      boolean wouldMerge = node.space.isEmpty() && previous.isWordLike() && node.isWordLike();
      sql.append(wouldMerge ? " " : node.space);
      sql.append(node.text);
      if (node.kind == Kind.GROUP) {
        write(sql, node.children);
        sql.append(node.closing());
      }
      previous = node;
    }
  }

  private boolean isWordLike() {
    return kind != Kind.GROUP && kind != Kind.SIGN;
  }

  private String closing() {
    return String.valueOf(CLOSING.charAt(OPENING.indexOf(text)));
  }

  static SQLException syntax(String message) {
    return new SQLException("syntax error: " + message, "42601");
  }

  static SQLException unsupported(String what, String hint) {
    return new SQLFeatureNotSupportedException(what + " is not supported: " + hint, "0A000");
  }
}
