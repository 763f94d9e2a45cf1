package meridian.control;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.directory.ChangeRefusedException;
import meridian.directory.ClusterMap;
import meridian.directory.MapText;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.state.StateMessage.Holding;

/// Checks that all shards have started before a cluster's first reconfiguration.
record FirstReconfigurationCheck(ControlPlaneHost host, LocalClusterMap local) {
  /// How long to wait for shards to start, since a command may arrive during a new cluster's first
  /// elections.
  private static final Duration WAIT = Duration.ofSeconds(4);

  /// Refuses unless every shard starts within the timeout. A shard needs all its members for its
  /// first start (rule M4). After the cluster's first reconfiguration, a server that loses its disk
  /// can return only as a new node (rule N8). A shard that has not started by then could therefore
  /// never start if it lost a member, so it is not enough that all members are connected now.
  void checkShardsHaveStarted() throws ChangeRefusedException {
    long due = host.monotonicNanos() + WAIT.toNanos();
    for (Optional<ChangeRefusedException> why = complaint(); why.isPresent(); why = complaint()) {
      if (host.monotonicNanos() - due >= 0) {
        throw why.get();
      }
    }
  }

  private Optional<ChangeRefusedException> complaint() throws ChangeRefusedException {
    ClusterMap map = local.map();
    var census = host.census().takeAll(host, map.shards().keySet(), local.servers(), false);
    for (ClusterMap.Shard shard : map.shards().values()) {
      ShardId id = shard.shard().id();
      Map<NodeId, Holding> answers = census.getOrDefault(id, Map.of());
      if (lacksLog(shard.members(), answers)) {
        return Optional.of(refusal(id, shard.members(), answers));
      }
    }
    return Optional.empty();
  }

  private static ChangeRefusedException refusal(
      ShardId id, List<NodeId> members, Map<NodeId, Holding> answers) {
    List<NodeId> silent = members.stream().filter(any -> !answers.containsKey(any)).toList();
    if (members.size() > 1 && silent.equals(members)) {
      return ChangeRefusedException.temporary(
          "no member of %s answers, and the cluster cannot change until one does: start %s"
              .formatted(id, MapText.names(silent)));
    }
    if (silent.isEmpty()) {
      return ChangeRefusedException.temporary(
          ("%s has not started, and the cluster cannot change until then: check that its members"
                  + " reach each other, and repeat this command")
              .formatted(id));
    }
    // A server of release 0.5.0 that has lost its disk matches the end of this text.
    return ChangeRefusedException.untilFounderStarts(
        ("%1$s cannot start without %2$s, and the cluster cannot change until then: start %2$s"
                + " with --cluster and --node, on an empty disk if necessary")
            .formatted(id, MapText.names(silent)));
  }

  /// Whether a shard may not have started, judging by its members' replies.
  private boolean lacksLog(List<NodeId> members, Map<NodeId, Holding> answers) {
    if (members.stream().noneMatch(answers::containsKey)) {
      // No member replied, so assume that the shard has not started. The
      // exception is a single-member shard whose server is in the roster: that server has a disk,
      // and the shard needs nothing else to start.
      return members.size() > 1 || !host.roster().containsAll(members);
    }
    return answers.values().stream().allMatch(answer -> answer.slotLast() == 0);
  }
}
