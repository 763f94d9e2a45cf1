package meridian.client;

import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import meridian.model.KeyRange;
import meridian.txn.Entry;

/// A lazy scan of a key range. The range is read again each time its rows are requested.
public final class RangeScan {
  /// Reads all rows.
  interface Rows {
    List<Entry> read(KeyRange range, int limit, boolean reverse);
  }

  /// Starts a paged read. An empty page marks the end.
  interface Pages {
    /// @param onProgress runs when the scan has advanced without finding a row
    Supplier<List<Entry>> start(KeyRange range, int limit, boolean reverse, Runnable onProgress);
  }

  private static final RangeScan EMPTY =
      new RangeScan(
          KeyRange.NONE,
          (range, limit, reverse) -> List.of(),
          (range, limit, reverse, onProgress) -> List::of);

  private final KeyRange range;
  private final Rows rows;
  private final Pages pages;
  private final int limit;
  private final boolean isReverse;

  RangeScan(KeyRange range, Rows rows, Pages pages) {
    this(range, rows, pages, 0, false);
  }

  private RangeScan(KeyRange range, Rows rows, Pages pages, int limit, boolean isReverse) {
    this.range = range;
    this.rows = rows;
    this.pages = pages;
    this.limit = limit;
    this.isReverse = isReverse;
  }

  /// Returns a scan limited to `rowsMax` rows. If `rowsMax` is 0, the scan is empty and performs no
  /// reads.
  ///
  /// @throws IllegalArgumentException if `rowsMax` is negative
  public RangeScan limit(int rowsMax) {
    if (rowsMax < 0) {
      throw new IllegalArgumentException("the limit is " + rowsMax + ": use 0 or more");
    }
    return rowsMax == 0 ? EMPTY : new RangeScan(range, rows, pages, rowsMax, isReverse);
  }

  /// Equivalent to [#limit].
  public RangeScan take(int rowsMax) {
    return limit(rowsMax);
  }

  /// Returns a scan in the opposite direction.
  public RangeScan reverse() {
    return new RangeScan(range, rows, pages, limit, !isReverse);
  }

  /// Reads all rows into memory and returns them.
  public List<Entry> list() {
    return rows.read(range, limit, isReverse);
  }

  /// Returns a stream of the rows, which fetches one page at a time on demand.
  public Stream<Entry> stream() {
    return StreamSupport.stream(pages().spliterator(), false).flatMap(List::stream);
  }

  /// Returns the rows as non-empty pages, each fetched on demand.
  public Iterable<List<Entry>> pages() {
    return pages(() -> {});
  }

  /// Equivalent to [#pages()], with a progress callback for callers that enforce an idle timeout.
  /// Outside a transaction, fetching one page can take any number of reads that find only deleted
  /// keys.
  ///
  /// @param onProgress called on the iterating thread after each such read
  public Iterable<List<Entry>> pages(Runnable onProgress) {
    return () -> new PageIterator(pages.start(range, limit, isReverse, onProgress));
  }

  private static final class PageIterator implements Iterator<List<Entry>> {
    private final Supplier<List<Entry>> source;
    private List<Entry> next = List.of();
    private boolean isAtEnd;

    PageIterator(Supplier<List<Entry>> source) {
      this.source = source;
    }

    @Override
    public boolean hasNext() {
      if (next.isEmpty() && !isAtEnd) {
        next = source.get();
        isAtEnd = next.isEmpty();
      }
      return !isAtEnd;
    }

    @Override
    public List<Entry> next() {
      if (!hasNext()) {
        throw new NoSuchElementException("the scan has no more pages");
      }
      List<Entry> page = next;
      next = List.of();
      return page;
    }
  }
}
