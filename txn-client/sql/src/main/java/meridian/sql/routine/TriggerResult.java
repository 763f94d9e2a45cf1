package meridian.sql.routine;

import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import meridian.sql.syntax.FunctionSource;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.Profile;
import meridian.sql.syntax.Token;

/// Finds out from its text which columns a BEFORE trigger's function leaves as they are. It errs on
/// the safe side.
public final class TriggerResult {
  private static final Set<String> ROWS = Token.words("NEW OLD");

  /// The tokens of a result that can only be one of the trigger's rows, or none.
  private static final Set<String> OF_PLAIN_RESULT = Token.words("NEW OLD NULL COALESCE ( , )");

  private TriggerResult() {}

  /// Whether the function may return a row with another value in a column.
  public static boolean mayChange(FunctionSource function, String column) {
    List<Token> tokens = Lexer.tokens(function.body(), Profile.GATEWAY);
    return Program.of(function).targets().stream().anyMatch(target -> includes(target, column))
        || IntStream.range(0, tokens.size()).anyMatch(at -> returnsAnotherRow(tokens, at));
  }

  private static boolean includes(List<String> target, String column) {
    String last = target.getLast();
    return isRow(last)
        || (last.equalsIgnoreCase(column) && target.stream().anyMatch(TriggerResult::isRow));
  }

  private static boolean isRow(String name) {
    return ROWS.stream().anyMatch(name::equalsIgnoreCase);
  }

  private static boolean returnsAnotherRow(List<Token> tokens, int at) {
    return tokens.get(at).is("RETURN")
        && !tokens.subList(at + 1, tokens.size()).stream()
            .takeWhile(token -> !token.is(";"))
            .allMatch(token -> token.isAny(OF_PLAIN_RESULT));
  }
}
