package meridian.sql.syntax;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import meridian.sql.syntax.Token.Category;

/// The tokens of a statement, and the position up to which the parsers have read them.
public class Tokens {
  /// The deepest nesting of expressions and queries. Every later stage is recursive.
  static final int DEPTH_MAX = 500;

  /// The longest sequence of binary operators, other than AND and OR.
  static final int CHAIN_MAX = 5_000;

  private static final int SHOWN_CHARS_MAX = 60;

  private static final Set<String> QUERIES = Token.words("SELECT WITH VALUES TABLE");
  private static final Set<String> AFTER_QUERY =
      Token.words(") UNION EXCEPT INTERSECT ORDER LIMIT OFFSET FETCH FOR");

  private final List<Token> all;

  /// For each opening parenthesis, the index of the closing one, or else of the last token.
  private final int[] closing;

  /// The offsets of the column references that have been read.
  final Set<Integer> columnOffsets = new HashSet<>();

  /// The offsets of the types that have been read , other than keywords.
  final Set<Integer> typeOffsets = new HashSet<>();

  /// The statement's form, for syntax errors; empty if it is too long to show.
  private String usage = "";

  private int index;
  private int depth;

  public Tokens(List<Token> all) {
    this.all = all;

    this.closing = new int[all.size()];
    var open = new ArrayList<Integer>();
    for (int i = 0; i < all.size(); i++) {
      if (all.get(i).is("(")) {
        closing[i] = all.size() - 1;
        open.add(i);
        checkDepth(open.size(), all.get(i));
      } else if (all.get(i).is(")") && !open.isEmpty()) {
        closing[open.removeLast()] = i;
      }
    }
  }

  public Token peek() {
    return peek(0);
  }

  public Token peek(int ahead) {
    return all.get(Math.min(index + ahead, all.size() - 1));
  }

  public Token next() {
    if (isAtEnd()) {
      throw unexpected();
    }
    return all.get(index++);
  }

  public int index() {
    return index;
  }

  /// Continues at an [#index].
  public void seek(int to) {
    index = to;
  }

  void setUsage(String form) {
    usage = form;
  }

  public int offset() {
    return peek().start();
  }

  public boolean isAtEnd() {
    return is(Category.END);
  }

  public boolean is(Category category) {
    return peek().category() == category;
  }

  public boolean is(String... keywords) {
    for (int i = 0; i < keywords.length; i++) {
      if (!peek(i).is(keywords[i])) {
        return false;
      }
    }
    return true;
  }

  public boolean take(String... keywords) {
    boolean isNext = is(keywords);
    index += isNext ? keywords.length : 0;
    return isNext;
  }

  /// Reads and returns the first of some phrases that comes next, or an empty string.
  public String takeAny(String... phrases) {
    for (String phrase : phrases) {
      if (phrase.startsWith(peek().key()) && take(phrase.split(" "))) {
        return phrase;
      }
    }
    return "";
  }

  public String expectAny(String... phrases) {
    String found = takeAny(phrases);
    if (found.isEmpty()) {
      throw expected(String.join(" or ", phrases));
    }
    return found;
  }

  public void expect(String... keywords) {
    for (String keyword : keywords) {
      if (!take(keyword)) {
        throw expected(keyword);
      }
    }
  }

  public void expectEnd() {
    if (!isAtEnd()) {
      throw unexpected();
    }
  }

  public String string() {
    if (!is(Category.STRING)) {
      throw expected("a string");
    }
    return next().value();
  }

  public boolean isName() {
    return Keywords.isColumnName(peek());
  }

  public String name() {
    if (!isName()) {
      throw expected("a name");
    }
    return next().value();
  }

  /// Reads a name in a position where even reserved words are names.
  public String label() {
    return peek().isName() ? next().value() : name();
  }

  public List<String> qualifiedName() {
    var parts = new ArrayList<>(List.of(name()));
    while (peek(1).isName() && take(".")) {
      parts.add(label());
    }
    return parts;
  }

  /// Reads a name with an optional database and schema, in a position where even reserved words are
  /// names.
  public List<String> relation() {
    var parts = new ArrayList<>(List.of(label()));
    while (parts.size() < 3 && take(".")) {
      parts.add(label());
    }
    return parts;
  }

  /// Like [#relation], but for any number of parts.
  public List<String> dottedLabels() {
    var parts = new ArrayList<>(List.of(label()));
    while (take(".")) {
      parts.add(label());
    }
    return parts;
  }

