package meridian.paxos;

import java.util.List;
import meridian.entry.Ballot;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;

/// Messages between servers that concern all their groups.
public sealed interface ServerMessage extends Message {
  @Override
  default boolean waitsForDisk() {
    return false;
  }

  /// Reports the sender's load to nearby servers, which use it to concentrate or spread shard
  /// leaders (rule B9). Only a server that accepts leaders sends it.
  ///
  /// @param leaders the number of shards that the sender leads
  /// @param requests the number of recent requests to those shards
  /// @param loopPercent the CPU time of its event loop, in percent of one core
  /// @param idlePercent the idle CPU time of its machine, in percent of one core
  /// @param keepsSpread whether it has shed leaders, and the load has not fallen since
  /// @param pinned the shards whose leaders the sender knows to be pinned, and whose leadership it
  ///   would hand back
  record ServerLoad(
      int leaders,
      long requests,
      int loopPercent,
      int idlePercent,
      boolean keepsSpread,
      List<ShardId> pinned)
      implements ServerMessage {
    public ServerLoad {
      pinned = List.copyOf(pinned);
    }
  }

  /// The sender still leads these idle shards. It is not answered (rule B10).
  ///
  /// @param unused the receiver's shards that the sender follows, and that nobody has used there
  ///   for long (rule B14)
  record Heartbeat(List<Led> shards, List<Led> unused) implements ServerMessage {
    public record Led(ShardId shard, Ballot ballot) {}

    public Heartbeat {
      shards = List.copyOf(shards);
      unused = List.copyOf(unused);
    }
  }

  /// A follower of a dormant shard has a reader, which needs recent closed timestamps (rule B14).
  record Wake(ShardId shard) implements ServerMessage {}

  /// The nodes that the sender cannot reach (rule B15). Requires cluster version 5.
  ///
  /// @param coordinator the standalone coordinator whose report a server relays, or `NodeId.NONE`
  record Unreachable(List<NodeId> servers, NodeId coordinator) implements ServerMessage {
    public Unreachable {
      servers = List.copyOf(servers);
    }

    public Unreachable(List<NodeId> servers) {
      this(servers, NodeId.NONE);
    }
  }

  /// The `Resolved` messages of several shards, for all replicas of the receiver.
  record Settled(List<Shard> shards) implements ServerMessage {
    public record Shard(ShardId id, Timestamp resolved, Timestamp closed) {}

    public Settled {
      shards = List.copyOf(shards);
    }
  }
}
