package meridian.watch.coordinator;

import java.util.List;
import java.util.Optional;
import meridian.model.Complaint;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.txn.ClientMessage;

/// The services that watches need from their coordinator.
public interface WatchHost {
  ShardMap map();

  /// The replicas of a shard, the preferred one first.
  List<NodeId> nearest(ShardId shard, Now now);

  /// Returns a refusal if this node cannot reach a majority of a shard with any of these keys.
  Optional<Complaint> unreachable(KeyRange keys);

  boolean isUnreachable(NodeId server);

  Timestamp clock(Now now);

  /// The cluster's identity.
  long cluster();

  /// Returns the reason for denying a client's request, or empty if it is allowed.
  Optional<Complaint> refusal(NodeId client, ClientMessage.Request request);

  /// Asks all servers not to garbage-collect the versions from a timestamp on, as for an open
  /// snapshot (rule G5).
  void retain(Timestamp from, Effects out);

  /// Sends a reply after the commit wait for the newest timestamp that it reveals, so that no later
  /// read misses that version (rule K5).
  void answer(NodeId client, ClientMessage.Reply reply, Timestamp revealed, Now now, Effects out);
}
