package meridian.sql.syntax;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A statement of a [Program]. The parser reduces CASE, WHILE, NOTIFY and GET DIAGNOSTICS to these.
public sealed interface Step {
  /// A step with its line in the program's text.
  record Located(int line, Step step) implements Step {}

  /// DECLARE ... BEGIN ... EXCEPTION ... END.
  record Block(List<Declaration> declarations, List<Step> body, List<Handler> handlers)
      implements Step {}

  /// An assignment to a variable or a field.
  record Assign(List<String> target, Fragment value) implements Step {}

  /// IF. An ELSIF is another within `otherwise`.
  record If(Fragment condition, List<Step> then, List<Step> otherwise) implements Step {}

  /// A loop of any kind.
  record Loop(Range range, List<Step> body) implements Step {}

  /// EXIT or CONTINUE.
  record Leave(boolean isExit) implements Step {}

  /// RETURN.
  record Return(Optional<Fragment> value) implements Step {}

  /// The last statement of a function in SQL, whose first row is the result.
  record ReturnFirst(Fragment query) implements Step {}

  /// RAISE.
  ///
  /// @param level such as NOTICE or EXCEPTION
  /// @param format the parts of the message between its arguments; none if it has no format
  /// @param options the expressions of USING, by their names in upper case
  record Raise(
      String level, List<String> format, List<Fragment> arguments, Map<String, Fragment> options)
      implements Step {}

  /// RAISE without anything, which raises the error that is being handled.
  record RaiseAgain() implements Step {}

  /// A statement whose rows are discarded.
  record Perform(Fragment statement) implements Step {}

  /// A statement whose first row goes to variables. Without any, a static one must return no rows.
  record Run(Command command, List<List<String>> into, boolean isStrict) implements Step {}

  /// A statement, or if it is dynamic, an expression for its text.
  ///
  /// @param arguments those of USING
  record Command(Fragment sql, boolean isDynamic, List<Fragment> arguments) {}

  /// An exception handler.
  ///
  /// @param states SQLSTATEs, or [Conditions#OTHERS]
  record Handler(List<String> states, List<Step> body) {}

  /// The declaration of a variable.
  record Declaration(String name, Shape shape, boolean isConstant, Optional<Fragment> initial) {}

  /// How a declaration gives the type of its variable.
  sealed interface Shape {
    /// A type by its name, which may also be that of a table. An empty one takes any value.
    record Named(String type, List<String> parts) implements Shape {}

    /// `%TYPE` of a variable or a column.
    record Like(List<String> name) implements Shape {}

    /// `%ROWTYPE`.
    record RowOf(List<String> table) implements Shape {}

    /// RECORD, which takes the fields of each row that is assigned.
    record AnyRow() implements Shape {}
  }

  /// What a loop goes through.
  sealed interface Range {
    /// LOOP.
    record Endless() implements Range {}

    /// FOR with integers.
    record Counted(String variable, Fragment from, Fragment to, Fragment by, boolean isReverse)
        implements Range {}

    /// FOR with a query.
    record Rows(List<List<String>> into, Command query) implements Range {}

    /// FOREACH.
    record Elements(List<String> into, Fragment array) implements Range {}
  }
}
