package meridian.storage.tables;

import java.util.Optional;

/// Reads rows in one direction. Any call can throw [DamagedBlock].

interface RowCursor {
  /// Returns the next row, or empty at the end.
  Optional<Row> next();
}
