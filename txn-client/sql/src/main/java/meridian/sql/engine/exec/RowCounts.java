package meridian.sql.engine.exec;

import java.util.IdentityHashMap;
import java.util.List;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.eval.Frame;
import meridian.sql.engine.tree.Relation;
import org.jspecify.annotations.Nullable;

/// How often each operator of a plan has run, and how many rows it has returned: EXPLAIN ANALYZE.
public final class RowCounts {
  /// The totals of one operator.
  public static final class Count {
    private long runs;
    private long rows;

    public long runs() {
      return runs;
    }

    public long rows() {
      return rows;
    }
  }

  private final IdentityHashMap<Relation, Count> counts = new IdentityHashMap<>();

  public Count of(Relation operator) {
    return counts.computeIfAbsent(operator, _ -> new Count());
  }

  Batches counted(Relation operator, Batches run) {
    Count count = of(operator);
    count.runs++;
    return max -> {
      List<@Nullable Object[]> batch = run.next(max);
      count.rows += batch.size();
      return batch;
    };
  }

  Operator counting(Relation relation, Operator operator) {
    return new Operator() {
      @Override
      public Batches open(Frame frame) {
        return counted(relation, operator.open(frame));
      }

      @Override
      public Batches first(long count, Frame frame) {
        return counted(relation, operator.first(count, frame));
      }
    };
  }
}
