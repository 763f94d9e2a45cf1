package meridian.sql.h2;

import static meridian.sql.h2.RowConditions.operands;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import meridian.model.Key;
import meridian.model.Limits;
import meridian.model.Loops;
import meridian.sql.h2.internals.SupplierCursor;
import meridian.sql.h2.internals.TransientIndex;
import org.h2.command.dml.Delete;
import org.h2.command.dml.Update;
import org.h2.command.query.Select;
import org.h2.engine.SessionLocal;
import org.h2.expression.Expression;
import org.h2.expression.Parameter;
import org.h2.expression.condition.CompareLike;
import org.h2.expression.condition.Comparison;
import org.h2.expression.condition.ConditionAndOr;
import org.h2.expression.function.CastSpecification;
import org.h2.index.Cursor;
import org.h2.index.Index;
import org.h2.index.IndexCondition;
import org.h2.index.IndexCursor;
import org.h2.result.SearchRow;
import org.h2.table.Column;
import org.h2.table.TableFilter;
import org.jspecify.annotations.Nullable;

/// Replaces a full scan for `a = 1 OR b BETWEEN 2 AND 3` with a search of one index for each
/// alternative.
final class IndexUnion extends TransientIndex {

  /// After this many rows, a full scan finds the rest, so that no more keys need remembering.
  private static final int REMEMBERED_MAX = 5_000;

  /// The assumed size of a range between parameters. A wrong guess wastes only the rows that are
  /// read before the full scan.
  private static final int RANGE_ROWS = 50;

  private final KvTable kv;
  private final List<Search> searches;

  private record Search(Index index, List<IndexCondition> conditions, double rows) {}

  private IndexUnion(KvTable table, List<Search> searches, Column first) {
    super(table, "INDEX_UNION_BY_" + first.getName(), first);
    this.kv = table;
    this.searches = searches;
  }

  /// Changes a planned query, UPDATE or DELETE if it qualifies.
  static void apply(Object planned) {
    switch (planned) {
      case Update update -> install(update.getTableFilter(), update.getCondition());
      case Delete delete -> install(delete.getTableFilter(), delete.getCondition());
      case Select select when select.getTopTableFilter() != null -> {
        TableFilter first = select.getTopTableFilter();
        // Grouping may rely on the order of the index that H2 has chosen.
        if ((!select.isGroupQuery() || isScanned(first)) && install(first, select.getCondition())) {
          IndexOrder.SORTED.set(select, 0);
        }
      }
      default -> {}
    }
  }

  private static boolean isScanned(TableFilter filter) {
    return filter.getIndex() instanceof KvIndex index && index.getIndexType().isScan();
  }

  private static boolean install(TableFilter filter, @Nullable Expression where) {
    if (where == null
        || !(filter.getIndex() instanceof KvIndex)
        || !IndexConditions.conditions(filter).isEmpty()) {
      return false;
    }
    for (Expression condition : operands(where, ConditionAndOr.AND)) {
      List<Expression> alternatives = operands(condition, ConditionAndOr.OR);
      if (alternatives.size() == 1) {
        continue;
      }
      List<Search> searches =
          alternatives.stream()
              .map(one -> search(filter, one))
              .takeWhile(Optional::isPresent)
              .map(Optional::orElseThrow)
              .toList();
      // An ordered scan finds the first of many matches sooner.
      if (searches.size() == alternatives.size()
          && searches.stream().mapToDouble(Search::rows).sum()
              < (isScanned(filter) ? REMEMBERED_MAX : Limits.PAGE_ROWS_MAX)) {
        Column first = searches.getFirst().index().getColumns()[0];
        filter.setIndex(new IndexUnion((KvTable) filter.getTable(), searches, first), false);
        return true;
      }
    }
    return false;
  }

  private static Optional<Search> search(TableFilter filter, Expression alternative) {
    var table = (KvTable) filter.getTable();
    // H2 derives the bounds of LIKE from the pattern's present value.
    operands(alternative, ConditionAndOr.AND).stream()
        .filter(one -> !(one instanceof CompareLike))
        .forEach(one -> one.createIndexConditions(filter.getSession(), filter));
    IndexConditions.remove(filter);
    var known =
        new Restrictions(
            table,
            IndexConditions.conditions(filter).stream()
                .filter(IndexUnion::seeksFixedValues)
                .toList());
    IndexConditions.conditions(filter).clear();
    return table.getIndexes().stream()
        .filter(index -> !known.searched(index).isEmpty())
        .map(index -> search(known, index, isScanned(filter)))
        .min(Comparator.comparingDouble(Search::rows));
  }

  private static Search search(Restrictions known, Index index, boolean replacesScan) {
    List<IndexCondition> conditions =
        known.searched(index).stream()
            .flatMap(column -> narrowest(known.on(column)).stream())
            .toList();
    double rows = known.rowsRead(index, known.table().statistics());
    boolean hasParameterBounds =
        Loops.any(
                conditions,
                one -> one.isStart() && !one.isEnd() && !one.getExpression().isConstant())
            && Loops.any(conditions, one -> one.isEnd() && !one.isStart());
    return new Search(
        index, conditions, replacesScan && hasParameterBounds ? Math.min(rows, RANGE_ROWS) : rows);
  }

  /// Of the conditions on one column, H2 can use an equality, a list or the bounds.
  private static List<IndexCondition> narrowest(List<IndexCondition> conditions) {
    return conditions.stream()
        .filter(Restrictions::isEquality)
        .findFirst()
        .or(() -> conditions.stream().filter(Restrictions::isList).findFirst())
        .map(List::of)
        .orElse(conditions);
  }

  private static boolean seeksFixedValues(IndexCondition condition) {
    return !Restrictions.isList(condition)
        ? isFixed(condition.getExpression())
        : condition.getCompareType() == Comparison.IN_LIST
            && !condition.isCompoundColumns()
            && condition.getExpressionList().stream().allMatch(IndexUnion::isFixed);
  }

  private static boolean isFixed(Expression value) {
    return value.isConstant()
        || value instanceof Parameter
        || (value instanceof CastSpecification && isFixed(value.getSubexpression(0)));
  }

  @Override
  public Cursor find(
      SessionLocal session, @Nullable SearchRow first, @Nullable SearchRow last, boolean reverse) {
    var pending = new ArrayDeque<Cursor>();
    for (Search search : searches) {
      var cursor = new IndexCursor();
      cursor.setIndex(search.index(), false);
      cursor.find(session, new ArrayList<>(search.conditions()));
      pending.add(cursor);
    }
    var returned = new HashSet<Key>();
    return new SupplierCursor(
        () -> {
          while (!pending.isEmpty()) {
            Cursor rows = pending.getFirst();
            if (!rows.next()) {
              pending.removeFirst();
              continue;
            }
            Key key = Key.wrap(kv.format().suffix(rows.get()));
            if (!returned.contains(key)) {
              if (returned.size() < REMEMBERED_MAX
                  && returned.add(key)
                  && returned.size() == REMEMBERED_MAX) {
                pending.clear();
                pending.add(kv.scan().all());
              }
              return Optional.of(rows.get());
            }
          }
          return Optional.empty();
        });
  }
}
