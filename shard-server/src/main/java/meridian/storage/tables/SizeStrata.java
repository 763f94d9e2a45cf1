package meridian.storage.tables;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Loops;
import meridian.storage.RowSpan;

/// Divides a key range into parts of similar size, from the upper levels of the indexes. Sizes
/// include only each table's newest row of a key: samples would miss the histories of hot keys.
final class SizeStrata {
  /// @param bytes the estimated size of the keys' rows
  record Stratum(KeyRange keys, long bytes) {}

  /// The first key and the size of some consecutive rows of one table.
  private record Piece(Key from, long bytes) {}

  private SizeStrata() {}

  /// Returns about `count` consecutive strata that cover a range, to which the runs must be
  /// clipped.
  static List<Stratum> of(List<Run> runs, KeyRange range, int count, BlockReader blocks) {
    List<Slice> slices = runs.stream().flatMap(run -> run.slices().stream()).toList();
    long pieceBytes = Loops.sum(slices, SizeStrata::newestBytes) / count / runs.size();
    List<Piece> pieces =
        slices.stream()
            .flatMap(slice -> pieces(slice, pieceBytes, blocks).stream())
            .sorted(Comparator.comparing(Piece::from))
            .toList();
    long stratumBytes = Loops.sum(pieces, Piece::bytes) / count;
    List<Stratum> strata = new ArrayList<>();
    Key from = range.start();
    Key last = from;
    long bytes = 0;
    for (Piece piece : pieces) {
      if (bytes >= stratumBytes && piece.from().compareTo(last) > 0) {
        strata.add(new Stratum(KeyRange.of(from, piece.from()), bytes));
        from = piece.from();
        bytes = 0;
      }
      last = piece.from();
      bytes += piece.bytes();
    }
    strata.add(new Stratum(new KeyRange(from, range.end()), bytes));
    return strata;
  }

  private static long newestBytes(Slice slice) {
    return Math.round(slice.shareOf(slice.table().bytes() - slice.table().historyBytes()));
  }

  /// Descends the index of a slice's table until its entries have an average size, or describe data
  /// blocks. It reads the whole level, since the table's history may be outside the slice.
  private static List<Piece> pieces(Slice slice, long pieceBytes, BlockReader blocks) {
    Table table = slice.table();
    long bytes = table.bytes() - table.historyBytes();
    List<Piece> pieces = List.of();
    try {
      for (int depth = 0;
          depth < table.newest().height() && bytes / Math.max(1, pieces.size()) > pieceBytes;
          depth++) {
        pieces = piecesAt(depth, table, blocks);
      }
    } catch (DamagedBlock unreadable) {
      // The level above is an estimate too.
    }
    return pieces.size() <= 1
        ? List.of(new Piece(slice.span().from().key(), newestBytes(slice)))
        : within(slice.span().keys(), capped(pieces, bytes));
  }

  /// Returns the pieces of an index level. Their sizes include the history.
  private static List<Piece> piecesAt(int depth, Table table, BlockReader blocks) {
    var whole = new Slice(table, RowSpan.ALL, table.bytes());
    var index = new TreeCursor(blocks, whole, table.newest(), RowSpan.ALL, false);
    List<Piece> pieces = new ArrayList<>();
    for (Optional<Row> entry = index.nextAt(depth); entry.isPresent(); ) {
      Row row = entry.get();
      entry = index.nextAt(depth);
      pieces.add(new Piece(row.key(), entry.map(Row::slot).orElse(table.bytes()) - row.slot()));
    }
    return pieces;
  }

  /// Reduces the largest pieces to a common size, so that all add up to `bytes`. Entries of one
  /// level have similar numbers of blocks, so the excess is history.
  private static List<Piece> capped(List<Piece> pieces, long bytes) {
    long[] sizes = pieces.stream().mapToLong(Piece::bytes).sorted().toArray();
    long left = bytes;
    int small = 0;
    while (small < sizes.length - 1 && sizes[small] <= left / (sizes.length - small)) {
      left -= sizes[small++];
    }
    long cap = left / (sizes.length - small);
    return pieces.stream().map(one -> new Piece(one.from(), Math.min(cap, one.bytes()))).toList();
  }

  private static List<Piece> within(KeyRange keys, List<Piece> pieces) {
    List<Piece> overlapping = new ArrayList<>();
    for (Piece piece : pieces) {
      if (piece.from().compareTo(keys.start()) <= 0) {
        overlapping.clear();
        overlapping.add(new Piece(keys.start(), piece.bytes()));
      } else if (keys.contains(piece.from())) {
        overlapping.add(piece);
      }
    }
    return overlapping;
  }
}
