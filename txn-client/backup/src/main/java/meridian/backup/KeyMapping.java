package meridian.backup;

import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;
import meridian.model.Key;
import meridian.model.KeyRange;

/// Selects the keys that begin with one prefix, and replaces it with another. Both may be empty.

public record KeyMapping(Key from, Key to) {
  public static KeyMapping under(Key prefix) {
    return new KeyMapping(Key.EMPTY, prefix);
  }

  /// @param key must have the prefix
  public Key apply(Key key) {
    return KeyUtils.join(
        to, Key.wrap(Arrays.copyOfRange(key.unsafeBytes(), from.size(), key.size())));
  }

  /// @param range must have keys with the prefix
  public KeyRange apply(KeyRange range) {
    KeyRange selected = range.intersect(KeyRange.prefix(from));
    return new KeyRange(
        apply(selected.start()),
        selected
            .end()
            .filter(end -> end.startsWith(from))
            .map(this::apply)
            .or(KeyRange.prefix(to)::end));
  }

  /// @param rows must not begin before the prefix
  public RowIterator apply(RowIterator rows) {
    return new RowIterator() {
      private boolean isAtEnd;

      @Override
      public Optional<Row> next() throws IOException {
        Optional<Row> row =
            isAtEnd ? Optional.empty() : rows.next().filter(one -> one.key().startsWith(from));
        isAtEnd = row.isEmpty();
        return from.equals(to)
            ? row
            : row.map(one -> new Row(apply(one.key()), one.value(), one.deadline()));
      }

      @Override
      public void close() throws IOException {
        rows.close();
      }
    };
  }
}
