package meridian.coordinate;

import java.util.Map;
import java.util.TreeMap;
import meridian.model.ShardId;

/// Whether the fast path of a shard pays for this coordinator. It may always be left unused: the
/// leader's log goes on beside it. Where tentative votes are rarely the first proof, because keys
/// are contended, a member is down, or a follower stands beside the coordinator anyway, they cost a
/// record and a message each and save nobody anything; so this coordinator asks for none for a
/// while. Another, which stands elsewhere, may go on, and the group needs no new ballot.
final class FastGain {
  /// So many proofs are looked at together.
  static final int WINDOW = 64;

  /// With fewer than this many of a hundred proven fast, nobody had better be asked.
  static final int PERCENT_MIN = 30;

  /// Then it is tried again after so long.
  static final long REST_MICROS = 60_000_000;

  private static final int PERCENT = 100;

  private static final class Count {
    int proofs;
    int fast;
    long restUntilMicros;
  }

  private final Map<ShardId, Count> counts = new TreeMap<>();

  /// Whether the electorate of a shard is to be asked, if it has one.
  boolean isWorthwhile(ShardId shard, long nowMicros) {
    Count count = counts.get(shard);
    return count == null || nowMicros >= count.restUntilMicros;
  }

  /// A vote is proven for which the electorate was asked too.
  void proven(ShardId shard, boolean fast, long nowMicros) {
    Count count = counts.computeIfAbsent(shard, s -> new Count());
    count.proofs++;
    count.fast += fast ? 1 : 0;
    if (count.proofs == WINDOW) {
      if (count.fast * PERCENT < WINDOW * PERCENT_MIN) {
        count.restUntilMicros = nowMicros + REST_MICROS;
      }
      count.proofs = 0;
      count.fast = 0;
    }
  }
}
