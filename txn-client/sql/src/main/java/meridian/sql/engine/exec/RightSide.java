package meridian.sql.engine.exec;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.catalog.Table;
import meridian.sql.engine.eval.Frame;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.eval.RowBuffer;
import meridian.sql.engine.eval.RowIndex;
import meridian.sql.engine.eval.RowKey;
import meridian.sql.engine.tree.JoinMethod;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Scalars;
import org.jspecify.annotations.Nullable;

/// Finds the right rows of a join that may match a left row, by the join's [JoinMethod]. A loop is
/// a hash join without keys, whose table has a single bucket.
final class RightSide {
  /// The right rows by their keys. A full join also keeps all of them in order, and appends to each
  /// its position there.
  private record Buckets(RowIndex byKey, RowBuffer all) {}

  private final Compiler compiler;
  private final Relation right;
  private final Operator rows;
  private final Keys leftKeys;
  private final Keys rightKeys;
  private final boolean isLookup;
  private final boolean isLoop;
  private final boolean readsAhead;
  private final boolean isFull;
  private final Correlation correlation;
  private final Reuse<Buckets> reuse;
  private final int account;

  RightSide(Compiler compiler, Relation.Join join) {
    JoinMethod.Hash hash =
        join.method() instanceof JoinMethod.Hash keyed
            ? keyed
            : new JoinMethod.Hash(List.of(), List.of(), false);
    BitSet outer = join.right().outerColumns();
    this.compiler = compiler;
    this.right = join.right();
    this.rows =
        hash.isLookup()
            ? new ScanOperator(compiler, (Relation.Scan) right)
            : compiler.compile(right);
    this.leftKeys = Keys.of(compiler.over(join.left()), hash.leftKeys());
    this.rightKeys = Keys.of(compiler.over(join.right()), hash.rightKeys());
    this.isLookup = hash.isLookup();
    this.readsAhead = !join.left().callsVolatileRoutine() && !compiler.isRowByRow(join.left());
    this.isLoop = join.method() instanceof JoinMethod.Loop;
    this.isFull = join.kind() == Relation.Join.Kind.FULL;
    this.correlation = Correlation.of(compiler, join.left().columns(), outer);
    BitSet own = Scalars.ids(join.right().columns());
    hash.rightKeys()
        .forEach(
            key -> Scalars.columns(key).stream().filter(id -> !own.get(id)).forEach(outer::set));
    this.reuse = new Reuse<>(compiler, outer);
    this.account = compiler.slots.reserve(1);
  }

  Finder open(Frame frame) {
    return new Finder(frame);
  }

  /// The state of one run of the join.
  final class Finder {
    private final Frame frame;
    private @Nullable Buckets buckets;
    private int batchSize;

    private Finder(Frame frame) {
      this.frame = frame;
    }

    /// Reads left rows, and prepares to find their candidates.
    List<@Nullable Object[]> nextBatch(Batches left, int max) {
      if (!isLookup) {
        return left.next(max);
      }
      // Each batch costs a round trip, so batches grow even if the caller wants few rows at a time.
      batchSize =
          Math.clamp(readsAhead ? 2L * batchSize : 0, Math.min(max, Batches.SIZE), Batches.SIZE);
      var batch = new ArrayList<@Nullable Object[]>();
      for (int read = 1; read > 0 && batch.size() < batchSize; ) {
        List<@Nullable Object[]> more = left.next(batchSize - batch.size());
        batch.addAll(more);
        read = more.size();
      }
      var scan = (ScanOperator) rows;
      var ranges = new ArrayList<Table.Range>();
      for (@Nullable Object[] row : batch) {
        correlation.pass(row, frame);
        ranges.addAll(scan.ranges(frame));
      }
      buckets =
          build(
              batch.isEmpty() ? _ -> List.of() : compiler.counted(right, scan.read(ranges, frame)),
              frame.account(account));
      return batch;
    }

    Iterator<@Nullable Object[]> candidates(@Nullable Object[] left) {
      if (!isLookup && !correlation.isEmpty()) {
        correlation.pass(left, frame);
        // A hash table is kept while the left rows are of one batch.
        buckets = isLoop ? build(rows.open(frame), frame.account(account)) : null;
      }
      RowIndex byKey = buckets().byKey();
      return byKey.isEmpty() ? Collections.emptyIterator() : byKey.get(leftKeys.of(left, frame));
    }

    /// Returns all right rows of a full join.
    Batches all() {
      return buckets().all().reader();
    }

    private Buckets buckets() {
      if (buckets == null) {
        buckets = reuse.get(frame, memory -> build(rows.open(frame), memory));
      }
      return buckets;
    }

    private Buckets build(Batches source, Memory.Account memory) {
      var built =
          new Buckets(
              new RowIndex(rightKeys.types(), memory, frame.context()), new RowBuffer(memory));
      source.forEach(
          row -> {
            RowKey key = rightKeys.of(row, frame);
            @Nullable Object[] kept = row;
            if (isFull) {
              kept = Arrays.copyOf(row, row.length + 1);
              kept[row.length] = Streaming.checkedCount(built.all().size(), "a full join");
              built.all().add(kept);
            }
            if (!key.hasNull()) {
              built.byKey().add(key, kept);
            }
          });
      built.byKey().compact();
      return built;
    }
  }
}
