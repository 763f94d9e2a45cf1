package meridian.shard;

import meridian.chain.Signer;
import meridian.model.NodeId;
import meridian.participant.ProtectedTimestamps;
import meridian.storage.Feature;

/// What the shards of a node need from its process. No method blocks on the network. None has a
/// default, so that production and simulation cannot differ by an omission.
public interface ShardHost {
  boolean isInUse(Feature feature);

  /// The server that runs a node, which may be this one (rule N25).
  NodeId serverOf(NodeId node);

  /// Whether this node's stores replace damaged ones. Its shards must not start as new ones then
  /// (rule M4).
  boolean hasLostStores();

  /// Whether the roster shows that a server has had another disk (rule M4).
  boolean hasReplacedDisk(NodeId server);

  /// Whether this server's stored map lists it. Until then it lacks the addresses of other new
  /// servers, and accepts no replica of the directory (rule N18).
  boolean isListed();

  /// The history that change feeds need (rule W13).
  ProtectedTimestamps protectedTimestamps();

  /// Whether the leaders of shards that span regions follow their load without a setting (rule
  /// B13).
  boolean followsLoadByDefault();

  /// Called once, when the ledger comes into use.
  Signer ledgerKey();

  /// When replicas become idle (rule B10).
  IdleShards.Policy idlePolicy();

  /// Called once, at the start (rule B9).
  GatheringHost gathering();
}
