package meridian.gateway.pg.catalog;

import java.util.List;
import java.util.Optional;
import meridian.sql.syntax.Expr;

/// Omits the guards that the binder has added to an operation which needs none in PostgreSQL, or
/// which a restored dump had already guarded. Otherwise each dump would have one more.
record RepeatedGuards(ExpressionPrinter printer) {
  /// Returns a part of an expression that has the same value, if it is such a guard.
  Optional<Expr> guarded(Expr expression) {
    return switch (expression) {
      case Expr.Call call when call.arguments().size() == 2 ->
          Optional.of(call.arguments().getFirst())
              .filter(first -> isRepeated(call.name(), first, call.arguments().getLast()));
      case Expr.Case outer when isConditional(outer) -> innerCase(outer);
      default -> Optional.empty();
    };
  }

  private boolean isRepeated(String function, Expr first, Expr second) {
    return switch (function) {
      // the mask of a shift
      case "bitand" ->
          first instanceof Expr.Call inner
              && inner.name().equals(function)
              && second instanceof Expr.Literal
              && areSame(inner.arguments().getLast(), second);
      // the result of IN for rows with NULLs
      case "coalesce" ->
          first instanceof Expr.Quantified(_, String sign, Expr.Row row, boolean isAll, Expr set)
              && sign.equals("=")
              && !isAll
              && bare(second) instanceof Expr.Case choice
              && choice.operand().orElse(choice) instanceof Expr.Quantified opposite
              && opposite.operator().equals("<>")
              && opposite.isAll()
              && choice.otherwise().isEmpty()
              && (printer.list(choice.tests()) + printer.list(choice.results())).equals("truefalse")
              && areSame(row, opposite.operand())
              && areSame(set, opposite.set());
      default -> false;
    };
  }

  /// Handles the separator of `concat_ws`, and the comparison of `nullif`.
  private Optional<Expr> innerCase(Expr.Case outer) {
    Expr test = outer.tests().getFirst();
    Expr result = outer.results().getFirst();
    if (bare(result) instanceof Expr.Case inner
        && isConditional(inner)
        && test instanceof Expr.Test
        && areSame(test, inner.tests().getFirst())) {
      return Optional.of(inner);
    }
    return test instanceof Expr.Infix(_, String sign, Expr left, Expr right)
            && sign.equals("=")
            && bare(right) instanceof Expr.Case inner
            && isConditional(inner)
            && areSame(bare(left), bare(result))
            && areSame(result, inner.results().getFirst())
        ? Optional.of(inner)
        : Optional.empty();
  }

  private static boolean isConditional(Expr.Case choice) {
    return choice.operand().isEmpty() && choice.tests().size() == 1 && choice.otherwise().isEmpty();
  }

  /// Removes the key for comparing JSON, and the COALESCE that gives a CASE its type.
  private Expr bare(Expr value) {
    if (value instanceof Expr.Call(_, String name, List<Expr> arguments, _, _, _)
        && (name.equals("meridian_json_key")
            || (name.equals("coalesce")
                && arguments.size() == 2
                && printer.print(arguments.getLast()).matches("NULL(::[\\w ]+)?")))) {
      return bare(arguments.getFirst());
    }
    return value;
  }

  private boolean areSame(Expr one, Expr other) {
    return printer.print(one).equals(printer.print(other));
  }
}
