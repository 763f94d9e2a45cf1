package meridian.node;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;

/// An event that the driver delivers to a node.
public sealed interface Input {
  /// A message arrived.
  ///
  /// @param sent the sender's clock readings at the time of sending
  record Deliver(NodeId from, ClockStamp sent, Message message) implements Input {
    /// Creates a delivery whose sender's hybrid logical clock equals its wall clock.
    public Deliver(NodeId from, Timestamp sent, Message message) {
      this(from, new ClockStamp(sent, sent), message);
    }
  }

  /// A timer tick, which the driver delivers every few milliseconds.
  record Tick() implements Input {}

  /// The state of a shard as of a slot is durable in the state store.
  record Flushed(ShardId shard, long slot) implements Input {}

  /// The shard map and the list of the directory's replicas have been read.
  ///
  /// @param leading the operator's leader settings, which override the cluster file
  /// @param clocks the operator's clock settings, which override the cluster file
  /// @param configurations each shard's configuration number, by which a rebuilt shard recognizes
  ///   an outdated map (rule N11)
  /// @param leaderless the shards whose policy asks for leaderless commits
  /// @param preferredLeaders the members in the leader region that a shard's policy names
  record Mapped(
      ShardMap map,
      List<NodeId> directory,
      Optional<Leading> leading,
      Optional<Clocks> clocks,
      Map<ShardId, Integer> configurations,
      List<ShardId> leaderless,
      Map<ShardId, List<NodeId>> preferredLeaders)
      implements Input {
    /// The operator's settings for leader placement.
    ///
    /// @param followLoad whether leaders move towards their load
    /// @param pins the pinned leaders, which lead regardless of load
    public record Leading(boolean followLoad, SortedMap<ShardId, NodeId> pins) {}

    /// The operator's settings for clocks and closed timestamps.
    ///
    /// @param closedLagMillis how far behind their clocks leaders close timestamps under the rule
    /// @param closeMicros the interval at which they close timestamps
    public record Clocks(ClockRule rule, long closedLagMillis, long closeMicros) {}

    public Mapped {
      directory = List.copyOf(directory);
      configurations = Collections.unmodifiableSortedMap(new TreeMap<>(configurations));
      leaderless = List.copyOf(leaderless);
      preferredLeaders = Collections.unmodifiableSortedMap(new TreeMap<>(preferredLeaders));
    }

    /// Creates the input for a map without leader regions.
    public Mapped(
        ShardMap map,
        List<NodeId> directory,
        Optional<Leading> leading,
        Optional<Clocks> clocks,
        Map<ShardId, Integer> configurations,
        List<ShardId> leaderless) {
      this(
          map,
          directory,
          leading,
          clocks,
          configurations,
          leaderless,
          Collections.emptySortedMap());
    }

    /// Creates the input for a map without leaderless shards.
    public Mapped(
        ShardMap map,
        List<NodeId> directory,
        Optional<Leading> leading,
        Optional<Clocks> clocks,
        Map<ShardId, Integer> configurations) {
      this(map, directory, leading, clocks, configurations, List.of());
    }

    /// Creates the input for a map in which no shard was rebuilt.
    public Mapped(
        ShardMap map, List<NodeId> directory, Optional<Leading> leading, Optional<Clocks> clocks) {
      this(map, directory, leading, clocks, Collections.emptySortedMap());
    }

    /// Creates an input that overrides no setting of the cluster file.
    public Mapped(ShardMap map, List<NodeId> directory) {
      this(map, directory, Optional.empty(), Optional.empty());
    }
  }

  /// The round-trip time to a node, including queueing. The driver measures it periodically.
  record Measured(NodeId node, long roundTripMicros) implements Input {}

  /// Part of a large message from a node has arrived. That node is up, and its later messages are
  /// queued behind this one. The driver repeats this input while the transfer makes progress.
  record Receiving(NodeId from) implements Input {}

  /// A server's process has ended: its streams have closed, and its address refuses connections.
  /// The driver repeats this input at each refusal. It may be late or missing (rule B11).
  record Down(NodeId server) implements Input {}

  /// The disk's level of free space. The driver repeats this input while space is low.
  record RoomLeft(DiskSpaceLevel room) implements Input {}
}
