package meridian.federation.validate;

import java.util.List;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.Member;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Timestamp;

/// A starved member's claim to keys that another member keeps locking. The holder cannot lock them
/// during the turns in which the waiter outranks it (rule Z9).
///
/// Turns follow from the time alone. So a waiter gets its keys in all shards at once, and a faulty
/// waiter cannot claim the holder's turns.
record KeyClaim(int waiter, int holder, Timestamp since, List<KeyRange> keys) {
  private static final long TURN_MILLIS = 4_000;

  /// A member is outranked by another for at most two turns in a row.
  private static final long LIFETIME_MILLIS = 3 * TURN_MILLIS;

  boolean hasExpired(Timestamp time) {
    return time.millis() - since.millis() >= LIFETIME_MILLIS;
  }

  boolean isInForce(Timestamp time, Configuration configuration) {
    List<Integer> members = configuration.members().stream().map(Member::number).toList();
    long turn = time.millis() / TURN_MILLIS;
    return !hasExpired(time)
        && members.contains(waiter)
        && rank(waiter, members, turn) < rank(holder, members, turn);
  }

  /// Returns a member's rank, where the lowest goes first. Every second turn reverses the order, so
  /// any two members share the time equally. The order also rotates, so each member is first
  /// sometimes.
  private static int rank(int member, List<Integer> members, long turn) {
    int position = Math.floorMod(members.indexOf(member) - turn / 2, members.size());
    return turn % 2 == 0 ? position : -position;
  }

  static KeyClaim read(Decoder in) {
    return new KeyClaim(
        in.u8(), in.u8(), in.timestamp(), in.list(Limits.TXN_KEYS_MAX, Decoder::range));
  }

  void write(Encoder out) {
    out.u8(waiter).u8(holder).timestamp(since).list(keys, (range, to) -> to.range(range));
  }
}
