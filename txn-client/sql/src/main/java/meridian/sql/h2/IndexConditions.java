package meridian.sql.h2;

import java.util.AbstractSequentialList;
import java.util.ArrayList;
import java.util.List;
import java.util.ListIterator;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.sql.catalog.RoutineCatalog;
import meridian.sql.h2.correct.CharComparisonBounds;
import meridian.sql.h2.internals.H2Field;
import meridian.sql.h2.internals.MappedExpression;
import meridian.sql.h2.internals.PlanTree;
import org.h2.command.query.Query;
import org.h2.command.query.Select;
import org.h2.engine.SessionLocal;
import org.h2.expression.Expression;
import org.h2.expression.ExpressionColumn;
import org.h2.expression.ExpressionVisitor;
import org.h2.expression.Parameter;
import org.h2.expression.ValueExpression;
import org.h2.expression.condition.CompareLike;
import org.h2.expression.condition.Comparison;
import org.h2.expression.condition.ConditionAndOr;
import org.h2.expression.function.NamedExpression;
import org.h2.expression.function.RandFunction;
import org.h2.index.Index;
import org.h2.index.IndexCondition;
import org.h2.index.IndexCursor;
import org.h2.index.QueryExpressionIndex;
import org.h2.index.RegularQueryExpressionIndex;
import org.h2.message.DbException;
import org.h2.result.ResultInterface;
import org.h2.table.Column;
import org.h2.table.PlanItem;
import org.h2.table.TableFilter;
import org.h2.table.TableType;
import org.h2.value.DataType;
import org.h2.value.TypeInfo;
import org.h2.value.Value;
import org.h2.value.ValueArray;
import org.h2.value.ValueNull;

/// Corrects the conditions that H2 pushes down to an index.
final class IndexConditions {
  /// The column types to which H2 converts a search value with a loss of precision. Integer types
  /// are omitted, because H2 handles them itself.
  private static final Set<Integer> COARSE =
      Set.of(Value.DATE, Value.TIME, Value.TIMESTAMP, Value.REAL, Value.DOUBLE, Value.CHAR);

  private static final H2Field<List<IndexCondition>> CONDITIONS =
      H2Field.of(TableFilter.class, "indexConditions");

  private static final H2Field<IndexCursor> CURSOR = H2Field.of(TableFilter.class, "cursor");
  private static final H2Field<Boolean> REVERSE = H2Field.of(IndexCursor.class, "reverse");
  static final H2Field<Index> INDEX = H2Field.of(PlanItem.class, "index");

  private IndexConditions() {}

  /// Removes inexact index conditions while a table is planned. H2 still evaluates them for each
  /// row.
  static void remove(TableFilter filter) {
    conditions(filter).removeIf(one -> isInexact(one) || seeksVolatile(one, filter));
  }

  /// Corrects the index conditions of a table, subquery or view after planning.
  static void correct(TableFilter filter) {
    removePlanned(filter, one -> isInexact(one) || seeksVolatile(one, filter));
    if (filter.getIndex() instanceof KvIndex index) {
      confineToHome(filter, index);
      conditions(filter).replaceAll(one -> withinRange(one, filter.getSession()));
      if (index.getColumns().length > 1) {
        conditions(filter).replaceAll(one -> withoutDuplicates(one, filter.getSession()));
      }
    }
  }

  /// Hands the condition on the home to the index, since H2's cursor loses it beside a list.
  private static void confineToHome(TableFilter filter, KvIndex index) {
    for (Column selector : index.selector().stream().toList()) {
      List<IndexCondition> own =
          conditions(filter).stream()
              .filter(one -> !one.isAlwaysFalse() && !one.isCompoundColumns())
              .filter(one -> one.getColumn().equals(selector))
              .toList();
      if (!List.of(index.getColumns()).contains(selector)) {
        conditions(filter).removeAll(own);
      }
      boolean isReverse = REVERSE.get(CURSOR.get(filter));
      own.stream()
          .filter(Restrictions::isEquality)
          .findFirst()
          .ifPresent(home -> filter.setIndex(index.forPlan(Optional.of(home)), isReverse));
    }
  }

