package meridian.sql.h2;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import meridian.model.Key;
import meridian.model.Loops;
import meridian.sql.codec.TupleWriter;
import meridian.sql.stats.ColumnStatistics;
import meridian.sql.stats.TableStatistics;
import org.h2.expression.Expression;
import org.h2.expression.condition.Comparison;
import org.h2.index.Index;
import org.h2.index.IndexCondition;
import org.h2.message.DbException;
import org.h2.table.Column;
import org.h2.table.TableFilter;
import org.h2.value.Value;
import org.h2.value.ValueDecfloat;

/// The index conditions on one table reference, and the number of rows that they leave.
record Restrictions(KvTable table, List<IndexCondition> conditions) {
  /// The assumed fraction of rows beyond a bound whose value or distribution is unknown.
  private static final double BOUND_SHARE = 0.1;

  /// The assumed number of values of an array or a subquery in IN.
  private static final int LIST_SIZE = 10;

  /// Numbers with a larger exponent get no estimate: converting one writes out all its digits.
  private static final int EXPONENT_MAX = 1_000;

  static Restrictions of(TableFilter filter) {
    return new Restrictions(
        (KvTable) filter.getTable(),
        IndexConditions.conditions(filter).stream()
            .filter(one -> !one.isAlwaysFalse() && one.isEvaluatable())
            .toList());
  }

  static boolean isList(IndexCondition condition) {
    return !condition.isStart() && !condition.isEnd();
  }

  static boolean isEquality(IndexCondition condition) {
    return condition.isStart() && condition.isEnd();
  }

  List<IndexCondition> on(Column column) {
    return conditions.stream()
        .filter(
            one ->
                one.isCompoundColumns()
                    ? List.of(one.getColumns()).contains(column)
                    : one.getColumn().equals(column))
        .toList();
  }

  boolean hasEquality(Column column) {
    return Loops.any(on(column), Restrictions::isEquality);
  }

  /// Returns the columns by which H2 narrows a search of an index. It uses a list only for the
  /// first column, or for all at once.
  List<Column> searched(Index index) {
    List<Column> all = index.getIndexType().isScan() ? List.of() : List.of(index.getColumns());
    if (Loops.any(
        conditions,
        one ->
            one.isCompoundColumns()
                && Set.copyOf(List.of(one.getColumns())).equals(Set.copyOf(all)))) {
      return all;
    }
    int equal = (int) all.stream().takeWhile(this::hasEquality).count();
    boolean narrowsNext =
        equal < all.size() && Loops.any(on(all.get(equal)), one -> equal == 0 || !isList(one));
    return all.subList(0, narrowsNext ? equal + 1 : equal);
  }

  boolean findsOneRow(Index index) {
    return index.getUniqueColumnCount() > 0
        && Stream.of(index.getColumns())
            .allMatch(
                column ->
                    Loops.any(
                        on(column),
                        one -> isEquality(one) && !one.getExpression().isNullConstant()));
  }

  /// Estimates the rows that a search of an index reads.
  double rowsRead(Index index, TableStatistics statistics) {
    return findsOneRow(index) ? 1 : 1 + rows(searched(index), statistics);
  }

  /// Estimates the rows that satisfy all conditions.
  double rowsLeft(TableStatistics statistics) {
    double rows = rows(List.of(table.getColumns()), statistics);
    return Loops.any(table.getIndexes(), this::findsOneRow) ? Math.min(1, rows) : rows;
  }

  private double rows(List<Column> columns, TableStatistics statistics) {
    double rows = (double) Math.max(1, statistics.rows());
    for (Column column : columns) {
      rows *= share(column, valuesOf(table, column, statistics));
    }
    return rows;
  }

  static ColumnStatistics valuesOf(KvTable table, Column column, TableStatistics statistics) {
    // A row without a primary key begins with its number.
    return statistics.column(table.place(column) + (table.primary().isEmpty() ? 1 : 0));
  }

  private double share(Column column, ColumnStatistics values) {
    double share = 1;
    Optional<Key> low = Optional.empty();
    Optional<Key> high = Optional.empty();
    for (IndexCondition condition : on(column)) {
      if (isList(condition)) {
        share =
            Math.min(
                share,
                condition.getCompareType() == Comparison.IN_LIST && !condition.isCompoundColumns()
                    ? condition.getExpressionList().stream()
                            .limit(LIST_SIZE)
                            .mapToDouble(one -> values.shareOf(constant(one, column)))
                            .average()
                            .orElse(0)
                        * condition.getExpressionList().size()
                    : LIST_SIZE * values.shareOf(Optional.empty()));
        continue;
      }
      Optional<Key> value = constant(condition.getExpression(), column);
      if (isEquality(condition)) {
        share = Math.min(share, values.shareOf(value));
      } else if (value.isEmpty() || values.quantiles().isEmpty()) {
        share *= BOUND_SHARE;
      } else if (condition.isStart()) {
        low = value;
      } else {
        high = value;
      }
    }
    return low.isEmpty() && high.isEmpty() ? share : share * values.shareBetween(low, high);
  }

  /// Returns the stored encoding of a constant. A parameter is none, since the plan serves all its
  /// values.
  private Optional<Key> constant(Expression value, Column column) {
    if (!value.isConstant()) {
      return Optional.empty();
    }
    Value constant = value.getValue(table.session());
    if (constant instanceof ValueDecfloat number
        && number.isFinite()
        && Math.abs((long) number.getBigDecimal().scale()) > EXPONENT_MAX) {
      return Optional.empty();
    }
    try {
      var out = new TupleWriter();
      RowCodec.writeRow(
          out, constant.convertTo(column.getType(), table.session()), column.getType());
      return Optional.of(ColumnStatistics.shortened(out.toBytes()));
    } catch (DbException | IllegalArgumentException outOfRange) {
      return Optional.empty();
    }
  }
}
