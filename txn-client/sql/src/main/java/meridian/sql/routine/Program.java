package meridian.sql.routine;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.Definition;
import meridian.sql.syntax.Fragment;
import meridian.sql.syntax.FunctionSource;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.Profile;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;

/// The compiled body of a function or of DO.
///
/// @param fragments all its statements and expressions
/// @param targets the names of the variables and fields that it assigns
public record Program(Step body, List<Fragment> fragments, List<List<String>> targets) {
  static final String MANUAL = "see docs/sql/triggers.md";
  private static final Set<String> WRITES =
      Token.words("INSERT UPDATE DELETE MERGE TRUNCATE EXECUTE NOTIFY PG_NOTIFY");

  /// @throws SqlError if the body is not valid
  static Program of(FunctionSource function) {
    String where = "";
    try {
      if (function.isSql()) {
        return ofStatements(function);
      }
      var text = new ProgramText(function.body());
      try {
        return ofBlock(text, function.hasResult());
      } finally {
        where = " line " + text.line() + " of";
      }
    } catch (SqlError invalid) {
      // Its offset would be taken for one in the enclosing statement.
      throw new SqlError(
          invalid.state().startsWith("4200") ? "42601" : invalid.state(),
          invalid.getMessage() + ", in" + where + " the body");
    }
  }

  private static Program ofStatements(FunctionSource function) {
    List<Fragment> statements = Fragment.split(function.body());
    var steps = new ArrayList<Step>();
    statements.forEach(statement -> steps.add(frame -> frame.run(statement)));
    if (function.hasResult()) {
      if (statements.isEmpty() || !statements.getLast().isData()) {
        throw new SqlError("42P13", "the function's last statement must be a query or a change");
      }
      steps.set(steps.size() - 1, frame -> frame.end(frame.first(frame.run(statements.getLast()))));
    }
    return new Program(Step.scope(steps), statements, List.of());
  }

  private static Program ofBlock(ProgramText text, boolean hasResult) {
    text.in.refuse("# VARIABLE_CONFLICT", "rename the variable");
    int line = text.line();
    Step block = new ProgramParser(text, text.in, hasResult, false).block();
    text.in.take(";");
    text.in.expectEnd();
    return new Program(
        Step.scope(List.of(frame -> frame.line = line, block)), text.fragments, text.targets);
  }

  /// Refuses a function that could not run. Its names are resolved only when it does.
  public static Program checked(FunctionSource function) {
    Program program = of(function);
    for (Fragment fragment : program.fragments) {
      try {
        if (fragment.isData()) {
          fragment.references();
        } else if (function.isTrigger() || !fragment.verb().equals("TRUNCATE")) {
          throw SqlError.unsupported(
              fragment.verb() + " in a " + (function.isTrigger() ? "trigger " : "") + "function",
              "use DO");
        }
      } catch (SqlError invalid) {
        throw new SqlError(invalid.state(), invalid.getMessage() + ", in the function's body");
      }
    }
    return program;
  }

  /// Whether a call may change rows, itself or through a function that it names.
  public static boolean mayWrite(Definition.Routine function, Catalog catalog) {
    return mayWrite(function, catalog, new HashSet<>());
  }

  private static boolean mayWrite(Definition.Routine function, Catalog catalog, Set<Long> visited) {
    if (!function.source().isVolatile() || !visited.add(function.number())) {
      return false;
    }
    Set<String> own =
        Lexer.tokens(function.source().body(), Profile.GATEWAY).stream()
            .filter(Token::isName)
            .map(token -> token.value().toUpperCase(Locale.ROOT))
            .collect(Collectors.toSet());
    return !Collections.disjoint(own, WRITES)
        || catalog.all(Definition.Routine.class).stream()
            .filter(
                one -> own.contains(catalog.qualified(one.name()).name().toUpperCase(Locale.ROOT)))
            .anyMatch(one -> mayWrite(one, catalog, visited));
  }
}
