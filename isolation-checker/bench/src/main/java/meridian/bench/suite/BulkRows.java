package meridian.bench.suite;

import java.util.List;
import java.util.SplittableRandom;
import meridian.bench.BenchmarkException;
import meridian.client.Database;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import meridian.txn.Entry;

/// The rows of one large transaction. They take turns among the letters, and so among the shards.
/// Each follows from its number, so that a check needs no memory.
///
/// @param first the number of the first row, which keeps the rows of transactions apart
record BulkRows(long first, long count) {
  private static final FillerRows FILLER = new FillerRows(1_000, FillerRows.LETTERS);

  static BulkRows ofMegabytes(long first, int megabytes) {
    return new BulkRows(first, Math.ceilDiv(megabytes * 1_000_000L, FILLER.rowBytes()));
  }

  Key key(long row) {
    return FillerRows.key(row % FillerRows.LETTERS, first + row);
  }

  Value value(long row) {
    return FILLER.value(new SplittableRandom(first + row));
  }

  /// Throws unless the cluster has exactly these rows, with their values.
  void check(Database db) throws BenchmarkException {
    for (int letter = 0; letter < FillerRows.LETTERS; letter++) {
      var keys = KeyRange.of(FillerRows.key(letter, first), FillerRows.key(letter, first + count));
      long row = letter;
      for (List<Entry> page : db.scan(keys).pages()) {
        for (Entry entry : page) {
          if (!entry.key().equals(key(row)) || !entry.value().equals(value(row))) {
            throw wrong(row);
          }
          row += FillerRows.LETTERS;
        }
      }
      if (row < count) {
        throw wrong(row);
      }
    }
  }

  private BenchmarkException wrong(long row) {
    return new BenchmarkException("the committed row " + key(row) + " is missing or wrong");
  }
}
