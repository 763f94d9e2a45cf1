package meridian.sql.engine.bind;

import static meridian.sql.engine.types.Type.NO_MODIFIER;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import meridian.sql.engine.catalog.Catalog;
import meridian.sql.engine.catalog.View;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.functions.PostgresCatalog;
import meridian.sql.engine.tree.Change;
import meridian.sql.engine.tree.Command;
import meridian.sql.engine.tree.Derivation;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalar.Column;
import meridian.sql.engine.types.ArrayType;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.MissingType;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.From;
import meridian.sql.syntax.Query;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Statement;
import meridian.sql.syntax.TypeName;
import meridian.sql.syntax.Withdrawn;
import org.jspecify.annotations.Nullable;

/// Binds one statement, and holds what all parts of that work share.
public final class Binder {
  /// The deepest nesting of a bound tree. Every later stage is recursive.
  static final int DEPTH_MAX = 1_000;

  /// BETWEEN repeats its operand, so a short text can stand for a huge tree.
  private static final int NODES_MAX = 2_000_000;

  final Catalog catalog;
  final Context context;
  final Parameters parameters;
  final Coercions coercions;

  /// They are hidden while the expression behind a built-in function is bound.
  Variables variables;

  final Observer observer;
  final ColumnNames names = new ColumnNames(new HashMap<>());

  /// The only call that may be that of a procedure.
  Expr.@Nullable Call called;

  private Optional<List<Optional<Expr>>> outputArguments = Optional.empty();
  final Origins origins = new Origins();
  private int columns;
  private int depth;
  private int nodes;

  /// The changes in WITH, by the columns that stand for them.
  final SequencedMap<Column, Change> changes = new LinkedHashMap<>();

  private final List<SqlError> lateErrors = new ArrayList<>();
  private Optional<Level> statementLevel = Optional.empty();
  private boolean readsCatalog;

  /// A bound query, with a field for each column of its rows.
  public record BoundQuery(Relation rows, List<Field> fields, List<Type<?>> parameterTypes) {}

  /// @param parameterTypes the types that the client has declared; `unknown` leaves one open
  public Binder(Catalog catalog, Context context, List<Type<?>> parameterTypes) {
    this(catalog, context, parameterTypes, Variables.NONE);
  }

  public Binder(
      Catalog catalog, Context context, List<Type<?>> parameterTypes, Variables variables) {
    this(catalog, context, parameterTypes, variables, Observer.NONE);
  }

  /// Creates a binder for a text that is to be stored.
  public Binder(Catalog catalog, Context context, Observer observer) {
    this(catalog, context, List.of(), Variables.NONE, observer);
  }

  private Binder(
      Catalog catalog,
      Context context,
      List<Type<?>> parameterTypes,
      Variables variables,
      Observer observer) {
    this.variables = variables;
    this.observer = observer;
    this.catalog = catalog;
    this.context = context;
    this.parameters = new Parameters(parameterTypes);
    this.coercions = new Coercions(context, parameters, observer);
  }

  public BoundQuery query(Query query) {
    return query(query, false);
  }

  /// @param mayChange whether its outermost WITH may contain changes
  public BoundQuery query(Query query, boolean mayChange) {
    Scope scope = Scope.outermost();
    statementLevel = Optional.of(scope.level()).filter(_ -> mayChange);
    Result result = new QueryBinder(this).bind(query, scope).resolved(this);
    Relation rows = result.project(this);
    return new BoundQuery(rows, result.fields(), parameters.types());
  }

  /// A bound statement.
  ///
  /// @param readsCatalog whether it names objects whose changes leave no stamp on its tables
  /// @param outputArguments present for CALL, with the argument for each output unless it is
  ///   omitted
  public record BoundCommand(
      Command command,
      List<Type<?>> parameterTypes,
      boolean readsCatalog,
      Optional<List<Optional<Expr>>> outputArguments) {
    public BoundCommand(Command command, List<Type<?>> parameterTypes, boolean readsCatalog) {
      this(command, parameterTypes, readsCatalog, Optional.empty());
    }
  }

