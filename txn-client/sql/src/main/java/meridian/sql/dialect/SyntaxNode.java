package meridian.sql.dialect;

import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import meridian.sql.syntax.Literals;

/// A token of a statement, or a pair of brackets with the nodes between them. A list of nodes at
/// one nesting depth is a *level*. Rewrites move whole nodes, and a parameter carries its number,
/// so a rewrite can neither split a literal nor renumber a parameter.
///
/// @param space the white space before the node; a comment counts as one blank
/// @param text the text as written; for a group, its opening bracket; for a parameter, its number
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
    /// A literal in plain single quotes.
    STRING,
    NUMBER,
    PARAMETER,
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
    var outer = new ArrayDeque<List<SyntaxNode>>();
    List<SyntaxNode> level = new ArrayList<>();
    int plain = 0;
    boolean hasNumbered = false;
    int at = 0;
    for (Token token : Token.of(sql)) {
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
      } else if (text.equals("?")) {
        level.add(parameter(++plain).after(space));
      } else {
        level.add(of(space, text, token.word()));
        hasNumbered |= level.getLast().kind == Kind.PARAMETER;
      }
    }
    if (!outer.isEmpty()) {
      throw syntax(
          "\"%s\" or a closing quote is missing".formatted(outer.peek().getLast().closing()));
    }
    if (plain > 0 && hasNumbered) {
      throw syntax("write all parameters as ?, or all with numbers such as $1");
    }
    return level;
  }

  private static SyntaxNode of(String space, String text, String word) throws SQLException {
    char first = text.charAt(0);
    boolean isClosed = text.length() > 1 && text.charAt(text.length() - 1) == first;
    if ((first == '?' || first == '$') && text.matches(".0*[1-9]\\d{0,5}")) {
      return parameter(Integer.parseInt(text.substring(1))).after(space);
    }
    if (first == '$' && Token.DOLLAR_TAG.matcher(text).lookingAt()) {
      return string(Literals.dollarQuoted(text)).after(space);
    }
    if (text.regionMatches(true, 0, "E'", 0, 2)) {
      return string(Literals.escaped(text)).after(space.isEmpty() ? " " : space);
    }
    Kind kind;
    if (first == '\'' && isClosed) {
      kind = Kind.STRING;
    } else if ((first == '"' || first == '`') && isClosed) {
      kind = Kind.QUOTED_NAME;
    } else if (Character.isDigit(first) || (first == '.' && text.length() > 1)) {
      kind = Kind.NUMBER;
    } else if (Token.startsWord(first) && text.indexOf('\'') < 0 && text.indexOf('"') < 0) {
      kind = Kind.WORD;
    } else {
      kind = Kind.SIGN;
    }
    return new SyntaxNode(kind, space, text, word, List.of());
  }

  // --- building ---

  static SyntaxNode string(String value) {
    String text = "'" + value.replace("'", "''") + "'";
    return new SyntaxNode(Kind.STRING, " ", text, text, List.of());
  }

  static SyntaxNode quoted(String name) {
    String text = '"' + name.replace("\"", "\"\"") + '"';
    return new SyntaxNode(Kind.QUOTED_NAME, " ", text, text, List.of());
  }

  static SyntaxNode parameter(int number) {
    return new SyntaxNode(Kind.PARAMETER, " ", Integer.toString(number), "?", List.of());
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

  /// A name or a string without its quotes.
  String value() {
    if (kind != Kind.QUOTED_NAME && kind != Kind.STRING) {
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

  int number() {
    return Integer.parseInt(text);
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
    return written(level, number -> "?" + number);
  }

  static String written(List<SyntaxNode> level, IntFunction<String> parameter) {
    var sql = new StringBuilder();
    write(sql, level, parameter);
    return sql.toString().strip();
  }

  private static void write(
      StringBuilder sql, List<SyntaxNode> level, IntFunction<String> parameter) {
    SyntaxNode previous = NONE;
    for (SyntaxNode node : level) {
      // Insert a space where a rewrite has made two nodes adjacent that would be read as one token.
      boolean wouldMerge = node.space.isEmpty() && previous.isWordLike() && node.isWordLike();
      sql.append(wouldMerge ? " " : node.space);
      sql.append(node.kind == Kind.PARAMETER ? parameter.apply(node.number()) : node.text);
      if (node.kind == Kind.GROUP) {
        write(sql, node.children, parameter);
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
