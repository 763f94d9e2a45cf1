package meridian.sql.routine;

import java.sql.SQLException;
import java.util.List;
import java.util.stream.Collectors;
import meridian.sql.catalog.SearchPath;
import meridian.sql.syntax.FunctionTypes;
import meridian.sql.syntax.Step;
import meridian.sql.syntax.Token;
import org.h2.value.ValueNull;

/// Creates the variables of a block. Their types are resolved each time, since tables may change.
record Declarations(Evaluator evaluator, Variables variables) {
  void declare(Step.Declaration declaration) throws SQLException {
    Datum initial =
        declaration.initial().isPresent()
            ? evaluator.value(declaration.initial().get(), variables)
            : Datum.NULL;
    Datum blank =
        switch (declaration.shape()) {
          case Step.Shape.Alias(List<String> name) -> variables.require(name).value();
          case Step.Shape.Named(String type, List<String> parts) ->
              isRelation(type, parts)
                  ? selected("*", parts)
                  : new Datum.Scalar(type, ValueNull.INSTANCE);
          case Step.Shape.Like(List<String> name) -> like(name);
          case Step.Shape.RowOf(List<String> table) -> selected("*", table);
          case Step.Shape.AnyRow() -> Datum.Composite.UNASSIGNED;
          case Step.Shape.Inferred() -> initial;
        };
    if (declaration.shape() instanceof Step.Shape.Alias(List<String> name)) {
      variables.alias(declaration.name(), variables.require(name).variable());
      return;
    }
    Variables.Variable variable = variables.declare(declaration.name(), blank);
    variable.takesAnyRow = declaration.shape() instanceof Step.Shape.AnyRow;
    evaluator.assign(new Variables.Slot(variable, -1), initial);
    variable.isConstant = declaration.isConstant();
  }

  private boolean isRelation(String type, List<String> parts) {
    SearchPath path = evaluator.host().searchPath();
    return !FunctionTypes.isBuiltIn(type)
        && !type.contains("(")
        && !parts.isEmpty()
        && path.catalog().named(path.relation(parts)).isPresent();
  }

  private Datum like(List<String> name) throws SQLException {
    return name.size() == 1 || variables.find(name).isPresent()
        ? variables.require(name).value()
        : selected(Token.quoted(name.getLast()), name.subList(0, name.size() - 1))
            .fields()
            .getFirst();
  }

  private Datum.Composite selected(String columns, List<String> table) throws SQLException {
    String name = table.stream().map(Token::quoted).collect(Collectors.joining("."));
    return evaluator.row(
        evaluator.host().run("SELECT " + columns + " FROM " + name + " WHERE FALSE", List.of()), 0);
  }
}
