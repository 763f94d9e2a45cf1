package meridian.sql.engine.exec;

import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.eval.Frame;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Scalar;
import org.jspecify.annotations.Nullable;

/// Computes `count(*)` over the ranges of an index without reading rows, where the table can do
/// that. Otherwise it aggregates the rows as usual.
record CountOperator(
    Compiler compiler, Relation.Scan scan, ScanOperator searches, int calls, Operator ordinary)
    implements Operator {
  /// Returns the operator of any aggregation.
  static Operator of(Compiler compiler, Relation.Aggregate aggregate) {
    Operator ordinary = new AggregateOperator(compiler, aggregate);
    return aggregate.input() instanceof Relation.Scan scan
            && !scan.access().hasNullsHighest()
            && aggregate.keys().isEmpty()
            && aggregate.sets().size() == 1
            && !aggregate.aggregations().isEmpty()
            && aggregate.aggregations().stream().allMatch(CountOperator::countsAllRows)
        ? new CountOperator(
            compiler,
            scan,
            new ScanOperator(compiler, scan),
            aggregate.aggregations().size(),
            ordinary)
        : ordinary;
  }

  private static boolean countsAllRows(Relation.Aggregation aggregation) {
    return aggregation.call().function().name().equals("count")
        && aggregation.call().arguments().isEmpty()
        && aggregation.filter().equals(Scalar.Constant.TRUE);
  }

  @Override
  public Batches open(Frame frame) {
    return Streaming.lazily(
        () -> {
          OptionalLong count =
              compiler.summarized(
                  scan,
                  () ->
                      scan.table()
                          .count(scan.access().index(), searches.ranges(frame), frame.context()));
          if (count.isEmpty()) {
            return ordinary.open(frame);
          }
          // The row begins with the number of its grouping set.
          @Nullable Object[] row =
              Streaming.concat(
                  new Object[] {0}, Collections.nCopies(calls, count.getAsLong()).toArray());
          return Streaming.of(List.<@Nullable Object[]>of(row), frame);
        });
  }
}
