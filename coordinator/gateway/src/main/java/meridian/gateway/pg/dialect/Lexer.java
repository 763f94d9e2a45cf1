package meridian.gateway.pg.dialect;

import java.sql.SQLException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.gateway.pg.dialect.Node.Kind;
import meridian.sql.syntax.Literals;

/// Tokenizes SQL text as PostgreSQL 15 does with `standard_conforming_strings` on.
final class Lexer {
  private static final int PARAMETERS_MAX = 65_535;
  private static final int OPERATOR_CHARS_MAX = 63;
  private static final String OPERATOR_CHARS = "+-*/<>=~!@#%^&|`?";
  private static final Pattern NUMBER =
      Pattern.compile("(?:\\d++\\.?+\\d*+|\\.\\d++)(?:[eE][+-]?\\d++)?");
  private static final Pattern UNICODE_ESCAPE =
      Pattern.compile("\\\\(?:(\\\\)|(\\p{XDigit}{4}|\\+(?:0\\p{XDigit}|10)\\p{XDigit}{4}))?");

  private final String text;
  private final Matcher number;
  private int position;
  private int tokenStart;

  Lexer(String text) {
    this.text = text;
    this.number = NUMBER.matcher(text);
  }

  /// The offset after the last token.
  int position() {
    return position;
  }

  /// Returns the next token, or [Node#END]. A bracket is returned as a `SIGN` token.
  Node next() throws SQLException {
    skipBlanks();
    while (text.startsWith("/*", position)) {
      skipBlockComment();
      skipBlanks();
    }
    if (position == text.length()) {
      return Node.END;
    }
    tokenStart = position;
    char first = peek(0);
    if (first == '\'' || first == '"') {
      return quoted();
    }
    if (startsWord(first)) {
      return wordOrPrefixedString();
    }
    if (isDigit(first) || (first == '.' && isDigit(peek(1)))) {
      return new Node(Kind.NUMBER, number());
    }
    if (first == '$') {
      return isDigit(peek(1)) ? parameter() : dollarQuoted();
    }
    if ("()[],;.:".indexOf(first) >= 0) {
      return new Node(Kind.SIGN, take(text.startsWith("::", position) ? 2 : 1));
    }
    return operator();
  }

  /// Skips white space and line comments, and returns whether they contained a line break.
  private boolean skipBlanks() {
    boolean hasBreak = false;
    boolean inComment = false;
    for (; position < text.length(); position++) {
      char c = peek(0);
      if (c == '\n' || c == '\r') {
        hasBreak = true;
        inComment = false;
      } else if (c == '-' && peek(1) == '-') {
        inComment = true;
      } else if (!inComment && c != ' ' && c != '\t' && c != '\f') {
        break;
      }
    }
    return hasBreak;
  }

  private void skipBlockComment() throws SQLException {
    int depth = 0;
    do {
      if (position >= text.length()) {
        throw SqlStates.syntax("unterminated /* comment");
      }
      int step = text.startsWith("/*", position) ? 1 : text.startsWith("*/", position) ? -1 : 0;
      depth += step;
      position += step == 0 ? 1 : 2;
    } while (depth > 0);
  }

  private Node wordOrPrefixedString() throws SQLException {
    var word = new StringBuilder();
    boolean isAscii = true;
    for (; startsWord(peek(0)) || isDigit(peek(0)) || peek(0) == '$'; position++) {
      isAscii &= peek(0) < 128;
      word.append(peek(0) < 128 ? Character.toLowerCase(peek(0)) : peek(0));
    }
    String name = word.toString();
    if (name.equals("u") && peek(0) == '&' && (peek(1) == '\'' || peek(1) == '"')) {
      position++;
      return withUnicodeEscapes(quoted());
    }
    return switch (peek(0) == '\'' ? name : "") {
      case "e" -> Node.string(Literals.escaped("E'" + body(true) + "'"));
      case "n" -> national();
      case "b", "x" -> throw SqlStates.unsupported("a bit string", "write bytes as '\\x00ff'");
      // Quote non-ASCII names: they cannot be keywords, and the SQL engine would read some of their
      // characters as whitespace.
      default -> isAscii ? Node.word(name) : Node.quoted(name);
    };
  }

  private Node quoted() throws SQLException {
    if (peek(0) == '\'') {
      return Node.string(body(false).replace("''", "'"));
    }
    String name = body(false).replace("\"\"", "\"");
    if (name.isEmpty()) {
      throw SqlStates.syntax("zero-length delimited identifier");
    }
    return Node.quoted(name);
  }

