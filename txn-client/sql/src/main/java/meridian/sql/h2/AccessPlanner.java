package meridian.sql.h2;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.stream.Stream;
import meridian.model.Limits;
import meridian.model.Loops;
import meridian.sql.h2.internals.H2Field;
import meridian.sql.stats.TableStatistics;
import org.h2.expression.ExpressionVisitor;
import org.h2.index.Index;
import org.h2.index.IndexCondition;
import org.h2.table.Column;
import org.h2.table.PlanItem;
import org.h2.table.TableFilter;

/// Chooses how to read a table at one position of a join order, and gives H2 the cost by which it
/// compares the orders. Costs are in rows of a scan.
///
/// A usable index is always preferred to a scan, whatever the statistics say: a scan conflicts with
/// every write to the table.
final class AccessPlanner {
  private static final double LOOKUP = 5;
  private static final double ROUND = 100;

  /// The cost of a row in H2's unit, which also bounds the time that H2 spends on join orders.
  private static final double H2_UNITS = 40;

  /// The assumed number of rows of a subquery or function at the start of a join.
  private static final double OTHER_ROWS = 100;

  private static final int SMALL_JOIN_TABLES = 4;
  private static final H2Field<Double> COST = H2Field.of(PlanItem.class, "cost");

  /// The estimates for the join order that H2 is examining, up to each of its tables.
  private final Map<TableFilter, Prefix> prefixes = new WeakHashMap<>();

  /// H2 examines thousands of orders of a large join, in which the same situations recur.
  private final Map<TableFilter, Map<Situation, Choice>> choices = new WeakHashMap<>();

  private final Map<TableFilter, Double> filterShares = new WeakHashMap<>();
  private final Map<TableFilter, Boolean> hasKeyExpression = new WeakHashMap<>();

  /// @param cost in H2's unit
  private record Prefix(double rows, double cost) {}

  /// @param share the fraction of its rows that are read before LIMIT is reached
  private record Path(Index index, double cost, double share) {}

  private record Choice(Path path, double rowsLeft) {}

  /// What the choice for a table of a join depends on.
  ///
  /// @param conditions the positions of the index conditions that the earlier tables make usable
  private record Situation(boolean isFirst, BitSet conditions, long searches) {}

  PlanItem plan(TableFilter[] order, int position) {
    TableFilter filter = order[position];
    while (filter.getNestedJoin() != null) {
      filter = filter.getNestedJoin();
    }
    IndexConditions.remove(filter);
    Prefix before = before(order, position);
    Choice best =
        order.length > SMALL_JOIN_TABLES
            ? recall(filter, order, position, before)
            : choose(filter, order, position, before);
    if (position > 0 && isJoinedByExpression(filter)) {
      // It is searched about once, and each outer row is assumed to match one of its rows.
      Path once = choose(filter, order, position, new Prefix(1, before.cost())).path();
      best = new Choice(new Path(once.index(), once.cost() + before.rows(), 1), 1);
    }
    double cost = H2_UNITS * best.path().cost();
    prefixes.put(
        filter,
        new Prefix(
            Math.max(1, before.rows() * best.rowsLeft() * best.path().share()),
            before.cost() + cost));
    // H2 computes `total += total * cost`. Dividing by the total turns that into a sum.
    return item(withinHome(best.path().index(), filter), cost / before.cost());
  }

  /// Lets a search that names the home visit only that tablespace.
  private static Index withinHome(Index chosen, TableFilter filter) {
    return chosen instanceof KvIndex index
            && index
                .selector()
                .filter(home -> Restrictions.of(filter).hasEquality(home))
                .isPresent()
        ? index.forPlan(Optional.empty())
        : chosen;
  }

  /// Whether the table will get an [ExpressionLookup] after the tables that precede it.
  private boolean isJoinedByExpression(TableFilter filter) {
    return hasKeyExpression.computeIfAbsent(
            filter, any -> !ExpressionLookup.soughtValues(filter).isEmpty())
        && IndexConditions.lookedUp(filter).isEmpty()
        && ComputedIndexSearch.of(
                filter, filter.getSelect() == null ? null : filter.getSelect().getCondition())
            .isEmpty()
        && Loops.any(
            ExpressionLookup.soughtValues(filter),
            sought -> sought.isEverything(ExpressionVisitor.EVALUATABLE_VISITOR));
  }

  private Choice recall(TableFilter filter, TableFilter[] order, int position, Prefix before) {
    var table = (KvTable) filter.getTable();
    if (!table.getIndexes().containsAll(table.namedIndexes())) {
      return choose(
          filter, order, position, before); // a computed index depends on other conditions too
    }
    List<IndexCondition> conditions = IndexConditions.conditions(filter);
    var usable = new BitSet();
    for (int i = 0; i < conditions.size(); i++) {
      usable.set(i, conditions.get(i).isEvaluatable());
    }
    return choices
        .computeIfAbsent(filter, any -> new HashMap<>())
        .computeIfAbsent(
            new Situation(position == 0, usable, Long.highestOneBit((long) before.rows())),
            situation ->
                choose(
                    filter,
                    order,
                    position,
                    new Prefix((double) situation.searches(), before.cost())));
  }

