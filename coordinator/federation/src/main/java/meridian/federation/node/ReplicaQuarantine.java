package meridian.federation.node;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.federation.agreement.AgreementMessage;
import meridian.federation.membership.Committee;
import meridian.federation.replica.FederatedReplica;
import meridian.federation.replica.ReplicaMessage;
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
  private static final long INQUIRY_MICROS = 1_000_000;
  private static final long ANSWER_LIFETIME_MICROS = 3_600_000_000L;

  private static final class Inquiry {
    final Query query;
    final Set<NodeId> confirmers = new TreeSet<>();
    long repeatAtMicros;

    Inquiry(int retirement) {
      query = new Query.StillBefore(retirement, Hash.of());
    }
  }

  private final Map<ShardId, Inquiry> inquiries = new TreeMap<>();

  /// By shard, the configuration in which each peer has last reported to be.
  private final Map<ShardId, Map<NodeId, Integer>> reports = new TreeMap<>();

  private long expiredAtMicros;

  /// Returns whether such a replica may see a message. It may only if a quorum of the newest
  /// members is no further, so that the shard itself has halted there.
  boolean admits(
      FederatedReplica replica, Committee newest, NodeId self, NodeId from, Message message) {
    if (message instanceof ReplicaMessage.StateReply(ShardId shard, PieceReply reply)) {
      recordAnswer(shard, from, reply);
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
    reported.keySet().retainAll(newest.replicas());
    long ahead = reported.values().stream().filter(number -> number > own).count();
    if (ahead >= newest.weakQuorum()) {
      replica.transferState(newest.configuration());
      return false;
    }
    return reported.size() - ahead >= newest.quorum() || confirmations(newest) >= newest.quorum();
  }

  /// Asks the newest members whether they have applied a block of the configuration that retired
  /// the keys. Statuses cannot show every halt: a newcomer sends none until the shard has switched.
  void inquire(Committee newest, int retirement, Now now, Effects out) {
    Inquiry inquiry = inquiries.computeIfAbsent(newest.shard(), _ -> new Inquiry(retirement));
    if (now.monotonicMicros() >= inquiry.repeatAtMicros) {
      inquiry.repeatAtMicros = now.monotonicMicros() + INQUIRY_MICROS;
      var question = new ReplicaMessage.FetchState(newest.shard(), inquiry.query, false);
      newest.replicas().forEach(peer -> out.send(peer, question));
    }
  }

  private void recordAnswer(ShardId shard, NodeId from, PieceReply reply) {
    Inquiry inquiry = inquiries.get(shard);
    if (inquiry == null || !inquiry.query.equals(reply.query())) {
      return;
    }
    if (reply.isRefusal()) {
      inquiry.confirmers.remove(from);
    } else {
      inquiry.confirmers.add(from);
    }
  }

  private long confirmations(Committee newest) {
    Inquiry inquiry = inquiries.get(newest.shard());
    return inquiry == null ? 0 : inquiry.confirmers.stream().filter(newest::contains).count();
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
