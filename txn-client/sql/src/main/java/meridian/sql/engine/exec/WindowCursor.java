package meridian.sql.engine.exec;

import static meridian.sql.engine.types.BooleanType.BOOL;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import meridian.sql.engine.eval.Evaluator;
import meridian.sql.engine.eval.Frame;
import meridian.sql.engine.functions.Body;
import meridian.sql.engine.functions.Call;
import meridian.sql.engine.functions.CallSite;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.functions.Partition;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.WindowSpec;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.WindowFrame;
import meridian.sql.syntax.WindowFrame.Bound;
import meridian.sql.syntax.WindowFrame.Exclusion;
import meridian.sql.syntax.WindowFrame.Unit;
import org.jspecify.annotations.Nullable;

/// Moves through one partition, and knows the peers and the frame of its current row.
final class WindowCursor {
  private final WindowSpec spec;
  private final WindowFrame frame;
  private final List<Object> offsets;
  private final PartitionRows rows;
  private final Context context;

  private int position = -1;
  private int group = -1;

  // The current row's peers; `peersEnd` is the position after the last.
  private int peersStart;
  private int peersEnd;

  // The frame before its exclusion; `end` is the position after its last row. Both only increase.
  private int start;
  private int end;

  WindowCursor(WindowSpec spec, List<Object> offsets, PartitionRows rows, Context context) {
    this.spec = spec;
    this.frame = spec.frame();
    this.offsets = offsets;
    this.rows = rows;
    this.context = context;
  }

  static List<Object> checked(WindowSpec spec, @Nullable Object[] offsets) {
    var checked = new ArrayList<Object>();
    for (Object offset : offsets) {
      if (offset == null) {
        throw SqlState.NULL_VALUE_NOT_ALLOWED.error("frame offset must not be null");
      }
      if (spec.frame().unit() != Unit.RANGE && (Long) offset < 0) {
        throw SqlState.INVALID_PRECEDING_OR_FOLLOWING_SIZE.error(
            "frame offset must not be negative");
      }
      checked.add(offset);
    }
    return checked;
  }

  /// Moves to the next row, and returns it.
  @Nullable Object[] advance() {
    if (++position == peersEnd) {
      group++;
      peersStart = position;
      peersEnd = rows.groupStart(group + 1L);
    }
    return rows.get(position);
  }

  /// Finds the frame. Functions such as `rank` never ask for it.
  private void locate() {
    start = edge(frame.start(), false);
    end = edge(frame.end(), true);
  }

  private int edge(Bound bound, boolean isEnd) {
    if (bound == Bound.UNBOUNDED_PRECEDING || bound == Bound.UNBOUNDED_FOLLOWING) {
      return isEnd ? rows.size() : 0;
    }
    int index = isEnd ? offsets.size() - 1 : 0;
    if (bound.hasOffset() && frame.unit() == Unit.RANGE) {
      int edge = isEnd ? end : start;
      while (edge < rows.size() && isBefore(edge, bound, isEnd, index)) {
        edge++;
      }
      return edge;
    }
    long distance = bound.hasOffset() ? Math.min((Long) offsets.get(index), rows.size()) : 0;
    long step = (bound == Bound.PRECEDING ? -distance : distance) + (isEnd ? 1 : 0);
    return frame.unit() == Unit.ROWS
        ? Math.clamp(position + step, 0, rows.size())
        : rows.groupStart(group + step);
  }

  /// Whether a row lies before an edge of a RANGE frame. NULL is in range only of NULL.
  private boolean isBefore(int row, Bound bound, boolean isEnd, int index) {
    Relation.Order order = spec.order().getFirst();
    Object value = rows.firstKey(row);
    Object base = rows.firstKey(position);
    if (value == null || base == null) {
      return (value == null && base == null) ? isEnd : (value == null) == order.hasNullsFirst();
    }
    Overload inRange = spec.inRange().get(index);
    boolean subtracts = (bound == Bound.PRECEDING) != order.isDescending();
    Object[] arguments = {
      value, base, offsets.get(index), subtracts, isEnd != order.isDescending()
    };
    var call = new Call(new CallSite(inRange.parameters(), BOOL, false), context, arguments);
    return Objects.equals(((Body.General<?>) inRange.body()).apply(call), isEnd);
  }

  @Nullable Object[] row(int index) {
    return rows.get(index);
  }

  boolean hasExclusion() {
    return frame.exclusion() != Exclusion.NONE;
  }

  /// Locates the current row's frame, to which [#frameStart] and [#framePosition] then refer.
  int frameSize() {
    locate();
    return Math.max(0, end - start) - excludedCount() + (keepsCurrent() ? 1 : 0);
  }

  int frameStart() {
    return start;
  }

  int framePosition(int index) {
    int before = excludedStart() - start;
    if (index < before || excludedCount() == 0) {
      return start + index;
    }
    if (keepsCurrent()) {
      return index == before ? position : start + index + excludedCount() - 1;
    }
    return start + index + excludedCount();
  }

  private int excludedStart() {
    return Math.max(start, frame.exclusion() == Exclusion.CURRENT_ROW ? position : peersStart);
  }

  private int excludedCount() {
    int after = frame.exclusion() == Exclusion.CURRENT_ROW ? position + 1 : peersEnd;
    return hasExclusion() ? Math.max(0, Math.min(end, after) - excludedStart()) : 0;
  }

  /// EXCLUDE TIES removes the current row's peers, but not the row itself.
  private boolean keepsCurrent() {
    return frame.exclusion() == Exclusion.TIES && position >= start && position < end;
  }

  /// Returns the view for a window function that has these arguments.
  Partition withArguments(Evaluator[] arguments, Frame run) {
    return new Partition() {
      @Override
      public int size() {
        return rows.size();
      }

      @Override
      public int position() {
        return position;
      }

      @Override
      public int firstPeer() {
        return peersStart;
      }

      @Override
      public int lastPeer() {
        return peersEnd - 1;
      }

      @Override
      public int peerGroup() {
        return group;
      }

      @Override
      public int frameSize() {
        return WindowCursor.this.frameSize();
      }

      @Override
      public int framePosition(int index) {
        locate();
        return WindowCursor.this.framePosition(index);
      }

      @Override
      public int argumentCount() {
        return arguments.length;
      }

      @Override
      public @Nullable Object argument(int index, int row) {
        return arguments[index].evaluate(rows.get(row), run);
      }
    };
  }
}
