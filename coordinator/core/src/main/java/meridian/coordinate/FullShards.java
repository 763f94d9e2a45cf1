package meridian.coordinate;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import meridian.commit.TxnStatus;
import meridian.log.Ballot;
import meridian.log.Decision;
import meridian.model.AbortReason;
import meridian.model.ShardId;
import meridian.node.Now;

/// Shards that have just refused a write for want of room (rule F1). Each such refusal is an entry
/// in a log that has little room left, so one a second has to do for all clients.
final class FullShards {
  private static final long REMEMBER_MICROS = 1_000_000;

  /// @param ballot in which it was full; another leader may have room
  private record Full(Ballot ballot, String why, long untilMicros) {}

  private final Router router;
  private final Map<ShardId, Full> shards = new TreeMap<>();

  FullShards(Router router) {
    this.router = router;
  }

  /// A shard has voted.
  void voted(ShardId shard, TxnStatus status, Now now) {
    if (status instanceof TxnStatus.Settled(Decision.Abort(AbortReason reason))
        && reason.kind() == AbortReason.Kind.OVERLOADED) {
      long until = now.monotonicMicros() + REMEMBER_MICROS;
      shards.put(shard, new Full(router.ballot(shard), reason.detail(), until));
    }
  }

  /// Why a transaction need not be tried, if a shard would refuse it.
  ///
  /// @param needRoom whether it leaves something behind on a shard
  Optional<String> complaint(Predicate<ShardId> needRoom, Now now) {
    if (shards.isEmpty()) {
      return Optional.empty();
    }
    shards
        .entrySet()
        .removeIf(
            known ->
                known.getValue().untilMicros <= now.monotonicMicros()
                    || router.ballot(known.getKey()).isAbove(known.getValue().ballot));
    return shards.entrySet().stream()
        .filter(known -> needRoom.test(known.getKey()))
        .map(known -> known.getValue().why)
        .findFirst();
  }
}