  /// Removes the searches of a planned series for volatile values.
  static void removeVolatile(TableFilter filter) {
    conditions(filter).removeIf(one -> seeksVolatile(one, filter));
  }

  /// Makes the search of an integer column for several values skip those that it cannot hold. H2
  /// would fail to convert them.
  private static IndexCondition withinRange(IndexCondition condition, SessionLocal session) {
    if (condition.isCompoundColumns() || condition.isAlwaysFalse()) {
      return condition;
    }
    TypeInfo type = condition.getColumn().getType();
    if (!RowCodec.isInteger(type.getValueType())) {
      return condition;
    }
    Predicate<TypeInfo> isWider =
        other ->
            DataType.isNumericType(other.getValueType())
                && other.getValueType() > type.getValueType();
    UnaryOperator<Value> narrowed = value -> narrowed(value, type, session);
    var column = new ExpressionColumn(session.getDatabase(), condition.getColumn());
    return switch (condition.getCompareType()) {
      case Comparison.IN_LIST ->
          condition.getExpressionList() instanceof AbstractSequentialList
              ? condition
              : IndexCondition.getInList(
                  column,
                  condition.getExpressionList().stream()
                      .map(
                          one ->
                              isWider.test(one.getType())
                                  ? new MappedExpression(one, type, narrowed)
                                  : one)
                      .toList());
      case Comparison.IN_ARRAY ->
          condition.getExpression().getType().getExtTypeInfo() instanceof TypeInfo element
                  && isWider.test(element)
              ? IndexCondition.getInArray(
                  column,
                  new MappedExpression(
                      condition.getExpression(),
                      TypeInfo.getTypeInfo(Value.ARRAY, -1, 0, type),
                      all ->
                          all instanceof ValueArray array
                              ? ValueArray.get(
                                  type,
                                  Stream.of(array.getList()).map(narrowed).toArray(Value[]::new),
                                  session)
                              : all))
              : condition;
      case Comparison.IN_QUERY ->
          isWider.test(condition.getExpressionQuery().getExpressions().getFirst().getType())
              ? asList(condition, narrowed, session)
              : condition;
      default -> condition;
    };
  }

  private static Value narrowed(Value number, TypeInfo type, SessionLocal session) {
    try {
      return number.convertTo(type, session);
    } catch (DbException outOfRange) {
      return ValueNull.INSTANCE;
    }
  }

  /// H2 tests parts of WHERE early in a join, and all of it again at the end. A volatile part must
  /// be tested once.
  static void postponeVolatile(TableFilter filter) {
    Expression early = filter.getFilterCondition();
    if (early != null && isVolatile(early, filter)) {
      filter.removeFilterCondition();
      RowConditions.operands(early, ConditionAndOr.AND).stream()
          .filter(one -> !isVolatile(one, filter))
          .forEach(one -> filter.addFilterCondition(one, false));
    }
  }

  /// H2 would search for one value, and then compare each row that it finds with another.
  private static boolean seeksVolatile(IndexCondition condition, TableFilter filter) {
    List<Expression> list = condition.getExpressionList();
    if (list == null) {
      return condition.getExpression() != null && isVolatile(condition.getExpression(), filter);
    }
    // Iterating a list of `asList` would run its subquery.
    return !(list instanceof AbstractSequentialList)
        && list.stream().anyMatch(one -> isVolatile(one, filter));
  }

  private static boolean isVolatile(Expression value, TableFilter filter) {
    if (value instanceof ValueExpression
        || value instanceof Parameter
        || value instanceof ExpressionColumn) {
      return false; // The planner asks for each order of a join, and these are the usual cases.
    }
    String name = value instanceof NamedExpression named ? named.getName() : "";
    return value instanceof RandFunction
        || name.equals("NEXTVAL")
        || name.equals(EffectFunctions.ALIAS)
        || (name.equals(RoutineCatalog.CALL) && callsVolatile(value, filter))
        || PlanTree.operands(value).stream().anyMatch(one -> isVolatile(one, filter));
  }

