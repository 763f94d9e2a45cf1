package meridian.sql.engine;

import static meridian.sql.engine.types.TextType.TEXT;

import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import meridian.sql.catalog.Extent;
import meridian.sql.engine.bind.Binder;
import meridian.sql.engine.bind.Variables;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.catalog.Catalog;
import meridian.sql.engine.catalog.Table;
import meridian.sql.engine.change.CommandOperator;
import meridian.sql.engine.change.KeyedWrite;
import meridian.sql.engine.change.Series;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.exec.Compiler;
import meridian.sql.engine.exec.RowCounts;
import meridian.sql.engine.explain.PlanText;
import meridian.sql.engine.plan.Estimates;
import meridian.sql.engine.plan.Planner;
import meridian.sql.engine.table.Cost;
import meridian.sql.engine.table.KeyValueTable;
import meridian.sql.engine.table.StorageContext;
import meridian.sql.engine.tree.Command;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.From;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Statement;
import meridian.sql.syntax.StatementParser;
import org.jspecify.annotations.Nullable;

/// A query or a change that has been parsed, bound, planned and compiled. It is immutable, and can
/// run any number of times, on any thread. Its own errors are [SqlError]s.
public final class PreparedQuery {
  private static final List<Field> PLAN_FIELDS = List.of(new Field("QUERY PLAN", TEXT));

  private final Command plan;
  private final Optional<Statement.Explain> explain;
  private final List<Type<?>> parameterTypes;
  private final Optional<List<Optional<Expr>>> outputArguments;
  private final Dependencies dependencies;
  private final boolean readsCatalog;
  private final boolean isOneRequest;
  private final boolean callsVolatileRoutine;
  private final boolean showsOnlyExistence;
  private final boolean isPaced;
  private final boolean ordersSequences;
  private final boolean allowsSeries;
  private final Series.Foresight foresight;
  private final long largestTable;
  private final double expectedKeys;
  private final CommandOperator operator;

  /// Plans and compiles a statement.
  public PreparedQuery(Binder.BoundCommand bound, Context context) {
    this(bound, Optional.empty(), context);
  }

  private PreparedQuery(
      Binder.BoundCommand bound, Optional<Statement.Explain> explain, Context context) {
    this.explain = explain;
    this.outputArguments = bound.outputArguments();
    this.parameterTypes = bound.parameterTypes();
    this.dependencies = new Dependencies(bound.command());
    this.readsCatalog =
        bound.readsCatalog() || dependencies.readsCatalog || dependencies.hasUnstampedTypes();
    if (context instanceof StorageContext stored) {
      if (dependencies.readsCatalog) {
        stored.catalog().stored().require(Extent.WHOLE);
      }
      // An INSERT needs no statistics, and would leave those of an empty table in the cache.
      dependencies.tables.stream()
          .filter(table -> dependencies.scans.stream().anyMatch(scan -> scan.table().equals(table)))
          .forEach(table -> table.prepareForPlans(stored));
    }
    this.plan = Planner.plan(bound.command(), context);
    var planned = new Dependencies(plan);
    List<Relation.Scan> scans = planned.scans;
    this.largestTable =
        planned.tables.stream().mapToLong(KeyValueTable::sampledRows).max().orElse(0);
    this.expectedKeys =
        planned.endsEarly ? 0 : planned.roots.stream().mapToDouble(Estimates::work).sum();
    this.callsVolatileRoutine =
        !plan.allChanges().isEmpty() && dependencies.callsVolatileRoutine(context);
    this.isOneRequest =
        !readsCatalog && scans.size() <= 1 && scans.stream().allMatch(PreparedQuery::readsOneIndex);
    var order = new RowOrder(plan, planned, context);
    order.requireKnownOrderOfDraws(bound.command());
    this.isPaced = callsVolatileRoutine || order.isObservable();
    this.ordersSequences = order.showsOrderOfDraws();
    this.allowsSeries = order.allowsSeries();
    this.foresight = callsVolatileRoutine ? Series.Foresight.NONE : order.foresight();
    this.operator =
        new CommandOperator(plan, isPaced, new Compiler(Optional.empty(), ordersSequences));
    this.showsOnlyExistence =
        result().isEmpty()
            && planned.routines.isEmpty()
            && Dependencies.DRAWS.containsAll(planned.volatiles)
            && plan.changes().isEmpty()
            && plan.main() instanceof Command.Write(var change, _)
            && !order.mayFireTriggers(change)
            && (isPlainInsert() || (scans.size() == 1 && KeyedWrite.is(change)));
  }

  /// Whether a scan needs no second round, for the rows that the entries of its index point to.
  private static boolean readsOneIndex(Relation.Scan scan) {
    Table.Index index = scan.access().index();
    return index.equals(scan.table().indexes().getFirst())
        || scan.table().isCoveredBy(index, scan.positions());
  }

