package meridian.config;

import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.net.HostPort;
import meridian.runtime.Cluster;

/// Reads the keys that a federation adds to the configuration. The federation's module depends on
/// this one, and provides the implementation as a service.
public interface FederationFormat {
  /// The file that marks the data directory of a federated server.
  String DIRECTORY_FILE = "FEDERATIONS";

  String SECTION = "federation";
  String FIRST_CLUSTER = "first-cluster";
  String CLUSTER_CHECKED = "cluster-checked";
  String PEER_LISTEN = "peer-listen";
  String FAULT = "byzantine-fault";

  /// What a cluster file says about its federation.
  interface Membership {}

  /// What a server of a federation needs besides its [NodeConfig].
  interface Settings {
    HostPort peerListen();
  }

  /// Reads one cluster file.
  interface SectionReader {
    /// @param node the node as read from its ordinary keys; empty if those are invalid
    void readNode(ConfigSection section, Optional<Cluster.Member> node);

    /// Returns empty if any error has been reported. Follows the reading of all nodes.
    Optional<Membership> read(String cluster, ConfigSection shards, List<Key> splits);
  }

  SectionReader sectionReader(ConfigSection top, List<String> complaints);

  /// Returns empty after reporting that the node is not a member's server.
  Optional<Settings> settings(
      ConfigSection top, Membership seed, Optional<NodeId> node, HostPort listen, TlsConfig tls);

  /// Returns empty if the class path lacks the federation's module.
  static Optional<FederationFormat> find() {
    return ServiceLoader.load(FederationFormat.class, FederationFormat.class.getClassLoader())
        .findFirst();
  }
}