  private static boolean callsVolatile(Expression call, TableFilter filter) {
    SessionLocal session = filter.getSession();
    String signature = PlanTree.operands(call).getFirst().getValue(session).getString();
    return session.getDatabase().findSchema(Engine.SCHEMA) instanceof KvSchema schema
        && schema.engine().routines().isVolatile(signature);
  }

  /// Returns a column that must equal a value which changes from one scan of the table to the next.
  /// That value is a column of another table, or the parameter with which H2 pushes a join
  /// condition into a subquery or a view.
  static Optional<Column> lookedUp(TableFilter filter) {
    return conditions(filter).stream()
        .filter(one -> !one.isCompoundColumns() && varies(one) && one.isEvaluatable())
        .map(IndexCondition::getColumn)
        .filter(column -> column.getColumnId() >= 0)
        .findFirst();
  }

  private static boolean varies(IndexCondition condition) {
    int comparison = condition.getCompareType();
    if (comparison != Comparison.EQUAL && comparison != Comparison.EQUAL_NULL_SAFE) {
      return false;
    }
    Expression value = condition.getExpression();
    return (comparison == Comparison.EQUAL_NULL_SAFE && value instanceof Parameter)
        || readsColumn(value);
  }

  private static boolean readsColumn(Expression value) {
    return value instanceof ExpressionColumn
        || IntStream.range(0, value.getSubexpressionCount())
            .anyMatch(i -> readsColumn(value.getSubexpression(i)));
  }

  /// Caches the first table of a subquery in memory, if each outer row would scan it.
  static void keepScan(TableFilter filter, PlanItem scan, Engine engine) {
    if (filter.getSelect() != null) {
      lookedUp(filter)
          .ifPresent(
              column -> INDEX.set(scan, new RepeatedScanCache(engine, scan.getIndex(), column)));
    }
  }

  /// Caches the result of a joined subquery that has a window function, which H2 would otherwise
  /// recompute for each outer row. The subquery runs without the join's conditions, so that one
  /// result serves all outer rows. Views are left alone, because H2 requires a view's own index
  /// when it streams a join.
  static void keepWindows(TableFilter filter, Engine engine) {
    if (filter.getTable().getTableType() != TableType.VIEW
        && filter.getIndex() instanceof RegularQueryExpressionIndex index
        && index.getQuery() instanceof Select select
        && select.isWindowQuery()) {
      lookedUp(filter)
          .ifPresent(
              column -> {
                conditions(filter)
                    .removeIf(
                        one ->
                            one.isCompoundColumns()
                                || !column.equals(one.getColumn())
                                || !varies(one));
                Index all = filter.getTable().getScanIndex(filter.getSession());
                filter.setIndex(new RepeatedScanCache(engine, all, column), false);
              });
    }
  }

  /// Removes the index bounds derived from a non-deterministic LIKE pattern, such as one built from
  /// the current date. H2 derives the bounds once and reuses a view's plan, so they would be wrong
  /// after the pattern has changed.
  static void removeOutdated(CompareLike like) {
    if (like.getSubexpression(0) instanceof ExpressionColumn column
        && column.getTableFilter() != null
        && !like.getSubexpression(1).isEverything(ExpressionVisitor.DETERMINISTIC_VISITOR)) {
      removePlanned(
          column.getTableFilter(),
          one -> !one.isCompoundColumns() && column.getColumn().equals(one.getColumn()));
    }
  }

  /// Removes the matching index conditions after planning. If the table is a subquery, its plan
  /// needs every condition that was pushed into it. Removing one therefore removes them all, and
  /// switches to a full scan of the subquery.
  private static void removePlanned(TableFilter filter, Predicate<IndexCondition> isWrong) {
    if (conditions(filter).removeIf(isWrong) && filter.getIndex() instanceof QueryExpressionIndex) {
      conditions(filter).clear();
      filter.setIndex(filter.getTable().getScanIndex(filter.getSession()), false);
    }
  }

