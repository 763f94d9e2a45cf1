package meridian.sql.engine.pieces;

import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.Token;

/// Finds out from its text which columns a BEFORE trigger's function leaves as they are. It errs on
/// the safe side.
final class TriggerResult {
  static final Set<String> ROWS = Token.words("NEW OLD");

  /// The tokens of a result that can only be one of the trigger's rows, or none.
  private static final Set<String> OF_PLAIN_RESULT = Token.words("NEW OLD NULL COALESCE ( , )");

  /// The tokens after which the targets of an assignment can stand.
  private static final Set<String> BEFORE_TARGETS =
      Token.words("; BEGIN THEN ELSE LOOP INTO STRICT FOR FOREACH");

  private TriggerResult() {}

  /// Whether the function may return a row with another value in a column.
  static boolean mayChange(String body, String column) {
    List<Token> tokens = Lexer.tokens(body);
    return IntStream.range(0, tokens.size())
        .anyMatch(
            at -> {
              List<Token> rest = tokens.subList(at + 1, tokens.size());
              Token token = tokens.get(at);
              return (token.isAny(BEFORE_TARGETS) && names(targets(rest), column))
                  || (token.is("DIAGNOSTICS") && names(statement(rest), column))
                  || (token.is("RETURN")
                      && !statement(rest).stream().allMatch(one -> one.isAny(OF_PLAIN_RESULT)));
            });
  }

  private static List<Token> statement(List<Token> tokens) {
    return tokens.stream().takeWhile(token -> !token.is(";")).toList();
  }

  /// Returns the leading names that dots and commas connect.
  private static List<Token> targets(List<Token> tokens) {
    int end = 0;
    while (end < tokens.size()
        && (end % 2 == 0
            ? tokens.get(end).isName()
            : tokens.get(end).is(".") || tokens.get(end).is(","))) {
      end++;
    }
    return tokens.subList(0, end);
  }

  /// Whether some tokens name a whole row of the trigger, or a column of it.
  private static boolean names(List<Token> tokens, String column) {
    return IntStream.range(0, tokens.size())
        .filter(at -> ROWS.stream().anyMatch(tokens.get(at).value()::equalsIgnoreCase))
        .anyMatch(
            at ->
                at + 2 >= tokens.size()
                    || !tokens.get(at + 1).is(".")
                    || tokens.get(at + 2).value().equalsIgnoreCase(column));
  }
}
