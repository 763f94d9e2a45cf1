package meridian.gateway.pg.dialect;

import java.sql.SQLException;
import java.util.List;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.Profile;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.StatementText;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.Token.Category;

/// Holds tokens to the rules of PostgreSQL 15, which lacks some notations that the [Lexer] reads.
final class PgTokens {
  private static final String SIGN_CHARS = "()[],.:+-*/<>=~!@#%^&|`?";

  /// The letters of `0x1f`, `1_000` and `1L`.
  private static final String NUMBER_LETTERS = "xXbBoO_L";

  private PgTokens() {}

  /// Refuses the tokens of a statement that PostgreSQL would refuse or read differently.
  static void check(StatementText statement) throws SQLException {
    List<Token> tokens = statement.tokens();
    for (int i = 0; i < tokens.size(); i++) {
      check(tokens.get(i), statement.sql());
      if (i > 0
          && tokens.get(i).category() == Category.STRING
          && tokens.get(i - 1).category() == Category.STRING
          && (i == 1 || !tokens.get(i - 2).is("LANGUAGE"))) {
        throw SqlStates.syntaxAt(tokens.get(i).value());
      }
    }
  }

  private static void check(Token token, String sql) throws SQLException {
    String value = token.value();
    Category kind = token.category();
    char after = token.end() < sql.length() ? sql.charAt(token.end()) : ' ';
    boolean precedesWord = after >= 128 || after == '_' || Character.isLetter(after);
    if (kind == Category.BYTES || (token.is("B") && after == '\'')) {
      throw SqlStates.unsupported("a bit string", "write bytes as '\\x00ff'");
    }
    if (hasLoneSurrogate(value)) {
      throw SqlStates.syntax("invalid Unicode surrogate pair");
    }
    if (kind == Category.QUOTED && value.isEmpty()) {
      throw SqlStates.syntax("zero-length delimited identifier");
    }
    if (kind == Category.NUMBER
        && (precedesWord || value.chars().anyMatch(c -> NUMBER_LETTERS.indexOf(c) >= 0))) {
      throw SqlStates.syntax("trailing junk after a number");
    }
    if (kind == Category.PARAMETER && precedesWord) {
      throw new SQLException("trailing junk after a parameter", "42P02");
    }
    if (kind == Category.SIGN && SIGN_CHARS.indexOf(value.charAt(0)) < 0) {
      throw SqlStates.syntaxAt(value);
    }
  }

  /// An escape can name half of a character, which UTF-8 cannot encode.
  private static boolean hasLoneSurrogate(String text) {
    for (int i = 0; i < text.length(); i += Character.charCount(text.codePointAt(i))) {
      if (Character.getType(text.codePointAt(i)) == Character.SURROGATE) {
        return true;
      }
    }
    return false;
  }

  /// Turns each ordinary string with a backslash into an escape string.
  static String withEscapeStrings(String text) throws SQLException {
    var out = new StringBuilder();
    int copied = 0;
    boolean isFirst = true;
    boolean hasBody = false;
    for (Token token : SqlError.checked(text, () -> Lexer.tokens(text, Profile.GATEWAY))) {
      hasBody = isFirst ? token.is("DO") : hasBody || token.is("FUNCTION");
      isFirst = token.is(";");
      if (hasBody && token.category() == Category.STRING && token.value().contains("\\")) {
        throw SqlStates.unsupported(
            "a backslash in DO or a function", "set standard_conforming_strings to on");
      }
      if (token.category() == Category.STRING
          && "'nN".indexOf(text.charAt(token.start())) >= 0
          && token.value().contains("\\")) {
        // Without \', a string ends at the same place under both settings.
        if ((token.value().replace("\\\\", "") + "'").contains("\\'")) {
          throw SqlStates.unsupported("\\' in an ordinary string", "write '', or use E'...'");
        }
        out.append(text, copied, token.start()).append(" E");
        copied = text.indexOf('\'', token.start());
      }
    }
    return out.append(text, copied, text.length()).toString();
  }
}
