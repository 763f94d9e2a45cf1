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

/// What happens to a node.
public sealed interface Input {
  /// A message arrived.
  ///
  /// @param sent the sender's clocks when it left
  record Deliver(NodeId from, Stamp sent, Message message) implements Input {
    /// From a sender whose clock nobody has led on.
    public Deliver(NodeId from, Timestamp sent, Message message) {
      this(from, new Stamp(sent, sent), message);
    }
  }

  /// Some time has passed; the driver says so every few milliseconds.
  record Tick() implements Input {}

  /// The state of a shard as of a slot is durable in the state store.
  record Flushed(ShardId shard, long slot) implements Input {}

  /// Somebody has read the shard map and who keeps the directory.
  ///
  /// @param leading what operators have said of leaders, in place of the cluster file
  /// @param clocks the same of clocks
  /// @param configurations the number of each shard's configuration (rule N11)
  /// @param leaderless the shards whose policy asks for leaderless commits
  record Mapped(
      ShardMap map,
      List<NodeId> directory,
      Optional<Leading> leading,
      Optional<Clocks> clocks,
      Map<ShardId, Integer> configurations,
      List<ShardId> leaderless)
      implements Input {
    /// @param followLoad whether leaders move to where their load is
    /// @param pins who is to lead whatever the load
    public record Leading(boolean followLoad, SortedMap<ShardId, NodeId> pins) {}

    /// @param closedLagMillis how far behind their clocks leaders close timestamps under the rule
    /// @param closeMicros how often
    public record Clocks(ClockRule rule, long closedLagMillis, long closeMicros) {}

    public Mapped {
      directory = List.copyOf(directory);
      configurations = Collections.unmodifiableSortedMap(new TreeMap<>(configurations));
      leaderless = List.copyOf(leaderless);
    }

    /// Of a map without leaderless shards.
    public Mapped(
        ShardMap map,
        List<NodeId> directory,
        Optional<Leading> leading,
        Optional<Clocks> clocks,
        Map<ShardId, Integer> configurations) {
      this(map, directory, leading, clocks, configurations, List.of());
    }

    /// Of a map in which no shard was rebuilt.
    public Mapped(
        ShardMap map, List<NodeId> directory, Optional<Leading> leading, Optional<Clocks> clocks) {
      this(map, directory, leading, clocks, Collections.emptySortedMap());
    }

    /// Where the cluster file counts.
    public Mapped(ShardMap map, List<NodeId> directory) {
      this(map, directory, Optional.empty(), Optional.empty());
    }
  }

  /// An answer from a node took so long, there and back, with whatever queues it met; the driver
  /// measures that every now and then.
  record Measured(NodeId node, long roundTripMicros) implements Input {}

  /// Part of a large message from a node has arrived. That node is up, and its later messages are
  /// queued behind this one. The driver repeats this input while the transfer makes progress.
  record Receiving(NodeId from) implements Input {}

  /// A server's process has ended: its streams have closed, and its address refuses connections.
  /// The driver repeats this input at each refusal. It may be late or missing (rule B11).
  record Down(NodeId server) implements Input {}

  /// How much room the disk has; said again and again while that is not enough.
  record RoomLeft(Room room) implements Input {}
}
