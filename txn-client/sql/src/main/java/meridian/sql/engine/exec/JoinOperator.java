package meridian.sql.engine.exec;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.eval.Evaluator;
import meridian.sql.engine.eval.Frame;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Relation.Join;
import meridian.sql.engine.tree.Relation.Join.Kind;
import org.jspecify.annotations.Nullable;

/// Joins of all kinds. It streams the left rows, and keeps their order. [RightSide] supplies the
/// candidates for each, and the condition tests them.
final class JoinOperator implements Operator {
  /// The pairs to test between two checks for cancellation.
  private static final int PAIRS_PER_CHECK = 1 << 14;

  private final Kind kind;
  private final Operator left;
  private final RightSide right;
  private final Evaluator condition;
  private final int leftWidth;
  private final int rightWidth;

  JoinOperator(Compiler compiler, Join join) {
    this.kind = join.kind();
    this.left = compiler.compile(join.left());
    this.right = new RightSide(compiler, join);
    this.condition =
        compiler
            .over(Relation.concat(join.left().columns(), join.right().columns()))
            .compile(join.condition());
    this.leftWidth = join.left().columns().size();
    this.rightWidth = join.right().columns().size();
  }

  @Override
  public Batches open(Frame frame) {
    return new Run(frame);
  }

  private final class Run implements Batches {
    private final Frame frame;
    private final Batches leftRows;
    private final RightSide.Finder finder;
    private final Set<RightSide.Entry> matched = Collections.newSetFromMap(new IdentityHashMap<>());
    private Iterator<@Nullable Object[]> waiting = Collections.emptyIterator();
    private @Nullable Batches afterLeft;
    private int pairs;

    // The current left row, and the rest of its candidates.
    private @Nullable Object @Nullable [] current;
    private Iterator<RightSide.Entry> candidates = Collections.emptyIterator();
    private boolean hasMatch;

    Run(Frame frame) {
      this.frame = frame;
      this.leftRows = left.open(frame);
      this.finder = right.open(frame);
    }

    @Override
    public List<@Nullable Object[]> next(int max) {
      var out = new ArrayList<@Nullable Object[]>();
      while (out.size() < max && afterLeft == null) {
        if (current != null) {
          step(current, out);
        } else if (waiting.hasNext()) {
          current = waiting.next();
          candidates = finder.candidates(current).iterator();
          hasMatch = false;
        } else if (!out.isEmpty()) {
          return out;
        } else {
          List<@Nullable Object[]> batch = finder.nextBatch(leftRows, max);
          waiting = batch.iterator();
          afterLeft = batch.isEmpty() ? unmatchedRight() : null;
        }
      }
      return afterLeft == null ? out : afterLeft.next(max);
    }

    /// Tests one candidate, or finishes the left row.
    private void step(@Nullable Object[] row, List<@Nullable Object[]> out) {
      if (++pairs % PAIRS_PER_CHECK == 0) {
        frame.context().checkCanceled();
      }
      if (candidates.hasNext() && (kind.hasRightColumns() || !hasMatch)) {
        RightSide.Entry candidate = candidates.next();
        @Nullable Object[] pair = Streaming.concat(row, candidate.row());
        if (condition.holds(pair, frame)) {
          hasMatch = true;
          if (kind != Kind.ANTI) {
            out.add(kind == Kind.SEMI ? row : pair);
          }
          if (kind == Kind.FULL) {
            matched.add(candidate);
          }
        }
        return;
      }
      if (!hasMatch && kind != Kind.INNER && kind != Kind.SEMI) {
        out.add(kind == Kind.ANTI ? row : Arrays.copyOf(row, leftWidth + rightWidth));
      }
      current = null;
    }

    private Batches unmatchedRight() {
      var rows = new ArrayList<@Nullable Object[]>();
      for (RightSide.Entry entry : kind == Kind.FULL ? finder.all() : List.<RightSide.Entry>of()) {
        if (!matched.contains(entry)) {
          rows.add(entry.row());
        }
      }
      return Streaming.map(
          Streaming.of(rows, frame), row -> Streaming.concat(new Object[leftWidth], row));
    }
  }
}
