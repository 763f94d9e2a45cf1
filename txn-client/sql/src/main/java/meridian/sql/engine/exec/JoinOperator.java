package meridian.sql.engine.exec;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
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
    private final BitSet matched = new BitSet(0);
    private Iterator<@Nullable Object[]> waiting = Collections.emptyIterator();
    private @Nullable Batches afterLeft;
    private int pairs;

    // The current left row, and the rest of its candidates.
    private @Nullable Object @Nullable [] current;
    private Iterator<@Nullable Object[]> candidates = Collections.emptyIterator();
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
          candidates = finder.candidates(current);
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
      if ((kind.hasRightColumns() || !hasMatch) && candidates.hasNext()) {
        @Nullable Object[] candidate = candidates.next();
        @Nullable Object[] pair = pair(row, candidate);
        if (condition.holds(pair, frame)) {
          hasMatch = true;
          if (kind != Kind.ANTI) {
            out.add(kind == Kind.SEMI ? row : pair);
          }
          if (kind == Kind.FULL) {
            matched.set(positionOf(candidate));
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
      if (kind != Kind.FULL) {
        return _ -> List.of();
      }
      return Streaming.map(
          Streaming.filter(
              Streaming.checked(finder.all(), frame), row -> !matched.get(positionOf(row))),
          row -> pair(Frame.NO_ROW, row));
    }

    private int positionOf(@Nullable Object[] rightRow) {
      return (Integer) requireNonNull(rightRow[rightWidth]);
    }

    private @Nullable Object[] pair(@Nullable Object[] leftRow, @Nullable Object[] rightRow) {
      @Nullable Object[] both = Arrays.copyOf(leftRow, leftWidth + rightWidth);
      System.arraycopy(rightRow, 0, both, leftWidth, rightWidth);
      return both;
    }
  }
}
