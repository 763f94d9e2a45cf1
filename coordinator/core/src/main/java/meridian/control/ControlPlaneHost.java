package meridian.control;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Function;
import meridian.client.Database;
import meridian.directory.ChangeRefusedException;
import meridian.directory.ClusterMap;
import meridian.identity.Epoch;
import meridian.identity.Gatekeeper;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.net.HostPort;
import meridian.node.ClockBound;
import meridian.paxos.PaxosMessage;
import meridian.storage.Feature;

/// The services that the control plane needs from its process.
public interface ControlPlaneHost {
  /// This server; empty for a standalone coordinator.
  Optional<NodeId> self();

  /// Where others reach this server, unless it knows only a wildcard address.
  Optional<HostPort> address();

  /// The map that the cluster began with.
  ClusterMap firstMap();

  /// Returns the clock bound requested in `map`, or in the cluster file if `map` is the initial
  /// one.
  ClockBound wantedClocks(ClusterMap map);

  /// Returns the members that the settings in `map`, or the cluster file, pin as leaders.
  SortedMap<ShardId, NodeId> pinnedLeaders(ClusterMap map);

  /// A client of the directory's keys.
  Database directory();

  /// A recent view of this server's replicas.
  List<LocalReplica> replicas();

  /// Whether a server is this one, or is connected to it.
  boolean isUp(NodeId server);

  /// The measured round trips to other servers.
  SortedMap<NodeId, Long> roundTripMicros();

  /// Returns the servers in this node's roster, the server list exchanged in connection handshakes.
  /// It shows a join sooner than the cluster map does.
  default Set<NodeId> roster() {
    return Set.of();
  }

  /// Marks a server as retired in the roster. Connection handshakes propagate this to other nodes.
  default void retireInRoster(NodeId server) {}

  /// Returns the free disk space minus the reserved headroom, or empty until it has been measured.
  OptionalLong spareBytes();

  /// Sends a message to every server of the map, and to this one. It may be lost.
  void broadcast(PaxosMessage message);

  /// Sends a message to one server. It may be lost.
  void send(NodeId server, Message message);

  Epoch epoch();

  /// The highest rebuild serial that this node has read or heard of (rule N33).
  int reportedRebuilds();

  /// Calls the node's gatekeeper on its own thread, and waits for the result.
  <T> T askGatekeeper(Function<Gatekeeper, T> call);

  /// Returns the [ReplicaCensus] that receives this node's incoming messages. The default instance
  /// receives none.
  default ReplicaCensus census() {
    return new ReplicaCensus();
  }

  /// Makes the node connect to the servers of a map, and route by it.
  void follow(ClusterMap map);

  /// Writes a map to disk for the next start.
  ///
  /// @throws meridian.storage.StoreUnusable if the write fails
  void store(ClusterMap map);

  boolean isInUse(Feature feature);

  /// Makes the cluster use a feature.
  ///
  /// @throws ChangeRefusedException if a server may not support it
  default void begin(Feature feature) throws ChangeRefusedException {
    begin(feature, List.of());
  }

  /// Enables a feature in the cluster.
  ///
  /// @param lost servers that are being replaced, and so need not support the feature
  void begin(Feature feature, List<NodeId> lost) throws ChangeRefusedException;

  /// Enables a feature without checking the other servers, which may be lost.
  void force(Feature feature);

  long randomLong();

  long monotonicNanos();

  Instant wallTime();

  /// Blocks the caller.
  ///
  /// @throws ChangeRefusedException if the process is stopping
  void sleep(Duration duration) throws ChangeRefusedException;

  /// Whether the process is stopping, so long-running work should end early.
  boolean isStopping();

  void log(Level level, String line);
}
