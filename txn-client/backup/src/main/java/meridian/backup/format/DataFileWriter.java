package meridian.backup.format;

import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;
import meridian.backup.Row;
import meridian.backup.format.Manifest.Part;
import meridian.backup.format.Manifest.Witness;
import meridian.backup.store.BackupLocation;
import meridian.model.Key;

/// Writes one file of rows, compressed according to its extension.
public final class DataFileWriter implements Closeable {

  private static final int BUFFER_BYTES = 64 * 1024;

  private final ChecksummedFileWriter file;
  private final OutputStream compressed;
  private final DataOutputStream out;

  private Key first = Key.EMPTY;
  private Key last = Key.EMPTY;
  private int longest;
  private boolean hasDeadlines;
  private long rows;
  private long contentBytes;

  /// Overwrites an existing file, which is safe because no manifest lists it yet.
  public DataFileWriter(BackupLocation folder, String name, int compression) throws IOException {
    file = new ChecksummedFileWriter(folder, name);
    compressed = CompressionCodec.of(name).compress(file.stream(), compression);
    out = new DataOutputStream(new BufferedOutputStream(compressed, BUFFER_BYTES));
  }

  public void write(Row row) throws IOException {
    row.writeTo(out);
    hasDeadlines |= row.deadline().isPresent();
    first = rows == 0 ? row.key() : first;
    last = row.key();
    longest = Math.max(longest, row.key().size());
    rows++;
    contentBytes += row.size();
  }

  /// Returns the uncompressed size of the rows written.
  public long contentBytes() {
    return contentBytes;
  }

  /// Makes the file durable, and returns its manifest entry.
  ///
  /// @param witness identifies the cluster that the rows came from
  public Part finish(Optional<Witness> witness) throws IOException {
    out.close();
    Manifest.Checksum sum = file.finish();
    return new Part(
        sum.file(), rows, sum.bytes(), first, last, longest, sum.sha256(), witness, hasDeadlines);
  }

  @Override
  public void close() throws IOException {
    try (file) {
      compressed.close();
    }
  }
}
