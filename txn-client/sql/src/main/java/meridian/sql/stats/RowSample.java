package meridian.sql.stats;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.model.Key;
import meridian.model.Timestamp;
import meridian.sql.codec.TupleReader;
import meridian.sql.codec.TupleWriter;
import meridian.txn.Entry;

/// A uniform sample of stored rows, of bounded size.
final class RowSample {
  private static final int ROWS_MAX = 3_000;
  private static final int COLUMNS_MAX = 64;
  private static final int QUANTILES = 64;

  /// How much larger than its scanned part a table is assumed to be.
  private static final int UNSEEN_FACTOR = 10;

  /// The value of a column in the rows that predate it.
  private static final Cell ABSENT = new Cell(Key.wrap(new TupleWriter().nullValue().toBytes()), 0);

  private final SplittableRandom random = new SplittableRandom(0);
  private final List<List<Cell>> rows = new ArrayList<>();
  private long seen;

  private record Cell(Key start, int hash) {}

  long seen() {
    return seen;
  }

  void add(Entry row) {
    long slot = random.nextLong(++seen);
    if (rows.size() < ROWS_MAX) {
      rows.add(cells(row));
    } else if (slot < ROWS_MAX) {
      rows.set((int) slot, cells(row));
    }
  }

  private static List<Cell> cells(Entry row) {
    var cells = new ArrayList<Cell>();
    try {
      for (var in = new TupleReader(row.value().unsafeBytes());
          !in.isAtEnd() && cells.size() < COLUMNS_MAX; ) {
        byte[] value = in.element();
        cells.add(new Cell(ColumnStatistics.shortened(value), Arrays.hashCode(value)));
      }
    } catch (IllegalArgumentException damaged) {
      // CHECK TABLE reports the row, and so does a statement that reads it.
    }
    return cells;
  }

  /// @param isComplete whether every row was added. The first rows of a table give no quantiles,
  ///   since values often grow with the key.
  TableStatistics statistics(boolean isComplete, Timestamp at) {
    long total = isComplete ? seen : Math.max(TableStatistics.UNKNOWN.rows(), UNSEEN_FACTOR * seen);
    return new TableStatistics(
        total,
        isComplete,
        at,
        IntStream.range(0, rows.stream().mapToInt(List::size).max().orElse(0))
            .mapToObj(i -> rows.stream().map(row -> i < row.size() ? row.get(i) : ABSENT).toList())
            .map(
                cells ->
                    new ColumnStatistics(
                        distinct(cells, total), isComplete ? quantiles(cells) : List.of()))
            .toList());
  }

  /// The estimator of Haas and Stokes, which PostgreSQL uses too.
  private static long distinct(List<Cell> cells, long total) {
    Collection<Long> counts =
        cells.stream().collect(Collectors.groupingBy(cell -> cell, Collectors.counting())).values();
    double size = cells.size();
    double singles = Collections.frequency(counts, 1L);
    return Math.round(size * counts.size() / (size - singles + singles * size / total));
  }

  private static List<Key> quantiles(List<Cell> cells) {
    List<Key> sorted = cells.stream().map(Cell::start).sorted().toList();
    return IntStream.range(0, QUANTILES)
        .mapToObj(i -> sorted.get((2 * i + 1) * sorted.size() / (2 * QUANTILES)))
        .toList();
  }
}
