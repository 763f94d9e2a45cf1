package meridian.jdbc;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;

/// A text with parameters such as `$1`, rewritten for pgjdbc, which knows only `?`.
///
/// pgjdbc numbers the question marks of each statement, and passes `$n` on. So the first use of a
/// parameter becomes `?`, and later ones refer to its new number and share its type.
///
/// @param positions for each parameter, its question marks, counted from 1
record NumberedParameters(String sql, NavigableMap<Integer, List<Integer>> positions) {
  private static final Pattern CANDIDATE = Pattern.compile("\\$\\d");

  /// Returns empty if the text has no numbered parameters.
  static Optional<NumberedParameters> of(String sql) {
    if (sql.indexOf('$') < 0 || !CANDIDATE.matcher(sql).find()) {
      return Optional.empty();
    }
    try {
      List<Token> tokens = Lexer.tokens(sql);
      // These statements declare parameters of their own.
      boolean isDefinition = tokens.getFirst().is("PREPARE") || tokens.getFirst().is("CREATE");
      return Optional.of(rewritten(sql, tokens))
          .filter(one -> !isDefinition && !one.positions.isEmpty());
    } catch (SqlError _) {
      return Optional.empty(); // The backend reports it, when the statement is executed.
    }
  }

  private static NumberedParameters rewritten(String sql, List<Token> tokens) {
    var text = new StringBuilder();
    var positions = new TreeMap<Integer, List<Integer>>();
    Map<Integer, Integer> inStatement = new HashMap<>();
    int marks = 0;
    int copied = 0;
    for (Token token : tokens) {
      text.append(sql, copied, token.start());
      copied = token.end();
      String written = sql.substring(token.start(), token.end());
      if (token.category() == Token.Category.PARAMETER) {
        int number = Integer.parseInt(token.value());
        Integer earlier = inStatement.putIfAbsent(number, inStatement.size() + 1);
        // The blank keeps a question mark apart from that of an operator.
        text.append(earlier == null ? " ?" : "$" + earlier);
        if (earlier == null) {
          positions.computeIfAbsent(number, _ -> new ArrayList<>()).add(++marks);
        }
      } else if (token.category() == Token.Category.SIGN) {
        text.append(written.replace("??", "?").replace("?", "??"));
        if (token.is(";")) {
          inStatement.clear();
        }
      } else {
        text.append(written);
      }
    }
    return new NumberedParameters(text.toString(), positions);
  }

  int count() {
    return positions.lastKey();
  }

  /// Returns the question marks of a parameter. It has none if the text skips its number.
  List<Integer> positionsOf(int number) throws SQLException {
    if (number < 1 || number > count()) {
      throw new SQLException(
          "there is no parameter %d: the statement has %d".formatted(number, count()), "22023");
    }
    return positions.getOrDefault(number, List.of());
  }
}
