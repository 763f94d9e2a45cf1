package meridian.txn;

import java.util.List;
import java.util.Optional;
import meridian.model.KeyRange;

/// What one request has found at the start of a range, or at its end in reverse. It may have found
/// nothing although later keys exist.
///
/// @param rows the rows in scan order. A key that the transaction has written has the version
///   `UNCOMMITTED`, and [Projection.Prefixes] replaces keys by their prefixes
/// @param tally the result of a count, which has no `rows`
/// @param sizes the result of a request for sizes, which has no `rows`
/// @param isSummary whether the servers have sent a summary, rather than the rows to compute it
///   from
/// @param rest the keys that remain to be read
public record Stretch(
    List<Reading.Row> rows, Tally tally, RangeSizes sizes, boolean isSummary, KeyRange rest) {
  private static final RangeSizes NO_SIZES = new RangeSizes(List.of());

  /// Computes a projection other than sizes from all rows that precede `rest`.
  public static Stretch of(Reading.Range asked, List<Reading.Row> all, KeyRange rest) {
    var reader = new StretchReader(new TxnBuffer(), asked);
    reader.take(all, asked.upTo(rest));
    return reader.result();
  }

  static Stretch of(List<Reading.Row> rows, KeyRange rest) {
    return new Stretch(rows, Tally.NONE, NO_SIZES, false, rest);
  }

  static Stretch of(Tally tally, boolean isSummary, KeyRange rest) {
    return new Stretch(List.of(), tally, NO_SIZES, isSummary, rest);
  }

  /// Returns the request that continues after this stretch, unless the range or the limit has been
  /// reached.
  public Optional<Reading.Range> continuation(Reading.Range asked) {
    return rest.isEmpty() || (asked.limit() > 0 && rows.size() >= asked.limit())
        ? Optional.empty()
        : Optional.of(asked.with(rest, asked.limit() == 0 ? 0 : asked.limit() - rows.size()));
  }
}
