package meridian.sql.syntax;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.sql.syntax.Token.Category;

/// Splits SQL text into tokens, for the parser and for every tool that reads SQL.
public final class Lexer {
  /// Bounds memory, since a token and its nodes take far more space than their text.
  private static final int TOKENS_MAX = 1_000_000;

  private static final int PARAMETERS_MAX = 65_535;

  private static final Pattern NUMBER =
      Pattern.compile(
          "0[xXbBoO][\\p{XDigit}_]++|(?:\\d[\\d_]*+(?:\\.[\\d_]*+)?|\\.\\d[\\d_]*+)(?:[eE][+-]?\\d++)?L?");
  private static final Pattern DECIMAL =
      Pattern.compile(
          "(?:%1$s(?:\\.(?!\\.)(?:%1$s)?)?|\\.%1$s)(?:[eE][+-]?%1$s)?"
              .formatted("\\d++(?:_\\d++)*+"));
  private static final Pattern PREFIXED_INTEGER =
      Pattern.compile("0(?:[xX](?:_?\\p{XDigit})++|[oO](?:_?[0-7])++|[bB](?:_?[01])++)(?!\\d)");
  private static final Pattern DOLLAR_TAG = Pattern.compile("\\$(?:[\\p{L}_][\\p{L}\\d_]*+)?\\$");
  private static final Pattern SIGN =
      Pattern.compile(
          "->>?|#>>?|#-(?!-)|@[>@?]|\\^@|::|:=|=>|<>|<<=?|>>=?|[<>!]=|\\|\\|?/(?!\\*)|\\|\\||&&|~[<>]=?~|!?~~?\\*?|\\?[|&]|//|<->|<@");
  private static final Pattern UESCAPE = Pattern.compile("(?i)\\s*+UESCAPE\\s*+'([^'])'");

  private final String text;

  /// Whether tokens keep their text as written, and no text is an error. Otherwise it has
  /// PostgreSQL's rules.
  private final boolean isVerbatim;

  private final Matcher matcher;
  private boolean hasBracketedNames;
  private String unclosed = "";
  private int start;
  private int at;

  private Lexer(String text, boolean isVerbatim) {
    this.text = text;
    this.isVerbatim = isVerbatim;
    this.matcher = NUMBER.matcher(text);
  }

  public static Lexer of(String text) {
    return new Lexer(text, false);
  }

  /// Returns a lexer that accepts any text, such as a part of a statement or another database's
  /// dump. The value of each token is its text as written.
  public static Lexer verbatim(String text) {
    return new Lexer(text, true);
  }

  /// Makes `[name]` a quoted name, as in SQLite.
  public Lexer withBracketedNames(boolean on) {
    hasBracketedNames = on;
    return this;
  }

  /// Makes the next token begin at an offset, or after the white space there.
  public void skipTo(int offset) {
    at = offset;
  }

  /// If the text has ended within quotes or a comment, returns a text that opens them again.
  /// Otherwise returns an empty string.
  public String unclosed() {
    return unclosed;
  }

  /// Returns the tokens of a text. The last one marks its end.
  public static List<Token> tokens(String text) {
    return of(text).remaining();
  }

  /// Returns the tokens that have not been read. The last one marks the end.
  public List<Token> remaining() {
    int limit = isVerbatim ? Integer.MAX_VALUE : TOKENS_MAX;
    var tokens = new ArrayList<Token>();
    do {
      if (tokens.size() > limit) {

        throw new SqlError(
                "54000", "the statement has more than " + limit + " tokens: split it, or use COPY")
            .at(start);
      }
      tokens.add(next());
    } while (tokens.getLast().category() != Category.END);
    return tokens;
  }

  /// @throws SqlError if the token is malformed, unless this lexer is [#verbatim]
  public Token next() {
    try {
      return isVerbatim ? read() : checked(read());
    } catch (SqlError invalid) {
      throw invalid.at(start);
    }
  }

  /// Applies PostgreSQL's rules for names and numbers.
  private Token checked(Token token) {
    boolean isNumeric =
        token.category() == Category.NUMBER || token.category() == Category.PARAMETER;
    if (isNumeric && (Character.isLetter(peek(0)) || peek(0) == '_' || isForeignLetter(peek(0)))) {
      throw new SqlError("42601", "trailing junk after numeric literal");
    }
    if (token.isName() && token.value().isEmpty()) {
      throw new SqlError("42601", "zero-length delimited identifier");
    }
    if (token
        .value()
        .codePoints()
        .anyMatch(c -> c == 0 || Character.getType(c) == Character.SURROGATE)) {
      throw new SqlError("42601", "invalid Unicode escape value or surrogate pair");
    }
    if (token.category() == Category.BYTES || (token.is("B") && peek(0) == '\'')) {
      throw SqlError.unsupported("a bit string", "use an integer, or a bytea such as '\\x1f'");
    }
    return token.isName()
        ? new Token(token.category(), Identifiers.truncated(token.value()), token.key(), start, at)
        : token;
  }