  /// @param parameterTypes the types that the client declares; `unknown` leaves one open
  public static PreparedQuery of(
      String sql, List<Type<?>> parameterTypes, Catalog catalog, Context context) {
    StatementParser.Parsed parsed = guarded(() -> StatementParser.parse(sql));
    if (parsed.asOf().isPresent()) {
      throw SqlError.unsupported("AS OF SYSTEM TIME here", "use it in a statement of its own");
    }
    return of(parsed.statement(), parameterTypes, Variables.NONE, catalog, context);
  }

  /// Prepares a statement that has been parsed.
  public static PreparedQuery of(
      Statement statement,
      List<Type<?>> parameterTypes,
      Variables variables,
      Catalog catalog,
      Context context) {
    Optional<Statement.Explain> explain =
        statement instanceof Statement.Explain outer ? Optional.of(outer) : Optional.empty();
    Statement inner = explain.map(Statement.Explain::statement).orElse(statement);
    var binder = new Binder(catalog, context, parameterTypes, variables);
    try {
      return guarded(() -> new PreparedQuery(binder.command(inner), explain, context));
    } catch (SqlError invalid) {
      List<Type<?>> completed =
          binder
              .completedParameterTypes()
              .filter(types -> context.assumesText() && !types.equals(parameterTypes))
              .orElseThrow(() -> invalid);
      return of(statement, completed, variables, catalog, context);
    }
  }

  /// Binds a statement without planning it, which would report the errors of its constants.
  public static Binder.BoundCommand bind(
      Statement statement, List<Type<?>> parameterTypes, Catalog catalog, Context context) {
    return guarded(() -> new Binder(catalog, context, parameterTypes).command(statement));
  }

  /// Prepares COPY FROM, which [#load] runs.
  ///
  /// @param columns empty for all that are not generated
  public static PreparedQuery copy(
      From.Table table, List<Expr.Name> columns, Catalog catalog, Context context) {
    return new PreparedQuery(
        new Binder(catalog, context, List.of()).copy(table, columns), Optional.empty(), context);
  }

  /// Returns the columns of its result, which a change has only with RETURNING.
  public List<Field> fields() {
    return result().orElse(List.of());
  }

  /// Like [#fields], but empty if it returns no rows at all.
  public Optional<List<Field>> result() {
    if (explain.isPresent()) {
      return Optional.of(PLAN_FIELDS);
    }
    return outputArguments.equals(Optional.of(List.of())) ? Optional.empty() : plan.result();
  }

  /// Returns the arguments of CALL for the columns of its result. One that is omitted is empty.
  public List<Optional<Expr>> outputArguments() {
    return outputArguments.orElse(List.of());
  }

  /// Returns the columns of the rows that [#load] takes.
  public List<Scalar.Column> inputColumns() {
    return ((Command.Write) plan.main()).input().orElseThrow().columns();
  }

  public List<Type<?>> parameterTypes() {
    return parameterTypes;
  }

  /// Whether it changes rows itself, rather than through a function.
  public boolean changesRows() {
    return runs() && !plan.allChanges().isEmpty();
  }

  /// Whether its plan has no effects, even if EXPLAIN does not run it.
  public boolean isPlainQuery() {
    return !dependencies.hasEffects;
  }

  /// Whether it may change or lock anything.
  public boolean hasEffects() {
    return runs() && (dependencies.hasEffects || dependencies.locksRows);
  }

  /// Whether locking rows is its only effect.
  public boolean onlyLocks() {
    return dependencies.locksRows && !dependencies.hasEffects;
  }

  /// Whether its last step locks rows, so that they are locked in the order of the result.
  public boolean locksLast() {
    return plan.main() instanceof Command.Query query && locksLast(query.rows());
  }

  private static boolean locksLast(Relation rows) {
    return switch (rows) {
      case Relation.Project project -> locksLast(project.input());
      case Relation.Limit limit -> locksLast(limit.input());
      default -> rows instanceof Relation.Lock;
    };
  }

  /// Whether it only inserts rows that it computes itself, so that it needs no stored row's lock.
  public boolean isPlainInsert() {
    return runs()
        && !callsVolatileRoutine
        && dependencies.scans.isEmpty()
        && plan.changes().isEmpty()
        && plan.main() instanceof Command.Write(var change, _)
        && change.command().equals("INSERT")
        && change.conflict().isEmpty()
        && change.table().description().rules().get().triggers().isEmpty();
  }

  /// Whether it inserts computed rows, or changes one row by its key, and its success tells the
  /// client nothing but that the keys were free, or that the row exists.
  public boolean showsOnlyExistence() {
    return showsOnlyExistence;
  }

  /// Whether several executions take fewer round trips if they [run together][#executeEach].
  public boolean gainsFromSeries() {
    return explain.isEmpty() && allowsSeries;
  }

