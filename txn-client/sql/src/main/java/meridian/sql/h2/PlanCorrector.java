package meridian.sql.h2;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.UnaryOperator;
import meridian.sql.h2.correct.ArrayElementTypeCorrector;
import meridian.sql.h2.correct.ComputedColumnScaleGuard;
import meridian.sql.h2.correct.ConstraintOrder;
import meridian.sql.h2.correct.CorrelatedColumnsCondition;
import meridian.sql.h2.correct.DecimalChecks;
import meridian.sql.h2.correct.FilteredAggregates;
import meridian.sql.h2.correct.LoopBreaker;
import meridian.sql.h2.correct.PostgresImplicitConversions;
import meridian.sql.h2.correct.SortingAggregate;
import meridian.sql.h2.correct.TextCoercion;
import meridian.sql.h2.correct.ValuesAndFunctionTables;
import meridian.sql.h2.correct.WindowCancellation;
import meridian.sql.h2.function.JsonFunctions;
import meridian.sql.h2.function.JsonOrder;
import meridian.sql.h2.internals.H2Field;
import meridian.sql.h2.internals.MappedExpression;
import meridian.sql.h2.internals.PlanTree;
import meridian.sql.h2.operator.SeriesIndex;
import meridian.sql.syntax.Identifiers;
import meridian.sql.syntax.SqlError;
import org.h2.api.DatabaseEventListener;
import org.h2.command.CommandContainer;
import org.h2.command.CommandInterface;
import org.h2.command.Parser;
import org.h2.command.Prepared;
import org.h2.command.ddl.CreateTable;
import org.h2.command.dml.Call;
import org.h2.command.dml.DataChangeStatement;
import org.h2.command.dml.Explain;
import org.h2.command.query.Query;
import org.h2.command.query.Select;
import org.h2.command.query.SelectUnion;
import org.h2.command.query.TableValueConstructor;
import org.h2.expression.BinaryOperation;
import org.h2.expression.Expression;
import org.h2.expression.Operation1_2;
import org.h2.expression.OperationN;
import org.h2.expression.Parameter;
import org.h2.expression.analysis.DataAnalysisOperation;
import org.h2.expression.condition.BetweenPredicate;
import org.h2.expression.condition.CompareLike;
import org.h2.expression.condition.Comparison;
import org.h2.expression.condition.ConditionInQuery;
import org.h2.expression.condition.ExistsPredicate;
import org.h2.expression.function.CastSpecification;
import org.h2.expression.function.CompatibilitySequenceValueFunction;
import org.h2.index.Index;
import org.h2.index.QueryExpressionIndex;
import org.h2.index.RecursiveIndex;
import org.h2.message.DbException;
import org.h2.table.CTE;
import org.h2.table.DataChangeDeltaTable;
import org.h2.table.RangeTable;
import org.h2.table.TableFilter;
import org.h2.value.TypeInfo;
import org.h2.value.Value;
import org.h2.value.ValueJson;
import org.h2.value.ValueNull;
import org.jspecify.annotations.Nullable;

/// Corrects H2's plan of a statement before its first execution. It listens for the start of each
/// statement, which H2 reports only after it has prepared the statement again, if necessary.
final class PlanCorrector implements DatabaseEventListener {
  static final H2Field<Prepared> PREPARED = H2Field.of(CommandContainer.class, "prepared");
  private static final H2Field<Query> AS_QUERY = H2Field.of(CreateTable.class, "asQuery");
  private static final H2Field<Query> QUERY = H2Field.of(QueryExpressionIndex.class, "query");
  private static final H2Field<ArrayList<Parameter>> PARAMETERS =
      H2Field.of(CTE.class, "originalParameters");
  private static final H2Field<Boolean> DISTINCT = H2Field.of(Query.class, "distinct");
  private static final H2Field<Expression[]> OUTPUTS = H2Field.of(Query.class, "expressionArray");
  private static final H2Field<int[]> KEYS = H2Field.of(Select.class, "groupIndex");
  private static final H2Field<Integer> HAVING = H2Field.of(Select.class, "havingIndex");
  private static final H2Field<Expression> SOUGHT = H2Field.of(ConditionInQuery.class, "left");
  private static final H2Field<Query> SEARCHED =
      H2Field.of(ConditionInQuery.class.getSuperclass(), "query");
  private static final H2Field<Expression> SEQUENCE_NAME = H2Field.of(Operation1_2.class, "left");
  private static final List<H2Field<Expression>> OPERANDS =
      List.of(H2Field.of(Comparison.class, "left"), H2Field.of(Comparison.class, "right"));
  private static final List<H2Field<Expression>> RANGE_OPERANDS =
      List.of(
          H2Field.of(BetweenPredicate.class, "left"),
          H2Field.of(BetweenPredicate.class, "a"),
          H2Field.of(BetweenPredicate.class, "b"));

