package meridian.dev;

import java.io.IOException;
import java.net.InetAddress;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import meridian.client.MeridianException;
import meridian.config.ShardDescriptions;
import meridian.directory.ChangeRefusedException;
import meridian.directory.ClusterMap;
import meridian.directory.MapText;
import meridian.directory.PolicyChange;
import meridian.directory.PolledDirectoryValue;
import meridian.directory.ReplicaPlanner;
import meridian.exit.ExitCode;
import meridian.model.Key;
import meridian.model.KeyText;
import meridian.model.Migrations;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.net.FreePorts;
import meridian.net.HostPort;
import meridian.runtime.RegionMatrix;
import meridian.server.host.ControlPlaneService;
import meridian.shell.ShellError;
import meridian.shell.Table;
import meridian.storage.Feature;

/// Adds nodes to an embedded cluster, and moves its replicas and keys, as `meridian admin` does for
/// servers.
final class DevAdminOperations {
  private static final long POLL_MILLIS = 100;
  private static final int POLLS_MAX = 600;

  private interface Change {
    String make(ControlPlaneService keeper) throws ChangeRefusedException, IOException;
  }

  private final DevCluster cluster;

  DevAdminOperations(DevCluster cluster) {
    this.cluster = cluster;
  }

  Table add(String name) {
    return change(
        keeper -> {
          RegionId region = new RegionId(name);
          Optional<RegionMatrix> delays = cluster.plan().delays();
          if (delays.isPresent() && !delays.get().regions().contains(region)) {
            throw new ChangeRefusedException(
                "the latency to '%s' is unknown: specify one of %s"
                    .formatted(name, delays.get().regions()));
          }
          HostPort address = freeAddress();
          long disk = new SecureRandom().nextLong() | 1;
          keeper.use(Feature.CONFIGURATIONS);
          ClusterMap.Node node =
              keeper.change(map -> map.joined(region, address, disk)).ofDisk(disk).orElseThrow();
          cluster.add(node);
          await(() -> keeper.isUp(node.id()));
          return "%s has joined in %s, at %s".formatted(node.id(), region, address);
        });
  }

  private static HostPort freeAddress() throws IOException {
    return new HostPort(
        InetAddress.getLoopbackAddress().getHostAddress(), FreePorts.take(1).getFirst());
  }

  Table move(ShardId shard, NodeId from, NodeId to) {
    return change(
        keeper -> {
          ReplicaPlanner.MembershipOrder order = keeper.planner().move(shard, from, to).getFirst();
          keeper.admin().order(order, false);
          await(
              () -> {
                keeper.order(order);
                return keeper
                    .map()
                    .shard(shard)
                    .filter(now -> now.configuration() == order.present())
                    .isEmpty();
              });
          return shard + " has its replicas on " + cluster.layout().replicas(shard);
        });
  }

  Table drain(NodeId id) {
    return change(
        keeper -> {
          var _ = keeper.planner().drain(List.of(id));
          keeper.use(Feature.CONFIGURATIONS);
          keeper.change(map -> map.with(map.node(id).orElseThrow().in(ClusterMap.State.DRAINING)));
          await(() -> keeper.map().replicasOf(id) == 0);
          return id + " has no replicas any more";
        });
  }

  Table split(ShardId shard, String at) {
    return change(
        keeper -> migrate(keeper, map -> keeper.splitPlanner(map).split(shard, KeyText.parse(at))));
  }

  Table merge(ShardId one, ShardId other) {
    return change(keeper -> migrate(keeper, map -> keeper.splitPlanner(map).merge(one, other)));
  }

  Table policy(String text, String mode) {
    return change(
        keeper -> {
          Key prefix = KeyText.parse(text);
          boolean isLeaderless = PolicyChange.parseCommitMode(mode);
          var change = new PolicyChange(prefix, Optional.empty(), Optional.of(isLeaderless));
          keeper.policies().set(change, false);
          await(
              () ->
                  new ReplicaPlanner(keeper.map(), keeper::isUp)
                      .isMet(change.policyIn(keeper.map())));
          ShardId shard = keeper.map().shardMap().owner(prefix).id();
          await(
              () ->
                  cluster
                      .leader(shard)
                      .flatMap(cluster::node)
                      .flatMap(node -> node.view().replica(shard))
                      .filter(replica -> replica.isLeaderless() == isLeaderless)
                      .isPresent());
          return "%s is %s".formatted(shard, isLeaderless ? "leaderless" : "leader-based");
        });
  }

  private static String migrate(
      ControlPlaneService keeper,
      PolledDirectoryValue.Change<ClusterMap, ChangeRefusedException> change)
      throws ChangeRefusedException {
    var _ =
        change.apply(
            keeper.map()); // Validate first, so that an invalid request enables no feature.
    keeper.use(Feature.MIGRATIONS);
    Optional<Migrations.Plan> plan =
        keeper.cut("requested by an operator", change).cuts().migrations().plan();
    await(() -> !keeper.map().cuts().isChanging());
    if (plan.isPresent() && keeper.map().cuts().migrations().last().orElseThrow().isWithdrawal()) {
      throw new ChangeRefusedException(
          MapText.readable(ShardDescriptions.migration(plan.get())) + ": withdrawn");
    }
    return plan.map(made -> keeper.map().shardMap().owner(made.keys().start()))
        .map(target -> target.id() + " has its keys: " + target.range().describe())
        .orElse("there is nothing to do");
  }

  private Table change(Change change) {
    try {
      return Table.line(
          change.make(
              cluster.nodes().stream()
                  .findFirst()
                  .orElseThrow(() -> new ChangeRefusedException("no node is up"))
                  .map()));
    } catch (ChangeRefusedException
        | IOException
        | MeridianException
        | IllegalArgumentException failure) {
      throw new ShellError(ExitCode.FAILED, String.valueOf(failure.getMessage()));
    }
  }

  private static void await(BooleanSupplier isDone) throws ChangeRefusedException {
    for (int look = 0; !isDone.getAsBoolean(); look++) {
      if (look == POLLS_MAX) {
        throw new ChangeRefusedException(
            "still running after a minute: \\shards and \\nodes show the progress");
      }
      DevShellCommands.pauseFor(POLL_MILLIS);
    }
  }
}
