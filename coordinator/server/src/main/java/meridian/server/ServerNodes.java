package meridian.server;

import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.config.JoinRecord;
import meridian.config.NodeConfig;
import meridian.control.PeriodicTask;
import meridian.directory.ChangeRefusedException;
import meridian.directory.ClusterMap;
import meridian.identity.NodeRejectedException;
import meridian.model.NodeId;
import meridian.runtime.NodeDriver;
import meridian.runtime.Wan;
import meridian.runtime.grpc.ConnectionBudget;
import meridian.runtime.grpc.NodeServer;
import meridian.server.host.ClockFault;
import meridian.server.host.HostedNode;
import meridian.server.host.NodeGroup;
import meridian.server.host.NodeIdentitySetup;
import meridian.server.host.PeriodicTaskRunner;
import meridian.storage.Feature;
import meridian.storage.StoreUnusable;

/// Starts and stops the nodes of a process. An additional node (sibling) that has joined holds
/// data, so it is started regardless of the current number of cores, until it is retired.
final class ServerNodes implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger("meridian.cluster");

  private final NodeConfig config;
  private final NodeDriver.Fatal fatal;
  private final NodeGroup group;
  private final Vertx vertx;
  private final Wan wan = new Wan();
  private final Set<Path> opened = new HashSet<>();
  private final Queue<NodeId> retired = new ConcurrentLinkedQueue<>();
  private Optional<PeriodicTaskRunner> growth = Optional.empty();

  ServerNodes(NodeConfig config, NodeDriver.Fatal fatal) {
    this.config = config;
    this.fatal = fatal;
    this.group =
        new NodeGroup(Math.max(config.nodeCount().nodes(), 1 + joinedDirectories().size()));
    this.vertx = NodeServer.vertx(group.capacity() + 1, ConnectionBudget.filesMax());
    config.delays().ifPresent(wan::emulate);
  }

  Vertx vertx() {
    return vertx;
  }

  NodeGroup group() {
    return group;
  }

  /// Starts the first node and the siblings that have joined. They do not connect to the cluster
  /// file's servers until [#join].
  void start() throws IOException {
    var _ = start(config, fatal);
    for (Path directory : joinedDirectories()) {
      var _ = startSibling(directory);
    }
  }

  private HostedNode start(NodeConfig own, NodeDriver.Fatal onFailure) throws IOException {
    HostedNode node = NodeStarter.start(vertx, own, group, wan, List.of(), onFailure);
    config
        .clockFault()
        .ifPresent(file -> new ClockFault(file, node.server().clock()).startPolling());
    return node;
  }

  /// Dials the cluster, and from now on adds siblings when they are wanted.
  void join() throws IOException {
    for (HostedNode node : group.all()) {
      node.join(config.cluster().cluster());
    }
    if (group.capacity() > 1 && config.listen().port() != 0) {
      long loop = group.first().server().ask(_ -> Thread.currentThread().threadId()).await();
      var load =
          new SustainedLoadDetector(
              () -> ManagementFactory.getThreadMXBean().getThreadCpuTime(loop), System.nanoTime());
      growth =
          Optional.of(
              new PeriodicTaskRunner(
                  List.of(
                      new PeriodicTask(
                          "sibling-starter", Duration.ofSeconds(1), () -> adjust(load))),
                  group.first().map().tasks()));
      growth.get().start();
    }
  }

  private void adjust(SustainedLoadDetector load) throws ChangeRefusedException {
    for (NodeId id = retired.poll(); id != null; id = retired.poll()) {
      group.named(id.toString()).ifPresent(HostedNode::crash);
    }
    while (group.startedCount() < config.nodeCount().nodes() && wantsSiblings(load)) {
      try {
        addSibling();
      } catch (IOException failure) {
        throw new UncheckedIOException(failure);
      }
    }
  }

  /// Whether this server should start additional nodes (siblings). Dividing the work among more
  /// nodes makes each node's batches smaller, so automatic mode adds them only under sustained
  /// load. Once one server has added nodes, the others do too, since they must replicate its
  /// writes.
  private boolean wantsSiblings(SustainedLoadDetector load) {
    HostedNode first = group.first();
    ClusterMap map = first.map().map();
    // A join is a membership change, which needs all initial servers and the cluster's identity.
    if (!first.server().features().isInUse(Feature.IDENTITIES)
        || first.server().enableRefusal(Feature.CONFIGURATIONS).await().isPresent()) {
      return false;
    }
    boolean hasGrown =
        map.nodes().values().stream()
            .anyMatch(node -> node.isSibling() && node.state() == ClusterMap.State.IN);
    return !config.nodeCount().isAutomatic()
        || (map.automation().balances() && (hasGrown || load.isHigh(System.nanoTime())));
  }

  private void addSibling() throws ChangeRefusedException, IOException {
    Path directory =
        IntStream.iterate(1, index -> index + 1)
            .mapToObj(index -> parent().resolve(Integer.toString(index)))
            .filter(any -> !opened.contains(any))
            .findFirst()
            .orElseThrow();
    if (JoinRecord.of(directory).isEmpty()) {
      NodeIdentitySetup.enrollSibling(directory, group.first());
    }
    Optional<HostedNode> node = startSibling(directory);
    if (node.isPresent()) {
      node.get().join(config.cluster().cluster());
    }
  }

  /// @return empty if the sibling is retired
  private Optional<HostedNode> startSibling(Path directory) throws IOException {
    NodeId id = JoinRecord.of(directory).orElseThrow().self().id();
    boolean isRetired =
        group.first().server().features().greeting().identity().roster().isRetired(id);
    Optional<HostedNode> node =
        isRetired
            ? Optional.empty()
            : Optional.of(start(config.ofSibling(id, directory), why -> stopped(id, why)));
    opened.add(directory);
    LOG.log(
        Level.INFO,
        isRetired ? "{0} is retired: delete {1}" : "this server also runs {0}, with data in {1}",
        id,
        directory);
    return node;
  }

  private void stopped(NodeId sibling, Throwable why) {
    // If a recovery has fenced the whole server, its first node ends the process.
    if (why instanceof NodeRejectedException dismissal
        && (dismissal.reason() == NodeRejectedException.Reason.RETIRED
            || dismissal.reason() == NodeRejectedException.Reason.FENCED)) {
      retired.add(sibling);
    } else {
      fatal.stopped(why);
    }
  }

  private Path parent() {
    return config.data().orElseThrow().resolve("siblings");
  }

  private List<Path> joinedDirectories() {
    if (config.data().isEmpty() || !Files.isDirectory(parent())) {
      return List.of();
    }
    try (Stream<Path> all = Files.list(parent())) {
      return all.filter(Files::isDirectory)
          .filter(any -> JoinRecord.of(any).isPresent())
          .sorted()
          .toList();
    } catch (IOException failure) {
      throw new StoreUnusable(
          parent() + " cannot be read (" + failure + "). Check its disk.", failure);
    }
  }

  /// Stops all nodes at once. The caller closes Vert.x.
  @Override
  public void close() {
    growth.ifPresent(PeriodicTaskRunner::close);
    group.all().reversed().forEach(HostedNode::stop);
  }
}