  private boolean runs() {
    return explain.map(Statement.Explain::analyzes).orElse(true);
  }

  /// Returns how many keys it will probably read. It is 0 unless the statistics show a table that
  /// has more than `floor` rows, and no LIMIT ends its scans early.
  public double expectedKeys(long floor) {
    return runs() && largestTable > floor ? expectedKeys : 0;
  }

  /// Whether one request probably reads all that it needs.
  public boolean isOneRequest() {
    return isOneRequest;
  }

  /// Starts a run. The rows of a query are computed as they are read.
  ///
  /// @param parameters a value of each of the [#parameterTypes]
  public Batches run(List<@Nullable Object> parameters, Context context, Memory memory) {
    return execute(parameters, context, memory).rows();
  }

  /// Like [#run], but also tells what the statement has done.
  public StatementResult execute(
      List<@Nullable Object> parameters, Context context, Memory memory) {
    if (parameters.size() != parameterTypes.size()) {
      throw SqlState.PROTOCOL_VIOLATION.error(
          "the statement has %d parameters, not %d", parameterTypes.size(), parameters.size());
    }
    return start(parameters, _ -> List.of(), context, memory);
  }

  /// Runs a change for each list of parameters, as its results are asked for. The rows of a result
  /// must be read before the next.

  public Iterator<StatementResult> executeEach(
      List<List<@Nullable Object>> parameters, Series.Host context, Memory memory) {
    useDefinitions(context);
    Series series = operator.series(parameters, context, memory);
    var _ =
        guarded(
            () -> {
              series.readAhead(foresight);
              return series;
            });
    return parameters.stream().map(_ -> result(guarded(series::next), context)).iterator();
  }

  /// Runs COPY FROM.
  public StatementResult load(Batches rows, Context context, Memory memory) {
    return start(List.of(), rows, context, memory);
  }

  public boolean uses(long table) {
    return dependencies.tables.stream()
        .anyMatch(one -> one.description().definition().number() == table);
  }

  /// Makes a run check the definitions on which this plan relies, even those of a table of which it
  /// reads no row.
  public void useDefinitions(StorageContext context) {
    dependencies.tables.forEach(context.storage()::use);
    if (readsCatalog) {
      context.storage().useCatalog(context.catalog().stored().database());
    }
  }

  private StatementResult start(
      List<@Nullable Object> parameters, Batches input, Context context, Memory memory) {
    if (context instanceof StorageContext stored) {
      useDefinitions(stored);
    }
    if (explain.isPresent()) {
      return guarded(() -> explained(explain.get(), parameters, context, memory));
    }
    return result(guarded(() -> operator.run(parameters, input, context, memory)), context);
  }

  private StatementResult result(CommandOperator.Output output, Context context) {
    if (plan.main() instanceof Command.Write(var change, _)
        && change.command().equals("INSERT")
        && context instanceof StorageContext stored) {
      stored.countInserts(change.table().description().definition(), output.count());
    }
    if (outputArguments.isPresent()) {
      List<@Nullable Object[]> outputs = guarded(() -> output.rows().next(1));
      return result().isEmpty()
          ? StatementResult.of("CALL")
          : new StatementResult("CALL", result(), Batches.of(outputs.iterator()), 0);
    }
    return new StatementResult(
        plan.main() instanceof Command.Write write ? write.change().command() : "SELECT",
        result(),
        max -> guarded(() -> output.rows().next(max)),
        output.count());
  }

  private StatementResult explained(
      Statement.Explain how, List<@Nullable Object> parameters, Context context, Memory memory) {
    Optional<RowCounts> counts =
        how.analyzes()
            ? Optional.of(new RowCounts(() -> usage(context, memory)))
            : Optional.empty();
    counts.ifPresent(
        all ->
            new CommandOperator(plan, isPaced, new Compiler(counts, ordersSequences))
                .run(parameters, _ -> List.of(), context, memory)
                .rows()
                .forEach(_ -> {}));
    List<String> lines = PlanText.of(plan, how.options().contains("costs"), counts, context);
    return new StatementResult(
        "EXPLAIN",
        result(),
        Batches.of(lines.stream().<@Nullable Object[]>map(line -> new Object[] {line}).iterator()),
        0);
  }

  private static RowCounts.Usage usage(Context context, Memory memory) {
    Cost cost = context instanceof StorageContext stored ? stored.storage().cost() : new Cost();
    return new RowCounts.Usage(cost.rounds(), cost.keys(), memory.spilledBytes());
  }

  /// Depending on the thread, the stack can end before the binder's limit of depth is reached.
  private static <T> T guarded(Supplier<T> stage) {
    try {
      return stage.get();
    } catch (StackOverflowError deep) {
      throw SqlError.tooComplex("nested too deeply for this thread's stack (-Xss)");
    }
  }
}
