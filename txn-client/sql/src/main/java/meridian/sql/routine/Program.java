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
import meridian.sql.syntax.StatementParser;
import meridian.sql.syntax.Token;

/// The compiled body of a function or of DO.
///
/// @param fragments all its statements and expressions
public record Program(Step body, List<Fragment> fragments) {
  static final String MANUAL = "see docs/sql/triggers.md";
  private static final Set<String> WRITES =
      Token.words("INSERT UPDATE DELETE MERGE EXECUTE NOTIFY PG_NOTIFY");
  private static final Set<String> OF_SESSION = Token.words("EXECUTE SETVAL SET_CONFIG PG_SLEEP");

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
    return new Program(Step.scope(steps), statements);
  }

  private static Program ofBlock(ProgramText text, boolean hasResult) {
    text.in.refuse("# VARIABLE_CONFLICT", "rename the variable");
    int line = text.line();
    Step block = new ProgramParser(text, text.in, hasResult, false).block();
    text.in.take(";");
    text.in.expectEnd();
    return new Program(Step.scope(List.of(frame -> frame.line = line, block)), text.fragments);
  }

  /// Refuses a function that could not run. Its names are resolved only when it does.
  public static Program checked(FunctionSource function) {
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
    return program;
  }

  /// Whether a call may change rows or the schema.
  public static boolean mayWrite(Definition.Routine function, Catalog catalog) {
    return reaches(function, catalog, WRITES, new HashSet<>());
  }

  /// Whether a call may run a statement that only a session can, such as a schema change.
  public static boolean needsSession(Definition.Routine function, Catalog catalog) {
    return reaches(function, catalog, OF_SESSION, new HashSet<>());
  }

  /// Whether a volatile function, or one that it names, has a utility statement or one of some
  /// words.
  private static boolean reaches(
      Definition.Routine function, Catalog catalog, Set<String> words, Set<Long> visited) {
    if (!function.source().isVolatile() || !visited.add(function.number())) {
      return false;
    }
    Set<String> own =
        Lexer.tokens(function.source().body(), Profile.GATEWAY).stream()
            .filter(Token::isName)
            .map(token -> token.value().toUpperCase(Locale.ROOT))
            .collect(Collectors.toSet());
    return !Collections.disjoint(own, words)
        || !of(function.source()).fragments.stream().allMatch(Fragment::isData)
        || catalog.all(Definition.Routine.class).stream()
            .filter(
                one -> own.contains(catalog.qualified(one.name()).name().toUpperCase(Locale.ROOT)))
            .anyMatch(one -> reaches(one, catalog, words, visited));
  }
}
