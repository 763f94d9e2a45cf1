package meridian.sql.dialect;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.Profile;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token.Category;

/// The statements in the SQL text of one JDBC call.
///
/// @param statements one or more statements; if there are several, their parameters are explicitly
///   numbered
/// @param parameters the number of parameters in the whole text
public record Script(List<String> statements, int parameters) {
  public static Script of(String sql) throws SQLException {
    return of(sql, Profile.JDBC);
  }

  public static Script of(String sql, Profile profile) throws SQLException {
    var statements = new ArrayList<String>();
    var current = new StringBuilder();
    int parameters = 0;
    int copied = 0;
    try {
      for (var token : Lexer.tokens(sql, profile)) {
        int from = current.isEmpty() ? token.start() : copied;
        copied = token.end();
        if (token.category() == Category.PARAMETER) {
          parameters = Math.max(parameters, Integer.parseInt(token.value()));
          current.append(sql, from, token.start()).append(' ').append(token.sql());
        } else if (!token.is(";") && token.category() != Category.END) {
          current.append(sql, from, token.end());
        } else if (!current.isEmpty()) {
          statements.add(current.toString());
          current.setLength(0);
        }
      }
    } catch (SqlError invalid) {
      throw invalid.in(sql);
    }
    return new Script(statements.size() > 1 ? List.copyOf(statements) : List.of(sql), parameters);
  }

  /// Whether any statement is a transaction control statement, such as BEGIN, COMMIT or SAVEPOINT.
  public boolean controlsTransactions() throws SQLException {
    for (String sql : statements) {
      if (Dialect.ofTransactionControl(sql).isPresent()) {
        return true;
      }
    }
    return false;
  }
}