  /// Reads the remaining tokens, and returns their text.
  String rest() {
    int first = index;
    index = all.size() - 1;
    return textSince(first);
  }

  public Optional<String> alias() {
    return take("AS") || (isName() && !is("SET")) ? Optional.of(name()) : Optional.empty();
  }

  /// Reads a list of names in parentheses, if one comes next.
  public List<String> names() {
    return is("(") ? enclosed(() -> list(this::name)) : List.of();
  }

  public <T> List<T> list(Supplier<T> item) {
    var items = new ArrayList<T>();
    do {
      items.add(item.get());
    } while (take(","));
    return items;
  }

  public <T> List<T> enclosedList(Supplier<T> item) {
    return enclosed(() -> is(")") ? List.<T>of() : list(item));
  }

  public <T> T enclosed(Supplier<T> content) {
    expect("(");
    T result = content.get();
    expect(")");
    return result;
  }

  public <T> Optional<T> after(String keyword, Supplier<T> content) {
    return take(keyword) ? Optional.of(content.get()) : Optional.empty();
  }

  public <T> T nested(Supplier<T> content) {
    checkDepth(++depth, peek());
    T result = content.get();
    depth--;
    return result;
  }

  private static void checkDepth(int levels, Token at) {
    if (levels > DEPTH_MAX) {
      throw SqlError.tooComplex("nested too deeply, by more than " + DEPTH_MAX + " levels")
          .at(at.start());
    }
  }

  public void checkChain(int length) {
    if (length > CHAIN_MAX) {
      throw SqlError.tooComplex(
              "nested too deeply, with more than " + CHAIN_MAX + " operators in a row")
          .at(offset());
    }
  }

  /// Whether a query in parentheses comes next, as opposed to `((SELECT 1) + 2)` or a join.
  public boolean isSubquery() {
    if (!is("(")) {
      return false;
    }
    int ahead = 1;
    for (; peek(ahead).is("("); ahead++) {
      if (!afterGroup(ahead).isAny(AFTER_QUERY)) {
        return false;
      }
    }
    return peek(ahead).isAny(QUERIES);
  }

  /// Returns the token after the parentheses that open at a later position.
  public Token afterGroup(int ahead) {
    return peek(closing[index + ahead] - index + 1);
  }

  /// Skips a token, or a pair of parentheses with their content.
  public void skip() {
    index = is("(") ? closing[index] : index;
    next();
  }

  /// Skips a pair of parentheses with their content, and returns whether one came next.
  public boolean skipGroup() {
    boolean isNext = is("(");
    if (isNext) {
      skip();
    }
    return isNext;
  }

  /// Returns the tokens that were read since an [#index], without comments.
  public String textSince(int first) {
    var text = new StringBuilder();
    for (int i = first; i < index; i++) {
      Token token = all.get(i);
      boolean isApart =
          i > first
              && (all.get(i - 1).end() < token.start()
                  || (token.category() == Category.STRING && all.get(i - 1).isName()));
      text.append(isApart ? " " : "").append(token.sql());
    }
    return text.toString();
  }

  SqlError unexpected() {
    return new SqlError("42601", syntaxError()).at(offset());
  }

  public SqlError expected(String what) {
    if (!usage.isEmpty()) {
      return new SqlError(
          "42601",
          "syntax error at character %d: expected %s; write %s"
              .formatted(offset() + 1, what, usage));
    }
    return new SqlError("42601", syntaxError() + ": expected " + what).at(offset());
  }

  private String syntaxError() {
    String text = peek().sql();
    return isAtEnd()
        ? "syntax error at end of input"
        : "syntax error at or near \""
            + text.substring(0, Math.min(text.length(), SHOWN_CHARS_MAX))
            + '"';
  }

  /// Refuses a phrase by its name, if it comes next.
  public void refuse(String phrase, String remedy) {
    int at = offset();
    if (!takeAny(phrase).isEmpty()) {
      throw SqlError.unsupported(phrase, remedy).at(at);
    }
  }

  /// Reads a role, and returns its name unless a keyword stands for the session's user.
  Optional<String> role() {
    return takeAny("CURRENT_USER", "CURRENT_ROLE", "SESSION_USER").isEmpty()
        ? Optional.of(label())
        : Optional.empty();
  }
}
