package meridian.sql.h2;

import java.lang.reflect.Field;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import meridian.model.Loops;
import org.h2.command.query.Select;
import org.h2.expression.Expression;
import org.h2.expression.ExpressionColumn;
import org.h2.expression.ExpressionVisitor;
import org.h2.index.Index;
import org.h2.index.IndexCondition;
import org.h2.index.IndexSort;
import org.h2.result.SortOrder;
import org.h2.table.Column;
import org.h2.table.TableFilter;
import org.h2.value.Value;
import org.jspecify.annotations.Nullable;

/// How much of ORDER BY a search of an index provides. Unlike H2, this knows that a column with an
/// equality is constant, that one with a bound is not NULL, and that entries end with the primary
/// key.
///
/// @param keys the number of leading sort keys that are in order
record IndexOrder(int keys, boolean isReverse) {
  static final Field SORTED = H2Internals.field(Select.class, "indexSortedColumns");
  private static final IndexOrder NONE = new IndexOrder(0, false);

  /// The assumed value of a parameter in LIMIT or OFFSET.
  private static final int PARAMETER_ROWS = 50;

  /// An exclusive bound can cost one more row, and so can finding the end of a group of ties.
  private static final int SPARE_ROWS = 2;

  private static boolean isLimited(@Nullable Select select) {
    return select != null
        && select.getFetch() != null
        && !select.isFetchPercent()
        && !select.isGroupQuery()
        && !select.isWindowQuery()
        && !select.isAnyDistinct()
        && select.getForUpdate() == null;
  }

  /// Estimates the rows after which the table's query ends if they need no sort.
  static double rowsWanted(TableFilter filter) {
    Select select = filter.getSelect();
    return isLimited(select)
        ? Stream.of(select.getFetch(), select.getOffset())
            .filter(Objects::nonNull)
            .mapToDouble(
                rows ->
                    rows.isConstant() ? count(rows.getValue(filter.getSession())) : PARAMETER_ROWS)
            .sum()
        : Double.POSITIVE_INFINITY;
  }

  private static int count(Value rows) {
    return rows.containsNull() ? 0 : Math.clamp(rows.getLong(), 0, Integer.MAX_VALUE / 4);
  }

  /// H2 replaces a full scan with any index that has the order.
  static boolean needsNoSort(TableFilter filter, Restrictions known, Index index) {
    return filter.getSelect().getSortOrder() == null
        || Loops.any(
            index.getIndexType().isScan() ? known.table().getIndexes() : List.of(index),
            one -> of(filter, known, one).keys() > 0);
  }

  private static IndexOrder of(TableFilter filter, Restrictions known, Index index) {
    if (index.getIndexType().isScan()
        || Loops.any(known.on(index.getColumns()[0]), Restrictions::isList)) {
      return NONE;
    }
    Iterator<Column> stored =
        Stream.concat(Stream.of(index), known.table().primary().stream())
            .flatMap(one -> Stream.of(one.getColumns()))
            .distinct()
            .filter(column -> !isConstant(known, column))
            .iterator();
    SortOrder sort = filter.getSelect().getSortOrder();
    int[] types = sort.getSortTypesWithNullOrdering();
    IndexOrder found = NONE;
    for (int i = 0; i < types.length; i++) {
      if (!(filter
                  .getSelect()
                  .getExpressions()
                  .get(sort.getQueryColumnIndexes()[i])
                  .getNonAliasExpression()
              instanceof ExpressionColumn key)
          || !filter.equals(key.getTableFilter())) {
        break;
      }
      Column column = key.getColumn();
      if (isConstant(known, column)) {
        continue;
      }
      boolean isReverse = (types[i] & SortOrder.DESCENDING) != 0;
      boolean hasNullsInPlace =
          !column.isNullable()
              || ((types[i] & SortOrder.NULLS_LAST) != 0) == isReverse
              || Loops.any(known.on(column), one -> one.isStart() != one.isEnd());
      if (!stored.hasNext()
          || !stored.next().equals(column)
          || !hasNullsInPlace
          || (found.keys > 0 && found.isReverse != isReverse)) {
        break;
      }
      found = new IndexOrder(i + 1, isReverse);
    }
    return found;
  }

  /// A value of another type, such as a CHAR or a float, can equal several stored values.
  private static boolean isConstant(Restrictions known, Column column) {
    int type = column.getType().getValueType();
    return known.on(column).stream()
        .filter(Restrictions::isEquality)
        .map(IndexCondition::getExpression)
        .filter(value -> value.isEverything(ExpressionVisitor.DETERMINISTIC_VISITOR))
        .map(value -> value.getType().getValueType())
        .anyMatch(
            other -> other == type || other <= Value.NULL || (isInteger(type) && isInteger(other)));
  }

  private static boolean isInteger(int type) {
    return type >= Value.TINYINT && type <= Value.BIGINT;
  }

  /// Makes a planned query with LIMIT stop early, and fetch no more than it needs.
  static void apply(Select select) {
    TableFilter filter = select.getTopTableFilter();
    if (!isLimited(select)
        || filter == null
        || !(filter.getIndex() instanceof KvIndex index)
        || !filter.getTable().getIndexes().contains(index)) {
      return;
    }
    if (select.getSortOrder() != null) {
      var all =
          new Restrictions(
              (KvTable) filter.getTable(),
              IndexConditions.conditions(filter).stream()
                  .filter(one -> !one.isAlwaysFalse())
                  .toList());
      IndexOrder order = of(filter, all, index);
      int sortedByH2 = H2Internals.<Integer>read(SORTED, select).orElseThrow();
      if (order.keys > sortedByH2) {
        filter.setIndex(index, order.isReverse);
        H2Internals.write(
            SORTED,
            select,
            order.keys == select.getSortOrder().getQueryColumnIndexes().length
                ? IndexSort.FULLY_SORTED
                : order.keys);
      } else if (sortedByH2 == 0) {
        return;
      }
    }
    // A speculative run finds no partners in an inner join, and so would read on.
    if (Stream.iterate(filter.getJoin(), Objects::nonNull, TableFilter::getJoin)
        .allMatch(TableFilter::isJoinOuter)) {
      select.setFetch(
          new MappedExpression(
              select.getFetch(),
              select.getFetch().getType(),
              rows -> {
                Expression offset = select.getOffset();
                boolean isKnown =
                    offset != null && offset.isEverything(ExpressionVisitor.DETERMINISTIC_VISITOR);
                index.expectRows(
                    count(rows)
                        + (isKnown ? count(offset.getValue(filter.getSession())) : 0)
                        + SPARE_ROWS);
                return rows;
              }));
    }
  }
}
