package meridian.control;

import java.util.List;
import java.util.Optional;
import meridian.directory.CachedDirectoryValue;
import meridian.directory.ChangeRefusedException;
import meridian.directory.ClusterMap;
import meridian.directory.MapRecovery;
import meridian.directory.MapText;
import meridian.directory.PendingMemberChanges;
import meridian.directory.ReplicaPlanner;
import meridian.entry.Configuration;
import meridian.model.Migrations;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.net.HostPort;
import meridian.paxos.PaxosMessage;

/// Synchronizes a node with the directory: refreshes the cluster map, and records the membership
/// changes and migrations that this server's replicas have completed.
public final class ClusterMapSync {
  private final ControlPlaneHost host;
  private final LocalClusterMap local;
  private Optional<HostPort> announced = Optional.empty();

  public ClusterMapSync(ControlPlaneHost host, LocalClusterMap local) {
    this.host = host;
    this.local = local;
  }

  public PeriodicTask periodicTask() {
    return new PeriodicTask("map-sync", CachedDirectoryValue.INTERVAL, this::sync);
  }

  private void sync() throws ChangeRefusedException {
    finishDirectoryRebuild();
    if (!local.isInDirectory()) {
      return;
    }
    announceAddress();
    local.refresh();
    if (host.self().isEmpty()) {
      return;
    }
    NodeId self = host.self().get();
    recordAddress(self);
    mergeLogs(self);
    for (LocalReplica replica : host.replicas()) {
      finishRebuild(self, replica);
      askIfLeftOut(self, replica);
      if (replica.isSettled()) {
        announceRebuiltDirectory(replica);
        recordMembers(replica);
        cancelCopyToLeaving(replica);
      }
      if (replica.serves()) {
        recordMigrations(replica);
      }
    }
  }

  /// Tells peers this node's address while the map lists another (rule N18).
  private void announceAddress() {
    Optional<HostPort> address =
        host.self()
            .flatMap(local.routingMap()::node)
            .filter(own -> own.disk() != 0)
            .flatMap(
                own -> host.address().filter(at -> at.port() != 0 && !at.equals(own.address())));
    if (!address.equals(announced)) {
      var _ =
          host.askGatekeeper(
              gatekeeper -> {
                gatekeeper.announceAddress(address.map(HostPort::toString));
                return true;
              });
      announced = address;
    }
  }

  /// Records the address of a joined server, which may have changed at a restart. Until the map has
  /// it, peers reply on the streams that this server has opened.
  private void recordAddress(NodeId self) throws ChangeRefusedException {
    Optional<HostPort> address = host.address();
    if (address.isPresent() && !at(local.map(), self, address.get()).equals(local.map())) {
      local.change(before -> at(before, self, address.get()));
    }
  }

  private static ClusterMap at(ClusterMap map, NodeId id, HostPort address) {
    return map.node(id)
        .filter(node -> node.disk() != 0 && !node.isSibling())
        .map(node -> map.with(node.at(address)))
        .orElse(map);
  }

  /// Restores the migrations in this server's logs to a rebuilt directory, which could otherwise
  /// reuse their numbers (rule N9).
  private void mergeLogs(NodeId self) throws ChangeRefusedException {
    List<LocalReplica> replicas = host.replicas();
    ClusterMap known = local.map();
    if (MapRecovery.generation(known) > 0 && !withLogs(known, self, replicas).equals(known)) {
      local.change(before -> withLogs(before, self, replicas));
    }
  }

  private ClusterMap withLogs(ClusterMap map, NodeId self, List<LocalReplica> replicas) {
    ClusterMap all = map;
    for (LocalReplica replica : replicas) {
      if (replica.logged().isPresent()) {
        all = MapRecovery.merged(all, replica.logged().get());
      }
      all = MapRecovery.withReplicaOf(all, replica.shard());
      // Also report the highest-numbered shard that takes part in an undecided transaction. The
      // rebuilt directory may have no record that this shard was created. In that case the
      // transaction holds its locks until the directory learns of the shard and dissolves it.
      all = MapRecovery.withReplicaOf(all, replica.lastParticipant());
      all =
          replica.serves() ? MapRecovery.markReported(all, replica.shard(), replica.range()) : all;
    }
    all = MapRecovery.markReported(all, self);
    return MapRecovery.withoutLostTarget(all);
  }

  /// Re-announces a rebuild that the map records but the local replica has missed. The first
  /// announcement may have been lost.
  private void finishRebuild(NodeId self, LocalReplica replica) {
    int generation = MapRecovery.generation(replica.configuration().number());
    local
        .map()
        .shard(replica.shard())
        .filter(shard -> MapRecovery.generation(shard.configuration()) > generation)
        .filter(shard -> shard.members().contains(self))
        .ifPresent(shard -> host.broadcast(announcement(shard)));
  }

