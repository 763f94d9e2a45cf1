package meridian.federation.node;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import meridian.federation.agreement.AgreementMessage;
import meridian.federation.membership.Committee;
import meridian.federation.replica.FederatedReplica;
import meridian.federation.replica.ReplicaMessage;
import meridian.federation.transfer.HandoverCheck;
import meridian.federation.transfer.PieceReply;
import meridian.federation.transfer.Query;
import meridian.ledger.format.Hash;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.node.Effects;
import meridian.node.Now;

/// Keeps messages from a replica whose configuration has keys that were retired long ago, since
/// they could certify false blocks. The replica takes its state from the newest members instead
/// (rule D13).
final class ReplicaQuarantine {
  private static final long ANSWER_LIFETIME_MICROS = 3_600_000_000L;

  private final Map<ShardId, HandoverCheck> inquiries = new TreeMap<>();

  /// By shard, the configuration in which each peer has last reported to be.
  private final Map<ShardId, Map<NodeId, Integer>> reports = new TreeMap<>();

  private long expiredAtMicros;

  /// Returns whether such a replica may see a message. It may only if a quorum of the newest
  /// members is no further, so that the shard itself has halted there.
  boolean admits(
      FederatedReplica replica, Committee newest, NodeId self, NodeId from, Message message) {
    Optional<HandoverCheck> inquiry = Optional.ofNullable(inquiries.get(newest.shard()));
    if (message instanceof ReplicaMessage.StateReply(_, PieceReply reply)) {
      inquiry.ifPresent(check -> check.receive(from, reply));
      return true;
    }
    if (message instanceof ReplicaMessage.FetchState(_, Query.StillBefore _, _)) {
      return true;
    }
    int own = replica.knownConfiguration().number();
    Map<NodeId, Integer> reported = reports.computeIfAbsent(newest.shard(), _ -> new TreeMap<>());
    if (message instanceof ReplicaMessage.Consensus(_, AgreementMessage.Status status)) {
      reported.put(from, status.requested().configuration());
    }
    reported.put(self, own);
    Committee trusted =
        inquiry
            .filter(check -> !check.isConfirmed())
            .map(HandoverCheck::oldestTrusted)
            .orElse(newest);
    if (Stream.of(newest, trusted)
        .anyMatch(one -> count(one, reported, number -> number > own) >= one.weakQuorum())) {
      replica.transferState(newest.configuration());
      return false;
    }
    return count(newest, reported, number -> number <= own) >= newest.quorum()
        || inquiry.filter(HandoverCheck::isConfirmed).isPresent();
  }

  private static long count(
      Committee committee, Map<NodeId, Integer> reported, IntPredicate isCounted) {
    return reported.entrySet().stream()
        .filter(report -> committee.contains(report.getKey()) && isCounted.test(report.getValue()))
        .count();
  }

  /// Asks whether the shard has completed the first change that retired the replica's keys.
  /// Statuses cannot show every halt: a newcomer sends none until the shard has switched.
  void inquire(FederatedReplica replica, int retirement, Now now, Effects out) {
    ShardId shard = replica.state().shard();
    HandoverCheck check = inquiries.get(shard);
    if (check == null || check.configuration() != retirement) {
      check = replica.handoverCheck(retirement);
      inquiries.put(shard, check);
    }
    check.inquire(
        Hash.of(),
        now,
        (peer, question) -> out.send(peer, new ReplicaMessage.FetchState(shard, question, false)));
  }

  /// Forgets all answers once an hour. They show only that the shard had halted then; it may have
  /// resumed without this replica, and the retired keys may have leaked since.
  void expire(Now now) {
    if (Math.abs(now.wallMicros() - expiredAtMicros) > ANSWER_LIFETIME_MICROS) {
      expiredAtMicros = now.wallMicros();
      clear();
    }
  }

  void clear() {
    reports.clear();
    inquiries.clear();
  }
}
