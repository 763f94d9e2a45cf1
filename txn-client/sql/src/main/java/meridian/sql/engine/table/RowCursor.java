package meridian.sql.engine.table;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import meridian.model.Key;
import meridian.model.Value;
import meridian.sql.engine.catalog.Batches;
import meridian.txn.Entry;
import org.jspecify.annotations.Nullable;

/// Reads the rows behind the entries of an index, a page at a time.
final class RowCursor {
  private record Encoded(Value suffix, Value bytes) {}

  private final TableReader reader;
  private final StoredIndex index;
  private final EntryCursor entries;
  private final ArrayDeque<Encoded> page = new ArrayDeque<>();

  private @Nullable BiPredicate<Key, StoredRow> keeps;
  private boolean skipsRows;

  RowCursor(TableReader reader, StoredIndex index, EntryCursor entries) {
    this.reader = reader;
    this.index = index;
    this.entries = entries;
  }

  /// Makes it skip the rows that fail a test, which also gets the key under which each was found.
  RowCursor keeping(BiPredicate<Key, StoredRow> test) {
    keeps = test;
    return this;
  }

  /// Makes it give the key of each entry in place of the row's bytes, for an [EntryDecoder].
  void skipRows() {
    skipsRows = true;
  }

  /// Decodes from one to `max` rows, or none after the last one.
  <T> List<T> next(int max, BiFunction<Value, Value, T> decoder) {
    for (boolean hasMore = true; hasMore && page.isEmpty(); ) {
      hasMore = readPage(max);
    }
    var rows = new ArrayList<T>(Math.min(max, page.size()));
    while (rows.size() < max && !page.isEmpty()) {
      Encoded row = page.removeFirst();
      rows.add(decoder.apply(row.suffix(), row.bytes()));
    }
    return rows;
  }

  /// Decodes all remaining rows.
  List<StoredRow> remaining() {
    var all = new ArrayList<StoredRow>();
    for (boolean hasMore = true; hasMore; ) {
      hasMore = all.addAll(next(Batches.SIZE, reader.table().format::decode));
    }
    return all;
  }

  private boolean readPage(int wanted) {
    List<Entry> found = entries.next(wanted);
    if (index.isRows()) {
      found.forEach(row -> add(row.key(), reader.suffixOf(index, row.key()), row.value()));
    } else if (skipsRows) {
      for (Entry entry : found) {
        reader.useValuesOf(entry.value());
        page.add(new Encoded(entry.value(), reader.suffixOf(index, entry.key())));
      }
    } else {
      List<Value> suffixes = found.stream().map(Entry::value).toList();
      List<Optional<Value>> rows = reader.rows(suffixes);
      for (int i = 0; i < suffixes.size(); i++) {
        // An entry without a row was read at another time, which the transaction will detect.
        if (rows.get(i).isPresent()) {
          add(found.get(i).key(), suffixes.get(i), rows.get(i).get());
        }
      }
    }
    return !found.isEmpty();
  }

  private void add(Key key, Value suffix, Value bytes) {
    if (keeps == null || keeps.test(key, reader.table().format.decode(suffix, bytes))) {
      page.add(new Encoded(suffix, bytes));
    }
  }
}
