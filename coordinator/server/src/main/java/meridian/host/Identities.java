package meridian.host;

import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import meridian.client.Version;
import meridian.config.Joined;
import meridian.config.NodeConfig;
import meridian.directory.ClusterMap;
import meridian.directory.Refused;
import meridian.identity.Gatekeeper;
import meridian.identity.Memory;
import meridian.identity.NodeIdentity;
import meridian.model.NodeId;
import meridian.runtime.Cluster;
import meridian.runtime.Features;
import meridian.runtime.NodeAdmission;
import meridian.storage.Feature;
import meridian.storage.lmdb.DataDirectory;

/// Connects a node's [Gatekeeper] to its configuration and its data directory.
public final class Identities {
  private static final String FILE = "ROSTER";
  private static final SecureRandom RANDOM = new SecureRandom();

  private Identities() {}

  /// @param hasTakenPart whether the server has ever written to its stores
  static Features ofServer(
      NodeConfig config, NodeId self, DataDirectory data, boolean hasTakenPart) {
    Path where = config.data().orElseThrow();
    Gatekeeper.Store store =
        new Gatekeeper.Store() {
          @Override
          public void keep(Memory memory) {
            DataDirectory.keep(where, FILE, memory.encode());
          }

          @Override
          public void use(Feature feature) {
            data.use(feature, Version.CURRENT);
          }
        };
    Optional<Memory> kept = kept(where);
    Memory memory =
        Memory.atStart(
            self,
            kept,
            data.features(),
            hasTakenPart,
            Joined.of(where).map(Joined::identity),
            RANDOM.longs().filter(drawn -> drawn != 0).findFirst().orElseThrow());
    if (!kept.equals(Optional.of(memory))) {
      store.keep(memory);
    }
    var groups =
        config.cluster().layout().shards().stream().map(shard -> shard.replicas()).toList();
    var seat = new Gatekeeper.Seat(self, founders(config), config.holdsSoleReplica(), groups);
    var gatekeeper = new Gatekeeper(seat, memory, data.features(), store);
    if (config.cluster().ledger()) {
      gatekeeper.request(Feature.LEDGER);
    }
    return new Features(gatekeeper);
  }

  static Features ofCoordinator(NodeConfig config, NodeId self) {
    return new Features(Gatekeeper.ofCoordinator(self, founders(config)));
  }

  /// Prepares the data directory of a server that has joined within this process.
  ///
  /// @param sponsor the server that has added it to the map
  public static void enroll(Path data, NodeId server, long disk, HostedNode sponsor) {
    long cluster = sponsor.server().ask(gatekeeper -> gatekeeper.joined(server, disk)).await();
    DataDirectory.keep(data, FILE, new Memory(NodeIdentity.member(server, disk, cluster)).encode());
  }

  /// Adds a node to a server, and prepares its data directory. It can be repeated after a crash.
  public static void enrollSibling(Path data, HostedNode first) throws Refused {
    long disk = Joined.prepare(data);
    ClusterMap.Node node = first.map().enrollment().admitSibling(disk);
    long cluster = first.server().ask(gatekeeper -> gatekeeper.joined(node.id(), disk)).await();
    var granted = new NodeAdmission.Granted(node.id(), first.config().cluster().toYaml());
    Joined.complete(
        data,
        node.region(),
        node.address(),
        NodeAdmission.Replaces.NONE,
        new NodeAdmission.Welcome(granted, cluster));
  }

  private static Optional<Memory> kept(Path data) {
    return DataDirectory.kept(data, FILE).map(Memory::decode);
  }

  private static SortedSet<NodeId> founders(NodeConfig config) {
    return config.cluster().nodes().stream()
        .map(Cluster.Member::id)
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
