package meridian.sql.engine.bind;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.sql.engine.functions.Body;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.tree.Command;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.SqlError;

/// Binds CALL as a query of one row, which has a column for each output of the procedure.
record ProcedureCall(Command.Query query, List<Optional<Expr>> outputArguments) {
  static ProcedureCall bind(Binder binder, Expr.Call written, Scope scope) {
    binder.called = written;
    binder.parameters.openOutputs();
    Scalar value = binder.scalars(scope.in(Clause.DEFINITION)).bind(written);
    if (!(value instanceof Scalar.Call call
        && call.function().body() instanceof Body.Procedure procedure)) {
      throw SqlState.WRONG_OBJECT_TYPE
          .error("%s is not a procedure", written.name())
          .with(SqlError.Part.HINT, "To call a function, use SELECT.");
    }
    // The call has a column of its own, so that it runs once however many outputs it has.
    Scalar.Column row = binder.newColumn(call);
    var called =
        new Relation.Project(
            Relation.Values.UNIT,
            List.of(new Relation.Definition(row, withInputsOnly(call, procedure))));
    var result = new Result(called, Selections.fields(row).orElse(List.of(new Output("", row))));
    return new ProcedureCall(
        new Command.Query(result.project(binder), result.fields()),
        procedure.outputs().stream()
            .map(
                position ->
                    argument(written, position, call.function())
                        .filter(_ -> !isConverted(call.arguments().get(position))))
            .toList());
  }

  /// The argument of an OUT parameter only holds its place, and is not evaluated.
  private static Scalar withInputsOnly(Scalar.Call call, Body.Procedure procedure) {
    var arguments = new ArrayList<>(call.arguments());
    procedure.outputs().stream()
        .filter(position -> !procedure.inputs().contains(position))
        .forEach(
            position ->
                arguments.set(position, new Scalar.Constant(arguments.get(position).type(), null)));
    return new Scalar.Call(call.function(), arguments, call.type(), call.modifier());
  }

  /// A variable cannot take an output of another type.
  private static boolean isConverted(Scalar argument) {
    return argument instanceof Scalar.Call || argument instanceof Scalar.EachElement;
  }

  private static Optional<Expr> argument(Expr.Call written, int position, Overload procedure) {
    List<Expr> arguments = written.arguments();
    if (position < arguments.size() && !(arguments.get(position) instanceof Expr.Argument)) {
      return Optional.of(arguments.get(position));
    }
    Optional<String> name = Optional.of(procedure.parameterNames().get(position));
    return arguments.stream()
        .flatMap(
            one ->
                one instanceof Expr.Argument named && named.name().equals(name)
                    ? Stream.of(named.value())
                    : Stream.empty())
        .findFirst();
  }
}
