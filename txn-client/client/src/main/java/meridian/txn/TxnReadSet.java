package meridian.txn;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Loops;
import meridian.model.Observed;
import meridian.txn.Reading.Page;
import meridian.txn.Reading.Row;

/// A transaction's read set: disjoint key intervals with their rows, each as of one slot of its
/// shard's log, so that validation detects later updates and new keys (rule S1). Reads are
/// repeatable: a later reply adds only keys that were not read before.
final class TxnReadSet {
  private static final int SMALL_ROWS_MAX = 32;
  private static final int SMALL_BYTES_MAX = 32 * 1024;

  /// An interval that was read, and the rows found in it.
  record ReadInterval(ClientMessage.ShardRead read, NavigableMap<Key, Row> rows) {
    KeyRange range() {
      return read.observed().range();
    }

    /// Returns the part of this interval that lies in a range, as a page.
    Page page(KeyRange within) {
      KeyRange covered = range().intersect(within);
      List<Row> found = new ArrayList<>();
      for (Row row : rows.tailMap(covered.start(), true).values()) {
        if (!covered.contains(row.key())) {
          break;
        }
        found.add(row);
      }
      return new Page(
          read.shard(),
          read.generation(),
          read.observed().slot(),
          covered,
          found,
          Optional.empty());
    }

    private boolean isSmall() {
      return rows.size() <= SMALL_ROWS_MAX
          && rows.values().stream().mapToLong(row -> row.value().size()).sum() <= SMALL_BYTES_MAX;
    }
  }

  /// The intervals by start key. Invariant: no two overlap and none is empty.
  private final NavigableMap<Key, ReadInterval> byStart = new TreeMap<>();

  /// The intervals in the order in which they were read.
  private final List<ReadInterval> inOrder = new ArrayList<>();

  private long rowCount;

  /// Returns a page that only records a read's range and slot.
  static Page withoutRows(ClientMessage.ShardRead read) {
    return new Page(
        read.shard(),
        read.generation(),
        read.observed().slot(),
        read.observed().range(),
        List.of(),
        Optional.empty());
  }

  /// The interval that a key lies in.
  Optional<ReadInterval> at(Key key) {
    return Optional.ofNullable(byStart.floorEntry(key))
        .map(Map.Entry::getValue)
        .filter(known -> known.range().isBelowEnd(key));
  }

  /// Returns the interval that contains the keys just below an exclusive upper bound.
  Optional<ReadInterval> below(Optional<Key> end) {
    return lastStartingBelow(end).filter(known -> reaches(known.range().end(), end));
  }

  /// Returns the unread keys from the start of a range up to the next interval that was read.
  private KeyRange gapAtStart(KeyRange range) {
    Map.Entry<Key, ReadInterval> next = byStart.higherEntry(range.start());
    return next == null ? range : range.intersect(KeyRange.of(range.start(), next.getKey()));
  }

  /// Returns the unread keys between the last interval that was read and the end of a range.
  private KeyRange gapAtEnd(KeyRange range) {
    return lastStartingBelow(range.end())
        .flatMap(known -> known.range().end())
        .map(end -> range.intersect(KeyRange.from(end)))
        .orElse(range);
  }

  /// Returns the range that a scan should request: the first unread gap, extended over further gaps
  /// as long as only small intervals that were already read lie between them. Reading those again
  /// is cheaper than a request for each gap.
  KeyRange gaps(KeyRange range, boolean reverse) {
    if (range.isPoint()) {
      return range;
    }
    KeyRange gaps = reverse ? gapAtEnd(range) : gapAtStart(range);
    Collection<ReadInterval> ahead =
        reverse
            ? byStart.headMap(gaps.start(), false).descendingMap().values()
            : byStart.tailMap(gaps.start(), false).values();
    int skipped = 0;
    for (ReadInterval known : ahead) {
      KeyRange rest =
          range.intersect(
              reverse
                  ? KeyRange.of(Key.EMPTY, known.range().start())
                  : known.range().end().map(KeyRange::from).orElse(KeyRange.NONE));
      if (rest.isEmpty()
          || !known.isSmall()
          || (reverse ? below(rest.end()) : at(rest.start())).isPresent()
          || ++skipped > Limits.PAGE_ROWS_MAX) {
        break;
      }
      gaps =
          reverse
              ? new KeyRange(gapAtEnd(rest).start(), range.end())
              : new KeyRange(range.start(), gapAtStart(rest).end());
    }
    return gaps;
  }

