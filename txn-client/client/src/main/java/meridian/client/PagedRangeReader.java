package meridian.client;

import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Timestamp;
import meridian.txn.Entry;
import meridian.txn.Moment;
import meridian.txn.TxnOptions;

/// Reads a range page by page. Each page is a separate transaction that reads one server response,
/// so the total size of the range is unlimited. A scan that ends with its first page costs no more
/// than that read.
final class PagedRangeReader<T> implements Supplier<List<T>> {
  /// How the pages of a scan relate to each other.
  enum Pages {
    OF_ONE_SNAPSHOT,
    INDEPENDENT
  }

  /// @param snapshot the timestamp of the read, if it has one
  private record Page<T>(List<T> rows, KeyRange rest, Optional<Timestamp> snapshot) {}

  private final BiFunction<ReadTransaction, List<Entry>, List<T>> rowsOf;
  private final Database database;
  private final ReadOptions how;

  /// Whether this reader must choose and retain a snapshot. A caller that names a timestamp retains
  /// it itself.
  private final boolean needsSnapshot;

  private final boolean reverse;
  private final Runnable onProgress;
  private Optional<Timestamp> snapshot = Optional.empty();
  private KeyRange left;
  private long wanted;

  /// @param limit the maximum number of rows, or 0 for no limit
  PagedRangeReader(
      Database database,
      ReadOptions how,
      Pages pages,
      KeyRange range,
      int limit,
      boolean reverse,
      Runnable onProgress,
      BiFunction<ReadTransaction, List<Entry>, List<T>> rowsOf) {
    this.rowsOf = rowsOf;
    this.database = database;
    this.how = how;
    this.needsSnapshot =
        pages == Pages.OF_ONE_SNAPSHOT
            && how.reads() != TxnOptions.Reads.NEAREST
            && !(how.moment() instanceof Moment.Exactly);
    this.reverse = reverse;
    this.onProgress = onProgress;
    this.left = range;
    this.wanted = limit == 0 ? Long.MAX_VALUE : limit;
  }

  @Override
  public List<T> get() {
    // Continue after an empty page: skipping a long run of deleted keys in one transaction could
    // exceed its deadline (rule S15).
    while (wanted > 0) {
      int asked = (int) Math.min(wanted, Limits.PAGE_ROWS_MAX);
      KeyRange range = left;
      Page<T> page = database.read(options(), tx -> read(tx, range, asked));
      long stillWanted = page.rest().isEmpty() ? 0 : wanted - page.rows().size();
      if (needsSnapshot && stillWanted > 0) {
        if (page.snapshot().isEmpty()) {
          // No timestamp is known to show a strict page together with the rest, so start again at
          // one that the leaders supply (rule S23).
          Database timed = how.timeout().map(database::withTimeout).orElse(database);
          snapshot = Optional.of(timed.afterAllCommits(range));
          continue;
        }
        snapshot = page.snapshot();
        database.continueScan(snapshot.get());
      }
      wanted = stillWanted;
      left = page.rest();
      if (!page.rows().isEmpty()) {
        return page.rows();
      }
      onProgress.run();
    }
    return List.of();
  }

  private ReadOptions options() {
    return snapshot
        .map(ReadOptions::at)
        .map(then -> how.timeout().map(then::within).orElse(then))
        .orElse(how);
  }

  private Page<T> read(ReadTransaction tx, KeyRange range, int limit) {
    ReadTransaction.Page page = tx.firstPage(range, limit, reverse);
    return new Page<>(rowsOf.apply(tx, page.rows()), page.rest(), tx.snapshot());
  }
}
