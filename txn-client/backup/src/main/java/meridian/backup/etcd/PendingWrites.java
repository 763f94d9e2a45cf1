package meridian.backup.etcd;

import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import meridian.backup.Row;
import meridian.client.Transaction;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;

/// The writes of an import's next transaction. The last row for a key wins.
final class PendingWrites {
  private static final int BATCH_KEYS = 3_000;
  private static final int BATCH_BYTES = 1024 * 1024;

  // A transaction also needs room for the import's state and a range deletion.
  private static final int KEYS_MAX = Limits.TXN_KEYS_MAX - 100;
  private static final int BYTES_MAX = Limits.TXN_BYTES_MAX - 64 * 1024;

  private final ImportScope scope;
  private final NavigableMap<Key, Row> rows = new TreeMap<>();
  private Optional<KeyRange> deleted = Optional.empty();
  private long bytes;

  PendingWrites(ImportScope scope) {
    this.scope = scope;
  }

  /// Deletes a range, in place of any earlier range, before the rows are written.
  void delete(KeyRange range) {
    deleted = Optional.of(range);
  }

  void add(Row row) {
    Row replaced = rows.put(row.key(), row);
    bytes += row.size() - (replaced == null ? 0 : replaced.size());
  }

  /// Whether the writes are worth a transaction of their own.
  boolean isFullBatch() {
    return rows.size() >= BATCH_KEYS || bytes >= BATCH_BYTES || deleted.isPresent();
  }

  boolean hasRoomFor(Row row) {
    return rows.size() < KEYS_MAX && bytes + row.size() <= BYTES_MAX;
  }

  /// Replaces all deletions by one range deletion, if no key between them must remain.
  void mergeDeletions(Predicate<KeyRange> mayDelete) {
    List<Key> bounds =
        Stream.concat(
                deleted.stream(),
                rows.values().stream()
                    .filter(row -> row.value().isEmpty())
                    .map(row -> KeyRange.point(row.key())))
            .flatMap(range -> Stream.of(range.start(), range.end().orElseThrow()))
            .toList();
    if (bounds.isEmpty()) {
      return;
    }
    KeyRange span = KeyRange.of(Collections.min(bounds), Collections.max(bounds));
    if (mayDelete.test(span)) {
      deleted = Optional.of(span);
      rows.keySet().removeIf(span::contains);
      bytes = rows.values().stream().mapToLong(Row::size).sum();
    }
  }

  void writeTo(Transaction tx) {
    deleted.ifPresent(span -> scope.writable(span).forEach(tx::deleteRange));
    for (Row row : rows.values()) {
      if (row.value().isEmpty()) {
        tx.delete(row.key());
      } else if (row.deadline().isPresent()) {
        tx.putUntil(row.key(), row.value().get(), row.deadline().get());
      } else {
        tx.put(row.key(), row.value().get());
      }
    }
  }

  void clear() {
    rows.clear();
    deleted = Optional.empty();
    bytes = 0;
  }
}
