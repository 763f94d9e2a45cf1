package meridian.backup;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Optional;
import meridian.client.EntryWithLifetime;
import meridian.model.Key;
import meridian.model.LeaseSpace;
import meridian.model.Lifetime;
import meridian.model.Limits;
import meridian.model.RequestResults;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.txn.Entry;

/// A key and its value, which is empty if the key was deleted since the previous backup.
///
/// @param deadline when the key expires
public record Row(Key key, Optional<Value> value, Optional<Timestamp> deadline) {
  /// The value length that marks a deletion.
  private static final int DELETED = -1;

  /// The flag in the key-length field that marks a row with an expiry deadline (backup format 3).
  private static final int HAS_DEADLINE = 0x8000;

  public Row(Key key, Optional<Value> value) {
    this(key, value, Optional.empty());
  }

  /// Converts a version of a key to a backup row. Leases and their keys count as deleted, because
  /// no holder would renew them in a restored cluster. So do a federation's request results, which
  /// have no deadline, and which only their own members may write.
  ///
  /// @param written the version's timestamp
  public static Row of(Key key, Optional<Value> value, Lifetime lifetime, Timestamp written) {
    return lifetime instanceof Lifetime.Leased
            || LeaseSpace.contains(key)
            || EtcdCopies.isTransient(key)
            || (lifetime.isNone() && RequestResults.ALL.contains(key))
        ? new Row(key, Optional.empty())
        : new Row(
            key,
            value.map(stored -> EtcdCopies.portable(key, stored, written)),
            lifetime.deadline());
  }

  /// Converts a row of a scan, as above.
  public static Row of(EntryWithLifetime scanned) {
    Entry entry = scanned.entry();
    return of(
        entry.key(), Optional.of(entry.value()), scanned.lifetime(), entry.version().orElseThrow());
  }

  /// Writes the form that `docs/reference/backup-format.md` describes.
  public void writeTo(DataOutputStream out) throws IOException {
    out.writeShort(key.size() | (deadline.isPresent() ? HAS_DEADLINE : 0));
    out.writeInt(value.map(Value::size).orElse(DELETED));
    if (deadline.isPresent()) {
      out.writeLong(deadline.get().packed());
    }
    out.write(key.unsafeBytes());
    out.write(value.orElse(Value.EMPTY).unsafeBytes());
  }

  /// Reads the next row; empty at the end of the stream.
  ///
  /// @throws IllegalArgumentException if the bytes are not a row
  public static Optional<Row> readFrom(DataInputStream in) throws IOException {
    int high = in.read();
    if (high < 0) {
      return Optional.empty();
    }
    int head = high << Byte.SIZE | in.readUnsignedByte();
    int keyBytes = head & ~HAS_DEADLINE;
    int valueBytes = in.readInt();
    if (keyBytes == 0
        || keyBytes > Limits.KEY_BYTES_MAX
        || valueBytes < DELETED
        || valueBytes > Limits.VALUE_BYTES_MAX) {
      throw new IllegalArgumentException("invalid length");
    }
    Optional<Timestamp> deadline =
        head == keyBytes ? Optional.empty() : Optional.of(new Timestamp(in.readLong()));
    Key key = Key.wrap(bytes(in, keyBytes));
    return Optional.of(
        new Row(
            key,
            valueBytes == DELETED
                ? Optional.empty()
                : Optional.of(Value.wrap(bytes(in, valueBytes))),
            deadline));
  }

  private static byte[] bytes(DataInputStream in, int length) throws IOException {
    var bytes = new byte[length];
    in.readFully(bytes);
    return bytes;
  }

  /// Returns the combined size of the key and the value, in bytes.
  public int size() {
    return key.size() + value.map(Value::size).orElse(0);
  }
}
