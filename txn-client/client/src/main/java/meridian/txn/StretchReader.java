package meridian.txn;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Observed;
import meridian.model.Value;
import meridian.model.Write;
import meridian.txn.Projection.Plain;
import meridian.txn.Reading.Row;

/// Reads one [Stretch] for an attempt, which keeps only the bounds and the [Tally] of what was read
/// (rule S26).
///
/// A replica does not know the transaction's buffered writes. So a count or a listing of prefixes
/// ends before the first written key, and from there the reader asks for keys and applies the
/// writes itself (rule S27). Whole rows are read this way only by transactions without writes.
final class StretchReader {
  private final TxnBuffer buffer;
  private final Reading.Range asked;
  private final boolean reverse;

  /// The keys not yet read.
  private KeyRange left;

  private boolean isAnswered;
  private boolean isSummary;
  private final List<Row> found = new ArrayList<>();
  private Tally tally = Tally.NONE;
  private final List<RangeSizes.Piece> pieces = new ArrayList<>();

  StretchReader(TxnBuffer buffer, Reading.Range asked) {
    this.buffer = buffer;
    this.asked = asked;
    this.reverse = asked.reverse();
    this.left = asked.keys();
  }

  /// Returns the request to send, unless the stretch has been read.
  List<Reading.Range> missing() {
    if (isAnswered || left.isEmpty()) {
      return List.of();
    }
    if (asked.projection() == Plain.SIZES) {
      return List.of(asked);
    }
    KeyRange keys = buffer.deleted().firstStretch(left, reverse);
    if (buffer.deleted().contains(keys.start())) {
      take(List.of(), keys);
      return List.of();
    }
    NavigableMap<Key, Write> own = inScanOrder(buffer.writesWithin(keys));
    KeyRange unwritten =
        own.isEmpty() ? keys : asked.with(keys, 0).before(KeyRange.point(own.firstKey()));
    return List.of(
        unwritten.isEmpty() || (!own.isEmpty() && asked.projection() == Plain.KEYS)
            ? new Reading.Range(keys, Limits.STREAMED_PAGE_ROWS_MAX, reverse, Plain.KEYS)
            : asked.with(unwritten, rowsToAsk()));
  }

  private int rowsToAsk() {
    return asked.limit() == 0 && asked.projection() != Plain.COUNT
        ? Limits.STREAMED_PAGE_ROWS_MAX
        : Math.min(asked.limit(), Limits.STREAMED_PAGE_ROWS_MAX);
  }

  /// Takes the pages of the reply, in scan order.
  ///
  /// @throws InvalidRequest if the transaction becomes too large
  void take(Reading.Page page) {
    isAnswered = true;
    isSummary = page.summary().isPresent();
    if (asked.projection() == Plain.SIZES) {
      pieces.addAll(RangeSizes.of(page).pieces());
      pass(page.covered());
    } else if (isSummary) {
      remember(page, page.covered(), Tally.of(page));
      tally = tally.plus(Tally.of(page));
      pass(page.covered());
    } else {
      walk(page.rows(), page.covered(), new UsedIntervals(page));
    }
  }

  /// Takes rows that need no validation.
  void take(List<Row> rows, KeyRange covered) {
    isAnswered = true;
    walk(rows, covered, _ -> {});
  }

  /// @param used is told the intervals on whose rows the result depends, in scan order
  private void walk(List<Row> stored, KeyRange covered, Consumer<KeyRange> used) {
    if (isFull() || !covered.overlaps(left)) {
      return;
    }
    for (Row row : withOwnWrites(stored, covered)) {
      if (!left.contains(row.key())) {
        continue; // Its prefix has been found.
      }
      Optional<Key> prefix = asked.projection().prefixOf(row.key());
      found.add(projected(row, prefix));
      if (prefix.isPresent() || isFull()) {
        KeyRange beyond = asked.after(KeyRange.point(row.key()));
        used.accept(asked.upTo(beyond).intersect(left).intersect(covered));
        pass(prefix.map(KeyRange::prefix).orElseGet(() -> KeyRange.point(row.key())));
        if (isFull()) {
          return;
        }
      }
    }
    if (covered.overlaps(left)) {
      used.accept(covered.intersect(left));
      pass(covered);
    }
  }

  private Row projected(Row row, Optional<Key> prefix) {
    Value value = asked.projection().valueOf(row.value());
    return prefix.isEmpty() && value.size() == row.value().size()
        ? row
        : new Row(prefix.orElse(row.key()), value, row.version(), row.lifetime());
  }

  private boolean isFull() {
    return asked.limit() > 0 && found.size() >= asked.limit();
  }

  private void pass(KeyRange keys) {
    left = left.intersect(asked.after(keys));
  }

  private List<Row> withOwnWrites(List<Row> stored, KeyRange covered) {
    Map<Key, Write> own = buffer.writesWithin(covered);
    if (own.isEmpty()) {
      return stored;
    }
    var rows = new TreeMap<Key, Row>();
    stored.forEach(row -> rows.put(row.key(), row));
    own.forEach(
        (key, write) -> {
          if (write instanceof Write.Delete) {
            rows.remove(key);
          } else {
            rows.put(key, new Row(key, Value.EMPTY, Row.UNCOMMITTED));
          }
        });
    return List.copyOf(inScanOrder(rows).values());
  }

  private <T> NavigableMap<Key, T> inScanOrder(NavigableMap<Key, T> ascending) {
    return reverse ? ascending.descendingMap() : ascending;
  }

  private void remember(Reading.Page page, KeyRange interval, Tally rows) {
    var observed = new Observed(interval, page.slot());
    buffer.learn(
        new TalliedRead(
            new ClientMessage.ShardRead(page.shard(), page.generation(), observed), rows));
  }

  /// Adds intervals of a page to the read set. The keys that a listing skips stay outside, so that
  /// changes among them cause no conflict.
  private final class UsedIntervals implements Consumer<KeyRange> {
    private final Reading.Page page;
    private int next;

    UsedIntervals(Reading.Page page) {
      this.page = page;
    }

    @Override
    public void accept(KeyRange interval) {
      List<Row> rows = page.rows();
      KeyRange skipped = asked.before(interval);
      while (next < rows.size() && skipped.contains(rows.get(next).key())) {
        next++;
      }
      int first = next;
      while (next < rows.size() && interval.contains(rows.get(next).key())) {
        next++;
      }
      remember(page, interval, Tally.of(rows.subList(first, next)));
    }
  }

  Stretch result() {
    if (asked.projection() == Plain.SIZES) {
      return new Stretch(List.of(), Tally.NONE, new RangeSizes(pieces), isSummary, left);
    }
    return asked.projection() == Plain.COUNT
        ? Stretch.of(tally.plus(Tally.of(found)), isSummary, left)
        : Stretch.of(Collections.unmodifiableList(found), left);
  }
}
