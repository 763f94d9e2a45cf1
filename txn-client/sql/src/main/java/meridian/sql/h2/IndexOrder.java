package meridian.sql.h2;

import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.model.Loops;
import meridian.sql.h2.internals.H2Field;
import meridian.sql.h2.internals.MappedExpression;
import org.h2.command.query.Select;
import org.h2.expression.Expression;
import org.h2.expression.ExpressionVisitor;
import org.h2.index.Index;
import org.h2.index.IndexSort;
import org.h2.result.SortOrder;
import org.h2.table.TableFilter;
import org.h2.value.Value;
import org.jspecify.annotations.Nullable;

/// How much of ORDER BY a search of an index provides.
///
/// @param keys the number of leading sort keys that are in order
/// @param hasNullsHighest whether the search must read the NULLs of its first key separately
record IndexOrder(int keys, boolean isReverse, boolean hasNullsHighest) {
  static final H2Field<Integer> SORTED = H2Field.of(Select.class, "indexSortedColumns");
  private static final IndexOrder NONE = new IndexOrder(0, false, false);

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

  /// A full scan is replaced with any index that has the order.
  static boolean needsNoSort(TableFilter filter, Restrictions known, Index index) {
    return filter.getSelect().getSortOrder() == null
        || Loops.any(
            index.getIndexType().isScan() ? known.table().getIndexes() : List.of(index),
            one -> {
              IndexOrder order = of(filter, StoredOrder.of(one, known));
              // A scan that must move its NULLs does not displace a partial index.
              return order.keys > 0 && !(order.hasNullsHighest && index.getIndexType().isScan());
            });
  }

  static boolean isSortedBy(TableFilter filter, ComputedIndexSearch search) {
    return filter.getSelect().getSortOrder() != null && of(filter, search.order()).keys() > 0;
  }

  private static IndexOrder of(TableFilter filter, Optional<StoredOrder> order) {
    return order.map(stored -> of(filter, stored)).orElse(NONE);
  }

  private static IndexOrder of(TableFilter filter, StoredOrder order) {
    Select select = filter.getSelect();
    SortOrder sort = select.getSortOrder();
    int[] types = sort.getSortTypesWithNullOrdering();
    Iterator<StoredOrder.Key> stored = order.keys().iterator();
    IndexOrder found = NONE;
    for (int i = 0; i < types.length; i++) {
      Expression sorted =
          select.getExpressions().get(sort.getQueryColumnIndexes()[i]).getNonAliasExpression();
      // A mapped expression prints as its operand, whose order may differ.
      if (sorted instanceof MappedExpression
          || !IndexTerms.references(sorted).allMatch(one -> filter.equals(one.getTableFilter()))) {
        break;
      }
      String text = StoredOrder.text(sorted);
      if (order.constants().contains(text)) {
        continue;
      }
      if (!stored.hasNext()) {
        break;
      }
      StoredOrder.Key key = stored.next();
      boolean isReverse = (types[i] & SortOrder.DESCENDING) != 0;
      boolean movesNulls = key.mayBeNull() && ((types[i] & SortOrder.NULLS_LAST) != 0) != isReverse;
      if (!key.text().equals(text)
          || !key.sortsAsStored()
          || (found.keys > 0 && (movesNulls || found.isReverse != isReverse))) {
        break;
      }
      found = new IndexOrder(i + 1, isReverse, found.hasNullsHighest || movesNulls);
    }
    return found;
  }

  /// A way to read the first table of a query.
  ///
  /// @param stored the index whose entries `search` reads
  private record Path(Index search, KvIndex stored, IndexOrder order) {}

