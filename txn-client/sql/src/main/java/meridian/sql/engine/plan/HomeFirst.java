package meridian.sql.engine.plan;

import meridian.sql.catalog.Placement;
import meridian.sql.engine.tree.ChangeableTable;
import meridian.sql.engine.tree.Relation;

/// Lets a LIMIT without an order take its rows from the session's home, so that it asks the other
/// regions only if those are too few.
final class HomeFirst {
  private HomeFirst() {}

  /// @param written the input of the limit. Only this shows a sort that an index has replaced.
  /// @param plan the plan of that input
  static Relation plan(Relation written, Relation plan) {
    return isSorted(written) ? plan : marked(plan);
  }

  private static boolean isSorted(Relation relation) {
    boolean[] found = {relation instanceof Relation.Sort};
    relation.forEach(input -> found[0] = found[0] || isSorted(input), _ -> {});
    return found[0];
  }

  /// Marks the scans from which the rows stream to the limit.
  private static Relation marked(Relation plan) {
    return switch (plan) {
      case Relation.Scan scan
          when scan.table() instanceof ChangeableTable table
              && table.description().definition().placement() instanceof Placement.ByColumn ->
          Indexes.with(scan, scan.access().homeFirst());
      case Relation.Join(var kind, var left, var right, var condition, var method) ->
          new Relation.Join(kind, marked(left), right, condition, method);
      case Relation.Filter _,
          Relation.Project _,
          Relation.Lock _,
          Relation.Batch _,
          Relation.Expand _,
          Relation.Append _ ->
          plan.mapInputs(HomeFirst::marked);
      default -> plan;
    };
  }
}
