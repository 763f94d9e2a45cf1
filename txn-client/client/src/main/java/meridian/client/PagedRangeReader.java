package meridian.client;

import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.txn.Entry;

/// Reads a range page by page. Each page is a separate transaction that reads one server response,
/// so the total size of the range is unlimited.
final class PagedRangeReader<T> implements Supplier<List<T>> {
  private record Page<T>(List<T> rows, KeyRange rest) {}

  private final BiFunction<ReadTransaction, List<Entry>, List<T>> rowsOf;
  private final Database database;
  private final ReadOptions how;
  private final boolean reverse;
  private final Runnable onProgress;
  private KeyRange left;
  private long wanted;

  /// @param limit the maximum number of rows, or 0 for no limit
  PagedRangeReader(
      Database database,
      ReadOptions how,
      KeyRange range,
      int limit,
      boolean reverse,
      Runnable onProgress,
      BiFunction<ReadTransaction, List<Entry>, List<T>> rowsOf) {
    this.rowsOf = rowsOf;
    this.database = database;
    this.how = how;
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
      Page<T> page = database.read(how, tx -> read(tx, range, asked));
      wanted = page.rest().isEmpty() ? 0 : wanted - page.rows().size();
      left = page.rest();
      if (!page.rows().isEmpty()) {
        return page.rows();
      }
      onProgress.run();
    }
    return List.of();
  }

  private Page<T> read(ReadTransaction tx, KeyRange range, int limit) {
    ReadTransaction.Page page = tx.firstPage(range, limit, reverse);
    return new Page<>(rowsOf.apply(tx, page.rows()), page.rest());
  }
}
