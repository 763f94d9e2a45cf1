package meridian.gateway.kv;

import com.google.protobuf.Message;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import meridian.client.Database;
import meridian.client.ReadTransaction;
import meridian.client.StatelessOperations;
import meridian.model.Key;
import meridian.model.Limits;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.txn.ParkedTurns;
import meridian.txn.Turns;

/// The keys that a caller's transaction has read for update. The token has all that a gateway needs
/// to continue or release their turns (rule L16).
///
/// @param begin the transaction's age, which orders it among the waiters
/// @param secret determines the holder's id by a hash, so that an id from an error message does not
///   yield a token
record HoldToken(Timestamp begin, long secret, int step, List<Key> keys) {
  private static final int FIXED_BYTES = 2 * Long.BYTES + 2 * Integer.BYTES;

  static HoldToken first(ReadTransaction tx) {
    return new HoldToken(tx.id().begin(), StatelessOperations.uniqueNumber(tx), 0, List.of());
  }

  /// Returns a request's hold, unless it has none or has lasted longer than a transaction may.
  static Optional<HoldToken> of(Message request, Database db) {
    return MessageFields.text(request, "hold")
        .map(HoldToken::parse)
        .filter(hold -> hold.ageMillis(db.now()) <= Limits.TXN_MILLIS_MAX);
  }

  private long ageMillis(Timestamp now) {
    return Math.abs(now.millis() - begin.millis());
  }

  /// Returns the token for another claim. Its step follows the clock, and so exceeds those of
  /// failed calls.
  HoldToken advancedTo(Timestamp now) {
    return new HoldToken(begin, secret, Math.max(step, (int) ageMillis(now)), keys);
  }

  HoldToken with(ParkedTurns turns) {
    return new HoldToken(begin, secret, turns.step(), turns.keys());
  }

  ParkedTurns turns() {
    long incarnation =
        new SequenceHasher().add(secret).finish().asReadOnlyByteBuffer().getLong() >>> 1;
    return new ParkedTurns(new TxnId(begin, incarnation, 0, 0), step, keys);
  }

  String format() {
    ByteBuffer out =
        ByteBuffer.allocate(
            FIXED_BYTES + keys.stream().mapToInt(key -> Short.BYTES + key.size()).sum());
    out.putLong(begin.packed()).putLong(secret).putInt(step);
    keys.forEach(key -> RangeToken.putKey(out, key));
    out.putInt(RangeToken.checksum(out.array(), out.position()));
    return Base64.getUrlEncoder().withoutPadding().encodeToString(out.array());
  }

  static HoldToken parse(String text) {
    return read(text)
        .orElseThrow(() -> CallFailure.invalid("hold: expected the hold of a read for update"));
  }

  private static Optional<HoldToken> read(String text) {
    try {
      ByteBuffer in = ByteBuffer.wrap(Base64.getUrlDecoder().decode(text));
      var hold =
          new HoldToken(new Timestamp(in.getLong()), in.getLong(), in.getInt(), new ArrayList<>());
      long turnBytes = 0;
      while (in.remaining() > Integer.BYTES && turnBytes <= Turns.TXN_BYTES_MAX) {
        hold.keys.add(Key.wrap(RangeToken.take(in, in.getShort())));
        turnBytes += Turns.sizeBytes(hold.keys.getLast());
      }
      boolean isValid =
          RangeToken.checksum(in.array(), in.position()) == in.getInt()
              && !in.hasRemaining()
              && hold.step >= 0
              && hold.step < ParkedTurns.LAST_STEP
              && hold.keys.stream().allMatch(key -> Limits.complaintAbout(key).isEmpty());
      return isValid ? Optional.of(hold) : Optional.empty();
    } catch (IllegalArgumentException | BufferUnderflowException damaged) {
      return Optional.empty();
    }
  }
}
