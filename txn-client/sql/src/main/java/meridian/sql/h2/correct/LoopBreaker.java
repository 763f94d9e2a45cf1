package meridian.sql.h2.correct;

import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import meridian.sql.h2.internals.H2Field;
import meridian.sql.h2.internals.PlanTree;
import org.h2.command.query.Query;
import org.h2.expression.aggregate.Aggregate;
import org.h2.expression.analysis.DataAnalysisOperation;
import org.h2.expression.condition.CompareLike;
import org.h2.result.SortOrder;

/// Ends the loops of H2 that never check for cancellation: sorts, the searches for the bounds of
/// RANGE frames, and LIKE while all characters match.
///
/// These loops call nothing that the driver could replace. But each step reads a small array of the
/// plan: the positions of the sort keys, or the kinds of a pattern's characters. A cancellation
/// fills those arrays with a value on which H2 throws, so the statement fails with [#STATE] and can
/// never return a wrong result.
public final class LoopBreaker {

  /// The SQLSTATE of H2's internal errors.
  public static final String STATE = "HY000";

  private static final int INVALID = -1;
  private static final H2Field<int[]> PATTERN = H2Field.of(CompareLike.class, "patternTypes");
  private static final H2Field<SortOrder> OF_AGGREGATE = H2Field.of(Aggregate.class, "orderBySort");
  private static final H2Field<SortOrder> OF_WINDOW =
      H2Field.of(DataAnalysisOperation.class, "overOrderBySort");

  /// The sort orders and patterns of the session's plans.
  private final Set<Object> loops = Collections.newSetFromMap(new WeakHashMap<>());

  /// The former content of each array that is now invalid.
  private final IdentityHashMap<int[], int[]> originals = new IdentityHashMap<>();

  /// Registers the loops of a plan node, once no correction will replace them.
  public void add(Object part) {
    if (part instanceof Query) {
      PlanTree.SORT.find(part).ifPresent(this::addLoop);
    } else if (part instanceof CompareLike) {
      addLoop(part);
    } else if (part instanceof DataAnalysisOperation) {
      OF_WINDOW.find(part).ifPresent(this::addLoop);
      if (part instanceof Aggregate) {
        OF_AGGREGATE.find(part).ifPresent(this::addLoop);
      }
    }
  }

  private synchronized void addLoop(Object loop) {
    loops.add(loop);
  }

  /// Makes every loop fail until [#restore]. May be called from any thread.
  public synchronized void breakAll() {
    for (Object loop : loops) {
      Optional<int[]> steps =
          loop instanceof SortOrder order
              ? Optional.of(order.getQueryColumnIndexes())
              : PATTERN.find(loop);
      steps.ifPresent(
          array -> {
            originals.computeIfAbsent(array, int[]::clone);
            Arrays.fill(array, INVALID);
          });
    }
  }

  public synchronized void restore() {
    originals.forEach((array, original) -> System.arraycopy(original, 0, array, 0, array.length));
    originals.clear();
  }
}
