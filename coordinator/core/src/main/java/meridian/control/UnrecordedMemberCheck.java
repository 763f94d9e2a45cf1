package meridian.control;

import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import meridian.directory.ChangeRefusedException;
import meridian.directory.ClusterMap;
import meridian.directory.MapRecovery;
import meridian.directory.MapText;
import meridian.entry.Configuration;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.state.StateMessage.Holding;

/// Finds shard members that a rebuilt directory does not know of, so that they are not retired
/// (rule N7). The rebuild may have lost the record of a pending membership request. A shard can
/// report its old members to the directory, then execute that request, and lose its leader before
/// it reports the new members. This check therefore asks the replicas directly.
record UnrecordedMemberCheck(ControlPlaneHost host, LocalClusterMap local) {
  /// Refuses to retire a server that a shard may need for its next election.
  void checkAbsent(NodeId server) throws ChangeRefusedException {
    ClusterMap map = local.map();
    if (MapRecovery.generation(map) == 0) {
      return;
    }
    var answers = host.census().takeAll(host, map.shards().keySet(), local.servers(), false);
    for (ClusterMap.Shard shard : map.shards().values()) {
      ShardId id = shard.shard().id();
      Optional<Configuration> later =
          newest(answers.getOrDefault(id, Map.of()))
              .filter(found -> found.number() > shard.configuration());
      if (later
          .filter(found -> found.isMember(server) || found.before().contains(server))
          .isPresent()) {
        throw ChangeRefusedException.temporary(
            ("%1$s has a replica of %2$s that the rebuilt directory has not recorded: start %1$s."
                    + " If it is lost, start a new server with --join and --replaces %1$s, and"
                    + " rebuild %2$s")
                .formatted(server, id));
      }
      boolean isSilent = later.isEmpty() && shard.members().stream().noneMatch(host::isUp);
      if (isSilent && !shard.shard().range().isEmpty()) {
        throw ChangeRefusedException.temporary(
            ("%s may have a replica of %s that the rebuilt directory has not recorded, and no member"
                    + " of that shard is up: start one of %s, and repeat this command")
                .formatted(server, id, MapText.names(shard.members())));
      }
    }
  }

  private static Optional<Configuration> newest(Map<NodeId, Holding> answers) {
    return answers.values().stream()
        .flatMap(answer -> answer.configuration().stream())
        .max(Comparator.comparingInt(Configuration::number));
  }
}
