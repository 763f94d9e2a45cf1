package meridian.sql.h2;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import meridian.sql.h2.internals.PlanTree;
import org.h2.command.query.Query;
import org.h2.index.QueryExpressionIndex;
import org.h2.index.RecursiveIndex;
import org.h2.table.CTE;
import org.h2.table.TableFilter;

/// Tracks and resets the recursive queries in H2's cached plans. If an error or a cancellation ends
/// such a query, H2 keeps the rows of its last iteration, and would return them as its next result.
final class RecursiveQueryTracker {
  /// The table references of recursive queries. The tables cannot be keys, since H2 considers all
  /// WITH tables equal.
  private final Set<TableFilter> references = Collections.newSetFromMap(new WeakHashMap<>());

  /// The references that H2 prepares only on first read. Their plans may contain more recursive
  /// queries.
  private final Set<TableFilter> unprepared = Collections.newSetFromMap(new WeakHashMap<>());

  /// Tracks a table reference if it reads a recursive query.
  void add(TableFilter table) {
    if (PlanCorrector.underlying(table) instanceof RecursiveIndex index) {
      references.add(table);
      if (index.getQuery() == null) {
        unprepared.add(table);
      }
    }
  }

  /// Resets each recursive query, so that it starts from its non-recursive term again.
  void reset() {
    for (TableFilter table : List.copyOf(unprepared)) {
      if (query(table).isPresent()) {
        unprepared.remove(table);
        var unused = PlanTree.parts(table, this::source);
      }
    }
    references.forEach(table -> ((CTE) table.getTable()).setRecursiveResult(null));
  }

  private List<Query> source(TableFilter table) {
    add(table);
    return query(table).stream().toList();
  }

  private static Optional<Query> query(TableFilter table) {
    return PlanCorrector.underlying(table) instanceof QueryExpressionIndex index
        ? Optional.ofNullable(index.getQuery())
        : Optional.empty();
  }
}
