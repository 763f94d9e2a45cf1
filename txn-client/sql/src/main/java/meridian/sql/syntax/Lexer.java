package meridian.sql.syntax;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.sql.syntax.Token.Category;

/// Splits SQL text into tokens.
public final class Lexer {
  /// Bounds memory, since a token and its nodes take far more space than their text.
  static final int TOKENS_MAX = 4_000_000;

  private static final int PARAMETERS_MAX = 100_000;
  private static final Pattern NUMBER =
      Pattern.compile(
          "0[xXbBoO][\\p{XDigit}_]++|(?:\\d[\\d_]*+(?:\\.[\\d_]*+)?|\\.\\d[\\d_]*+)(?:[eE][+-]?\\d++)?L?");
  private static final Pattern DOLLAR_TAG = Pattern.compile("\\$(?:[\\p{L}_][\\p{L}\\d_]*+)?\\$");
  private static final Pattern SIGN =
      Pattern.compile(
          "->>?|#>>?|#-|@[>@?]|\\^@|::|:=|=>|<>|<<=?|>>=?|[<>!]=|\\|\\|?/(?!\\*)|\\|\\||&&|!?~~?\\*?|\\?[|&]|//|<->|<@");
  private static final Pattern UESCAPE = Pattern.compile("(?i)\\s*+UESCAPE\\s*+'([^'])'");

  private final String text;
  private final boolean isJdbc;
  private final Matcher matcher;
  private int start;
  private int at;
  private int unnumbered;
  private boolean hasNumbered;

  private Lexer(String text, Profile profile) {
    this.text = text;
    this.isJdbc = profile == Profile.JDBC;
    this.matcher = NUMBER.matcher(text);
  }

  /// Returns the tokens of a text. The last one marks its end.
  public static List<Token> tokens(String text, Profile profile) {
    var lexer = new Lexer(text, profile);
    var tokens = new ArrayList<Token>();
    try {
      do {
        if (tokens.size() > TOKENS_MAX) {
          throw new SqlError(
              "54000", "the statement has more than " + TOKENS_MAX + " tokens: split it");
        }
        tokens.add(lexer.next());
      } while (tokens.getLast().category() != Category.END);
    } catch (SqlError invalid) {
      throw invalid.at(lexer.start);
    }
    return tokens;
  }

  private Token next() {
    skipSpace();
    start = at;
    if (at == text.length()) {
      return token(Category.END, "");
    }
    char first = peek(0);
    if (first == '\'') {
      return token(Category.STRING, string(false).replace("''", "'"));
    }
    if (first == '"' || (first == '`' && isJdbc)) {
      String quote = String.valueOf(first);
      return token(Category.QUOTED, delimited(false).replace(quote + quote, quote));
    }
    if (Character.isLetter(first) || first == '_' || isForeignLetter(first)) {
      return word();
    }
    if (isDigit(first) || (first == '.' && isDigit(peek(1)))) {
      take(NUMBER);
      return token(Category.NUMBER, matcher.group());
    }
    if (first == '?' && isJdbc && peek(1) == '?') {
      at++; // as in PostgreSQL's driver, ?? stands for the operator ?
    } else if ((first == '?' && isJdbc) || (first == '$' && isDigit(peek(1)))) {
      return parameter();
    }
    return first == '$' && take(DOLLAR_TAG) ? dollarQuoted(matcher.group()) : sign();
  }

  private Token sign() {
    int from = at;
    boolean precedesVariable =
        isJdbc
            && peek(1) == '@'
            && Character.isLetter(peek(2))
            && !text.regionMatches(true, at + 2, "ARRAY[", 0, 6);
    if ("(),".indexOf(peek(0)) >= 0 || precedesVariable || !take(SIGN)) {
      at++;
    }
    String sign = text.substring(from, at);
    return new Token(Category.SIGN, sign, sign.equals("!=") ? "<>" : sign, start, at);
  }

  private Token word() {
    while (at < text.length()
        && (Character.isJavaIdentifierPart(peek(0)) || isForeignLetter(peek(0)))) {
      at++;
    }
    String word = text.substring(start, at);
    String key = word.toUpperCase(Locale.ROOT);
    if (key.equals("U") && peek(0) == '&' && (peek(1) == '\'' || peek(1) == '"')) {
      at++;
      return unicode();
    }
    return switch (peek(0) == '\'' ? key : "") {
      case "E" ->
          token(
              Category.STRING,
              SqlError.unchecked(() -> Literals.escaped("E'" + string(true) + "'")));
      case "N" -> token(Category.STRING, string(false).replace("''", "'"));
      case "X" -> token(Category.BYTES, string(false));
      default -> new Token(Category.WORD, isJdbc ? word : folded(word), key, start, at);
    };
  }