  /// Replaces the subquery of an IN condition with a list of its values. H2's lookup in a
  /// multi-column index fails if a subquery with a LIMIT returns duplicates. A list avoids the
  /// failure, because H2 removes duplicates from lists.
  private static IndexCondition withoutDuplicates(IndexCondition condition, SessionLocal session) {
    Query query = condition.getExpressionQuery();
    return query == null || query.isStandardDistinct()
        ? condition
        : asList(condition, value -> value, session);
  }

  /// Returns a search for the mapped values of a condition's subquery, which runs when H2 asks.
  private static IndexCondition asList(
      IndexCondition condition, UnaryOperator<Value> mapping, SessionLocal session) {
    Query query = condition.getExpressionQuery();
    List<Expression> values =
        new AbstractSequentialList<>() {
          @Override
          public ListIterator<Expression> listIterator(int start) {
            var current = new ArrayList<Expression>();
            for (ResultInterface rows = query.query(0); rows.next(); ) {
              current.add(ValueExpression.get(mapping.apply(rows.currentRow()[0])));
            }
            return current.listIterator(start);
          }

          @Override
          public int size() {
            return Math.toIntExact(query.query(0).getRowCount());
          }
        };
    return IndexCondition.getInList(
        new ExpressionColumn(session.getDatabase(), condition.getColumn()), values);
  }

  /// Whether all of a table's index conditions are equalities with other tables.
  static boolean areOfJoin(TableFilter filter) {
    return conditions(filter).stream().allMatch(IndexConditions::varies);
  }

  static List<IndexCondition> conditions(TableFilter filter) {
    return CONDITIONS.get(filter);
  }

  private static boolean ignoresBlanks(Column[] columns, Expression row) {
    return row.getSubexpressionCount() == columns.length
        && IntStream.range(0, columns.length)
            .anyMatch(
                i ->
                    CharComparisonBounds.areIgnored(
                        columns[i], row.getSubexpression(i).getType().getValueType()));
  }

  /// Whether an index lookup for a condition could return wrong rows. If several values of IN or
  /// ANY convert to one value of the column, H2 would return the row for each. It would also look
  /// up JSON by its text, and miss a VARCHAR that equals a CHAR except for trailing blanks.
  private static boolean isInexact(IndexCondition condition) {
    if (condition.isCompoundColumns()) { // H2 fails on `(a, a) IN (...)`
      return Set.copyOf(List.of(condition.getColumns())).size() < condition.getColumns().length
          || condition.getExpressionList().stream()
              .anyMatch(row -> ignoresBlanks(condition.getColumns(), row));
    }
    if (condition.isAlwaysFalse()) {
      return false;
    }
    // Skip the lazy lists that `asList` creates: iterating one would run its subquery,
    // and the subquery's type has already been checked.
    if (condition.getCompareType() == Comparison.IN_LIST
        && !(condition.getExpressionList() instanceof AbstractSequentialList)
        && condition.getExpressionList().stream()
            .anyMatch(
                one ->
                    CharComparisonBounds.areIgnored(
                        condition.getColumn(), one.getType().getValueType()))) {
      return true;
    }
    int column = condition.getColumn().getType().getValueType();
    TypeInfo sought =
        switch (condition.getCompareType()) {
          case Comparison.IN_QUERY ->
              condition.getExpressionQuery().getExpressions().getFirst().getType();
          case Comparison.IN_ARRAY ->
              (TypeInfo) condition.getExpression().getType().getExtTypeInfo();
          default -> condition.getColumn().getType();
        };
    return column == Value.JSON
        || CharComparisonBounds.areIgnored(condition.getColumn(), sought.getValueType())
        || (column != sought.getValueType() && COARSE.contains(column));
  }
}
