package meridian.backup;

import com.github.luben.zstd.ZstdIOException;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.zip.ZipException;
import meridian.model.Key;
import meridian.model.Limits;
import meridian.model.Value;

/// Reads a file that [PartWriter] has written.
final class PartReader implements Rows {
  private static final int BUFFER_BYTES = 64 * 1024;

  private final Folder folder;
  private final String name;
  private final DataInputStream in;

  PartReader(Folder folder, String name) throws IOException {
    this.folder = folder;
    this.name = name;
    InputStream file = folder.read(name);
    try {
      this.in =
          new DataInputStream(
              new BufferedInputStream(Codec.of(name).decompress(file), BUFFER_BYTES));
    } catch (EOFException | ZipException noGzip) {
      file.close();
      throw damaged();
    }
  }

  @Override
  public Optional<Row> next() throws IOException {
    try {
      int high = in.read();
      return high < 0
          ? Optional.empty()
          : Optional.of(row(high << Byte.SIZE | in.readUnsignedByte()));
    } catch (EOFException | ZipException | ZstdIOException damaged) {
      throw damaged();
    }
  }

  private Row row(int keyBytes) throws IOException {
    int valueBytes = in.readInt();
    if (keyBytes == 0
        || keyBytes > Limits.KEY_BYTES_MAX
        || valueBytes < PartWriter.DELETED
        || valueBytes > Limits.VALUE_BYTES_MAX) {
      throw damaged();
    }
    Key key = Key.wrap(bytes(keyBytes));
    return new Row(
        key,
        valueBytes == PartWriter.DELETED
            ? Optional.empty()
            : Optional.of(Value.wrap(bytes(valueBytes))));
  }

  private byte[] bytes(int length) throws IOException {
    var bytes = new byte[length];
    in.readFully(bytes);
    return bytes;
  }

  private BackupException damaged() {
    return folder.damaged(name, "is damaged");
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
