package meridian.shell.sql;

import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.sql.copy.CopyFormat;
import meridian.sql.engine.session.CopyIn;
import meridian.sql.engine.session.Portal;
import meridian.sql.syntax.SqlError;

/// Inserts many rows of text fields with one COPY. A failure has no effect, and leaves an open
/// transaction usable.
///
/// @param target the table and its list of columns, as COPY names them
record BulkInsert(ShellSession sql, String target) {
  /// The maximum rows and characters in a batch, well below the limits of a transaction.
  static final int ROWS_MAX = 5_000;

  static final long CHARS_MAX = 2_000_000;

  private static final int CHUNK_BYTES = 64 << 10;

  /// @param rows one field of UTF-8 for each column; an empty field is NULL
  void execute(Stream<List<Optional<byte[]>>> rows) {
    var data = new ByteArrayOutputStream();
    sql.attempt(
        () -> {
          try (Portal portal = begin()) {
            CopyIn copy = portal.copyIn().orElseThrow();
            rows.forEach(
                row -> {
                  data.writeBytes(CopyFormat.TEXT.row(row));
                  if (data.size() >= CHUNK_BYTES) {
                    sql.session().write(copy, data.toByteArray());
                    data.reset();
                  }
                });
            sql.session().write(copy, data.toByteArray());
            sql.session().finish(copy);
          }
        });
  }

  /// Returns the number of fields in a row.
  int columns() {
    try (Portal portal = begin()) {
      return portal.copyIn().orElseThrow().columns();
    }
  }

  private Portal begin() {
    return sql.session().execute("COPY " + target + " FROM STDIN (ENCODING 'UTF8')");
  }

  /// Whether an error is independent of the rows' contents, such as a conflict or a lost
  /// connection.
  static boolean isUnrelatedToRows(SqlError error) {
    return error.state().matches("(08|25|28|40|72)...|42501|42P01|57014");
  }
}
