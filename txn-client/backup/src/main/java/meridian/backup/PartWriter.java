package meridian.backup;

import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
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

  private final Path path;
  private final FileChannel file;
  private final MessageDigest digest = Sha256.start();
  private final OutputStream compressed;
  private final DataOutputStream out;

  private Key first = Key.EMPTY;
  private Key last = Key.EMPTY;
  private int longest;
  private long rows;
  private long contentBytes;

  /// Replaces the file if it is there: no manifest names it yet.
  PartWriter(Path path, int compression) throws IOException {
    this.path = path;
    file =
        FileChannel.open(
            path,
            StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.WRITE);
    var hashed =
        new DigestOutputStream(new NamedOutput(path, Channels.newOutputStream(file)), digest) {
          @Override
          public void close() {
            // The file is synced after the last compressed byte.
          }
        };
    compressed = Codec.of(path).compress(hashed, compression);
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
    file.force(true);
    String sha256 = HexFormat.of().formatHex(digest.digest());
    String name = path.getFileName().toString();
    return new Part(name, rows, file.size(), first, last, longest, sha256, witness);
  }

  @Override
  public void close() throws IOException {
    try (file) {
      compressed.close();
    }
  }
}
