package meridian.backup;

import java.io.Closeable;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Predicate;
import meridian.model.Key;

/// An iterator over rows in key order, without duplicate keys.
public interface RowIterator extends Closeable {
  /// Returns the next row, or empty on every call after the last row.
  Optional<Row> next() throws IOException;

  /// Returns an iterator that skips the rows with some keys. Closing it closes this one.
  default RowIterator without(Predicate<Key> isSkipped) {
    RowIterator all = this;
    return new RowIterator() {
      @Override
      public Optional<Row> next() throws IOException {
        Optional<Row> row = all.next();
        while (row.map(Row::key).filter(isSkipped).isPresent()) {
          row = all.next();
        }
        return row;
      }

      @Override
      public void close() throws IOException {
        all.close();
      }
    };
  }

  /// Returns an empty iterator.
  static RowIterator none() {
    return new RowIterator() {
      @Override
      public Optional<Row> next() {
        return Optional.empty();
      }

      @Override
      public void close() {}
    };
  }
}
