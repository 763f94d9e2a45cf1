package meridian.directory;

import meridian.client.Database;
import meridian.model.Key;
import meridian.model.Value;

/// Writes the rows that a server keeps about itself, and writes again only when they change.
final class ServerRows {
  private ServerRows() {}

  /// A write that has timed out may still commit. Each write reads the row, so that it aborts if a
  /// later one has overtaken it (rules N10 and K8).
  static void replace(Database directory, Key key, Value row) {
    directory.transact(
        tx -> {
          var _ = tx.get(key);
          tx.put(key, row);
          return true;
        });
  }
}
