package meridian.sql.engine.exec;

import java.util.List;
import java.util.Optional;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.eval.Evaluator;
import meridian.sql.engine.eval.Frame;
import meridian.sql.engine.eval.RowKey;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.types.SqlState;
import org.jspecify.annotations.Nullable;

/// OFFSET and LIMIT. It asks its input for no more rows than it needs.
final class LimitOperator implements Operator {
  private final Operator input;
  private final Evaluator offset;
  private final Evaluator count;
  private final Optional<Keys> ties;

  LimitOperator(Compiler compiler, Relation.Limit limit) {
    this.input = compiler.compile(limit.input());
    this.offset = compiler.over(List.of()).compile(limit.offset());
    this.count = compiler.over(List.of()).compile(limit.count());
    this.ties =
        limit.ties().isEmpty()
            ? Optional.empty()
            : Optional.of(Keys.of(compiler.over(limit.input()), limit.ties()));
  }

  @Override
  public Batches open(Frame frame) {
    return Streaming.lazily(() -> start(frame));
  }

  private Batches start(Frame frame) {
    long skipped = offset.evaluate(Frame.NO_ROW, frame) instanceof Long n ? n : 0;
    if (skipped < 0) {
      throw SqlState.INVALID_ROW_COUNT_IN_RESULT_OFFSET_CLAUSE.error("OFFSET must not be negative");
    }
    long wanted = count.evaluate(Frame.NO_ROW, frame) instanceof Long n ? n : Long.MAX_VALUE;
    if (wanted < 0) {
      throw SqlState.INVALID_ROW_COUNT_IN_LIMIT_CLAUSE.error("LIMIT must not be negative");
    }
    if (wanted == 0) {
      return _ -> List.of();
    }
    Batches rows =
        ties.isEmpty() && skipped + wanted > 0
            ? input.first(skipped + wanted, frame)
            : input.open(frame);
    for (long left = skipped, read = 1; left > 0 && read > 0; left -= read) {
      read = rows.next((int) Math.min(left, Batches.SIZE)).size();
    }
    return new Batches() {
      private long left = wanted;
      private Optional<RowKey> last = Optional.empty();

      @Override
      public List<@Nullable Object[]> next(int max) {
        if (left == 0) {
          return nextTie();
        }
        List<@Nullable Object[]> batch = rows.next((int) Math.min(left, max));
        left -= batch.size();
        if (left == 0) {
          last = ties.map(keys -> keys.of(batch.getLast(), frame));
        }
        return batch;
      }

      private List<@Nullable Object[]> nextTie() {
        List<@Nullable Object[]> one = last.isEmpty() ? List.of() : rows.next(1);
        last =
            last.filter(
                key -> !one.isEmpty() && key.equals(ties.orElseThrow().of(one.getFirst(), frame)));
        return last.isEmpty() ? List.of() : one;
      }
    };
  }
}
