package meridian.sql.syntax;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// The statements in the SQL text of one call or message.
///
/// @param statements one or more; a text without tokens has one empty statement
public record Script(String sql, List<StatementText> statements) {
  private static final Set<String> TRANSACTION_VERBS =
      Token.words("BEGIN START COMMIT END SAVEPOINT RELEASE ROLLBACK ABORT");

  public static Script of(StatementText statement) {
    return new Script(statement.sql(), List.of(statement));
  }

  /// @throws SQLException if the text has a malformed token
  public static Script of(String sql, Profile profile) throws SQLException {
    List<List<Token>> parts = SqlError.checked(sql, () -> split(Lexer.tokens(sql, profile)));
    if (parts.size() == 1) {
      return of(new StatementText(sql, profile, 0, parts.getFirst()));
    }
    return new Script(sql, parts.stream().map(tokens -> detached(sql, profile, tokens)).toList());
  }

  /// Splits tokens at semicolons, and ends each statement with a token of its own.
  static List<List<Token>> split(List<Token> tokens) {
    var parts = new ArrayList<List<Token>>();
    for (int i = 0, first = 0; i < tokens.size(); i++) {
      Token token = tokens.get(i);
      boolean isLast = i == tokens.size() - 1;
      if (isLast && first == 0) {
        return List.of(tokens);
      }
      if (isLast || token.is(";")) {
        if (i > first || (isLast && parts.isEmpty())) {
          var part = new ArrayList<>(tokens.subList(first, i));
          part.add(new Token(Token.Category.END, "", "", token.start(), token.start()));
          parts.add(part);
        }
        first = i + 1;
      }
    }
    return parts;
  }

  /// Gives a statement a text of its own, in which each `?` has its number in the whole script.
  private static StatementText detached(String sql, Profile profile, List<Token> tokens) {
    int offset = tokens.getFirst().start();
    var text = new StringBuilder();
    var moved = new ArrayList<Token>(tokens.size());
    int copied = offset;
    for (Token token : tokens) {
      text.append(sql, copied, token.start());
      boolean isRewritten = token.category() == Token.Category.PARAMETER && profile == Profile.JDBC;
      int start = text.append(isRewritten ? " " : "").length();
      text.append(isRewritten ? token.sql() : sql.substring(token.start(), token.end()));
      moved.add(new Token(token.category(), token.value(), token.key(), start, text.length()));
      copied = token.end();
    }
    return new StatementText(text.toString(), profile, offset, moved);
  }

  /// The number of parameters in the whole text.
  public int parameters() {
    return statements.stream().mapToInt(StatementText::parameters).max().orElse(0);
  }

  /// Whether any statement is a transaction control statement, such as BEGIN, COMMIT or SAVEPOINT.
  public boolean controlsTransactions() throws SQLException {
    for (StatementText one : statements) {
      if (TRANSACTION_VERBS.contains(one.verb()) && one.parsed().statement() instanceof Control) {
        return true;
      }
    }
    return false;
  }
}
