package meridian.storage.tables;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.storage.RowPosition;
import meridian.storage.RowSpan;

/// Finds where damage ends. Adjacent damaged blocks form one extent, so that the number of repairs
/// and gaps does not grow with its size (rule M37).
record DamageFinder(BlockReader blocks) {
  /// Extends a damaged block of some runs over the damaged blocks that follow it.
  DamagedBlock extend(DamagedBlock damage, List<Run> runs) {
    DamagedBlock extent = damage;
    for (Run run : runs) {
      for (Slice slice : run.overlapping(damage.span())) {
        if (slice.table().equals(damage.table())) {
          for (Table.Tree tree : slice.table().trees()) {
            extent = extend(extent, slice, tree);
          }
        }
      }
    }
    return extent;
  }

  /// Reads a span of some runs once, and returns all damaged extents that it meets.
  List<DamagedBlock> findAll(List<Run> runs, RowSpan span) {
    List<DamagedBlock> extents = new ArrayList<>();
    for (Run run : runs) {
      for (Slice slice : run.overlapping(span)) {
        for (Table.Tree tree : slice.table().trees()) {
          Optional<DamagedBlock> next = first(slice, tree, span, Long.MAX_VALUE);
          while (next.isPresent()) {
            extents.add(extend(next.get(), slice, tree));
            var rest = new RowSpan(extents.getLast().span().to(), span.to());
            next = first(slice, tree, rest, Long.MAX_VALUE);
          }
        }
      }
    }
    return extents;
  }

  private DamagedBlock extend(DamagedBlock damage, Slice slice, Table.Tree tree) {
    RowSpan span = damage.span();
    while (true) {
      RowPosition end = span.to();
      Optional<RowSpan> adjacent =
          first(slice, tree, new RowSpan(end, RowPosition.END), 1)
              .map(DamagedBlock::span)
              .filter(next -> next.contains(end));
      if (adjacent.isEmpty()) {
        return new DamagedBlock(damage.table(), span, String.valueOf(damage.getMessage()));
      }
      span = span.hull(adjacent.get());
    }
  }

  /// Returns the damage that a cursor meets within its first rows.
  private Optional<DamagedBlock> first(Slice slice, Table.Tree tree, RowSpan span, long rowsMax) {
    var cursor = new TreeCursor(blocks, slice, tree, span, false);
    try {
      for (long rows = 0; rows < rowsMax && cursor.next().isPresent(); rows++) {
        // Reading a row verifies its block.
      }
      return Optional.empty();
    } catch (DamagedBlock damage) {
      return Optional.of(damage);
    }
  }
}
