package meridian.sql.routine;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import meridian.sql.catalog.SearchPath;
import meridian.sql.syntax.Fragment;
import meridian.sql.syntax.FunctionTypes;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;
import meridian.sql.types.Kind;
import meridian.sql.types.Type;
import org.h2.value.ValueRow;

/// One call of a program. It runs expressions and statements as SQL, and assigns their results.
final class Frame {
  private static final Pattern LIMITED_TEXT =
      Pattern.compile("(?:var)?char(?:acter)?(?: varying)? ?\\((\\d{1,9})\\)");
  private static final Fragment OUTPUT = new Fragment("SELECT concat($1)");
  private static final Set<String> PLAIN = Set.of("text", "integer", "bigint");

  final CallStack stack;
  final Host host;
  final Variables variables;
  final Variables.Variable found;

  /// Whether a column hides a variable, rather than making its name ambiguous.
  private final boolean prefersColumns;

  /// The line of the step that runs or has failed.
  int line = 1;

  long rowCount;
  Step.Jump jump = Step.Jump.NONE;
  Datum result = Datum.Scalar.NULL;
  Optional<SQLException> handled = Optional.empty();

  Frame(CallStack stack, Host host, Variables parameters, boolean prefersColumns) {
    this.stack = stack;
    this.host = host;
    this.variables = parameters;
    this.found = parameters.declare("found", Datum.Scalar.of(false));
    this.prefersColumns = prefersColumns;
    parameters.endParameters();
  }

  void end(Datum value) {
    result = value;
    jump = Step.Jump.RETURN;
  }

  /// Goes on from here, if this is the place of the pending jump.
  void arrive(Step.Jump place) {
    jump = jump == place ? Step.Jump.NONE : jump;
  }

  Host.Rows run(Fragment statement) throws SQLException {
    return run(statement, variables);
  }

  Host.Rows run(Fragment statement, Variables values) throws SQLException {
    return new Substitution(statement, values, prefersColumns).runOn(host);
  }

  /// Runs a statement, and sets FOUND and ROW_COUNT.
  Host.Rows perform(Fragment statement) throws SQLException {
    Host.Rows rows = run(statement);
    rowCount = rows.count();
    found.value = statement.isData() ? Datum.Scalar.of(rowCount > 0) : found.value;
    return rows;
  }

  Datum value(Fragment expression) throws SQLException {
    Optional<Variables.Slot> variable =
        SqlError.checked(expression.sql(), expression::soleName).flatMap(variables::find);
    if (variable.isPresent()) {
      return variable.get().value();
    }
    Host.Rows rows = run(expression);
    if (rows.count() > 1) {
      throw new SQLException("query returned more than one row", "21000");
    }
    return first(rows);
  }

  /// Returns the only column of the first row, which is NULL if there is none.
  Datum first(Host.Rows rows) throws SQLException {
    List<Type.Member> columns = rows.columns().orElse(List.of());
    if (columns.size() != 1) {
      throw new SQLException("query returned " + columns.size() + " columns, not one", "42601");
    }
    Datum.Scalar value = row(rows, 0).fields().getFirst();
    Type type = columns.getFirst().type();
    var fields = value.value() instanceof ValueRow row ? List.of(row.getList()) : Datum.NO_ROW;
    return type.kind() == Kind.ROW ? Datum.Composite.of(type.members(), fields, host) : value;
  }

  /// Returns a row of a result; NULL beyond its end.
  private Datum.Composite row(Host.Rows rows, int index) throws SQLException {
    return Datum.Composite.of(
        rows.columns()
            .orElseThrow(() -> new SQLException("the statement returns no rows", "42601")),
        index < rows.count() ? rows.rows().get(index) : Datum.NO_ROW,
        host);
  }

  boolean holds(Fragment condition) throws SQLException {
    return convert(value(condition), "boolean").value().isTrue();
  }

  String text(Fragment expression, String errorIfNull) throws SQLException {
    return text(value(expression)).orElseThrow(() -> new Report.Raised(errorIfNull, "22004"));
  }

  /// Returns the text that a client would receive for a value, unless it is NULL.
  Optional<String> text(Datum value) throws SQLException {
    if (value.isNull()) {
      return Optional.empty();
    }
    return Optional.of(
        value instanceof Datum.Scalar(String type, var plain) && PLAIN.contains(type)
            ? plain.getString()
            : apply(OUTPUT, value).value().getString());
  }

  private Datum.Scalar apply(Fragment expression, Datum argument) throws SQLException {
    var values = new Variables("");
    values.declare("$1", argument);
    return row(run(expression, values), 0).fields().getFirst();
  }

  /// Converts a value as an assignment does. Unlike a cast, that never cuts a text.
  Datum.Scalar convert(Datum value, String type) throws SQLException {
    if (!(value instanceof Datum.Scalar scalar)) {
      return convert(text(value).map(Datum.Scalar::of).orElse(Datum.Scalar.NULL), type);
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
    return new Datum.Scalar(type, apply(new Fragment("SELECT $1::" + passed), scalar).value());
  }

  void assign(List<String> name, Datum value) throws SQLException {
    Variables.Slot target = variables.require(name);
    Variables.Variable variable = target.variable();
    if (variable.isConstant) {
      throw new SQLException("variable \"" + name.getLast() + "\" is declared CONSTANT", "22005");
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
  private Datum reshape(Datum value, Datum.Composite like) throws SQLException {
    if (value instanceof Datum.Scalar && !value.isNull()) {
      throw new SQLException("cannot assign non-composite value to a record variable", "42804");
    }
    var fields = new ArrayList<Datum.Scalar>();
    for (Datum.Scalar old : like.fields()) {
      fields.add(convert(value.field(fields.size()), old.type()));
    }
    return new Datum.Composite(like.names(), fields, value.isNull());
  }

  /// Assigns a row of a result to a record, or its columns to several variables.
  void assignRow(List<List<String>> targets, Host.Rows rows, int index) throws SQLException {
    Datum.Composite row = row(rows, index);
    boolean isWhole =
        targets.size() == 1
            && variables.require(targets.getFirst()).value() instanceof Datum.Composite;
    for (int i = 0; i < targets.size(); i++) {
      assign(
          targets.get(i),
          isWhole ? new Datum.Composite(row.names(), row.fields(), false) : row.field(i));
    }
  }

  boolean isRelation(List<String> name) {
    SearchPath path = host.searchPath();
    return path.catalog().named(path.relation(name)).isPresent();
  }

  /// Returns a NULL record with some columns of a table.
  Datum blankRow(String columns, List<String> table) throws SQLException {
    String name = table.stream().map(Token::quoted).collect(Collectors.joining("."));
    return row(host.run("SELECT " + columns + " FROM " + name + " WHERE FALSE", List.of()), 0);
  }
}
