package meridian.sql.h2.correct;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import meridian.sql.h2.internals.H2Field;
import meridian.sql.h2.internals.MappedExpression;
import org.h2.command.query.QueryOrderBy;
import org.h2.engine.SessionLocal;
import org.h2.expression.Expression;
import org.h2.expression.ValueExpression;
import org.h2.expression.analysis.DataAnalysisOperation;
import org.h2.expression.analysis.Window;
import org.h2.expression.analysis.WindowFrame;
import org.h2.expression.analysis.WindowFrameBound;
import org.h2.expression.analysis.WindowFrameBoundType;
import org.h2.expression.analysis.WindowFrameExclusion;
import org.h2.expression.analysis.WindowFrameUnits;
import org.h2.expression.analysis.WindowFunction;
import org.h2.expression.analysis.WindowFunctionType;
import org.h2.value.TypeInfo;
import org.h2.value.ValueInteger;

/// Makes window frames without an offset cancellable. Their cost can be quadratic: H2 searches for
/// the peers of each row, and aggregates each frame anew if it excludes rows.
public final class WindowCancellation {
  private static final H2Field<List<QueryOrderBy>> ORDER = H2Field.of(Window.class, "orderBy");
  private static final H2Field<WindowFrame> FRAME = H2Field.of(Window.class, "frame");

  private static final Set<WindowFunctionType> READ_DEFAULT_FRAME =
      Set.of(
          WindowFunctionType.FIRST_VALUE,
          WindowFunctionType.LAST_VALUE,
          WindowFunctionType.NTH_VALUE);

  private WindowCancellation() {}

  public static void makeCancellable(DataAnalysisOperation function, SessionLocal session) {
    Window window = function.getOverCondition();
    if (window == null) {
      return;
    }
    WindowFrame frame = window.getWindowFrame();
    if (frame == null) {
      if (function instanceof WindowFunction own
          && READ_DEFAULT_FRAME.contains(own.getFunctionType())) {
        addSortKey(function, session);
      }
    } else if (isWholePartition(frame)) {
      if (frame.getExclusion() != WindowFrameExclusion.EXCLUDE_NO_OTHERS) {
        var start =
            new WindowFrameBound(WindowFrameBoundType.PRECEDING, checking(Integer.MAX_VALUE));
        FRAME.set(
            window,
            new WindowFrame(
                WindowFrameUnits.ROWS, start, frame.getFollowing(), frame.getExclusion()));
      }
    } else if (frame.getUnits() != WindowFrameUnits.ROWS
        && Stream.concat(Stream.of(frame.getStarting()), Stream.ofNullable(frame.getFollowing()))
            .noneMatch(WindowFrameBound::isParameterized)) {
      addSortKey(function, session);
    }
  }

  private static boolean isWholePartition(WindowFrame frame) {
    return frame.getStarting().getType() == WindowFrameBoundType.UNBOUNDED_PRECEDING
        && frame.getFollowing() != null
        && frame.getFollowing().getType() == WindowFrameBoundType.UNBOUNDED_FOLLOWING;
  }

  /// Adds a constant sort key whose comparisons check for cancellation.
  private static void addSortKey(DataAnalysisOperation function, SessionLocal session) {
    Window window = function.getOverCondition();
    var keys = new ArrayList<QueryOrderBy>();
    keys.add(new QueryOrderBy());
    keys.getFirst().expression = checking(0);
    Optional.ofNullable(window.getOrderBy()).ifPresent(keys::addAll);
    ORDER.set(window, keys);
    function.optimize(session);
  }

  private static Expression checking(int number) {
    return new MappedExpression(
        ValueExpression.get(ValueInteger.get(number)), TypeInfo.TYPE_INTEGER, FrameOffset::offset);
  }
}
