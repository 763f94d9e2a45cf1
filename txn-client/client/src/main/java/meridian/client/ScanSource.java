package meridian.client;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import meridian.txn.Entry;
import meridian.txn.Reading;
import meridian.txn.Stretch;

/// Where a [RangeScan] reads: in a transaction, or page by page outside of one.
interface ScanSource {
  /// Reads all rows in one transaction.
  List<Entry> rows(Reading.Range range);

  /// Starts a read that keeps no rows. A call that fails can be repeated.
  ///
  /// @param isOrdered false if the stretches may come in any order
  Supplier<Optional<Stretch>> stretches(Reading.Range range, boolean isOrdered);

  /// Starts a paged read of entries. An empty page marks the end.
  ///
  /// @param onProgress runs when the scan has advanced without finding a row
  default Supplier<List<Entry>> pages(Reading.Range range, boolean isOrdered, Runnable onProgress) {
    return new RowPages<>(stretches(range, isOrdered), RowPages::entryOf, onProgress);
  }
}