  /// Adds the parts of a page that were not read before.
  ///
  /// @return the bytes of keys and values added
  long add(Page page) {
    long bytes = 0;
    KeyRange left = page.covered();
    while (!left.isEmpty()) {
      Optional<ReadInterval> known = at(left.start());
      KeyRange piece = known.map(ReadInterval::range).orElse(gapAtStart(left));
      if (known.isEmpty()) {
        bytes += addPiece(page, piece);
      }
      if (piece.end().isEmpty()) {
        return bytes;
      }
      left = new KeyRange(piece.end().get(), left.end());
    }
    return bytes;
  }

  /// Returns the intervals in key order.
  List<ClientMessage.ShardRead> reads() {
    List<ClientMessage.ShardRead> reads = new ArrayList<>(byStart.size());
    byStart.values().forEach(known -> reads.add(known.read()));
    return reads;
  }

  /// Returns the intervals with their rows, in key order.
  List<TxnBuffer.Seen> seen() {
    List<TxnBuffer.Seen> seen = new ArrayList<>(byStart.size());
    byStart
        .values()
        .forEach(k -> seen.add(new TxnBuffer.Seen(k.range(), List.copyOf(k.rows().values()))));
    return seen;
  }

  /// Returns the intervals that were added since the set had the given size.
  List<ReadInterval> since(int size) {
    return List.copyOf(inOrder.subList(size, inOrder.size()));
  }

  /// Removes the intervals that were added since the set had the given size.
  void truncate(int size) {
    while (inOrder.size() > size) {
      rowCount -= inOrder.getLast().rows().size();
      byStart.remove(inOrder.removeLast().range().start());
    }
  }

  /// Returns what was read of a range, in key order.
  List<Page> pages(KeyRange range) {
    List<Page> pages = new ArrayList<>();
    Key from = at(range.start()).map(known -> known.range().start()).orElse(range.start());
    for (ReadInterval known : byStart.tailMap(from, true).values()) {
      if (!known.range().overlaps(range)) {
        break;
      }
      pages.add(known.page(range));
    }
    return pages;
  }

  /// Returns a range without its leading keys that were read; empty if all were read.
  Optional<KeyRange> unread(KeyRange range) {
    KeyRange left = range;
    while (!left.isEmpty() && at(left.start()).isPresent()) {
      left =
          at(left.start())
              .get()
              .range()
              .end()
              .map(end -> new KeyRange(end, range.end()))
              .orElse(KeyRange.NONE);
    }
    return left.isEmpty() ? Optional.empty() : Optional.of(left);
  }

  /// Whether a page, in ascending order, contradicts what was read of its keys.
  boolean differsFrom(Page page) {
    return Loops.any(
        pages(page.covered()),
        known ->
            !known
                .rows()
                .equals(
                    page.rows().stream()
                        .filter(row -> known.covered().contains(row.key()))
                        .toList()));
  }

  /// Returns the number of rows.
  long rowCount() {
    return rowCount;
  }

  /// Returns the number of intervals.
  int size() {
    return byStart.size();
  }

  private long addPiece(Page page, KeyRange piece) {
    long bytes = 0;
    var rows = new TreeMap<Key, Row>();
    for (Row row : page.rows()) {
      if (piece.contains(row.key())) {
        rows.put(row.key(), row);
        bytes += row.key().size() + row.value().size();
      }
    }
    rowCount += rows.size();
    var observed = new Observed(piece, page.slot());
    var read = new ClientMessage.ShardRead(page.shard(), page.generation(), observed);
    inOrder.add(new ReadInterval(read, rows));
    byStart.put(piece.start(), inOrder.getLast());
    return bytes;
  }

  private Optional<ReadInterval> lastStartingBelow(Optional<Key> end) {
    Map.Entry<Key, ReadInterval> last =
        end.isPresent() ? byStart.lowerEntry(end.get()) : byStart.lastEntry();
    return Optional.ofNullable(last).map(Map.Entry::getValue);
  }

  /// Whether `end` is at or after `bound`. An empty optional means no upper bound.
  private static boolean reaches(Optional<Key> end, Optional<Key> bound) {
    return end.isEmpty() || (bound.isPresent() && end.get().compareTo(bound.get()) >= 0);
  }
}