  private Token read() {
    skipSpace();
    start = at;
    if (at == text.length()) {
      return token(Category.END, "");
    }
    char first = peek(0);
    if (first == '\'') {
      return token(Category.STRING, string(false).replace("''", "'"));
    }
    if (first == '"' || (first == '`' && isVerbatim)) {
      String quote = String.valueOf(first);
      return token(Category.QUOTED, delimited(false).replace(quote + quote, quote));
    }
    if (first == '[' && hasBracketedNames) {
      at++;
      return token(Category.QUOTED, until("]", "["));
    }
    if (Character.isLetter(first) || first == '_' || isForeignLetter(first)) {
      return word();
    }
    if (isDigit(first) || (first == '.' && isDigit(peek(1)))) {
      return number();
    }
    if ((first == '?' && isVerbatim) || (first == '$' && isDigit(peek(1)))) {
      return parameter();
    }
    return first == '$' && take(DOLLAR_TAG)
        ? token(Category.STRING, until(matcher.group(), matcher.group()))
        : sign();
  }

  /// The value of a number has decimal digits and no underscores, however it is written.
  private Token number() {
    if (!isVerbatim && peek(0) == '0' && take(PREFIXED_INTEGER)) {
      return token(Category.NUMBER, Literals.prefixedInteger(matcher.group()));
    }

    take(isVerbatim ? NUMBER : DECIMAL);
    return token(Category.NUMBER, matcher.group().replace("_", ""));
  }

  private Token sign() {
    int from = at;
    boolean precedesVariable =
        isVerbatim
            && peek(1) == '@'
            && Character.isLetter(peek(2))
            && !text.regionMatches(true, at + 2, "ARRAY[", 0, 6);
    if (!isVerbatim && isOperator(peek(0))) {
      skipOperator();
    } else if ("(),".indexOf(peek(0)) >= 0 || precedesVariable || !take(SIGN)) {
      at++;
    }
    String sign = text.substring(from, at);
    return new Token(Category.SIGN, sign, sign.equals("!=") ? "<>" : sign, start, at);
  }

  /// Skips the longest operator. Unless it has an unusual character, it cannot end with a sign, so
  /// that `a<-1` compares.
  private void skipOperator() {
    boolean isUnusual = false;
    int lastOther = at;
    do {
      isUnusual |= "+-*/<>=".indexOf(peek(0)) < 0;
      lastOther = peek(0) == '+' || peek(0) == '-' ? lastOther : at;
      if (++at - start > Identifiers.BYTES_MAX) {
        throw new SqlError("42601", "operator too long");
      }
    } while (isOperator(peek(0)) && !text.startsWith("--", at) && !text.startsWith("/*", at));
    at = isUnusual ? at : lastOther + 1;
  }

  private static boolean isOperator(char c) {
    return "+-*/<>=~!@#%^&|`?".indexOf(c) >= 0;
  }

  private Token word() {
    while (at < text.length()
        && (Character.isJavaIdentifierPart(peek(0)) || isForeignLetter(peek(0)))) {
      at++;
    }
    String word = text.substring(start, at);
    // The upper case of some other letters is ASCII, and would make a keyword of the name `ıs`.
    boolean mayBeKeyword = isVerbatim || word.chars().allMatch(c -> c < 128);
    String key = mayBeKeyword ? word.toUpperCase(Locale.ROOT) : word;
    if (key.equals("U") && peek(0) == '&' && (peek(1) == '\'' || peek(1) == '"')) {
      at++;
      return unicode();
    }
    return switch (peek(0) == '\'' ? key : "") {
      case "E" -> {
        String body = string(true);
        yield token(Category.STRING, isVerbatim ? body : Literals.escaped(body));
      }
      case "N" ->
          isVerbatim
              ? token(Category.STRING, string(false))
              : new Token(Category.WORD, "nchar", "NCHAR", start, at);
      case "X" -> token(Category.BYTES, string(false));
      default -> new Token(Category.WORD, isVerbatim ? word : folded(word), key, start, at);
    };
  }

  /// PostgreSQL folds only ASCII letters.
  static String folded(String word) {
    char[] letters = word.toCharArray();
    for (int i = 0; i < letters.length; i++) {
      letters[i] = letters[i] < 128 ? Character.toLowerCase(letters[i]) : letters[i];
    }
    return new String(letters);
  }

