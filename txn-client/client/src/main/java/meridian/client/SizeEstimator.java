package meridian.client;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.txn.RangeSizes;
import meridian.txn.Reading;
import meridian.txn.Stretch;

/// Estimates the size of ranges from the indexes of the nearest replicas' tables (rule S29).
record SizeEstimator(Database database) {
  /// A piece is divided further if it exceeds this share of a wanted part.
  private static final int PRECISION = 4;

  long bytes(KeyRange range) {
    return sizes(range).bytes();
  }

  List<Key> splitPoints(KeyRange range, int parts) {
    if (parts < 1) {
      throw new IllegalArgumentException("cannot divide a range into " + parts + " parts");
    }
    if (parts == 1) {
      return List.of();
    }
    RangeSizes sizes = sizes(range);
    sizes = refined(sizes, range, sizes.bytes() / parts / PRECISION);
    double partBytes = (double) sizes.bytes() / parts;
    List<Key> points = new ArrayList<>();
    long before = 0;
    for (RangeSizes.Piece piece : sizes.joined(1).pieces()) {
      if (before >= (points.size() + 1) * partBytes && points.size() + 1 < parts) {
        points.add(piece.from());
      }
      before += piece.bytes();
    }
    return List.copyOf(points);
  }

  /// Replaces each piece above a size by its own pieces.
  private RangeSizes refined(RangeSizes coarse, KeyRange range, long bytesMax) {
    List<RangeSizes.Piece> pieces = new ArrayList<>();
    for (int i = 0; i < coarse.pieces().size(); i++) {
      RangeSizes.Piece piece = coarse.pieces().get(i);
      pieces.addAll(
          piece.bytes() > bytesMax ? sizes(coarse.keysOf(i, range)).pieces() : List.of(piece));
    }
    return new RangeSizes(pieces);
  }

  private RangeSizes sizes(KeyRange range) {
    List<RangeSizes.Piece> pieces = new ArrayList<>();
    for (var left = Optional.of(Reading.Range.sizesOf(range)); left.isPresent(); ) {
      Reading.Range question = left.get();
      Stretch found = database.read(ReadOptions.NEAREST, tx -> tx.stretch(question));
      pieces.addAll(found.sizes().pieces());
      left = found.continuation(question);
    }
    return new RangeSizes(pieces);
  }
}
