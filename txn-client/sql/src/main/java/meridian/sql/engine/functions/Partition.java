package meridian.sql.engine.functions;

import org.jspecify.annotations.Nullable;

/// The sorted rows of a window's partition, seen from the current row. Positions start at 0.
public interface Partition {
  int size();

  /// The position of the current row.
  int position();

  /// The position of the first row that sorts equal to the current row.
  int firstPeer();

  int lastPeer();

  /// The number of groups of peers before the current row's.
  int peerGroup();

  int frameSize();

  /// Returns the position of the row that has `index` rows before it in the current frame.
  int framePosition(int index);

  int argumentCount();

  /// Returns an argument of the function, as evaluated for the row at `position`.
  @Nullable Object argument(int index, int position);
}
