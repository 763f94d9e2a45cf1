package meridian.storage.tables;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import meridian.model.Key;
import meridian.model.Timestamp;
import meridian.storage.RowPosition;
import meridian.storage.RowSpan;

/// Searches the rows of runs. Thread-safe. Reads throw [DamagedBlock].
record RunReader(BlockReader blocks) {
  RunReader uncached() {
    return new RunReader(blocks.uncached());
  }

  /// Returns the newest row of a key at or before a timestamp.
  Optional<Row> newest(List<Run> runs, Key key, Timestamp atMost) {
    var ofKey = new RowSpan(RowPosition.before(key), RowPosition.before(key.next()));
    var wanted = new RowSpan(new RowPosition(key, atMost), ofKey.to());
    long hash = KeyFilter.hash(key);
    Optional<Row> best = Optional.empty();
    for (Run run : runs) {
      for (Slice slice : run.overlapping(wanted)) {
        Table table = slice.table();
        long tsBest = best.isPresent() ? best.get().ts() : -1;
        // All replicas refuse the same keys of a gap, whatever its filters and bounds exclude. For
        // the same reason, merges keep its deletions (rule M32).
        if (slice.isGap() && table.gap().orElseThrow().newest().packed() > tsBest) {
          throw new DamagedBlock(table, slice.span(), "no replica has repaired them yet");
        }
        if (table.tsMax() > tsBest && table.tsMin() <= atMost.packed()) {
          Optional<Row> row =
              new TreeCursor(blocks, slice, table.newest(), ofKey, false).find(hash);
          boolean mayBeOlder =
              row.isPresent()
                  ? row.get().ts() > atMost.packed()
                  : ofKey.contains(slice.span().from());
          if (mayBeOlder) {
            row =
                table
                    .history()
                    .flatMap(tree -> new TreeCursor(blocks, slice, tree, wanted, false).next());
          }
          best = row.isPresent() && row.get().ts() > tsBest ? row : best;
        }
      }
    }
    return best;
  }

  /// Reads each table's newest row of each key. A key can therefore have several rows.
  RowCursor newestRows(List<Run> runs, RowSpan span, boolean reverse) {
    return merge(runs, span, reverse, List.of(table -> Optional.of(table.newest())), rows -> rows);
  }

  /// Reads all rows, but may omit those before a timestamp.
  RowCursor allRows(List<Run> runs, RowSpan span, boolean reverse, Timestamp since) {
    Predicate<Table> isRecent = table -> table.tsMax() >= since.packed();
    return merge(
        runs,
        span,
        reverse,
        List.of(
            table -> Optional.of(table).filter(isRecent).map(Table::newest),
            table -> Optional.of(table).filter(isRecent).flatMap(Table::history)),
        rows -> rows);
  }

  /// Verifies the data blocks that overlap a span, and returns the first position of each.
  ///
  /// @param progress receives the stored size of each block
  RowCursor verifiedBlocks(List<Run> runs, RowSpan span, LongConsumer progress) {
    return merge(
        runs,
        span,
        false,
        List.of(table -> Optional.of(table.newest()), Table::history),
        tree -> () -> tree.verifyNext(progress));
  }

  RowCursor allRows(List<Run> runs, RowSpan span) {
    return allRows(runs, span, false, Timestamp.ZERO);
  }

  /// Returns the part of a slice within a span, with an estimate of its size.
  Slice clip(Slice slice, RowSpan span) {
    try {
      return new Slice(
          slice.table(),
          span,
          Math.max(1, bytesBefore(slice, span.to()) - bytesBefore(slice, span.from())));
    } catch (DamagedBlock unknown) {
      return new Slice(slice.table(), span, slice.bytes());
    }
  }

  private long bytesBefore(Slice slice, RowPosition position) {
    Table table = slice.table();
    var whole = new Slice(table, RowSpan.ALL, table.bytes());
    if (slice.bytes() == table.bytes() && position.equals(slice.span().to())) {
      return table.bytes();
    }
    return new TreeCursor(
            blocks, whole, table.newest(), new RowSpan(position, RowPosition.END), false)
        .bytesBefore()
        .orElse(table.bytes());
  }

  private RowCursor merge(
      List<Run> runs,
      RowSpan span,
      boolean reverse,
      List<Function<Table, Optional<Table.Tree>>> trees,
      Function<TreeCursor, RowCursor> reading) {
    List<RowCursor> cursors = new ArrayList<>();
    for (Run run : span.isEmpty() ? List.<Run>of() : runs) {
      List<Slice> slices = run.overlapping(span);
      for (var tree : trees) {
        cursors.add(
            new RunCursor(
                reverse ? slices.reversed() : slices,
                slice ->
                    tree.apply(slice.table())
                        .map(root -> new TreeCursor(blocks, slice, root, span, reverse))
                        .map(reading)));
      }
    }
    return cursors.size() == 1 ? cursors.getFirst() : new MergedCursor(cursors, reverse);
  }

  /// Reads one tree of each of some consecutive slices.
  private static final class RunCursor implements RowCursor {
    private final Iterator<Slice> slices;
    private final Function<Slice, Optional<RowCursor>> open;
    private RowCursor current = Optional::empty;

    RunCursor(List<Slice> slices, Function<Slice, Optional<RowCursor>> open) {
      this.slices = slices.iterator();
      this.open = open;
    }

    @Override
    public Optional<Row> next() {
      Optional<Row> row = current.next();
      while (row.isEmpty() && slices.hasNext()) {
        current = open.apply(slices.next()).orElse(Optional::empty);
        row = current.next();
      }
      return row;
    }
  }
}