  /// Re-announces a directory rebuild until the map records it. The survivors may have missed the
  /// announcement, and this server refuses to run the command again (rule N17).
  private void finishDirectoryRebuild() {
    ClusterMap known = local.map();
    host.census()
        .directoryRebuilds()
        .announced()
        .filter(rebuilt -> MapRecovery.generation(rebuilt.number()) > MapRecovery.generation(known))
        .filter(any -> host.self().isPresent())
        .flatMap(rebuilt -> known.with(ShardId.DIRECTORY, rebuilt).shard(ShardId.DIRECTORY))
        .ifPresent(shard -> host.broadcast(announcement(shard)));
  }

  /// Asks all servers for the shard's current members if the map no longer lists this replica.
  /// Otherwise a replica whose known peers are all gone would never learn of its removal (rule
  /// N16). The map alone cannot justify erasing the replica: it may show a rebuild that no
  /// surviving replica has accepted yet.
  private void askIfLeftOut(NodeId self, LocalReplica replica) {
    local
        .map()
        .shard(replica.shard())
        .filter(shard -> shard.configuration() > replica.configuration().number())
        .filter(shard -> !shard.members().contains(self))
        .ifPresent(shard -> host.broadcast(new PaxosMessage.AskStanding(replica.shard(), 0)));
  }

  /// Announces a rebuilt directory's members to all servers. The former members that were presumed
  /// lost may come back and form a majority of the old configuration. Their copy of the map shows
  /// no rebuild, so without this announcement they would keep using it (rule N16).
  private void announceRebuiltDirectory(LocalReplica replica) {
    if (replica.shard().equals(ShardId.DIRECTORY) && replica.configuration().isAfterRebuild()) {
      host.broadcast(
          new PaxosMessage.Members(
              replica.shard(),
              replica.range(),
              0,
              replica.configuration(),
              PaxosMessage.Wish.KNOW));
    }
  }

  /// Returns the message that announces a rebuilt shard's members to its replicas.
  static PaxosMessage announcement(ClusterMap.Shard rebuilt) {
    ShardMap.Shard shard = rebuilt.shard();
    return new PaxosMessage.Members(
        shard.id(),
        shard.range(),
        shard.generation(),
        new Configuration(rebuilt.configuration(), rebuilt.members(), List.of()),
        PaxosMessage.Wish.KNOW);
  }

  private void recordMembers(LocalReplica replica) throws ChangeRefusedException {
    Configuration settled = replica.configuration();
    ClusterMap known = local.map();
    if (!known.with(replica.shard(), settled).equals(known)) {
      local.change(
          before ->
              PendingMemberChanges.pruned(
                  MapRecovery.withMembers(before, replica.shard(), settled)));
      local.recordEvent(
          replica.shard() + " has its replicas on " + MapText.names(settled.members()));
    }
  }

  /// Cancels a replica copy to a draining or retired server. The requester may be gone, and the
  /// copy would block the target's retirement (rule N10). If the map has no record of the request,
  /// the target may already be retired.
  private void cancelCopyToLeaving(LocalReplica replica) {
    boolean isToLeaving =
        replica.copies().keySet().stream()
            .flatMap(copy -> local.map().node(copy).stream())
            .anyMatch(node -> node.state() != ClusterMap.State.IN);
    if (isToLeaving) {
      Configuration present = replica.configuration();
      local.order(
          new ReplicaPlanner.MembershipOrder(replica.shard(), present.number(), present.members()));
    }
  }

  /// Records in the directory that a target has received its keys, that a source has withdrawn a
  /// migration, or that a shard without keys can be dissolved.
  private void recordMigrations(LocalReplica replica) throws ChangeRefusedException {
    ShardId shard = replica.shard();
    Migrations applied = replica.logged().map(ShardMap::migrations).orElse(Migrations.NONE);
    ClusterMap known = local.map();
    Configuration led = replica.configuration();
    if (!MapRecovery.withReport(known, shard, led, applied).equals(known)) {
      local.change(before -> MapRecovery.withReport(before, shard, led, applied));
      Migrations.Made made = applied.last().orElseThrow();
      local.recordEvent(
          made.isWithdrawal()
              ? "%s has withdrawn its %s, and keeps its keys"
                  .formatted(made.from(), made.isWithdrawnSplit() ? "split" : "merge")
              : shard + " has its keys: " + MapText.keys(replica.range()));
    } else if (replica.isSpent() && !known.dissolved(shard).equals(known)) {
      local.change(before -> before.dissolved(shard));
      local.recordEvent(shard + " is dissolved");
    }
  }
}
