package meridian.client;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import meridian.model.Limits;
import meridian.model.Loops;
import meridian.txn.Entry;
import meridian.txn.Reading;
import meridian.txn.Stretch;

/// Divides the rows of a scan into pages of at most [Limits#PAGE_ROWS_MAX], so that a caller can
/// process each in one transaction. An empty page marks the end.
final class RowPages<T> implements Supplier<List<T>> {
  private final Supplier<Optional<Stretch>> source;
  private final Function<Reading.Row, T> converter;
  private final Runnable onProgress;
  private List<Reading.Row> rows = List.of();
  private int taken;

  RowPages(
      Supplier<Optional<Stretch>> source, Function<Reading.Row, T> converter, Runnable onProgress) {
    this.source = source;
    this.converter = converter;
    this.onProgress = onProgress;
  }

  static Entry entryOf(Reading.Row row) {
    boolean isOwn = row.version().equals(Reading.Row.UNCOMMITTED);
    return new Entry(row.key(), row.value(), isOwn ? Optional.empty() : Optional.of(row.version()));
  }

  @Override
  public List<T> get() {
    while (taken == rows.size()) {
      Optional<Stretch> next = source.get();
      if (next.isEmpty()) {
        return List.of();
      }
      rows = next.get().rows();
      taken = 0;
      if (rows.isEmpty()) {
        onProgress.run();
      }
    }
    int first = taken;
    taken = Math.min(rows.size(), first + Limits.PAGE_ROWS_MAX);
    return Loops.map(rows.subList(first, taken), converter);
  }
}
