package meridian.backup;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Reads rows from text.
interface RowParser extends Closeable {
  /// A row, or what is wrong with it.
  sealed interface Parsed {
    record Good(TextRow row) implements Parsed {}

    record Bad(String why) implements Parsed {}
  }

  /// The next row; nothing at the end.
  ///
  /// @throws BackupException if nothing more can be read after this
  Optional<Parsed> next() throws IOException;

  /// The line at which that row begins.
  long number();

  /// What the user should know about how the text so far was read.
  default List<String> notices() {
    return List.of();
  }
}
