package meridian.harness.torture;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import meridian.harness.cluster.ServerCluster;
import meridian.harness.cluster.ServerCluster.Extra;
import meridian.harness.torture.Servers.Server;
import meridian.model.Key;
import meridian.simulate.kernel.Fault;

/// A cluster of child server processes. Their data and logs are kept after the run.
final class ProcessTarget implements ClusterUnderTest {
  /// The supported faults.
  static final List<Nemesis> NEMESES = List.of(Nemesis.values());

  private final ServerCluster cluster;
  private final boolean awaitsRestarts;
  private final Servers servers;
  private final ShardChanges shardChanges;
  private final ServerChanges serverChanges;

  private ProcessTarget(ServerCluster cluster, List<Key> splits, boolean awaitsRestarts) {
    this.awaitsRestarts = awaitsRestarts;
    this.cluster = cluster;
    this.servers = new Servers(cluster);
    this.shardChanges = new ShardChanges(servers, cluster.addresses(1), splits);
    this.serverChanges = new ServerChanges(servers);
  }

  /// @param nemeses the faults that the run will inject
  /// @param changes the reconfigurations that the run will make
  static ProcessTarget start(
      Path folder,
      int nodes,
      ServerCluster.Topology topology,
      List<Nemesis> nemeses,
      List<Key> splits,
      List<ReconfigurationKind> changes)
      throws IOException, InterruptedException {
    Files.createDirectories(folder);
    Set<Extra> extras = EnumSet.noneOf(Extra.class);
    if (nemeses.contains(Nemesis.PARTITION)) {
      extras.add(Extra.LINKS);
    }
    if (nemeses.contains(Nemesis.DAMAGE)) {
      extras.add(Extra.HEALTH);
    }
    if (changes.contains(ReconfigurationKind.JOIN)) {
      extras.add(Extra.SPARE_SLOT);
    }
    var cluster = ServerCluster.start(folder, nodes, topology, splits, extras);
    return new ProcessTarget(cluster, splits, !changes.isEmpty() || topology.isFederated());
  }

  /// Returns a target that owns and closes the running servers of a federation.
  static ProcessTarget ofFederation(List<Key> splits, ServerCluster cluster) {
    return new ProcessTarget(cluster, splits, true);
  }

  ServerCluster cluster() {
    return cluster;
  }

  @Override
  public String description() {
    return cluster.nodes() + " server processes";
  }

  @Override
  public String endpoints(int client) {
    List<Server> present = servers.all();
    return cluster.addresses(present.get(client % present.size()).slot());
  }

  @Override
  public Fault injectFault(Nemesis nemesis, Random random)
      throws IOException, InterruptedException {
    Server server = servers.any(random);
    return switch (nemesis) {
      case KILL -> kill(List.of(server));
      case KILL_ALL -> kill(servers.all());
      case PAUSE -> pause(server);
      case PARTITION -> partition(server);
      case CLOCK -> clock(server, Nemesis.clockMillis(random));
      case DAMAGE -> new DamageNemesis(cluster, servers, server).inject(random);
    };
  }

  private Fault kill(List<Server> victims) throws InterruptedException {
    for (Server victim : victims) {
      servers.kill(victim);
    }
    return new Fault(
        "kill -9 " + victims.stream().map(Server::name).collect(Collectors.joining(" ")),
        () -> {
          for (Server victim : victims) {
            servers.restart(victim);
          }
          // Wait for the restart. On a slow machine the next fault would otherwise come first, and
          // no reconfiguration would ever finish.
          if (awaitsRestarts) {
            servers.awaitListening(victims);
          }
        });
  }

  private Fault partition(Server server) {
    cluster.cut(server.slot());
    return new Fault("partition of " + server.name(), cluster::heal);
  }

  private Fault pause(Server server) throws IOException, InterruptedException {
    servers.signal(server, "STOP");
    return new Fault("kill -STOP " + server.name(), () -> servers.signal(server, "CONT"));
  }

  /// Skews a server's clock. Returns once the server has logged the offset or exited.
  private Fault clock(Server server, int millis) throws IOException, InterruptedException {
    cluster.setClockOffset(server.number(), millis);
    try {
      cluster.processes().awaitSaid(server.name(), "the wall clock is offset by " + millis + " ms");
    } catch (IOException silent) {
      // An unexpected exit is reported separately.
      if (servers.isSettled(server)) {
        throw silent;
      }
    }
    return new Fault(
        "clock of %s wrong by %+d ms".formatted(server.name(), millis),
        () -> cluster.setClockOffset(server.number(), 0));
  }

  @Override
  public Optional<String> change(ReconfigurationKind change, Random random, Consumer<String> step)
      throws IOException, InterruptedException {
    return switch (change) {
      case SPLIT -> shardChanges.split(random, step);
      case MERGE -> shardChanges.merge(random, step);
      case JOIN -> Optional.of(serverChanges.join(random, step));
      case REPLACE_DISK -> Optional.of(serverChanges.replaceDisk(random, step));
    };
  }

  @Override
  public List<String> unexpectedFailures() {
    return servers.unexpectedExits();
  }

  @Override
  public void close() {
    shardChanges.close();
    serverChanges.close();
    cluster.close();
  }
}
