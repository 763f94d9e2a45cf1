package meridian.txn;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import meridian.base.Sha256;
import meridian.model.Key;
import meridian.model.Limits;
import meridian.model.TxnId;

/// Names *shares*: turns of which several transactions may have one on the same key (rule L21).
///
/// A share is the turn of a longer key: the shared key, a marker, and a hash of its holder. So it
/// is claimed, renewed and restored like any turn, and only the leader's queues treat it
/// differently.
public final class Shares {
  /// No tuple continues with its first byte, so a share sorts right after its key.
  private static final byte[] MARKER = {-1, 's', 'h', 'a', 'r', 'e', -1};

  private static final int HOLDER_BYTES = 8;
  private static final int SUFFIX_BYTES = MARKER.length + HOLDER_BYTES;

  private Shares() {}

  /// Returns a transaction's share of a key, or the key itself if that is too long to be shared.
  public static Key of(Key key, TxnId holder) {
    if (key.size() + SUFFIX_BYTES > Limits.KEY_BYTES_MAX) {
      return key;
    }
    byte[] hash =
        Sha256.start().digest(holder.firstAttempt().toString().getBytes(StandardCharsets.UTF_8));
    return Key.wrap(
        ByteBuffer.allocate(key.size() + SUFFIX_BYTES)
            .put(prefix(key).unsafeBytes())
            .put(hash, 0, HOLDER_BYTES)
            .array());
  }

  /// Returns the prefix of all shares of a key.
  public static Key prefix(Key key) {
    return Key.wrap(
        ByteBuffer.allocate(key.size() + MARKER.length).put(key.unsafeBytes()).put(MARKER).array());
  }

  public static boolean isShare(Key turn) {
    int start = turn.size() - SUFFIX_BYTES;
    return start >= 0
        && Arrays.equals(
            turn.unsafeBytes(), start, start + MARKER.length, MARKER, 0, MARKER.length);
  }

  /// Returns the key that a turn locks, whether or not it is a share.
  public static Key subject(Key turn) {
    return isShare(turn)
        ? Key.wrap(Arrays.copyOf(turn.unsafeBytes(), turn.size() - SUFFIX_BYTES))
        : turn;
  }
}
