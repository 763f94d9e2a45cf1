package meridian.federation.node;

import java.util.Map;
import java.util.TreeMap;
import meridian.federation.agreement.AgreementMessage;
import meridian.federation.membership.Committee;
import meridian.federation.replica.FederatedReplica;
import meridian.federation.replica.ReplicaMessage;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.ShardId;

/// Keeps messages from a replica whose configuration has keys that were retired long ago, since
/// they could certify false blocks. The replica takes its state from the newest members instead
/// (rule D13).
final class ReplicaQuarantine {
  /// By shard, the configuration in which each peer has last reported to be.
  private final Map<ShardId, Map<NodeId, Integer>> reports = new TreeMap<>();

  /// Returns whether such a replica may see a message. It may only if a quorum of the newest
  /// members is no further, so that the shard itself has halted there.
  boolean admits(
      FederatedReplica replica, Committee newest, NodeId self, NodeId from, Message message) {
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
    return reported.size() - ahead >= newest.quorum();
  }

  void clear() {
    reports.clear();
  }
}
