package meridian.backup;

import java.io.IOException;
import java.util.Optional;
import meridian.model.Key;

/// Rows with something put before each key.
final class PrefixedRows implements Rows {
  private final Key prefix;
  private final Rows rows;

  PrefixedRows(Key prefix, Rows rows) {
    this.prefix = prefix;
    this.rows = rows;
  }

  @Override
  public Optional<Row> next() throws IOException {
    return prefix.isEmpty()
        ? rows.next()
        : rows.next()
            .map(row -> new Row(Keys.join(prefix, row.key()), row.value(), row.deadline()));
  }

  @Override
  public void close() throws IOException {
    rows.close();
  }
}
