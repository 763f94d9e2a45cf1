package meridian.backup.job;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.UnaryOperator;
import meridian.backup.KeyMapping;
import meridian.backup.Row;
import meridian.backup.RowIterator;
import meridian.backup.format.Backup;
import meridian.model.Key;
import meridian.model.KeyRange;

/// Reads several ranges of a backup in turn, so that a restore keeps several shards busy.
final class RestoreLanes implements Closeable {
  private static final int LANES_MAX = 6;

  /// Each lane has one open file per backup of the chain, so a long chain gets fewer lanes.
  private static final int FILES_MAX = 24;

  private record Lane(RowIterator rows, KeyRange keys) {}

  private final Backup backup;
  private final UnaryOperator<RowIterator> selection;
  private final KeyMapping mapping;
  private final Deque<KeyRange> unopened = new ArrayDeque<>();
  private final Deque<Lane> open = new ArrayDeque<>();

  /// @param selection turns the backup's rows into those to restore, without changing their keys
  RestoreLanes(Backup backup, UnaryOperator<RowIterator> selection, KeyMapping mapping) {
    this.backup = backup;
    this.selection = selection;
    this.mapping = mapping;
    Key start = mapping.from();
    for (KeyRange gap :
        backup.gaps(mapping.from(), Math.clamp(FILES_MAX / backup.chain().size(), 1, LANES_MAX))) {
      unopened.add(new KeyRange(start, gap.end()));
      start = gap.end().orElseThrow();
    }
    unopened.add(KeyRange.from(start));
  }

  /// Returns the next row of the current lane, or of another if that one has ended.
  Optional<Row> next() throws IOException {
    while (!unopened.isEmpty()) {
      KeyRange keys = unopened.remove();
      RowIterator rows = selection.apply(backup.rows(keys.start()));
      open.add(new Lane(mapping.apply(rows), mapping.apply(keys)));
    }
    while (!open.isEmpty()) {
      Optional<Row> row = open.getFirst().rows().next();
      if (row.isPresent() && open.getFirst().keys().contains(row.get().key())) {
        return row;
      }
      open.remove().rows().close();
    }
    return Optional.empty();
  }

  /// Continues with another lane. The last call of [#next] must have returned a row.
  void rotate() {
    open.add(open.remove());
  }

  @Override
  public void close() throws IOException {
    for (Lane lane : open) {
      lane.rows().close();
    }
  }
}
