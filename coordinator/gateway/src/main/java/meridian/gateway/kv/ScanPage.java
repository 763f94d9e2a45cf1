package meridian.gateway.kv;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.client.RangeScan;
import meridian.client.ReadTransaction;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.txn.Entry;

/// The stored rows at one end of a range.
///
/// @param covered the keys that were examined
/// @param rows all rows of those keys, in the order of the scan
/// @param snapshot the timestamp of the read, if it has one
record ScanPage(
    KeyRange range,
    boolean isReverse,
    KeyRange covered,
    List<ReadRow> rows,
    Optional<Timestamp> snapshot) {
  /// The size limit of a page. With its tokens, it stays below the 4 MiB that gRPC clients accept
  /// by default.
  static final int BYTES_MAX = (4 << 20) - (64 << 10);

  static ScanPage read(
      ReadTransaction tx, KeyRange range, int limit, boolean isReverse, boolean wantsLifetimes) {
    RangeScan scan = isReverse ? tx.scan(range).reverse() : tx.scan(range);
    List<ReadRow> rows = new ArrayList<>();
    long bytes = 0;
    for (List<Entry> fetched : scan.limit(limit).pages()) {
      for (Entry entry : fetched) {
        rows.add(ReadRow.of(tx, entry, wantsLifetimes));
        bytes += rows.getLast().bytes();
        if (bytes > BYTES_MAX || rows.size() == limit) {
          return new ScanPage(range, isReverse, range, rows, tx.snapshot()).endingAt(entry.key());
        }
      }
    }
    return new ScanPage(range, isReverse, range, rows, tx.snapshot());
  }

  /// Returns this page up to and including a key.
  ScanPage endingAt(Key last) {
    KeyRange part =
        isReverse ? new KeyRange(last, range.end()) : KeyRange.of(range.start(), last.next());
    return new ScanPage(
        range,
        isReverse,
        part,
        rows.stream().filter(row -> part.contains(row.key())).toList(),
        snapshot);
  }

  /// Returns the rows that the caller sees, in the order of the scan.
  List<ReadRow> after(PendingWrites pending) {
    List<ReadRow> ascending = pending.applyTo(covered, rows);
    return isReverse ? ascending.reversed() : ascending;
  }

  String seen() {
    return ReadToken.of(
            covered, (isReverse ? rows.reversed() : rows).stream().map(ReadRow::entry).toList())
        .format();
  }

  /// Returns where the scan continues, if keys remain.
  Optional<PageToken> next() {
    Optional<KeyRange> rest =
        isReverse
            ? Optional.of(KeyRange.of(range.start(), covered.start()))
            : covered.end().map(cut -> new KeyRange(cut, range.end()));
    return rest.filter(keys -> !keys.isEmpty()).map(keys -> new PageToken(keys, snapshot));
  }
}
