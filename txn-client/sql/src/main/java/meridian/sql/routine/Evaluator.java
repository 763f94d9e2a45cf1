package meridian.sql.routine;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import meridian.sql.catalog.SearchPath;
import meridian.sql.syntax.Fragment;
import meridian.sql.syntax.FunctionTypes;
import meridian.sql.syntax.Program;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Step;
import meridian.sql.syntax.Token;
import meridian.sql.types.Kind;
import meridian.sql.types.Type;
import org.h2.value.ValueNull;
import org.h2.value.ValueRow;

/// Evaluates the expressions and statements of a program, and assigns their results.
record Evaluator(Host host, boolean prefersColumns) {
  private static final Pattern LIMITED_TEXT =
      Pattern.compile("(?:var)?char(?:acter)?(?: varying)? ?\\((\\d{1,9})\\)");
  private static final Fragment OUTPUT = Fragment.ofExpression("concat($1)");

  Host.Rows run(Fragment statement, Variables variables) throws SQLException {
    return new Substitution(statement, variables, prefersColumns).runOn(host);
  }

  Host.Rows run(Step.Command command, Variables variables) throws SQLException {
    if (!command.isDynamic()) {
      return run(command.sql(), variables);
    }
    String sql =
        text(value(command.sql(), variables))
            .orElseThrow(
                () -> new SQLException("query string argument of EXECUTE is null", "22004"));
    var arguments = new Variables("");
    for (int i = 0; i < command.arguments().size(); i++) {
      arguments.declare("$" + (i + 1), value(command.arguments().get(i), variables));
    }
    Host.Rows last = Host.Rows.counted(0);
    for (Fragment statement : SqlError.checked(sql, () -> Program.statements(sql))) {
      last = run(statement, arguments);
    }
    return last;
  }

  Datum value(Fragment expression, Variables variables) throws SQLException {
    Optional<Variables.Slot> variable =
        SqlError.checked(expression.sql(), expression::soleName).flatMap(variables::find);
    if (variable.isPresent()) {
      return variable.get().value();
    }
    Host.Rows result = run(expression, variables);
    if (result.rows().size() > 1) {
      throw new SQLException("query returned more than one row", "21000");
    }
    return first(result);
  }

  /// Returns the only column of the first row, which is NULL if there is none.
  Datum first(Host.Rows result) throws SQLException {
    List<Type.Member> columns = result.columns().orElse(List.of());
    if (columns.size() != 1) {
      throw new SQLException("query returned " + columns.size() + " columns, not one", "42601");
    }
    Datum.Scalar value = row(result, 0).fields().getFirst();
    Type type = columns.getFirst().type();
    return type.kind() != Kind.ROW
        ? value
        : Datum.Composite.of(
            type.members(),
            value.value() instanceof ValueRow row
                ? Optional.of(List.of(row.getList()))
                : Optional.empty(),
            host.searchPath().catalog());
  }

  /// Returns a row of a result; NULL beyond its end.
  Datum.Composite row(Host.Rows result, int index) throws SQLException {
    return Datum.Composite.of(
        result
            .columns()
            .orElseThrow(() -> new SQLException("the statement returns no rows", "42601")),
        index < result.rows().size() ? Optional.of(result.rows().get(index)) : Optional.empty(),
        host.searchPath().catalog());
  }

  boolean holds(Fragment condition, Variables variables) throws SQLException {
    return convert(value(condition, variables), "boolean").value().isTrue();
  }

  int integer(Fragment expression, Variables variables, String role) throws SQLException {
    Datum.Scalar value = convert(value(expression, variables), "integer");
    if (value.isNull()) {
      throw new SQLException(role + " cannot be null", "22004");
    }
    return value.value().getInt();
  }

  /// Returns the text that a client would receive for a value, unless it is NULL.
  Optional<String> text(Datum value) throws SQLException {
    if (value.isNull()) {
      return Optional.empty();
    }
    if (value instanceof Datum.Composite row) {
      var fields = new StringJoiner(",", "(", ")");
      for (Datum.Scalar field : row.fields()) {
        fields.add(text(field).map(Evaluator::asField).orElse(""));
      }
      return Optional.of(fields.toString());
    }
    var scalar = (Datum.Scalar) value;
    boolean isPlain = Set.of("text", "integer", "bigint").contains(scalar.type());
    return Optional.of((isPlain ? scalar : apply(OUTPUT, scalar)).value().getString());
  }

  private static String asField(String text) {
    return text.matches("[^\\s\"\\\\(),]+")
        ? text
        : '"' + text.replace("\\", "\\\\").replace("\"", "\"\"") + '"';
  }

  private Datum.Scalar apply(Fragment expression, Datum.Scalar argument) throws SQLException {
    var variables = new Variables("");
    variables.declare("$1", argument);
    return row(run(expression, variables), 0).fields().getFirst();
  }