  /// Makes a planned query with LIMIT stop early, and fetch no more than it needs.
  static void apply(Select select) {
    TableFilter filter = select.getTopTableFilter();
    if (!isLimited(select) || filter == null) {
      return;
    }
    Optional<KvIndex> read =
        switch (filter.getIndex()) {
          case KvIndex index
              when index.isOfPlan() || filter.getTable().getIndexes().contains(index) ->
              Optional.of(index);
          case ComputedIndexSearch search -> Optional.of(search.index());
          case null, default -> Optional.empty();
        };
    if (read.isPresent() && select.getSortOrder() != null) {
      read = sort(select, filter, read.get());
    }
    read.ifPresent(index -> limitFirstPage(select, filter, index));
  }

  /// Switches to the path that leaves the least to sort, and returns its index if it has any of the
  /// order.
  private static Optional<KvIndex> sort(Select select, TableFilter filter, KvIndex planned) {
    int sortedByH2 = SORTED.get(select);
    int all = select.getSortOrder().getQueryColumnIndexes().length;
    Optional<Path> best =
        Stream.concat(
                computedPaths(select, filter),
                plainPaths(filter).filter(path -> path.order.keys > sortedByH2))
            .filter(path -> path.order.keys > 0 && path.order.keys >= Math.min(all, sortedByH2))
            .max(Comparator.comparingInt(path -> path.order.keys));
    if (best.isEmpty()) {
      return sortedByH2 == 0 ? Optional.empty() : Optional.of(planned);
    }
    IndexOrder order = best.get().order;
    filter.setIndex(best.get().search, order.isReverse);
    SORTED.set(select, order.keys == all ? IndexSort.FULLY_SORTED : order.keys);
    return Optional.of(best.get().stored);
  }

  /// Returns the planned index on columns, or all of them in place of a full scan.
  private static Stream<Path> plainPaths(TableFilter filter) {
    if (!(filter.getIndex() instanceof KvIndex planned)) {
      return Stream.empty();
    }
    var known =
        new Restrictions(
            (KvTable) filter.getTable(),
            IndexConditions.conditions(filter).stream()
                .filter(one -> !one.isAlwaysFalse())
                .toList());
    List<Index> indexes =
        planned.getIndexType().isScan() ? known.table().getIndexes() : List.of(planned);
    return indexes.stream()
        .map(index -> plainPath(filter, (KvIndex) index, StoredOrder.of(index, known)));
  }

  private static Path plainPath(TableFilter filter, KvIndex index, Optional<StoredOrder> stored) {
    IndexOrder order = of(filter, stored);
    if (!order.hasNullsHighest) {
      return new Path(index, index, order);
    }
    List<String> columns = Stream.of(index.getColumns()).map(StoredOrder::text).toList();
    int position = columns.indexOf(stored.orElseThrow().keys().getFirst().text());
    return new Path(new NullsHighestIndex(index, position), index, order);
  }

  /// Returns the planned search of a partial or expression index, and others that read no more. A
  /// join gets no others, since its conditions now look as if all tables were already read.
  private static Stream<Path> computedPaths(Select select, TableFilter filter) {
    Optional<ComputedIndexSearch> planned =
        filter.getIndex() instanceof ComputedIndexSearch search
            ? Optional.of(search)
            : Optional.empty();
    boolean isNarrow =
        planned
            .map(ComputedIndexSearch::hasEquality)
            .orElse(!IndexConditions.conditions(filter).isEmpty());
    double share = planned.map(ComputedIndexSearch::selectivity).orElse(1.0);
    Stream<ComputedIndexSearch> others =
        isNarrow || filter.getJoin() != null || filter.getNestedJoin() != null
            ? Stream.empty()
            : ComputedIndexSearch.all(filter, select.getCondition())
                .filter(other -> other.selectivity() <= share)
                .sorted(Comparator.comparingDouble(ComputedIndexSearch::selectivity));
    return Stream.concat(planned.stream(), others)
        .map(
            search -> {
              IndexOrder order = of(filter, search.order());
              return new Path(
                  order.hasNullsHighest ? search.withNullsHighest() : search,
                  search.index(),
                  order);
            });
  }

  private static void limitFirstPage(Select select, TableFilter filter, KvIndex index) {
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
