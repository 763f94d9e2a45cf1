package meridian.txn;

import java.util.ArrayList;
import java.util.List;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Loops;

/// An estimate of how the stored bytes of a range are distributed over its keys.
///
/// @param pieces in key order; each reaches up to the start of the next
public record RangeSizes(List<Piece> pieces) implements Reading.Summary {
  /// About how many pieces a shard reports at a time.
  public static final int PIECES_PER_PAGE = 64;

  /// What the stored form of a row adds to its key and value.
  private static final int ROW_OVERHEAD_BYTES = 16;

  /// Some consecutive rows.
  public record Piece(Key from, long bytes) {
    public static Piece ofRow(Key key, int valueBytes) {
      return new Piece(key, (long) ROW_OVERHEAD_BYTES + key.size() + valueBytes);
    }
  }

  public RangeSizes {
    pieces = List.copyOf(pieces);
  }

  /// Returns the sizes of a page that was asked for them, in whichever form it was answered.
  static RangeSizes of(Reading.Page page) {
    return page.summary().orElse(null) instanceof RangeSizes estimated
        ? estimated
        : new RangeSizes(Loops.map(page.rows(), row -> Piece.ofRow(row.key(), row.value().size())))
            .inPieces(PIECES_PER_PAGE);
  }

  public long bytes() {
    return Loops.sum(pieces, Piece::bytes);
  }

  /// Joins neighbors, so that at most about `count` pieces remain.
  public RangeSizes inPieces(int count) {
    return joined(Math.ceilDiv(bytes(), count));
  }

  /// Joins neighbors, so that all pieces but the last have at least some size. No two of the
  /// resulting pieces start at the same key.
  public RangeSizes joined(long bytesMin) {
    List<Piece> joined = new ArrayList<>();
    for (Piece piece : pieces) {
      if (joined.isEmpty()
          || (joined.getLast().bytes() >= bytesMin
              && !joined.getLast().from().equals(piece.from()))) {
        joined.add(piece);
      } else {
        Piece last = joined.removeLast();
        joined.add(new Piece(last.from(), last.bytes() + piece.bytes()));
      }
    }
    return new RangeSizes(joined);
  }

  /// Returns the keys of a piece. The first and the last extend to the bounds of the range.
  public KeyRange keysOf(int piece, KeyRange whole) {
    Key start = piece == 0 ? whole.start() : pieces.get(piece).from();
    return piece + 1 < pieces.size()
        ? KeyRange.of(start, pieces.get(piece + 1).from())
        : new KeyRange(start, whole.end());
  }
}
