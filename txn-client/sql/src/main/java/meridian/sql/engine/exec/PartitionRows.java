package meridian.sql.engine.exec;

import static java.util.Objects.requireNonNull;

import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.eval.RowBuffer;
import meridian.sql.engine.eval.RowKey;
import org.jspecify.annotations.Nullable;

/// The sorted rows of one partition of a window, and its groups of peers.

final class PartitionRows {
  /// Each row, with the value of its first sort key.
  private final RowBuffer entries;

  /// The position of the first row of each group.
  private final RowBuffer groupStarts;

  private @Nullable RowKey lastKey;

  PartitionRows(Memory.Account memory) {
    this.entries = new RowBuffer(memory);
    this.groupStarts = new RowBuffer(memory);
  }

  void add(@Nullable Object[] row, RowKey key) {
    int position = Streaming.checkedCount(entries.size(), "a partition of a window");
    if (!key.equals(lastKey)) {
      groupStarts.add(new Object[] {position});
      lastKey = key;
    }
    entries.add(new @Nullable Object[] {row, key.values().length == 0 ? null : key.values()[0]});
  }

  int size() {
    return (int) entries.size();
  }

  @Nullable Object[] get(int position) {
    return (Object[]) requireNonNull(entries.get(position)[0]);
  }

  @Nullable Object firstKey(int position) {
    return entries.get(position)[1];
  }

  /// Returns the position at which a group of peers starts. The number can be out of range.
  int groupStart(long group) {
    return group >= groupStarts.size()
        ? size()
        : (Integer) requireNonNull(groupStarts.get(Math.max(0, group))[0]);
  }
}