  private Choice choose(TableFilter filter, TableFilter[] order, int position, Prefix before) {
    Restrictions known = Restrictions.of(filter);
    KvTable table = known.table();
    List<Index> usable =
        table.getIndexes().stream().filter(index -> !known.searched(index).isEmpty()).toList();
    Optional<ComputedIndexSearch> computed =
        filter.getSelect() == null || Loops.any(usable, known::findsOneRow)
            ? Optional.empty()
            : ComputedIndexSearch.of(filter, filter.getSelect().getCondition());
    boolean hasChoice =
        order.length > 1
            || (computed.isPresent() && !usable.isEmpty())
            || (usable.size() > 1 && !Loops.any(usable, known::findsOneRow));
    TableStatistics statistics = hasChoice ? table.statistics() : table.cachedStatistics();

    double rowsLeft = known.rowsLeft(statistics);
    double wanted =
        position == 0 && keepsMostRows(order)
            ? Math.min(1, IndexOrder.rowsWanted(filter) / rowsLeft)
            : 1;

    var paths = new ArrayList<Path>();
    for (Index index : usable.isEmpty() ? List.<Index>of(table.scan()) : usable) {
      double share = wanted < 1 && IndexOrder.needsNoSort(filter, known, index) ? wanted : 1;
      double rows = Math.max(1, share * known.rowsRead(index, statistics));
      // The statistics may predate the table's growth, so a full scan counts as at least a page.
      double cost =
          usable.isEmpty()
              ? ROUND + before.rows() * (rows + share * Limits.PAGE_ROWS_MAX)
              : searchCost(((KvIndex) index).isRows(), before.rows(), rows);
      // Prefer the narrower search, whose cost does not depend on the statistics being right.
      if (!Loops.any(usable, other -> isNarrower(known, other, index)) || share < 1) {
        paths.add(new Path(index, cost, share));
      }
    }
    if (position > 0 && (usable.isEmpty() || before.rows() > ROUND / LOOKUP)) {
      for (Column column : table.getColumns()) {
        if (Loops.any(
                known.on(column), one -> Restrictions.isEquality(one) || Restrictions.isList(one))
            && (usable.isEmpty()
                || Loops.any(usable, index -> known.searched(index).equals(List.of(column))))) {
          var loaded = new MemoryIndex(table, column);
          paths.add(
              new Path(
                  loaded,
                  ROUND
                      + statistics.rows()
                      + (usable.isEmpty() ? Limits.PAGE_ROWS_MAX - 1 : 0)
                      + (before.rows() - 1) * known.rowsRead(loaded, statistics) / LOOKUP,
                  1));
        }
      }
    }
    // Without an equality it may read most of the table, so it replaces only a scan that LIMIT does
    // not end early.
    if (computed.isPresent()
        && (computed.get().hasEquality()
            || (usable.isEmpty()
                && (paths.getFirst().share() == 1 || filter.getSelect().getSortOrder() == null)))) {
      double rows = Math.max(1, statistics.rows() * computed.get().selectivity());
      rowsLeft = Math.min(rowsLeft, rows);
      paths.removeIf(path -> path.index().equals(table.scan()));
      double share = wanted < 1 && IndexOrder.isSortedBy(filter, computed.get()) ? wanted : 1;
      double cost = searchCost(false, before.rows(), Math.max(1, share * rows));
      paths.add(new Path(computed.get(), cost, share));
    }
    // A computed index's estimate already has the conditions that it serves.
    if (order.length > 1 && computed.isEmpty()) {
      rowsLeft *= filterShares.computeIfAbsent(filter, FilterShares::of);
    }
    return new Choice(Collections.min(paths, Comparator.comparingDouble(Path::cost)), rowsLeft);
  }

  private static boolean isNarrower(Restrictions known, Index index, Index than) {
    List<Column> columns = narrowing(known, index);
    return !known.findsOneRow(than)
        && (known.findsOneRow(index)
            || (columns.size() > narrowing(known, than).size()
                && columns.containsAll(narrowing(known, than))));
  }

  /// Returns the searched columns, and the one that selects a tablespace.
  private static List<Column> narrowing(Restrictions known, Index index) {
    Optional<Column> home = index instanceof KvIndex own ? own.selector() : Optional.empty();
    return home.filter(known::hasEquality).isEmpty()
        ? known.searched(index)
        : Stream.concat(known.searched(index).stream(), home.stream()).toList();
  }

  /// The first search waits for the store, and all others share one more round.
  private static double searchCost(boolean holdsRows, double searches, double rowsEach) {
    return ROUND * Math.min(searches, 2) * (holdsRows ? 1 : 2)
        + searches * (LOOKUP + rowsEach * (holdsRows ? 1 : 1 + LOOKUP));
  }

  /// Whether the later tables have only join conditions, so that a LIMIT ends the first table's
  /// scan early.
  private static boolean keepsMostRows(TableFilter[] order) {
    return Stream.of(order)
        .skip(1)
        .allMatch(later -> later.isJoinOuter() || IndexConditions.areOfJoin(later));
  }

  private Prefix before(TableFilter[] order, int position) {
    for (int i = position - 1; i >= 0; i--) {
      Prefix known = prefixes.get(order[i]);
      if (known != null) {
        return known;
      }
    }
    return position == 0 ? new Prefix(1, 1) : new Prefix(OTHER_ROWS, OTHER_ROWS);
  }

  static PlanItem item(Index index, double cost) {
    var item = new PlanItem();
    IndexConditions.INDEX.set(item, index);
    COST.set(item, cost);
    return item;
  }
}
