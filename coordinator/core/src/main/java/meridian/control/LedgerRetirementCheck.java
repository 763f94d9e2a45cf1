package meridian.control;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import meridian.directory.ChangeRefusedException;
import meridian.directory.ClusterMap;
import meridian.directory.MapText;
import meridian.entry.Configuration;
import meridian.ledger.format.ChainExtent;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.state.StateMessage.Holding;
import meridian.storage.Feature;

/// Keeps a server from being retired while others still need its ledger blocks (rule T12).
record LedgerRetirementCheck(ControlPlaneHost host, LocalClusterMap local) {
  /// Refuses until other servers have copied the ledger blocks of `server`. For one that is down,
  /// see [#checkRunningServers].
  void checkCopiedFrom(NodeId server) throws ChangeRefusedException {
    if (!host.isInUse(Feature.LEDGER) || !host.isUp(server) || !local.servers().contains(server)) {
      return;
    }
    for (var shard : census().entrySet()) {
      Holding own = shard.getValue().get(server);
      if (own == null) {
        throw ChangeRefusedException.temporary(
            server + " has not reported its ledger blocks: try again");
      }
      if (own.chain().isPresent()) {
        check(server, shard.getKey(), own.chain().get(), shard.getValue());
      }
    }
  }

  private void check(NodeId server, ShardId shard, ChainExtent own, Map<NodeId, Holding> answers)
      throws ChangeRefusedException {
    long from =
        answers.values().stream()
            .flatMap(answer -> answer.chain().stream())
            .mapToLong(ChainExtent::pruned)
            .reduce(own.from(), Math::max);
    List<NodeId> keepers = keepers(shard);
    long copies =
        keepers.stream()
            .flatMap(
                keeper -> Optional.ofNullable(answers.get(keeper)).flatMap(Holding::chain).stream())
            .filter(copy -> copy.from() <= from && copy.to() >= own.to())
            .count();
    if (from < own.to() && copies < Configuration.majority(keepers)) {
      throw ChangeRefusedException.temporary(
          ("%1$s has ledger blocks of %2$s that a majority of %3$s must copy first: keep it running"
                  + " and try again. To give those blocks up, stop %1$s and add --accept-lost-blocks")
              .formatted(server, shard, MapText.names(keepers)));
    }
  }

  /// Refuses unless the running servers together have every chain, since `stopped` cannot be asked
  /// which blocks it has.
  void checkRunningServers(NodeId stopped) throws ChangeRefusedException {
    for (var shard : census().entrySet()) {
      if (!isComplete(shard.getKey(), shard.getValue())) {
        throw ChangeRefusedException.temporary(
            ("%1$s is down, and may have ledger blocks of %2$s that no running server has: start it"
                    + " and try again. If it is lost, add --accept-lost-blocks")
                .formatted(stopped, shard.getKey()));
      }
    }
    // The map does not record a dissolved shard's last members, nor where its chain ends.
    for (ShardId shard : shards()) {
      if (local.map().shardMap().isDissolved(shard)) {
        throw ChangeRefusedException.temporary(
            ("%s is down, and only it can tell whether it has ledger blocks of the removed shard %s:"
                    + " start it and try again. If it is lost, add --accept-lost-blocks")
                .formatted(stopped, shard));
      }
    }
  }

  private boolean isComplete(ShardId shard, Map<NodeId, Holding> answers) {
    List<ChainExtent> extents =
        answers.values().stream()
            .flatMap(answer -> answer.chain().stream())
            .sorted(Comparator.comparingLong(ChainExtent::from))
            .toList();
    long covered = extents.stream().mapToLong(ChainExtent::pruned).max().orElse(0);
    for (ChainExtent extent : extents) {
      if (extent.from() > covered) {
        return false;
      }
      covered = Math.max(covered, extent.to());
    }
    // A former member does not know where the chain ends.
    return keepers(shard).stream()
        .anyMatch(
            keeper -> Optional.ofNullable(answers.get(keeper)).flatMap(Holding::chain).isPresent());
  }

  private List<NodeId> keepers(ShardId shard) {
    ClusterMap map = local.map();
    return map.shard(shard).map(ClusterMap.Shard::members).orElse(map.directory());
  }

  private Map<ShardId, Map<NodeId, Holding>> census() throws ChangeRefusedException {
    return host.census().takeAll(host, shards(), local.servers(), false);
  }

  private List<ShardId> shards() {
    return IntStream.range(1, local.map().shardMap().nextId().number())
        .mapToObj(ShardId::new)
        .toList();
  }
}
