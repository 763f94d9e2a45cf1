package meridian.sql.syntax;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import meridian.sql.syntax.Token.Category;

/// A token, or a pair of brackets with the nodes between them.
///
/// @param text the token's [value][Token#value], or the opening bracket
/// @param source has the token as written from `start` to `end`, after its white space
public record Node(
    Category kind, String text, List<Node> children, String source, int start, int end) {
  /// The sentinel returned for any position outside a list of nodes.
  public static final Node END = of(Category.END, "", "");

  private static final Set<String> KEYWORDS =
      Token.words(
          """
      all and as between by case default distinct else escape except from having ilike in intersect
      is join like limit not offset on or over returning select set then union using values when where
      """);

  public static Node of(Category kind, String text, String written) {
    return new Node(kind, text, List.of(), " " + written, 0, written.length() + 1);
  }

  public static Node word(String text) {
    return of(Category.WORD, text, text);
  }

  public static Node quoted(String name) {
    return of(Category.QUOTED, name, Token.quoted(name));
  }

  public static Node string(String value) {
    return of(Category.STRING, value, Token.literal(value));
  }

  /// Whether this node is the given keyword, operator or opening bracket. Always false for quoted
  /// text.
  public boolean is(String syntax) {
    return isSyntax() && text.equalsIgnoreCase(syntax);
  }

  /// @param syntax keywords in lower case, and signs
  public boolean isAny(Set<String> syntax) {
    return isSyntax() && syntax.contains(key());
  }

  private boolean isSyntax() {
    return kind == Category.WORD || kind == Category.SIGN;
  }

  public boolean isGroup() {
    return is("(") || is("[") || is("{");
  }

  public boolean isName() {
    return kind == Category.WORD || kind == Category.QUOTED;
  }

  /// Whether this node is the identifier `name`, quoted or not.
  public boolean isName(String name) {
    return isName() && text.equals(name);
  }

  /// Whether this node is a name, other than a keyword that precedes operands.
  public boolean isIdentifier() {
    return isName() && !isAny(KEYWORDS);
  }

  /// The text in lower case, for comparisons.
  public String key() {
    return text.toLowerCase(Locale.ROOT);
  }

  public Node with(List<Node> others) {
    return new Node(kind, text, others, source, start, end);
  }
}
