package meridian.federation.validate;

import java.util.List;
import meridian.federation.entry.MemberTxnIds;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Timestamp;
import meridian.model.TxnPart;

/// A starved member's claim to keys that another member keeps locking. The holder cannot lock them
/// during the turns in which the waiter outranks it (rule Z9).
///
/// Turns follow from the time alone. So a waiter gets its keys in all shards at once, even while
/// they switch configurations, and a faulty waiter cannot claim the holder's turns.
///
/// @param used when the waiter last wanted the keys
/// @param keys begins with the key that the waiter was refused
record KeyClaim(int waiter, int holder, Timestamp since, Timestamp used, List<KeyRange> keys) {
  static final long TURN_MILLIS = 4_000;

  /// A member is outranked by another for at most two turns in a row.
  private static final long LIFETIME_MILLIS = 3 * TURN_MILLIS;

  /// An unused claim is suspended, or one conflict would bar an honest holder for two whole turns.
  private static final long IDLE_MILLIS = 3_000;

  boolean hasExpired(Timestamp time) {
    return time.millis() - since.millis() >= LIFETIME_MILLIS;
  }

  boolean isInUse(Timestamp time) {
    return !hasExpired(time) && time.millis() - used.millis() < IDLE_MILLIS;
  }

  boolean isInForce(Timestamp time) {
    long turn = time.millis() / TURN_MILLIS;
    return isInUse(time) && rank(waiter, turn) < rank(holder, turn);
  }

  boolean isBetween(int waitingMember, int holdingMember) {
    return waiter == waitingMember && holder == holdingMember;
  }

  boolean isUsedBy(TxnPart part) {
    return waiter == MemberTxnIds.memberOf(part.txn())
        && part.keys().anyMatch(keys.getFirst()::overlaps);
  }

  KeyClaim usedAt(Timestamp time) {
    return new KeyClaim(waiter, holder, since, time, keys);
  }

  /// Returns a member's rank, where the lowest goes first. Every second turn reverses the order, so
  /// any two members share the time equally. The others shuffle it: in a rotating order, a member
  /// would be ahead of both its neighbors in only one of n turns.
  private static long rank(int member, long turn) {
    long position = Hash.of(new Encoder().i64(turn / 2).u8(member).toBytes()).first();
    return turn % 2 == 0 ? position : ~position;
  }

  static KeyClaim read(Decoder in) {
    return new KeyClaim(
        in.u8(),
        in.u8(),
        in.timestamp(),
        in.timestamp(),
        in.list(Limits.TXN_KEYS_MAX, Decoder::range));
  }

  void write(Encoder out) {
    out.u8(waiter)
        .u8(holder)
        .timestamp(since)
        .timestamp(used)
        .list(keys, (range, to) -> to.range(range));
  }
}
