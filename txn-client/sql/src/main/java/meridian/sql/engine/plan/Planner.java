package meridian.sql.engine.plan;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import meridian.sql.engine.eval.Folder;
import meridian.sql.engine.tree.Command;
import meridian.sql.engine.tree.NamedQuery;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Relation.Definition;
import meridian.sql.engine.tree.Relation.Shared;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalar.Column;
import meridian.sql.engine.tree.Scalars;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.Type;

/// Plans one query.
public final class Planner {
  /// The planner of the running thread, which numbers the columns that a plan adds.
  private static final ScopedValue<Planner> CURRENT = ScopedValue.newInstance();

  private final Context context;
  private final Map<NamedQuery, Integer> uses = new HashMap<>();
  private final Map<NamedQuery, NamedQuery> planned = new HashMap<>();

  private int lastColumn;

  private Planner(Context context) {
    this.context = context;
  }

  /// Returns a plan that has the same columns as the query.
  public static Relation plan(Relation query, Context context) {
    var planner = new Planner(context);
    planner.countUses(query);
    return ScopedValue.where(CURRENT, planner).call(() -> planner.whole(query));
  }

  /// Plans all queries of a statement, which share those in its WITH.
  public static Command plan(Command command, Context context) {
    var planner = new Planner(context);
    command.forEach(planner::countUses);
    return ScopedValue.where(CURRENT, planner).call(() -> command.map(planner::whole));
  }

  static Column newColumn(Type<?> type) {
    return new Column(++CURRENT.get().lastColumn, type, Type.NO_MODIFIER);
  }

  private Relation whole(Relation query) {
    Relation pruned =
        new Pruning(new Folder(context)).prune(inline(query), Scalars.ids(query.columns()));
    return exactly(physical(pruned), query.columns());
  }

  /// Also finds the highest number of a column.
  private void countUses(Relation relation) {
    relation.columns().forEach(this::countUses);
    if (relation instanceof Relation.Recursion recursion) {
      countUses(recursion.previous());
    } else if (relation instanceof Relation.Returned returned) {
      countUses(returned.change());
    }
    if (relation instanceof Shared shared && uses.merge(shared.query(), 1, Integer::sum) == 1) {
      countUses(shared.query().rows());
    }
    relation.forEach(this::countUses, this::countUses);
  }

  private void countUses(Scalar scalar) {
    if (scalar instanceof Column column) {
      lastColumn = Math.max(lastColumn, column.id());
    }
    if (scalar instanceof Scalar.Subquery subquery) {
      countUses(subquery.rows());
    }
    scalar.operands().forEach(this::countUses);
  }

  /// Puts each WITH query that is used once in its place, so that conditions can move into it.
  private Relation inline(Relation relation) {
    if (relation instanceof Shared(var columns, var query)
        && uses.getOrDefault(query, 0) == 1
        && !query.isMaterialized()) {
      List<Column> inner = query.rows().columns();
      return new Relation.Project(
          inline(query.rows()),
          IntStream.range(0, inner.size())
              .mapToObj(i -> new Definition(columns.get(i), inner.get(i)))
              .toList());
    }
    return relation.map(this::inline, scalar -> Scalars.mapSubqueries(scalar, this::inline));
  }

  private Relation physical(Relation relation) {
    return nested(Pushdown.plan(relation, List.of()));
  }

  /// Plans the subqueries and WITH queries that remain in a plan.
  private Relation nested(Relation relation) {
    if (relation instanceof Shared(var columns, var query)) {
      NamedQuery plan = planned.get(query);
      if (plan == null) {
        plan = new NamedQuery(whole(query.rows()), true);
        planned.put(query, plan);
      }
      return new Shared(columns, plan);
    }
    return Batching.of(
        relation.map(this::nested, scalar -> Scalars.mapSubqueries(scalar, this::physical)));
  }

  /// Returns rows that have just these columns, in this order.
  static Relation exactly(Relation rows, List<Column> columns) {
    return rows.columns().equals(columns)
        ? rows
        : new Relation.Project(rows, columns.stream().map(Definition::of).toList());
  }
}
