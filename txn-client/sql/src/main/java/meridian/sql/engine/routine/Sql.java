package meridian.sql.engine.routine;

import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.Type.NO_MODIFIER;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import meridian.sql.engine.Execution;
import meridian.sql.engine.PreparedQuery;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.bind.Binder;
import meridian.sql.engine.bind.Variables;
import meridian.sql.engine.catalog.Catalog;
import meridian.sql.engine.eval.Evaluator;
import meridian.sql.engine.eval.Folder;
import meridian.sql.engine.eval.Frame;
import meridian.sql.engine.eval.ScalarCompiler;
import meridian.sql.engine.eval.Slots;
import meridian.sql.engine.functions.Body;
import meridian.sql.engine.functions.Forms;
import meridian.sql.engine.tree.Change;
import meridian.sql.engine.tree.Command;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalar.Constant;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.Query;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Statement;
import meridian.sql.syntax.StatementParser;
import meridian.sql.syntax.Token;
import org.jspecify.annotations.Nullable;

/// A statement within a routine. An expression is a SELECT without that word.
///
/// It is planned when it first runs. The plan lasts until the catalog changes, a record that it
/// reads gets other fields, or it runs under settings that give its literals another meaning.
final class Sql {
  /// @param dynamicTypes by slot, the types that its records had
  /// @param direct computes an expression that reads no table, without the cost of a statement
  private record Plan(
      Catalog catalog,
      List<Object> settings,
      Map<Integer, Type<?>> dynamicTypes,
      PreparedQuery statement,
      Optional<Function<Activation, @Nullable Object>> direct) {}

  private final String text;
  private final Statement statement;
  private final List<Token> tokens;
  private final Names names;
  private final boolean yieldsToColumns;
  private volatile @Nullable Plan plan;

  Sql(String text, Names names, boolean yieldsToColumns) {
    this.text = text;
    this.statement = parse(text);
    this.tokens = Lexer.tokens(text);
    this.names = names;
    this.yieldsToColumns = yieldsToColumns;
  }

  static Statement parse(String text) {
    StatementParser.Parsed parsed = StatementParser.parse(text);
    if (parsed.asOf().isPresent()) {
      throw SqlError.unsupported("AS OF SYSTEM TIME in a routine", "use it in the calling query");
    }
    return parsed.statement();
  }

  /// Whether a statement is a query, a change or CALL, which alone can have parameters and a plan.
  static boolean isData(Statement statement) {
    return statement instanceof Statement.Read
        || statement instanceof Statement.Change
        || statement instanceof Statement.Call;
  }

  boolean isData() {
    return isData(statement);
  }

  boolean isChange() {
    return statement instanceof Statement.Change;
  }

  boolean returnsRows() {
    return statement instanceof Statement.Read
        || (statement instanceof Statement.Change change && !change.returning().isEmpty());
  }

  /// Runs the statement, which ends when `reader` returns.
  <T> T run(Activation call, Function<StatementResult, T> reader) {
    if (statement instanceof Statement.Call && !call.program.isVolatile()) {
      throw SqlState.FEATURE_NOT_SUPPORTED.error("CALL is not allowed in a non-volatile function");
    }
    if (isData()) {
      return call.run(planFor(call).statement(), Arrays.asList(call.values.clone()), reader);
    }
    if (tokens.stream().anyMatch(token -> token.is("SELECT"))
        && !tokens.stream().anyMatch(token -> token.is("VIEW"))
        && tokens.stream().anyMatch(token -> variable(token).isPresent())) {
      throw SqlError.unsupported("a variable in the query of a utility statement", "use EXECUTE");
    }
    return reader.apply(runUtility(text, call));
  }

  List<Field> fields(Activation call) {
    return planFor(call).statement().fields();
  }

  /// Returns the variables that receive the outputs of CALL.
  List<Target> outputs(Activation call) {
    return planFor(call).statement().outputArguments().stream()
        .map(
            argument ->
                argument.orElse(null) instanceof Expr.Name name
                    ? Optional.of(Target.of(name.parts(), names))
                    : Optional.<Target>empty())
        .map(
            target ->
                target.orElseThrow(
                    () ->
                        SqlState.SYNTAX_ERROR.error(
                            "the argument for an output parameter of a procedure is not writable")))
        .toList();
  }

  static StatementResult runUtility(String text, Activation call) {
    if (!call.program.isVolatile()) {
      throw SqlState.FEATURE_NOT_SUPPORTED.error(
          "a utility statement is not allowed in a non-volatile function");
    }
    call.hasPendingEffects = false;
    return call.execution.execute(text, List.of(), List.of());
  }

  private Optional<Variable> variable(Token token) {
    return token.isName() || token.category() == Token.Category.PARAMETER
        ? names.variable(List.of(Source.nameOf(token)))
        : Optional.empty();
  }

  /// Evaluates an expression.
  Constant value(Activation call) {
    Plan current = planFor(call);
    List<Field> fields = current.statement().fields();
    if (fields.size() != 1) {
      throw SqlState.SYNTAX_ERROR.error("query returned %d columns", fields.size());
    }
    if (current.direct().isPresent()) {
      return Conversions.valueOf(fields.getFirst(), current.direct().get().apply(call));
    }
    return run(
        call,
        result -> {
          List<@Nullable Object[]> first = result.rows().next(1);
          if (!first.isEmpty() && !result.rows().next(1).isEmpty()) {
            throw SqlState.CARDINALITY_VIOLATION.error("query returned more than one row");
          }
          return Conversions.valueOf(
              fields.getFirst(), first.isEmpty() ? null : first.getFirst()[0]);
        });
  }

