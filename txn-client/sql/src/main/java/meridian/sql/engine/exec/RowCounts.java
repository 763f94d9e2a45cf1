package meridian.sql.engine.exec;

import java.util.IdentityHashMap;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Supplier;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.eval.Frame;
import meridian.sql.engine.tree.Relation;
import org.jspecify.annotations.Nullable;

/// How often each operator of a plan has run, how many rows it has returned, and what it has used:
/// EXPLAIN ANALYZE.
public final class RowCounts {
  /// Rounds of requests, the keys that they have returned, and the bytes written to files.
  public record Usage(long requests, long keys, long spilledBytes) {
    public static final Usage NONE = new Usage(0, 0, 0);

    public Usage plus(Usage other) {
      return new Usage(
          requests + other.requests, keys + other.keys, spilledBytes + other.spilledBytes);
    }

    private Usage minus(Usage other) {
      return new Usage(
          requests - other.requests, keys - other.keys, spilledBytes - other.spilledBytes);
    }
  }

  /// The totals of one operator.
  public static final class Count {
    private long runs;
    private long rows;
    private Usage usage = Usage.NONE;

    public long runs() {
      return runs;
    }

    public long rows() {
      return rows;
    }

    /// What it has used itself, without its inputs.
    public Usage usage() {
      return usage;
    }
  }

  private final IdentityHashMap<Relation, Count> counts = new IdentityHashMap<>();
  private final Supplier<Usage> meter;
  private final Count rest = new Count();

  /// The innermost operator that is at work, and the meter's reading when it last became that.
  private Count active = rest;

  private Usage since;

  /// @param meter gives the statement's totals so far
  public RowCounts(Supplier<Usage> meter) {
    this.meter = meter;
    this.since = meter.get();
  }

  public Count of(Relation operator) {
    return counts.computeIfAbsent(operator, _ -> new Count());
  }

  /// What the statement has used outside all operators: for constraints and triggers.
  public Usage ofChanges() {
    activate(rest);
    return rest.usage;
  }

  Batches counted(Relation operator, Batches run) {
    Count count = of(operator);
    count.runs++;
    return max -> {
      List<@Nullable Object[]> batch = within(count, () -> run.next(max));
      count.rows += batch.size();
      return batch;
    };
  }

  /// Counts a scan whose rows the servers may count instead of sending them.
  OptionalLong summarized(Relation scan, Supplier<OptionalLong> summary) {
    Count count = of(scan);
    OptionalLong rows = within(count, summary);
    count.runs += rows.isPresent() ? 1 : 0;
    count.rows += rows.orElse(0);
    return rows;
  }

  Operator counting(Relation relation, Operator operator) {
    return new Operator() {
      @Override
      public Batches open(Frame frame) {
        return counted(relation, within(of(relation), () -> operator.open(frame)));
      }

      @Override
      public Batches first(long count, Frame frame) {
        return counted(relation, within(of(relation), () -> operator.first(count, frame)));
      }
    };
  }

  private <T> T within(Count count, Supplier<T> work) {
    Count caller = active;
    activate(count);
    try {
      return work.get();
    } finally {
      activate(caller);
    }
  }

  private void activate(Count next) {
    Usage now = meter.get();
    active.usage = active.usage.plus(now.minus(since));
    active = next;
    since = now;
  }
}
