package meridian.backup;

import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;
import meridian.backup.Manifest.Part;
import meridian.backup.Manifest.Witness;
import meridian.model.Key;
import meridian.model.Value;

/// Writes one file of rows. Each row is
///
/// | bytes | what |
/// |---|---|
/// | 2 | the length of the key, 1 to 4096 |
/// | 4 | the length of the value, or -1 if the key was deleted |
/// | | the key, then the value |
///
/// with numbers in big-endian order, and all of it compressed as the file's name says.
final class PartWriter implements Closeable {
  /// In place of the length of a value.
  static final int DELETED = -1;

  private static final int BUFFER_BYTES = 64 * 1024;

  private final FileOutput file;
  private final OutputStream compressed;
  private final DataOutputStream out;

  private Key first = Key.EMPTY;
  private Key last = Key.EMPTY;
  private int longest;
  private long rows;
  private long contentBytes;

  /// Replaces the file if it is there: no manifest names it yet.
  PartWriter(Folder folder, String name, int compression) throws IOException {
    file = new FileOutput(folder, name, false);
    compressed = Codec.of(name).compress(file.stream(), compression);
    out = new DataOutputStream(new BufferedOutputStream(compressed, BUFFER_BYTES));
  }

  void write(Row row) throws IOException {
    out.writeShort(row.key().size());
    out.writeInt(row.value().map(Value::size).orElse(DELETED));
    out.write(row.key().unsafeBytes());
    if (row.value().isPresent()) {
      out.write(row.value().get().unsafeBytes());
    }
    first = rows == 0 ? row.key() : first;
    last = row.key();
    longest = Math.max(longest, row.key().size());
    rows++;
    contentBytes += row.size();
  }

  /// How much was written, before it was compressed.
  long contentBytes() {
    return contentBytes;
  }

  /// Has everything on the disk before it returns.
  ///
  /// @param witness of the cluster that the rows are from
  Part finish(Optional<Witness> witness) throws IOException {
    out.close();
    Manifest.Checksum sum = file.finish();
    return new Part(sum.file(), rows, sum.bytes(), first, last, longest, sum.sha256(), witness);
  }

  @Override
  public void close() throws IOException {
    try (file) {
      compressed.close();
    }
  }
}