  private Token unicode() {
    boolean isName = peek(0) == '"';
    String body =
        isName ? delimited(false).replace("\"\"", "\"") : string(false).replace("''", "'");
    if (isVerbatim) {
      return token(isName ? Category.QUOTED : Category.STRING, body);
    }
    String mark = take(UESCAPE) ? matcher.group(1) : "\\";
    if (mark.matches("[\\p{XDigit}+\"\\s]")) {
      throw new SqlError("42601", "invalid Unicode escape character");
    }
    return token(isName ? Category.QUOTED : Category.STRING, Literals.unicode(body, mark));
  }

  private Token parameter() {
    do {
      at++;
    } while (isDigit(peek(0)));
    String digits = text.substring(start + 1, at);
    if (isVerbatim) {
      return token(Category.PARAMETER, digits);
    }
    int number = digits.length() > 9 ? 0 : Integer.parseInt(digits);
    if (number < 1 || number > PARAMETERS_MAX) {
      throw new SqlError("42P02", "parameters are numbered from $1 to $" + PARAMETERS_MAX);
    }
    return token(Category.PARAMETER, Integer.toString(number));
  }

  /// Reads quoted text that has no escapes, from after its opening delimiter.
  private String until(String closing, String opening) {
    int from = at;
    int end = text.indexOf(closing, from);
    if (end < 0) {
      endWithin(opening, "dollar-quoted string");
      return "";
    }
    at = end + closing.length();
    return text.substring(from, end);
  }

  /// Reads the undecoded text of a string, and of the strings that continue it.
  private String string(boolean hasEscapes) {
    var body = new StringBuilder(delimited(hasEscapes));
    while (!isVerbatim && skipToContinuation()) {
      body.append(delimited(hasEscapes));
    }
    return body.toString();
  }

  /// PostgreSQL joins two strings that have a line break between them.
  private boolean skipToContinuation() {
    int end = at;
    skipBlanks();
    boolean continues =
        peek(0) == '\'' && (text.indexOf('\n', end, at) >= 0 || text.indexOf('\r', end, at) >= 0);
    at = continues ? at : end;
    return continues;
  }

  private String delimited(boolean hasEscapes) {
    char quote = peek(0);
    for (int from = ++at; at < text.length(); at++) {
      if ((peek(0) == quote && peek(1) == quote) || (hasEscapes && peek(0) == '\\')) {
        at++;
      } else if (peek(0) == quote) {
        return text.substring(from, at++);
      }
    }
    endWithin(
        (hasEscapes ? "E" : "") + quote, quote == '"' ? "quoted identifier" : "quoted string");

    return "";
  }

  private void skipSpace() {
    for (skipBlanks(); text.startsWith("/*", at); skipBlanks()) {
      start = at;
      skipComment();
    }
  }

  /// Skips white space and line comments.
  private void skipBlanks() {
    while (at < text.length()) {
      char c = peek(0);
      if (isVerbatim ? c <= ' ' || Character.isSpaceChar(c) : " \t\n\r\f".indexOf(c) >= 0) {
        at++;
      } else if (c == '-' && peek(1) == '-') {
        while (at < text.length() && peek(0) != '\n' && peek(0) != '\r') {
          at++;
        }
      } else {
        return;
      }
    }
  }

  private void skipComment() {
    int open = 0;
    do {
      if (at >= text.length()) {
        endWithin("/* ".repeat(open), "/* comment");
        return;
      }
      int step = text.startsWith("/*", at) ? 1 : text.startsWith("*/", at) ? -1 : 0;
      open += step;
      at += step == 0 ? 1 : 2;
    } while (open > 0);
  }

  /// Handles the end of the text within quotes or a comment.
  ///
  /// @param name PostgreSQL's name of the notation
  private void endWithin(String opening, String name) {
    if (!isVerbatim) {
      throw new SqlError("42601", "unterminated " + name);
    }
    unclosed = opening;
    at = text.length();
  }

  private boolean take(Pattern pattern) {
    boolean isFound = matcher.usePattern(pattern).region(at, text.length()).lookingAt();
    at = isFound ? matcher.end() : at;
    return isFound;
  }

  private Token token(Category category, String value) {
    return new Token(category, isVerbatim ? text.substring(start, at) : value, "", start, at);
  }

  private char peek(int ahead) {
    return at + ahead < text.length() ? text.charAt(at + ahead) : ' ';
  }

  private boolean isForeignLetter(char c) {
    return isVerbatim ? Character.isSurrogate(c) : c >= 128;
  }

  private static boolean isDigit(char c) {
    return c >= '0' && c <= '9';
  }
}
