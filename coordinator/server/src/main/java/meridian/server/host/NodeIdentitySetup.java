package meridian.server.host;

import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import meridian.client.Version;
import meridian.config.JoinRecord;
import meridian.config.NodeConfig;
import meridian.directory.ChangeRefusedException;
import meridian.directory.ClusterMap;
import meridian.identity.Gatekeeper;
import meridian.identity.GatekeeperState;
import meridian.identity.NodeIdentity;
import meridian.model.NodeId;
import meridian.runtime.Cluster;
import meridian.runtime.GatekeeperView;
import meridian.runtime.NodeAdmission;
import meridian.storage.Feature;
import meridian.storage.lmdb.DataDirectory;

/// Connects a node's [Gatekeeper] to its configuration and its data directory.
public final class NodeIdentitySetup {
  private static final String FILE = "ROSTER";
  private static final SecureRandom RANDOM = new SecureRandom();

  private NodeIdentitySetup() {}

  /// @param hasTakenPart whether the server has ever written to its stores
  static GatekeeperView ofServer(
      NodeConfig config, NodeId self, DataDirectory data, boolean hasTakenPart) {
    Path where = config.data().orElseThrow();
    Gatekeeper.Store store =
        new Gatekeeper.Store() {
          @Override
          public void keep(GatekeeperState memory) {
            DataDirectory.writeFile(where, FILE, memory.encode());
          }

          @Override
          public void use(Feature feature) {
            data.use(feature, Version.CURRENT);
          }
        };
    Optional<GatekeeperState> kept = kept(where);
    GatekeeperState memory =
        GatekeeperState.atStart(
            self,
            kept,
            data.features(),
            hasTakenPart,
            JoinRecord.of(where).map(JoinRecord::identity),
            RANDOM.longs().filter(drawn -> drawn != 0).findFirst().orElseThrow());
    if (!kept.equals(Optional.of(memory))) {
      store.keep(memory);
    }
    var groups =
        config.cluster().layout().shards().stream().map(shard -> shard.replicas()).toList();
    var seat =
        new Gatekeeper.ConfiguredRole(self, founders(config), config.holdsSoleReplica(), groups);
    var gatekeeper = new Gatekeeper(seat, memory, data.features(), store);
    gatekeeper.copies().stored(ProgressRecorder.load(where, RANDOM.nextLong() | 1));
    if (config.enrollment().mayKeepNumber() || JoinRecord.keepsNumber(where)) {
      gatekeeper.allowKeepingNumber();
    }
    if (config.cluster().ledger()) {
      gatekeeper.request(Feature.LEDGER);
    }
    return new GatekeeperView(gatekeeper);
  }

  static GatekeeperView ofCoordinator(NodeConfig config, NodeId self) {
    return new GatekeeperView(Gatekeeper.ofCoordinator(self, founders(config)));
  }

  /// Prepares the data directory of a server that has joined within this process.
  ///
  /// @param sponsor the server that has added it to the map
  public static void enroll(Path data, NodeId server, long disk, HostedNode sponsor) {
    long cluster = sponsor.server().ask(gatekeeper -> gatekeeper.joined(server, disk)).await();
    DataDirectory.writeFile(
        data,
        FILE,
        new GatekeeperState(
                NodeIdentity.member(server, disk, cluster).in(sponsor.server().features().epoch()))
            .encode());
  }

  /// Adds a node to a server, and prepares its data directory. It can be repeated after a crash.
  public static void enrollSibling(Path data, HostedNode first) throws ChangeRefusedException {
    long disk = JoinRecord.prepare(data);
    ClusterMap.Node node = first.map().enrollment().admitSibling(disk);
    long cluster = first.server().ask(gatekeeper -> gatekeeper.joined(node.id(), disk)).await();
    var granted = new NodeAdmission.Granted(node.id(), first.config().cluster().toYaml());
    JoinRecord.complete(
        data,
        node.region(),
        node.address(),
        NodeAdmission.Replaces.NONE,
        new NodeAdmission.Welcome(granted, cluster, first.server().features().epoch()));
  }

  /// Lets a stopped, fenced node start again in its own epoch, and returns whether it was fenced.
  public static boolean unfence(Path data) {
    Optional<GatekeeperState> fenced = kept(data).filter(GatekeeperState::isFenced);
    fenced.ifPresent(memory -> DataDirectory.writeFile(data, FILE, memory.fenced(false).encode()));
    return fenced.isPresent();
  }

  /// Makes a stopped node's directory the current one of its disk, whatever its peers have seen.
  public static void acceptCopy(Path data) {
    kept(data)
        .ifPresent(
            memory -> {
              ProgressRecorder.supersede(data);
              DataDirectory.writeFile(data, FILE, memory.oldCopy(false).encode());
            });
  }

  private static Optional<GatekeeperState> kept(Path data) {
    return DataDirectory.readFile(data, FILE).map(GatekeeperState::decode);
  }

  private static SortedSet<NodeId> founders(NodeConfig config) {
    return config.cluster().nodes().stream()
        .map(Cluster.Member::id)
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