  /// Reads the undecoded text between quotes. String literals separated by a line break are
  /// concatenated.
  private String body(boolean hasEscapes) throws SQLException {
    char quote = text.charAt(position++);
    var body = new StringBuilder();
    while (position < text.length()) {
      char c = text.charAt(position++);
      if ((c == quote && peek(0) == quote) || (hasEscapes && c == '\\')) {
        body.append(c).append(peek(0));
        position++;
      } else if (c != quote) {
        body.append(c);
      } else if (quote == '\'' && skipBlanks() && peek(0) == quote) {
        position++;
      } else {
        return body.toString();
      }
    }
    throw SqlStates.syntax("unterminated quoted " + (quote == '"' ? "identifier" : "string"));
  }

  private static Node withUnicodeEscapes(Node raw) throws SQLException {
    var value = new StringBuilder();
    Matcher escape = UNICODE_ESCAPE.matcher(raw.text());
    while (escape.find()) {
      if (escape.group().length() == 1) {
        throw SqlStates.syntax("invalid Unicode escape: write \\XXXX or \\+XXXXXX");
      }
      escape.appendReplacement(value, "");
      value.appendCodePoint(escape.group(1) != null ? '\\' : Integer.parseInt(escape.group(2), 16));
    }
    return new Node(raw.kind(), escape.appendTail(value).toString());
  }

  private String number() throws SQLException {
    String digits = number.find(position) ? take(number.end() - position) : "";
    if (startsWord(peek(0))) {
      throw SqlStates.syntax("trailing junk after a number");
    }
    return digits;
  }

  private Node parameter() throws SQLException {
    int start = ++position;
    while (isDigit(peek(0)) || startsWord(peek(0))) {
      position++;
    }
    String digits = text.substring(start, position);
    int index =
        digits.length() < 10 && digits.chars().allMatch(Lexer::isDigit)
            ? Integer.parseInt(digits)
            : 0;
    if (index < 1 || index > PARAMETERS_MAX) {
      throw new SQLException("parameters are numbered from $1 to $" + PARAMETERS_MAX, "42P02");
    }
    return new Node(Kind.PARAMETER, Integer.toString(index));
  }

  private Node dollarQuoted() throws SQLException {
    int length = 1;
    while (startsWord(peek(length)) || isDigit(peek(length))) {
      length++;
    }
    if (peek(length) != '$') {
      throw SqlStates.syntaxAt("$");
    }
    String tag = take(length + 1);
    int end = text.indexOf(tag, position);
    if (end < 0) {
      throw SqlStates.syntax("unterminated dollar-quoted string");
    }
    String value = take(end - position);
    position += tag.length();
    return Node.string(value);
  }

  private Node operator() throws SQLException {
    int length = 0;
    boolean isStandard = true;
    while (OPERATOR_CHARS.indexOf(peek(length)) >= 0
        && !text.startsWith("--", position + length)
        && !text.startsWith("/*", position + length)) {
      isStandard &= "+-*/<>=".indexOf(peek(length++)) >= 0;
    }
    if (length == 0 || length > OPERATOR_CHARS_MAX) {
      throw SqlStates.syntaxAt(take(1));
    }
    while (isStandard && length > 1 && "+-".indexOf(peek(length - 1)) >= 0) {
      length--; // the sign in a=-1 belongs to the operand
    }
    return new Node(Kind.SIGN, take(length));
  }

  private String take(int length) {
    position += length;
    return text.substring(position - length, position);
  }

  private char peek(int offset) {
    return position + offset < text.length() ? text.charAt(position + offset) : '\0';
  }

  private static boolean isDigit(int c) {
    return c >= '0' && c <= '9';
  }

  private static boolean startsWord(char c) {
    return c >= 128 || c == '_' || Character.isLetter(c);
  }

  private Node national() throws SQLException {
    Node string = quoted();
    if (string.text().endsWith(" ")) {
      throw SqlStates.unsupported("N'...' with trailing blanks", "omit the N or the blanks");
    }
    return string;
  }

  /// Turns each ordinary string with a backslash into an escape string.
  String withEscapeStrings() throws SQLException {
    var out = new StringBuilder();
    int copied = 0;
    for (Node token = next(); token.kind() != Kind.END; token = next()) {
      if (token.kind() == Kind.STRING
          && "'nN".indexOf(text.charAt(tokenStart)) >= 0
          && token.text().contains("\\")) {
        // Without \', a string ends at the same place under both settings.
        if ((token.text().replace("\\\\", "") + "'").contains("\\'")) {
          throw SqlStates.unsupported("\\' in an ordinary string", "write '', or use E'...'");
        }
        out.append(text, copied, tokenStart).append(" E");
        copied = text.indexOf('\'', tokenStart);
      }
    }
    return out.append(text, copied, text.length()).toString();
  }
}