  private final Engine engine;

  /// The statements already corrected. Their plan nodes are tracked separately, because statements
  /// share the plans of views.
  private final Set<Object> statements = Collections.newSetFromMap(new WeakHashMap<>());

  private final Set<Object> corrected = Collections.newSetFromMap(new WeakHashMap<>());

  private final LoopBreaker loops = new LoopBreaker();
  private final RecursiveQueryTracker recursions = new RecursiveQueryTracker();

  /// For each distinct JSON value, the first textual form seen in this run, which represents all
  /// equal values.
  private final Map<Value, Value> jsonTexts = new HashMap<>();

  private Optional<RuntimeException> failure = Optional.empty();

  private Optional<TablePieces> pieces = Optional.empty();

  PlanCorrector(Engine engine) {
    this.engine = engine;
  }

  LoopBreaker loops() {
    return loops;
  }

  Optional<TablePieces> pieces() {
    return pieces;
  }

  void setPieces(Optional<TablePieces> open) {
    pieces = open;
  }

  @Override
  public void setProgress(int state, String sql, long done, long all) {
    if (state == STATE_STATEMENT_START
        && engine.session().getCurrentCommand() instanceof CommandContainer command) {
      failure = Optional.empty();
      try {
        engine.time().apply();
        recursions.reset();
        switch (PREPARED.get(command)) {
          case Query query -> apply(query);
          case DataChangeStatement change -> {
            apply(change);
            pieces.ifPresent(next -> next.restrict(change));
          }
          case Call call -> apply(call);
          case Explain explain -> {
            ComputedIndexSearch.apply(explain.getCommand());
            if (!(explain.getCommand() instanceof Select select)) {
              IndexUnion.apply(explain.getCommand());
            } else if (corrected.add(select)) {
              chooseIndex(select);
            }
            refineSearches(PlanTree.parts(explain.getCommand()));
          }
          case CreateTable table -> {
            ConstraintOrder.apply(table);
            AS_QUERY
                .find(table)
                .ifPresent(
                    query -> {
                      ComputedColumnScaleGuard.define(table, query, engine.session());
                      apply(query);
                    });
          }
          default -> {}
        }
        if (command.getCommandType() != CommandInterface.EXPLAIN) {
          engine.operators().runSteps();
        }
      } catch (RuntimeException failed) {
        failure = Optional.of(failed);
      }
    }
  }

  /// Throws the error of a failed correction, if any. H2 ignores exceptions from its listener.
  void check() {
    if (failure.isPresent()) {
      RuntimeException failed = failure.get();
      failure = Optional.empty();
      throw failed;
    }
  }

  void apply(Prepared statement) {
    if (statements.contains(statement)) {
      return;
    }
    ValuesAndFunctionTables.refuseUntyped(statement);
    boolean hasParameters =
        statement.getParameters() != null && !statement.getParameters().isEmpty();
    var recursive = new HashSet<String>();
    var sources = new HashSet<Query>();
    var searches = new ArrayList<ConditionInQuery>();
    List<Object> parts = PlanTree.parts(statement, table -> source(table, recursive));
    SortingAggregate.installAll(parts);
    for (Object part : parts) {
      ComputedIndexSearch.apply(part);
      if (part instanceof Expression expression) {
        ArrayElementTypeCorrector.widen(expression, hasParameters);
      }
      if (engine.hasPostgresDefaults()) {
        PostgresImplicitConversions.check(part);
      }
      switch (part) {
        case TableFilter table when underlying(table) instanceof QueryExpressionIndex index -> {
          // Materialize a query that is referenced twice: if it were streamed, both references
          // would share one cursor.
          if (index.getQuery() != null && !sources.add(index.getQuery())) {
            index.getQuery().setNeverLazy(true);
          }
        }
        case TableFilter table -> ValuesAndFunctionTables.refuseUntyped(table, statement);
        case Query query when corrected.add(query) -> correct(query);
        case DataChangeStatement change -> {
          IndexUnion.apply(change);
          for (Object stored : PlanTree.ofDefinition(change.getTable())) {
            loops.add(stored);
            checkSequenceName(stored);
          }
        }
        case CompatibilitySequenceValueFunction call -> checkSequenceName(call);
        case BinaryOperation operation when corrected.add(operation) ->
            DecimalChecks.install(operation);
        case CastSpecification cast when corrected.add(cast) -> {
          ArrayElementTypeCorrector.readTexts(cast, engine.session());
          ConcatOperandFormatter.correct(cast);
          TextCoercion.checkOperand(cast, engine.isConverting());
          DecimalChecks.install(cast);
        }
        case OperationN join
            when ConcatOperandFormatter.isConcatenation(join) && corrected.add(join) ->
            ConcatOperandFormatter.correct(join, engine);
        case Comparison comparison -> compareJsonValues(comparison, OPERANDS);
        case BetweenPredicate range when engine.hasPostgresDefaults() ->
            compareJsonValues(range, RANGE_OPERANDS);
        case ConditionInQuery search when corrected.add(search) -> searches.add(search);
        case DataAnalysisOperation function when corrected.add(function) -> {
          WindowCancellation.makeCancellable(function, engine.session());
          FilteredAggregates.correct(function);
        }
        default -> {}
      }
    }
    searches.forEach(this::searchJsonValues);
    refineSearches(parts);
    parts.forEach(loops::add);
    statements.add(statement);
  }

