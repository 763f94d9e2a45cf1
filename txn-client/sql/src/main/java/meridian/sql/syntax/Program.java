package meridian.sql.syntax;

import java.util.ArrayList;
import java.util.List;

/// The body of a function or of DO.
///
/// @param prefersColumns whether a column hides a variable, rather than making its name ambiguous
/// @param fragments all its statements and expressions
public record Program(Step body, boolean prefersColumns, List<Fragment> fragments) {
  /// The variable that holds the number of rows of the last statement. No word can name it.
  public static final String ROW_COUNT = "row count";

  /// @throws SqlError if the text is not a valid block
  public static Program ofBlock(String text) {
    return ProgramParser.parse(text, false);
  }

  /// @throws SqlError if the body is not valid
  public static Program of(FunctionSource function) {
    if (!function.isSql()) {
      return ProgramParser.parse(function.body(), !function.result().equals(FunctionTypes.VOID));
    }
    List<Fragment> statements = statements(function.body());
    var steps = new ArrayList<Step>();
    for (Fragment statement : statements) {
      steps.add(new Step.Perform(statement));
    }
    if (!function.result().equals(FunctionTypes.VOID)) {
      if (statements.isEmpty() || !statements.getLast().isData()) {
        throw new SqlError("42P13", "the function's last statement must be a query or a change");
      }
      steps.set(steps.size() - 1, new Step.ReturnFirst(statements.getLast()));
    }
    return new Program(new Step.Block(List.of(), steps, List.of()), true, statements);
  }

  /// Splits an SQL text at its semicolons.
  public static List<Fragment> statements(String sql) {
    return Script.split(Lexer.tokens(sql, Profile.GATEWAY)).stream()
        .filter(tokens -> tokens.size() > 1)
        .map(
            tokens -> sql.substring(tokens.getFirst().start(), tokens.get(tokens.size() - 2).end()))
        .map(Fragment::new)
        .toList();
  }

  /// Refuses a function that could not run. Its names are resolved only when it does.
  static void check(FunctionSource function) {
    Program program = of(function);
    for (Fragment fragment : program.fragments) {
      try {
        if (fragment.isData()) {
          fragment.references();
        } else if (function.isTrigger()) {
          throw SqlError.unsupported(
              fragment.verb() + " in a trigger function", "it may only read and change rows");
        } else if (!fragment.sql().matches("(?is)ALTER\\s+TABLE.*,.*")) { // that is split first
          StatementParser.parse(fragment.sql(), Profile.GATEWAY);
        }
      } catch (SqlError invalid) {
        throw new SqlError(invalid.state(), invalid.getMessage() + ", in the function's body");
      }
    }
  }
}