  /// Converts a value as an assignment does. Unlike a cast, that never cuts a text.
  Datum.Scalar convert(Datum value, String type) throws SQLException {
    if (!(value instanceof Datum.Scalar scalar)) {
      return convert(text(value).map(Datum.Scalar::of).orElse(Datum.NULL), type);
    }
    if (type.isEmpty() || type.equals(scalar.type())) {
      return scalar;
    }
    String passed = FunctionTypes.passedAs(type);
    if (passed.equals(scalar.type()) || (scalar.isNull() && FunctionTypes.isBuiltIn(type))) {
      return new Datum.Scalar(type, scalar.value());
    }
    Matcher limited = LIMITED_TEXT.matcher(type);
    if (limited.matches() && !scalar.isNull()) {
      String text = convert(scalar, "text").value().getString().stripTrailing();
      if (text.codePointCount(0, text.length()) > Integer.parseInt(limited.group(1))) {
        throw new SQLException("value too long for type " + type, "22001");
      }
    }
    return new Datum.Scalar(type, apply(Fragment.ofExpression("$1::" + passed), scalar).value());
  }

  void assign(Variables.Slot target, Datum value) throws SQLException {
    Variables.Variable variable = target.variable();
    if (variable.isConstant) {
      throw new SQLException("variable \"" + variable.name + "\" is declared CONSTANT", "22005");
    }
    variable.value =
        switch (target.value()) {
          case Datum.Scalar old when target.field() < 0 -> convert(value, old.type());
          case Datum.Scalar old ->
              ((Datum.Composite) variable.value).with(target.field(), convert(value, old.type()));
          case Datum.Composite old ->
              variable.takesAnyRow && value instanceof Datum.Composite
                  ? value
                  : reshape(value, old);
        };
  }

  /// Converts a record to the fields of another, by position.
  Datum.Composite reshape(Datum value, Datum.Composite like) throws SQLException {
    if (!(value instanceof Datum.Composite) && !value.isNull()) {
      throw new SQLException("cannot assign non-composite value to a record variable", "42804");
    }
    List<Datum.Scalar> given = value instanceof Datum.Composite row ? row.fields() : List.of();
    var fields = new ArrayList<Datum.Scalar>();
    for (Datum.Scalar old : like.fields()) {
      fields.add(
          fields.size() < given.size()
              ? convert(given.get(fields.size()), old.type())
              : new Datum.Scalar(old.type(), ValueNull.INSTANCE));
    }
    return new Datum.Composite(like.names(), fields, value.isNull());
  }

  /// Assigns a row to a record, or its columns to several variables.
  void assign(List<List<String>> targets, Datum.Composite row, Variables variables)
      throws SQLException {
    for (int i = 0; i < targets.size(); i++) {
      Variables.Slot target = variables.require(targets.get(i));
      if (targets.size() == 1 && target.value() instanceof Datum.Composite) {
        assign(target, new Datum.Composite(row.names(), row.fields(), false));
      } else {
        assign(target, i < row.fields().size() ? row.fields().get(i) : Datum.NULL);
      }
    }
  }

  /// Creates a variable. Its type is resolved each time, since tables may change.
  void declare(Step.Declaration declaration, Variables variables) throws SQLException {
    Datum initial =
        declaration.initial().isPresent()
            ? value(declaration.initial().get(), variables)
            : Datum.NULL;
    Datum blank =
        switch (declaration.shape()) {
          case Step.Shape.Named(String type, List<String> parts) ->
              isRelation(type, parts)
                  ? selected("*", parts)
                  : new Datum.Scalar(type, ValueNull.INSTANCE);
          case Step.Shape.Like(List<String> name) -> like(name, variables);
          case Step.Shape.RowOf(List<String> table) -> selected("*", table);
          case Step.Shape.AnyRow() -> Datum.Composite.UNASSIGNED;
        };
    Variables.Variable variable = variables.declare(declaration.name(), blank);
    variable.takesAnyRow = declaration.shape() instanceof Step.Shape.AnyRow;
    assign(new Variables.Slot(variable, -1), initial);
    variable.isConstant = declaration.isConstant();
  }

  private boolean isRelation(String type, List<String> parts) {
    SearchPath path = host.searchPath();
    return !FunctionTypes.isBuiltIn(type)
        && !type.contains("(")
        && !parts.isEmpty()
        && path.catalog().named(path.relation(parts)).isPresent();
  }

  private Datum like(List<String> name, Variables variables) throws SQLException {
    return name.size() == 1 || variables.find(name).isPresent()
        ? variables.require(name).value()
        : selected(Token.quoted(name.getLast()), name.subList(0, name.size() - 1))
            .fields()
            .getFirst();
  }

  private Datum.Composite selected(String columns, List<String> table) throws SQLException {
    String name = table.stream().map(Token::quoted).collect(Collectors.joining("."));
    return row(host.run("SELECT " + columns + " FROM " + name + " WHERE FALSE", List.of()), 0);
  }
}