  /// PostgreSQL folds only ASCII letters.
  private static String folded(String word) {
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
    String mark = take(UESCAPE) ? matcher.group(1) : "\\";
    var escapes =
        Pattern.compile(
            "%1$s(?:%1$s|(\\p{XDigit}{4}|\\+(?:0\\p{XDigit}|10)\\p{XDigit}{4}))?"
                .formatted(Pattern.quote(mark)));
    return token(
        isName ? Category.QUOTED : Category.STRING,
        escapes
            .matcher(body)
            .replaceAll(
                escape -> {
                  if (escape.group().equals(mark)) {
                    throw new SqlError(
                        "42601", "invalid Unicode escape: write \\XXXX or \\+XXXXXX");
                  }
                  return Matcher.quoteReplacement(
                      escape.group(1) == null
                          ? mark
                          : Character.toString(Integer.parseInt(escape.group(1), 16)));
                }));
  }

  private Token parameter() {
    do {
      at++;
    } while (isDigit(peek(0)));
    String digits = text.substring(start + 1, at);
    hasNumbered |= !digits.isEmpty();
    int number =
        digits.isEmpty() ? ++unnumbered : digits.length() > 9 ? 0 : Integer.parseInt(digits);
    if (hasNumbered && unnumbered > 0) {
      throw new SqlError("42601", "numbered and unnumbered parameters cannot be mixed");
    }
    if (number < 1 || number > PARAMETERS_MAX) {
      throw new SqlError("42601", "parameters are numbered from 1 to " + PARAMETERS_MAX);
    }
    return token(Category.PARAMETER, Integer.toString(number));
  }

  private Token dollarQuoted(String tag) {
    int end = text.indexOf(tag, at);
    if (end < 0) {
      throw missing(tag, false);
    }
    at = end + tag.length();
    return token(Category.STRING, text.substring(start + tag.length(), end));
  }

  /// Reads the undecoded text of a string, and of the strings that continue it.
  private String string(boolean hasEscapes) {
    var body = new StringBuilder();
    int end;
    do {
      body.append(delimited(hasEscapes));
      end = at;
      skipSpace();
    } while (peek(0) == '\'');
    at = end;
    return body.toString();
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
    throw missing("quote", !hasEscapes);
  }

  private void skipSpace() {
    while (at < text.length()) {
      char c = peek(0);
      if (c <= ' ' || (isJdbc && Character.isSpaceChar(c))) {
        at++;
      } else if (c == peek(1) && (c == '-' || (isJdbc && c == '/'))) {
        while (at < text.length() && peek(0) != '\n' && peek(0) != '\r') {
          at++;
        }
      } else if (c == '/' && peek(1) == '*') {
        skipComment();
      } else {
        return;
      }
    }
  }

  private void skipComment() {
    int from = at;
    int open = 0;
    do {
      if (at >= text.length()) {
        throw missing("*/", true).at(from);
      }
      int step = text.startsWith("/*", at) ? 1 : text.startsWith("*/", at) ? -1 : 0;
      open += step;
      at += step == 0 ? 1 : 2;
    } while (open > 0);
  }

  /// @param isReadByH2 whether H2 has the notation too, and so determines the SQLSTATE
  private static SqlError missing(String delimiter, boolean isReadByH2) {
    return new SqlError(isReadByH2 ? "42000" : "42601", "the closing " + delimiter + " is missing");
  }

  private boolean take(Pattern pattern) {
    boolean isFound = matcher.usePattern(pattern).region(at, text.length()).lookingAt();
    at = isFound ? matcher.end() : at;
    return isFound;
  }

  private Token token(Category category, String value) {
    return new Token(category, value, "", start, at);
  }

  private char peek(int ahead) {
    return at + ahead < text.length() ? text.charAt(at + ahead) : ' ';
  }

  private boolean isForeignLetter(char c) {
    return isJdbc ? Character.isSurrogate(c) : c >= 128;
  }

  private static boolean isDigit(char c) {
    return c >= '0' && c <= '9';
  }
}