  /// Makes `nextval` and `currval` check the database in a computed name, which H2 would ignore.
  private void checkSequenceName(Object part) {
    if (part instanceof CompatibilitySequenceValueFunction call && corrected.add(call)) {
      Expression name = SEQUENCE_NAME.get(call);
      if (!name.isConstant() || hasThreeParts(name.getValue(engine.session()))) {
        MappedExpression.install(SEQUENCE_NAME, call, this::local);
      }
    }
  }

  private static boolean hasThreeParts(Value name) {
    String text = name.getString();
    return text != null && text.indexOf('.') < text.lastIndexOf('.');
  }

  private Value local(Value name) {
    try {
      if (hasThreeParts(name)) {
        engine
            .searchPath()
            .requireLocal(Identifiers.parts(name.getString(), engine.environment().profile()));
      }
      return name;
    } catch (SqlError foreign) {
      throw DbException.fromUser(foreign.state(), foreign.getMessage());
    }
  }

  /// This comes last, because the other corrections look for the stored index of a table.
  private void refineSearches(List<Object> parts) {
    for (Object part : parts) {
      if (part instanceof TableFilter table) {
        ExpressionLookup.install(table, engine);
      } else if (part instanceof ExistsPredicate && SEARCHED.get(part) instanceof Select select) {
        NeedlessReads.ofExists(select);
      }
    }
  }

  /// Corrects how a table is read, and eagerly prepares the subplans that H2 would prepare on first
  /// read.
  ///
  /// @param recursive the texts of the recursive queries seen so far
  private List<?> source(TableFilter table, Set<String> recursive) {
    IndexConditions.postponeVolatile(table);
    if (table.getTable() instanceof DataChangeDeltaTable changed) {
      TableTriggers.hideSkippedRows(table, engine);
      Prepared change = PlanTree.change(changed);
      change.prepare();
      return List.of(change);
    }
    if (table.getTable() instanceof RangeTable series) {
      IndexConditions.removeVolatile(table);
      SeriesIndex.install(table, series);
      return SeriesIndex.arguments(series, engine.session());
    }
    IndexConditions.correct(table);
    IndexConditions.keepWindows(table, engine);
    if (!(underlying(table) instanceof QueryExpressionIndex index)) {
      return ValuesAndFunctionTables.parts(table);
    }
    if (index instanceof RecursiveIndex
        && table.getTable() instanceof CTE with
        && recursive.add(with.getQuerySQL())
        && index.getQuery() == null) {
      var parser = new Parser(engine.session());
      parser.setRightsChecked(true);
      parser.setSuppliedParameters(PARAMETERS.find(with).orElse(null));
      parser.setQueryScope(with.getQueryScope());
      var query = (Query) parser.prepare(with.getQuerySQL());
      query.setNeverLazy(true);
      QUERY.set(index, query);
    }
    recursions.add(table);
    if (index.getQuery() == null) {
      return List.of();
    }
    PlanTree.all(CompareLike.class, index.getQuery()).forEach(IndexConditions::removeOutdated);
    return List.of(index.getQuery());
  }

  static Index underlying(TableFilter table) {
    return switch (table.getIndex()) {
      case RepeatedScanCache repeated -> repeated.scan();
      case ExpressionLookup lookup -> lookup.search();
      case null, default -> table.getIndex();
    };
  }

