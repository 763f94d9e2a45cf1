package meridian.client;

import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.txn.Entry;
import meridian.txn.InvalidRequest;
import meridian.txn.Projection;
import meridian.txn.Reading;
import meridian.txn.Stretch;
import meridian.txn.Tally;

/// A lazy scan of a key range. The range is read again each time its rows are requested.
public final class RangeScan {
  private final ScanSource source;
  private final Reading.Range range;
  private final boolean isOrdered;

  RangeScan(KeyRange range, ScanSource source) {
    this(source, new Reading.Range(range, 0, false), true);
  }

  private RangeScan(ScanSource source, Reading.Range range, boolean isOrdered) {
    this.source = source;
    this.range = range;
    this.isOrdered = isOrdered;
  }

  private RangeScan with(KeyRange keys, int limit, boolean reverse, Projection projection) {
    return new RangeScan(source, new Reading.Range(keys, limit, reverse, projection), isOrdered);
  }

  /// Returns a scan limited to `rowsMax` rows. If `rowsMax` is 0, the scan is empty and performs no
  /// reads.
  ///
  /// @throws IllegalArgumentException if `rowsMax` is negative
  public RangeScan limit(int rowsMax) {
    if (rowsMax < 0) {
      throw new IllegalArgumentException("the limit is " + rowsMax + ": use 0 or more");
    }
    KeyRange keys = rowsMax == 0 ? KeyRange.NONE : range.keys();
    return with(keys, rowsMax, range.reverse(), range.projection());
  }

  /// Equivalent to [#limit].
  public RangeScan take(int rowsMax) {
    return limit(rowsMax);
  }

  /// Returns a scan in the opposite direction.
  public RangeScan reverse() {
    return with(range.keys(), range.limit(), !range.reverse(), range.projection());
  }

  /// Returns a scan whose entries have empty values, which the servers then need not send.
  public RangeScan keysOnly() {
    return with(range.keys(), range.limit(), range.reverse(), Projection.Plain.KEYS);
  }

  /// Returns a scan whose pages may come in any order. Outside a transaction, a long scan without a
  /// limit then reads several shards at once.
  public RangeScan unordered() {
    return new RangeScan(source, range, false);
  }

  /// Returns the number of rows, which the servers count without sending them. In a transaction,
  /// the count includes the transaction's own writes, and the commit validates the range.
  public long count() {
    return range.limit() == 0 ? tally().rows() : keysOnly().stream().count();
  }

  /// Internal: counts all rows of the range, whatever the limit, and hashes their versions.
  public Tally tally() {
    Supplier<Optional<Stretch>> stretches =
        source.stretches(new Reading.Range(range.keys(), 0, false, Projection.Plain.COUNT), false);
    Tally sum = Tally.NONE;
    for (var next = stretches.get(); next.isPresent(); next = stretches.get()) {
      sum = sum.plus(next.get().tally());
    }
    return sum;
  }

  /// Lists the keys that start with `parent` like the entries of a directory. Each key is cut after
  /// the first delimiter that follows `parent`, and each distinct result is returned once. The
  /// servers skip the other keys with the same prefix. A limit applies to the results.
  ///
  /// For the keys `a/1`, `a/b/1` and `a/b/2`, the parent `a/` and the delimiter `/` give `a/1` and
  /// `a/b/`.
  ///
  /// @throws PermanentException if the delimiter is empty
  public Stream<Key> prefixes(Key parent, Key delimiter) {
    Projection prefixes;
    try {
      prefixes = new Projection.Prefixes(parent.size(), delimiter);
    } catch (InvalidRequest wrong) {
      throw BlockingSession.translated(wrong);
    }
    KeyRange children = KeyRange.prefix(parent);
    // An inverted range stays as it is, and is reported like that of any other scan.
    KeyRange keys =
        range.keys().isEmpty()
            ? range.keys()
            : children.overlaps(range.keys()) ? children.intersect(range.keys()) : KeyRange.NONE;
    return with(keys, range.limit(), range.reverse(), prefixes).stream().map(Entry::key);
  }

  /// Reads all rows into memory and returns them.
  public List<Entry> list() {
    return range.projection() == Projection.Plain.ROWS ? source.rows(range) : stream().toList();
  }

  /// Returns a stream of the rows, which fetches [#pages()] on demand.
  public Stream<Entry> stream() {
    return StreamSupport.stream(pages().spliterator(), false).flatMap(List::stream);
  }

  /// Returns the rows as non-empty pages of at most 1,000 rows, which are fetched on demand.
  /// Outside a transaction, a long scan without a limit reads a few megabytes ahead.
  public Iterable<List<Entry>> pages() {
    return pages(() -> {});
  }

  /// Equivalent to [#pages()], with a progress callback for callers that enforce an idle timeout.
  /// Outside a transaction, fetching one page can take any number of reads that find only deleted
  /// keys.
  ///
  /// @param onProgress called on the iterating thread after each such read
  public Iterable<List<Entry>> pages(Runnable onProgress) {
    return () -> new PageIterator(source.pages(range, isOrdered, onProgress));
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
