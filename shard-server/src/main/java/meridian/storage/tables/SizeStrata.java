package meridian.storage.tables;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.storage.RowSpan;

/// Divides a key range into parts of similar stored size, from the upper levels of the indexes.
final class SizeStrata {
  /// @param bytes the estimated size of all stored versions of the keys
  record Stratum(KeyRange keys, long bytes) {}

  /// The first key and the size of some consecutive rows of one table.
  private record Piece(Key from, long bytes) {}

  private SizeStrata() {}

  /// Returns consecutive strata that cover a range, to which the runs must be clipped.
  static List<Stratum> of(List<Run> runs, KeyRange range, long stratumBytes, BlockReader blocks) {
    List<Piece> pieces =
        runs.stream()
            .flatMap(run -> run.slices().stream())
            .flatMap(slice -> pieces(slice, stratumBytes / runs.size(), blocks).stream())
            .sorted(Comparator.comparing(Piece::from))
            .toList();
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

  /// Descends a slice's index until its entries have an average size, or describe data blocks.
  private static List<Piece> pieces(Slice slice, long pieceBytes, BlockReader blocks) {
    List<Piece> pieces = List.of(new Piece(slice.span().from().key(), slice.bytes()));
    try {
      for (int depth = 0;
          depth < slice.table().newest().height() && slice.bytes() / pieces.size() > pieceBytes;
          depth++) {
        pieces = piecesAt(depth, slice, blocks);
      }
    } catch (DamagedBlock unreadable) {
      // The level above is an estimate too.
    }
    return pieces;
  }

  private static List<Piece> piecesAt(int depth, Slice slice, BlockReader blocks) {
    var index = new TreeCursor(blocks, slice, slice.table().newest(), RowSpan.ALL, false);
    var first = new TreeCursor(blocks, slice, slice.table().newest(), RowSpan.ALL, false);
    long start = first.bytesBefore().orElse(0);
    List<Piece> pieces = new ArrayList<>();
    Key from = slice.span().from().key();
    long before = 0;
    for (Optional<Row> entry = index.nextAt(depth);
        entry.isPresent();
        entry = index.nextAt(depth)) {
      long offset = Math.min(slice.bytes(), entry.get().slot() - start);
      if (offset > before) {
        pieces.add(new Piece(from, offset - before));
        from = entry.get().key();
        before = offset;
      }
    }
    pieces.add(new Piece(from, slice.bytes() - before));
    return pieces;
  }
}
