package meridian.storage.tables;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import meridian.storage.RowPosition;
import meridian.storage.RowSpan;

/// Reads the rows of one tree of a slice within a span. It reads no block outside that span, so
/// damage elsewhere does not affect it.
final class TreeCursor implements RowCursor {
  /// The first row of a data block, and the size of the table's rows before it.
  record BlockStart(RowPosition position, long offset) {}

  private final BlockReader reader;
  private final Slice slice;
  private final Table.Tree tree;
  private final RowSpan span;
  private final int step;

  /// The path from the root to a data block, with the current and the last wanted row of each.
  private final Block[] blocks;

  private final int[] rows;
  private final int[] lastRows;
  private int depth = -1;
  private boolean isStarted;

  TreeCursor(BlockReader reader, Slice slice, Table.Tree tree, RowSpan span, boolean reverse) {
    this.reader = reader;
    this.slice = slice;
    this.tree = tree;
    this.span = span.intersect(slice.span());
    this.step = reverse ? -1 : 1;
    this.blocks = new Block[tree.height() + 1];
    this.rows = new int[blocks.length];
    this.lastRows = new int[blocks.length];
  }

  @Override
  public Optional<Row> next() {
    return next(_ -> true);
  }

  /// Returns the first row, but skips data blocks whose filter excludes a key.
  Optional<Row> find(long keyHash) {
    return next(filter -> KeyFilter.admits(filter, keyHash));
  }

  /// Estimates the size of the table's rows before the span, from the index alone.
  OptionalLong bytesBefore() {
    return advance(tree.height() - 1, _ -> true)
        ? OptionalLong.of(blocks[depth].slot(rows[depth]))
        : OptionalLong.empty();
  }

  /// Finds the last data block that starts at or before an offset among the table's rows. It uses
  /// up a new cursor.
  Optional<BlockStart> seek(long offset) {
    long start = 0;
    for (enter(tree.root()); depth < tree.height(); ) {
      Block index = blocks[depth];
      int row = index.size() - 1;
      while (row >= 0 && index.slot(row) > offset) {
        row--;
      }
      if (row < 0) {
        return Optional.empty();
      }
      rows[depth] = row;
      start = index.slot(row);
      enter(BlockRef.decode(index.payload(row)));
    }
    return Optional.of(new BlockStart(blocks[depth].position(0), start));
  }

  /// Returns the next entry of an index level, counted from the root.
  Optional<Row> nextAt(int level) {
    return advance(level, _ -> true)
        ? Optional.of(blocks[depth].row(rows[depth]))
        : Optional.empty();
  }

  /// Verifies the next data block, and returns its index entry. A tree of one block has no index,
  /// and returns its rows instead.
  ///
  /// @param progress receives the block's stored size
  Optional<Row> verifyNext(LongConsumer progress) {
    if (tree.height() == 0) {
      progress.accept(isStarted ? 0 : tree.root().length());
      return nextAt(0);
    }
    Optional<Row> entry = nextAt(tree.height() - 1);
    if (entry.isPresent()) {
      BlockRef ref = BlockRef.decode(blocks[depth].payload(rows[depth]));
      reader.verify(slice, ref, this::childBounds);
      progress.accept(ref.length());
    }
    return entry;
  }

  private Optional<Row> next(Predicate<ByteBuffer> admits) {
    while (advance(tree.height(), admits)) {
      Row row = blocks[depth].row(rows[depth]);
      if (row.ts() >= slice.table().tsMin()) {
        return Optional.of(slice.table().shown(row));
      }
    }
    return Optional.empty();
  }

  /// Moves to the next row at a depth, and returns whether there is one.
  private boolean advance(int wantedDepth, Predicate<ByteBuffer> admits) {
    if (!isStarted && !span.isEmpty()) {
      isStarted = true;
      enter(tree.root());
    }
    while (depth >= 0) {
      rows[depth] += step;
      if ((lastRows[depth] - rows[depth]) * step < 0) {
        depth--;
      } else if (depth == wantedDepth) {
        return true;
      } else {
        ByteBuffer child = blocks[depth].payload(rows[depth]);
        BlockRef ref = BlockRef.decode(child);
        if (admits.test(child)) {
          enter(ref);
        }
      }
    }
    return false;
  }

  private void enter(BlockRef ref) {
    Block block = reader.read(slice, ref, this::childBounds);
    blocks[++depth] = block;
    // A child of an index covers the positions from its own up to the next child's.
    int first =
        depth == tree.height()
            ? block.countBefore(span.from(), false)
            : Math.max(0, block.countBefore(span.from(), true) - 1);
    int last = block.countBefore(span.to(), false) - 1;
    rows[depth] = (step > 0 ? first : last) - step;
    lastRows[depth] = step > 0 ? last : first;
  }

  private RowSpan childBounds() {
    RowPosition from = depth < 0 ? RowPosition.START : blocks[depth].position(rows[depth]);
    for (int level = depth; level >= 0; level--) {
      if (rows[level] + 1 < blocks[level].size()) {
        return new RowSpan(from, blocks[level].position(rows[level] + 1));
      }
    }
    return new RowSpan(from, RowPosition.END);
  }
}
