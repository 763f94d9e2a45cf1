package meridian.txn;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;

/// A forward or reverse cursor over a key range, as one transaction sees it. It advances through
/// buffered data, and then reports the range to fetch next. It sees the transaction's writes ahead
/// of its position, but not those behind it.
public final class Scan {
  private final TxnBuffer buffer;
  private final boolean reverse;

  /// The number of rows left before the limit.
  private long wanted;

  private final boolean limited;

  /// The keys not yet scanned.
  private KeyRange left;

  private final List<Entry> found = new ArrayList<>(1);

  Scan(TxnBuffer buffer, KeyRange range, int limit, boolean reverse) {
    this.buffer = buffer;
    this.reverse = reverse;
    this.limited = limit > 0;
    this.wanted = limited ? limit : Long.MAX_VALUE;
    this.left = range;
  }

  /// Advances as far as buffered data allows.
  ///
  /// @return the range to fetch next, or empty once the limit or the end of the range is reached
  /// @throws InvalidRequest if the transaction has added to a key whose value is not a number
  public Optional<Reading.Range> advance() {
    while (!isDone()) {
      KeyRange stretch = buffer.deleted().firstStretch(left, reverse);
      if (buffer.deleted().contains(stretch.start())) {
        walkOver(stretch, new TreeMap<>());
        continue;
      }
      Optional<TxnReadSet.ReadInterval> known =
          reverse ? buffer.coverage().below(left.end()) : buffer.coverage().at(left.start());
      if (known.isEmpty()) {
        return Optional.of(
            new Reading.Range(buffer.coverage().gaps(stretch, reverse), limitToAsk(), reverse));
      }
      walkOver(stretch.intersect(known.get().range()), known.get().rows());
    }
    return Optional.empty();
  }

  /// Returns the rows found since the last call, in scan order.
  public List<Entry> take() {
    List<Entry> taken = List.copyOf(found);
    found.clear();
    return taken;
  }

  /// Whether rows are waiting to be taken.
  public boolean hasFound() {
    return !found.isEmpty();
  }

  /// Whether the scan has reached its limit or the end of its range.
  public boolean isDone() {
    return wanted == 0 || left.isEmpty();
  }

  /// Returns the keys not yet scanned.
  public KeyRange left() {
    return left;
  }

  /// Returns the row limit of the next request. If the transaction's own deletions hide some rows,
  /// another request fetches the rest, so that the scan does not end short (rule S2).
  private int limitToAsk() {
    return limited ? (int) Math.min(wanted, Limits.PAGE_ROWS_MAX) : 0;
  }

  private void walkOver(KeyRange stretch, NavigableMap<Key, Reading.Row> rows) {
    for (Entry entry : buffer.overlaid(stretch, rows, reverse)) {
      found.add(entry);
      wanted--;
      if (wanted == 0) {
        left = beyond(entry.key());
        return;
      }
    }
    left =
        reverse
            ? new KeyRange(left.start(), Optional.of(stretch.start()))
            : stretch.end().map(end -> new KeyRange(end, left.end())).orElse(KeyRange.NONE);
  }

  private KeyRange beyond(Key key) {
    return reverse
        ? new KeyRange(left.start(), Optional.of(key))
        : new KeyRange(key.next(), left.end());
  }
}