  /// Binds a query or a change.
  public BoundCommand command(Statement statement) {
    Scope scope = Scope.outermost();
    statementLevel = Optional.of(scope.level());
    return finish(
        switch (statement) {
          case Statement.Read(Query query) -> {
            Result result = new QueryBinder(this).bind(query, scope).resolved(this);
            yield new Command.Query(result.project(this), origins.fields(result.outputs()));
          }
          case Statement.Call(Expr.Call written) -> {
            ProcedureCall call = ProcedureCall.bind(this, written, scope);
            outputArguments = Optional.of(call.outputArguments());
            yield call.query();
          }
          case Statement.Change change ->
              new Command.Write(ChangeBinder.bind(this, change, scope), Optional.empty());
          default ->
              throw SqlError.unsupported(
                  "this statement", "only queries and changes can be prepared");
        });
  }

  /// If a statement has failed only because some parameters have no type, returns types that
  /// complete them.
  public Optional<List<Type<?>>> completedParameterTypes() {
    return parameters.completed();
  }

  /// Binds COPY FROM.
  public BoundCommand copy(From.Table table, List<Expr.Name> columns) {
    return finish(ChangeBinder.copy(this, table, columns));
  }

  private BoundCommand finish(Command.Main main) {
    List<Type<?>> types = parameters.types();
    if (!lateErrors.isEmpty()) {
      throw lateErrors.getFirst();
    }
    return new BoundCommand(new Command(main, changes), types, readsCatalog, outputArguments);
  }

  /// Notes an error that PostgreSQL finds only after it has resolved all names and types.
  void failLater(SqlError error) {
    lateErrors.add(error);
  }

  /// Whether a WITH in this scope belongs to the statement itself, and so may contain changes.
  boolean isTopLevel(Scope scope) {
    return statementLevel.filter(scope.level()::equals).isPresent();
  }

  /// Binds an expression of a definition, such as a check or a generated column, and converts it as
  /// an assignment to `target` would. The number of a column is its place among the `fields`.
  public Scalar expression(Expr expression, List<Field> fields, Field target) {
    List<Output> outputs =
        fields.stream().map(one -> new Output(one.name(), newColumn(one))).toList();
    Scope scope = Scope.outermost().seeing(List.of(Source.unnamed(outputs))).in(Clause.DEFINITION);
    return coercions.assign(
        scalars(scope).bind(expression), target.type(), target.modifier(), target.name());
  }

  /// Binds an expression of a definition that reads some rows, each under the name of its type. The
  /// columns are numbered through all rows.
  public Scalar expression(Expr expression, List<RecordType> rows) {
    List<Source> sources = rows.stream().map(this::source).toList();
    return scalars(Scope.outermost().seeing(sources).in(Clause.DEFINITION)).bind(expression);
  }

  private Source source(RecordType row) {
    List<Output> outputs =
        row.fields().orElseThrow().stream()
            .map(one -> new Output(one.name(), newColumn(one)))
            .toList();
    return new Source(
        List.of(row.name()), outputs, Optional.of(Constructors.row(outputs, row)), true, List.of());
  }

  /// Returns the name of a result column that has this expression and no alias.
  public String nameOf(Expr expression) {
    return names.of(expression);
  }

  /// Converts a value as an assignment to `target` would.
  public Scalar assigned(Scalar value, Field target) {
    return coercions.assign(value, target.type(), target.modifier(), target.name());
  }

  /// See [ChangeableView#assignableColumns].
  public Optional<List<Integer>> assignableColumns(View view) {
    return ChangeableView.assignableColumns(this, view);
  }