  private void correct(Query query) {
    // Remove the ORDER BY of an IN subquery. H2 assumes that such a subquery returns its values in
    // sorted order, and may skip the outer query's sort; an ORDER BY could break that assumption.
    if (query.isInPredicateResult()
        && query.isStandardDistinct()
        && query.getOffset() == null
        && query.getFetch() == null) {
      PlanTree.SORT.set(query, null);
    }
    boolean isDistinct = query.isStandardDistinct();
    if (query instanceof SelectUnion union) {
      isDistinct |= union.getUnionType() != SelectUnion.UnionType.UNION_ALL;
      if (union.getUnionType() == SelectUnion.UnionType.INTERSECT) {
        DISTINCT.set(union, true); // H2 keeps the duplicates of an operand with a limit
      } else if (!isDistinct) {
        convertOperands(union);
      }
    } else if (query instanceof Select select) {
      chooseIndex(select);
      CorrelatedColumnsCondition.install(select);
      correctGroups(select);
      ForUpdateClause.install(select, engine);
    }
    for (int i = 0; isDistinct && i < query.getColumnCount(); i++) {
      unifyJson(query, i);
    }
  }

  private static void chooseIndex(Select select) {
    NeedlessReads.ofGroupOrder(select);
    IndexUnion.apply(select);
    IndexOrder.apply(select);
  }

  /// Converts the operands of a UNION ALL to its result types. When streaming, H2 would return each
  /// value in the type of its own operand.
  private void convertOperands(SelectUnion union) {
    for (int i = 0; i < union.getColumnCount(); i++) {
      TypeInfo type = union.getExpressions().get(i).getType();
      for (Query operand : List.of(union.getLeft(), union.getRight())) {
        if (operand.getExpressions().get(i).getType().getValueType() != type.getValueType()) {
          map(operand, i, type, value -> value.convertTo(type, engine.session()));
        }
      }
    }
  }

  private void correctGroups(Select select) {
    int[] keys = KEYS.find(select).orElse(new int[0]);
    for (int key : keys) {
      unifyJson(select, key);
    }
    int having = HAVING.get(select);
    if (keys.length == 0 && having >= 0 && select.isWindowQuery()) {
      // Without GROUP BY, the query has a single group. If HAVING rejects it, H2 would continue
      // with an empty group instead of returning no rows, so raise an error.
      map(
          select,
          having,
          TypeInfo.TYPE_BOOLEAN,
          value -> {
            if (!value.isTrue()) {
              throw DbException.fromUser(
                  "0A000",
                  "a window function with HAVING but without GROUP BY is not supported: aggregate in a subquery");
            }
            return value;
          });
    }
  }

  // --- JSON comparison: give equal values identical text, because H2 compares only the text ---

  private void unifyJson(Query query, int column) {
    if (isJson(query.getExpressions().get(column))) {
      map(query, column, TypeInfo.TYPE_JSON, this::unified);
    }
  }

  private void compareJsonValues(Expression comparison, List<H2Field<Expression>> operands) {
    if (isJson(comparison.getSubexpression(0))
        && isJson(comparison.getSubexpression(1))
        && corrected.add(comparison)) {
      operands.forEach(operand -> MappedExpression.install(operand, comparison, this::comparable));
    }
  }

  /// Makes IN, ANY and ALL compare JSON by value. The subquery must already be corrected, so that
  /// no later correction replaces the comparison keys.
  private void searchJsonValues(ConditionInQuery search) {

    Query query = SEARCHED.get(search);
    if (isJson(SOUGHT.get(search)) && isJson(query.getExpressions().getFirst())) {
      MappedExpression.install(SOUGHT, search, this::comparable);
      map(query, 0, TypeInfo.TYPE_JSON, this::comparable);
    }
  }

  private static boolean isJson(Expression expression) {
    return expression.getType().getValueType() == Value.JSON;
  }

  private Value comparable(Value json) {
    return engine.hasPostgresDefaults() ? asValue(JsonOrder.sortKey(json)) : key(json);
  }

  private static Value key(Value json) {
    return asValue(JsonFunctions.key(json));
  }

  private static Value asValue(byte @Nullable [] key) {
    return key == null ? ValueNull.INSTANCE : ValueJson.getInternal(key);
  }

  private Value unified(Value json) {
    if (json.equals(ValueNull.INSTANCE)) {
      return json;
    }
    if (jsonTexts.isEmpty()) {
      engine.afterRun(jsonTexts::clear);
    }
    return jsonTexts.computeIfAbsent(key(json), first -> JsonFunctions.ofText(json));
  }

  /// Passes the values of a query's column through a function.
  private static void map(Query query, int column, TypeInfo type, UnaryOperator<Value> function) {
    switch (query) {
      case SelectUnion union -> {
        map(union.getLeft(), column, type, function);
        map(union.getRight(), column, type, function);
      }
      case TableValueConstructor values -> {
        for (List<Expression> row : PlanTree.ROWS.get(values)) {
          row.set(column, new MappedExpression(row.get(column), type, function));
        }
      }
      default -> {
        var mapped = new MappedExpression(query.getExpressions().get(column), type, function);
        query.getExpressions().set(column, mapped);
        OUTPUTS.get(query)[column] = mapped;
      }
    }
  }
}
