package meridian.txn;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import meridian.model.ChangeCursor;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;

/// The position of a watch. Its text is the letter `w`, followed by the fields and their checksum
/// in URL-safe Base64.
///
/// @param cluster the identity of the cluster that issued it; 0 for any cluster
/// @param isInSnapshot whether the watch is still reading its initial snapshot; if so, the keys
///   after the cursor's key remain to be read at the cursor's timestamp
public record WatchToken(long cluster, KeyRange range, ChangeCursor cursor, boolean isInSnapshot) {
  private static final String PREFIX = "w";
  private static final int FIXED_BYTES = 2 * Long.BYTES + 1 + 4 * Integer.BYTES;
  private static final int ABSENT = -1;

  /// A position in any cluster, just after a timestamp.
  public static WatchToken after(Timestamp ts) {
    return new WatchToken(0, KeyRange.ALL, ChangeCursor.after(ts), false);
  }

  public String format() {
    List<Optional<Key>> keys = List.of(Optional.of(range.start()), range.end(), cursor.key());
    ByteBuffer out =
        ByteBuffer.allocate(
            FIXED_BYTES + keys.stream().flatMap(Optional::stream).mapToInt(Key::size).sum());
    out.putLong(cluster).putLong(cursor.timestamp().packed()).put((byte) (isInSnapshot ? 1 : 0));
    for (Optional<Key> key : keys) {
      out.putInt(key.map(Key::size).orElse(ABSENT)).put(key.orElse(Key.EMPTY).unsafeBytes());
    }
    var checksum = new CRC32C();
    checksum.update(out.array(), 0, out.position());
    out.putInt((int) checksum.getValue());
    return PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(out.array());
  }

  /// @throws InvalidRequest if the text is not the result of [#format]
  public static WatchToken parse(String text) {
    // Formatting the parsed token again verifies the checksum, and rejects trailing data.
    return read(text)
        .filter(token -> token.format().equals(text))
        .orElseThrow(
            () ->
                new InvalidRequest(
                    "the watch token is damaged: copy it again, or start from a snapshot"));
  }

  private static Optional<WatchToken> read(String text) {
    if (!text.startsWith(PREFIX)) {
      return Optional.empty();
    }
    try {
      ByteBuffer in =
          ByteBuffer.wrap(Base64.getUrlDecoder().decode(text.substring(PREFIX.length())));
      long cluster = in.getLong();
      var ts = new Timestamp(in.getLong());
      boolean isInSnapshot = in.get() != 0;
      var range = new KeyRange(key(in).orElse(Key.EMPTY), key(in));
      return Optional.of(
          new WatchToken(cluster, range, new ChangeCursor(ts, key(in)), isInSnapshot));
    } catch (IllegalArgumentException | BufferUnderflowException malformed) {
      return Optional.empty();
    }
  }

  private static Optional<Key> key(ByteBuffer in) {
    int size = in.getInt();
    if (size < 0 || size > in.remaining()) {
      return Optional.empty();
    }
    byte[] bytes = new byte[size];
    in.get(bytes);
    return Optional.of(Key.wrap(bytes));
  }
}