  boolean holds(Activation call) {
    return Boolean.TRUE.equals(call.convert(value(call), BOOL));
  }

  private Plan planFor(Activation call) {
    Execution execution = call.execution;
    List<Object> settings = List.of(execution.zone(), execution.setting("datestyle"));
    Plan known = plan;
    if (known != null && known.settings().equals(settings) && isCurrent(known, call)) {
      return known;
    }
    var variables = new Resolver(List.of(call.types));
    checkParameters();
    PreparedQuery prepared =
        PreparedQuery.of(statement, variables.types, variables, execution.catalog(), execution);
    known =
        new Plan(
            execution.catalog(),
            settings,
            variables.dynamicTypes,
            prepared,
            direct(variables, execution));
    plan = known;
    return known;
  }

  /// Resolves its names for variables of the given types, and returns the columns of its result.
  /// Unlike planning, this evaluates nothing that could fail.
  List<Field> bind(List<Type<?>> types, Catalog catalog, Context context) {
    checkParameters();
    return switch (new Binder(catalog, context, types, new Resolver(types))
        .command(statement)
        .command()
        .main()) {
      case Command.Query query -> query.fields();
      case Command.Write write ->
          write.change().returning().map(Change.Returning::fields).orElse(List.of());
    };
  }

  /// The binder would take `$n` for the variable in that slot, even if it is not an argument.
  private void checkParameters() {
    for (Token token : tokens) {
      if (token.category() == Token.Category.PARAMETER && variable(token).isEmpty()) {
        throw SqlState.UNDEFINED_PARAMETER.error("there is no parameter %s", token.sql());
      }
    }
  }

  @SuppressWarnings("ReferenceEquality")
  private static boolean isCurrent(Plan known, Activation call) {
    for (Map.Entry<Integer, Type<?>> entry : known.dynamicTypes().entrySet()) {
      Type<?> now = call.types[entry.getKey()];
      if (now != entry.getValue()
          && !(now.equals(entry.getValue()) && fieldsOf(now).equals(fieldsOf(entry.getValue())))) {
        return false;
      }
    }
    return known.catalog() == call.execution.catalog();
  }

  private static Optional<List<Field>> fieldsOf(Type<?> type) {
    return type instanceof RecordType record ? record.fields() : Optional.empty();
  }

  /// A routine that the expression calls needs the view of the data that a statement would give it.
  private Optional<Function<Activation, @Nullable Object>> direct(
      Resolver variables, Execution execution) {
    if (!(statement instanceof Statement.Read(Query.Select query))
        || !query.from().isEmpty()
        || !(new Binder(execution.catalog(), execution, variables.types, variables)
                .query(query)
                .rows()
            instanceof Relation.Project(Relation.Values input, var definitions))
        || !input.equals(Relation.Values.UNIT)
        || definitions.size() != 1
        || definitions.getFirst().value().contains(Sql::mayReadTables)) {
      return Optional.empty();
    }
    var slots = new Slots();
    Evaluator evaluator =
        new ScalarCompiler(slots, ScalarCompiler.Subqueries.NONE, List.of())
            .compile(new Folder(execution).fold(definitions.getFirst().value()));
    return Optional.of(
        call ->
            evaluator.evaluate(
                Frame.NO_ROW,
                slots.newFrame(
                    call.execution, Arrays.asList(call.values), call.execution.memory())));
  }

  private static boolean mayReadTables(Scalar node) {
    return node instanceof Scalar.Subquery
        || (node instanceof Scalar.Call call && call.function().body() instanceof Body.UserDefined);
  }

  /// Makes each variable the parameter with the number of its slot.
  private final class Resolver implements Variables {
    final List<Type<?>> types;
    final Map<Integer, Type<?>> dynamicTypes = new HashMap<>();

    Resolver(List<Type<?>> types) {
      this.types = types;
    }

    @Override
    public Optional<Scalar> find(List<String> name) {
      Optional<Variable> found = names.variable(name);
      if (found.isEmpty() && name.size() > 1) {
        Optional<Variable> record =
            names.variable(name.subList(0, name.size() - 1)).filter(Variable::isRecord);
        if (record.isPresent() && fieldsOf(types.get(record.get().slot())).isEmpty()) {
          throw Target.unassigned(record.get());
        }
      }
      return found.map(this::parameter);
    }

    private Scalar parameter(Variable variable) {
      Type<?> type = types.get(variable.slot());
      if (variable.hasDynamicType()) {
        dynamicTypes.put(variable.slot(), type);
      }
      Scalar value = new Scalar.Parameter(variable.slot() + 1, type, variable.field().collation());
      int modifier = variable.field().modifier();
      return modifier == NO_MODIFIER
          ? value
          : new Scalar.Call(Forms.RELABEL, List.of(value), type, modifier);
    }

    @Override
    public boolean yieldsToColumns() {
      return yieldsToColumns;
    }
  }
}
