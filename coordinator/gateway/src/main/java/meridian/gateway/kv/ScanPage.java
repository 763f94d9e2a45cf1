package meridian.gateway.kv;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.client.ReadTransaction;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Loops;
import meridian.model.Timestamp;
import meridian.txn.Projection;
import meridian.txn.Projection.Plain;
import meridian.txn.Reading;
import meridian.txn.Stretch;
import meridian.txn.Tally;

/// The stored rows at one end of a range.
///
/// @param covered the keys that were examined
/// @param rows what the projection has found among those keys, in the order of the scan
/// @param snapshot the timestamp of the read, if it has one
record ScanPage(
    Reading.Range asked, KeyRange covered, List<Reading.Row> rows, Optional<Timestamp> snapshot) {
  /// The size limit of a page. With its tokens, it stays below the 4 MiB that gRPC clients accept
  /// by default.
  static final int BYTES_MAX = (4 << 20) - (64 << 10);

  static ScanPage read(ReadTransaction tx, Reading.Range asked) {
    List<Reading.Row> rows = new ArrayList<>();
    long bytes = 0;
    KeyRange rest = asked.keys();
    for (var next = Optional.of(asked); next.isPresent() && bytes <= BYTES_MAX; ) {
      Stretch found = tx.stretch(next.get());
      rows.addAll(found.rows());
      bytes += Loops.sum(found.rows(), row -> (long) row.key().size() + row.value().size());
      rest = found.rest();
      next = found.continuation(next.get());
    }
    return new ScanPage(asked, asked.upTo(rest), rows, tx.snapshot());
  }

  /// Returns this page up to and including some keys.
  ScanPage endingAt(KeyRange last) {
    KeyRange part = covered.intersect(asked.upTo(asked.after(last)));
    // The prefix that stands for some keys may itself lie outside the range.
    List<Reading.Row> kept =
        rows.stream().filter(row -> part.overlaps(keysOf(row.key(), asked.projection()))).toList();
    return new ScanPage(asked, part, kept, snapshot);
  }

  /// Returns the keys for which a row of a result stands.
  static KeyRange keysOf(Key key, Projection projection) {
    return projection.prefixOf(key).map(KeyRange::prefix).orElseGet(() -> KeyRange.point(key));
  }

  /// Returns the rows that the caller sees, in the order of the scan.
  List<ReadRow> after(PendingWrites pending) {
    List<ReadRow> stored = Loops.map(rows, ReadRow::of);
    if (!pending.touches(covered)) {
      return stored;
    }
    List<ReadRow> ascending =
        asked.projection() == Plain.ROWS
            ? pending.applyTo(covered, stored)
            : pending.applyToKeys(covered, stored);
    return asked.reverse() ? ascending.reversed() : ascending;
  }

  String seen() {
    SeenToken token =
        switch (asked.projection()) {
          case Plain.ROWS ->
              ReadToken.of(
                  covered,
                  Loops.map(
                      asked.reverse() ? rows.reversed() : rows, row -> ReadRow.of(row).entry()));
          case Projection.Prefixes listing ->
              TallyToken.ofPrefixes(covered, listing, Loops.map(rows, Reading.Row::key));
          case Plain _ -> new TallyToken(covered, Optional.empty(), Tally.of(rows));
        };
    return token.format();
  }

  /// Returns where the scan continues, if keys remain.
  ///
  /// @param passed the keys for which the last row of the response stands
  Optional<PageToken> next(Optional<KeyRange> passed) {
    KeyRange rest = asked.after(covered);
    return Optional.of(passed.map(asked::after).map(rest::intersect).orElse(rest))
        .filter(keys -> !covered.isEmpty() && !keys.isEmpty())
        .map(keys -> new PageToken(keys, snapshot));
  }
}
