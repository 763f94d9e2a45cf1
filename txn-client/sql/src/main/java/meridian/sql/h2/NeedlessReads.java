package meridian.sql.h2;

import java.util.List;
import java.util.stream.IntStream;
import meridian.sql.h2.internals.H2Field;
import meridian.sql.h2.internals.MappedExpression;
import meridian.sql.stats.TableStatistics;
import org.h2.command.query.Select;
import org.h2.expression.ValueExpression;
import org.h2.expression.condition.ConditionAndOr;
import org.h2.table.TableFilter;
import org.h2.value.TypeInfo;
import org.h2.value.ValueBigint;

/// Removes reads from a planned query that are free in H2's own tables, but not in the store.
final class NeedlessReads {

  /// So many groups fit into any heap that a connection needs anyway.
  private static final int GROUPS_FEW = 20_000;

  private static final H2Field<Boolean> IS_GROUP_SORTED =
      H2Field.of(Select.class, "isGroupSortedQuery");
  private static final H2Field<int[]> GROUP_KEYS = H2Field.of(Select.class, "groupIndex");

  private NeedlessReads() {}

  /// H2 replaces a scan by an index in the order of GROUP BY, which needs no memory for the groups,
  /// but a lookup for each row. That pays only for many groups, or if LIMIT ends the query early.
  static void ofGroupOrder(Select select) {
    TableFilter filter = select.getTopTableFilter();
    if (!IS_GROUP_SORTED.get(select)
        || select.getFetch() != null
        || !(filter.getIndex() instanceof KvIndex index)
        || index.isRows()
        || !IndexConditions.conditions(filter).isEmpty()) {
      return;
    }
    var table = (KvTable) filter.getTable();
    TableStatistics statistics = table.statistics();
    int keys = GROUP_KEYS.get(select).length;
    double groups =
        IntStream.range(0, Math.min(keys, index.getColumns().length))
            .mapToDouble(
                i -> Restrictions.valuesOf(table, index.getColumns()[i], statistics).distinct())
            .reduce(1, (one, other) -> one * other);
    if (Math.min(groups, statistics.rows()) <= GROUPS_FEW) {
      filter.setIndex(table.scan(), false);
      IS_GROUP_SORTED.set(select, false);
    }
  }

  /// Makes the query of EXISTS fetch one row, if every row that its search finds is a match.
  static void ofExists(Select select) {
    TableFilter filter = select.getTopTableFilter();
    if (select.getCondition() == null
        || select.getFetch() != null
        || select.getOffset() != null
        || select.isGroupQuery()
        || select.isWindowQuery()
        || select.getForUpdate() != null
        || filter.getJoin() != null
        || !(filter.getIndex() instanceof KvIndex index)) {
      return;
    }
    var known = new Restrictions((KvTable) filter.getTable(), IndexConditions.conditions(filter));
    List<?> terms = RowConditions.operands(select.getCondition(), ConditionAndOr.AND);
    if (known.conditions().stream()
            .allMatch(one -> !one.isAlwaysFalse() && Restrictions.isEquality(one))
        && known.searched(index).size() == terms.size()) {
      select.setFetch(
          new MappedExpression(
              ValueExpression.get(ValueBigint.get(1)),
              TypeInfo.TYPE_BIGINT,
              one -> {
                index.expectRows(1);
                return one;
              }));
    }
  }
}