  /// Binds the query of a view, which sees none of the statement's names.
  Relation expand(View view) {
    var inner = new Binder(view.scope(), context, List.of());
    inner.columns = columns;
    inner.depth = depth;
    inner.nodes = nodes;
    Relation rows = inner.query(view.query()).rows();
    columns = inner.columns;
    nodes = inner.nodes;
    // A change of a view stamps the tables that it reads, if it has any.
    readsCatalog |= inner.readsCatalog || !hasScan(rows);
    return rows;
  }

  private static boolean hasScan(Relation rows) {
    boolean[] found = {rows instanceof Relation.Scan};
    rows.forEach(input -> found[0] = found[0] || hasScan(input), _ -> {});
    return found[0];
  }

  ScalarBinder scalars(Scope scope) {
    return new ScalarBinder(this, scope);
  }

  Column newColumn(Type<?> type, int modifier) {
    return new Column(columns++, type, modifier);
  }

  /// Returns the column that takes the values of several rows or queries.
  Column newColumn(Coercions.Unified unified) {
    return new Column(
        columns++,
        unified.type(),
        unified.modifier(),
        Derivation.ofAll(unified.values()).collation());
  }

  Column newColumn(Scalar value) {
    var column =
        new Column(columns++, value.type(), value.modifier(), Derivation.of(value).collation());
    origins.set(column, origins.of(value));
    return column;
  }

  Column newColumn(Field field) {
    var column = new Column(columns++, field);
    origins.set(column, field.origin());
    return column;
  }

  /// Counts a node of the tree, and the levels that it adds until [#leave].
  void enter(int levels) {
    depth += levels;
    if (depth > DEPTH_MAX) {
      throw SqlError.tooComplex("nested too deeply, by more than " + DEPTH_MAX + " levels");
    }
    if (++nodes > NODES_MAX) {
      throw SqlError.tooComplex("too large, with more than " + NODES_MAX + " operations");
    }
  }

  void leave(int levels) {
    depth -= levels;
  }

  /// Finds a type, and encodes its modifier.
  public Field type(TypeName written) {
    List<String> parts = written.parts();
    Type<?> element =
        (mayBeBuiltIn(parts) ? PostgresCatalog.type(parts.getLast()) : Optional.<Type<?>>empty())
            .or(() -> userType(parts))
            .orElseThrow(() -> undefinedType(parts));
    if ((element instanceof ArrayType array ? array.element() : element)
        instanceof MissingType missing) {
      throw missing.refusal();
    }
    int modifier =
        written.modifiers().isEmpty() ? NO_MODIFIER : element.modifier(written.modifiers());
    return new Field(
        written.name(), written.dimensions() > 0 ? element.array() : element, modifier);
  }

  private SqlError undefinedType(List<String> name) {
    String shown = String.join(".", name);
    boolean isOfCatalogs =
        name.getFirst().equals("information_schema")
            || (name.getLast().startsWith("pg_")
                && (catalog.view(name).isPresent() || catalog.table(name).isPresent()));
    return isOfCatalogs
        ? SqlError.unsupported("the system type " + shown, "use a built-in type, or record")
        : Withdrawn.type(
            name.getLast(), SqlState.UNDEFINED_OBJECT.error("type \"%s\" does not exist", shown));
  }

  /// Whether a value of one type can be stored in a column of another.
  public static boolean isAssignable(Type<?> source, Type<?> target) {
    return Casts.exists(source, target, Overload.Kind.ASSIGNMENT_CAST);
  }

  private Optional<Type<?>> userType(List<String> name) {
    readsCatalog = true;
    return catalog.type(name);
  }

  /// Checks the schema in a name, and returns whether the name can be that of a built-in object.
  boolean mayBeBuiltIn(List<String> written) {
    List<String> name = catalog.local(written);
    if (name.size() == 1 || name.getFirst().equals("pg_catalog")) {
      return true;
    }
    if (!catalog.hasSchema(name.getFirst())) {
      throw SqlState.INVALID_SCHEMA_NAME.error("schema \"%s\" does not exist", name.getFirst());
    }
    return false;
  }
}
