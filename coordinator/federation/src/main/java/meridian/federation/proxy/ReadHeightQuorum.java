package meridian.federation.proxy;

import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import meridian.federation.agreement.Agreement;
import meridian.federation.fast.KeyFilter;
import meridian.federation.membership.Committee;
import meridian.model.NodeId;
import meridian.node.Effects;
import meridian.node.Now;

/// Finds out when the local replica has applied every block that was committed before a strict read
/// began (rule U1).
///
/// Each round asks all replicas for the height of their highest certificate. The round is confirmed
/// once a quorum has reported heights that the local replica has applied. This suffices because any
/// quorum includes an honest replica with a certificate for the last committed block. A faulty
/// replica that reports too great a height merely does not count toward the quorum.
final class ReadHeightQuorum {
  /// While a round is in progress, new reads accumulate for this long and share the next round.
  private static final long GATHER_MICROS = 5_000;

  private static final long RETRY_MICROS = 200_000;
  private static final int ROUNDS_MAX = 128;

  private final NavigableMap<Long, Map<NodeId, Long>> heightsByRound = new TreeMap<>();
  private long started;
  private long startedMicros;
  private long confirmed;

  /// @param base a random initial round number, so that replies to a previous process are ignored
  ReadHeightQuorum(long base) {
    this.started = base;
    this.confirmed = base;
  }

  /// The first round that can confirm a read that begins now.
  long nextRound() {
    return started + 1;
  }

  boolean hasConfirmed(long round) {
    return round <= confirmed;
  }

  /// Starts a round if the awaited one has not begun, or its replies are late.
  ///
  /// @param keys the keys of all unconfirmed reads, since a round also confirms the reads of
  ///   earlier rounds
  void startRoundIfDue(
      long awaited, Supplier<KeyFilter> keys, Agreement agreement, Now now, Effects out) {
    long pause =
        awaited > started && heightsByRound.size() < ROUNDS_MAX ? GATHER_MICROS : RETRY_MICROS;
    if (hasConfirmed(awaited)
        || (!heightsByRound.isEmpty() && now.monotonicMicros() - startedMicros < pause)) {
      return;
    }
    if (heightsByRound.size() == ROUNDS_MAX) {
      heightsByRound.pollFirstEntry();
    }
    startedMicros = now.monotonicMicros();
    heightsByRound.put(++started, new TreeMap<>());
    var query = new HeightMessage.Query(agreement.committee().shard(), started, keys.get());
    agreement.committee().replicas().forEach(replica -> out.send(replica, query));
  }

  void on(HeightMessage.Reply reply, NodeId from) {
    Optional.ofNullable(heightsByRound.get(reply.round()))
        .ifPresent(heights -> heights.put(from, reply.height()));
  }

  void forget(NodeId replica) {
    heightsByRound.values().forEach(heights -> heights.remove(replica));
  }

  /// Confirms the newest round in which a quorum reported heights of at most `appliedHeight`.
  /// Returns false if there is no such round.
  boolean advance(Committee committee, long appliedHeight) {
    for (var round : heightsByRound.reversed().entrySet()) {
      int reached = 0;
      for (NodeId replica : committee.replicas()) {
        if (round.getValue().getOrDefault(replica, Long.MAX_VALUE) <= appliedHeight) {
          reached++;
        }
      }
      if (reached >= committee.quorum()) {
        confirmed = round.getKey();
        heightsByRound.headMap(confirmed, true).clear();
        return true;
      }
    }
    return false;
  }
}
