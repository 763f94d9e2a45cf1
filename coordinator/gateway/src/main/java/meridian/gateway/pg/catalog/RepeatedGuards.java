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
      // The next two give the result of `extract` a numeric type.
      case Expr.Cast(_, Expr.Infix(_, String sign, Expr.Cast inner, Expr one), var type, _)
          when sign.equals("*") && isNumber(one, "1") && inner.type().equals(type) ->
          Optional.of(inner);
      case Expr.Call call
          when call.name().equals("trunc")
              && call.arguments().size() == 1
              && call.arguments().getFirst()
                  instanceof Expr.Infix(_, String sign, Expr.Call inner, Expr zero)
              && sign.equals("+")
              && isNumber(zero, "0.0")
              && inner.name().equals("extract")
              && printer.print(inner).startsWith("trunc(") ->
          Optional.of(inner);
      case Expr.Case outer ->
          count(outer).filter(inner -> isCount(bare(inner))).or(() -> innerCase(outer));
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
      // the type of a CASE, and the result of IN for rows with NULLs
      case "coalesce" ->
          (second.isNull()
                  && first instanceof Expr.Call inner
                  && inner.name().equals(function)
                  && areSame(inner.arguments().getLast(), second))
              || (first
                      instanceof
                      Expr.Quantified(_, String sign, Expr.Row row, boolean isAll, Expr set)
                  && sign.equals("=")
                  && !isAll
                  && forCompleteRow(bare(second)) instanceof Expr.Case choice
                  && choice.operand().orElse(choice) instanceof Expr.Quantified opposite
                  && opposite.operator().equals("<>")
                  && opposite.isAll()
                  && choice.otherwise().isEmpty()
                  && (printer.list(choice.tests()) + printer.list(choice.results()))
                      .equals("truefalse")
                  && areSame(row, opposite.operand())
                  && areSame(set, opposite.set()));
      default -> false;
    };
  }

  /// Skips the branch in which IN handles a row that has a NULL itself.
  private Expr forCompleteRow(Expr rest) {
    return rest instanceof Expr.Case choice
            && choice.tests().getLast() instanceof Expr.Call call
            && call.name().equals("meridian_differs")
        ? bare(choice.results().getFirst())
        : rest;
  }

  /// Returns the number that a CASE makes non-negative, as for the count of `left`.
  private Optional<Expr> count(Expr.Case choice) {
    return choice
        .otherwise()
        .filter(
            number ->
                choice.operand().isEmpty()
                    && choice.tests().size() == 1
                    && choice.results().getFirst() instanceof Expr.Call call
                    && call.name().equals("greatest")
                    && isNumber(call.arguments().getLast(), "0")
                    && printer
                        .print(choice.tests().getFirst())
                        .equals("(" + printer.print(number) + " < 0)"));
  }

  private boolean isCount(Expr value) {
    return value instanceof Expr.Case choice && count(choice).isPresent();
  }

  /// Handles the separator of `concat_ws`, and the comparison of `nullif`.
  private Optional<Expr> innerCase(Expr.Case outer) {
    if (!isConditional(outer)) {
      return Optional.empty();
    }
    Expr test = outer.tests().getFirst();
    Expr result = outer.results().getFirst();
    if (bare(result) instanceof Expr.Case inner
        && isConditional(inner)
        && test instanceof Expr.Test
        && areSame(test, inner.tests().getFirst())) {
      return Optional.of(inner);
    }
    return test instanceof Expr.Infix(_, String sign, _, Expr right)
            && sign.equals("=")
            && bare(right) instanceof Expr.Case inner
            && isConditional(inner)
            && printer.print(test).startsWith("(" + printer.print(result) + " = ")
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
                && arguments.getLast().isNull()))) {
      return bare(arguments.getFirst());
    }
    return value;
  }

  private static boolean isNumber(Expr value, String text) {
    return value instanceof Expr.Literal literal && literal.token().sql().equals(text);
  }

  private boolean areSame(Expr one, Expr other) {
    return printer.print(one).equals(printer.print(other));
  }
}
