package meridian.shard;

import meridian.ledger.format.Signer;
import meridian.model.NodeId;
import meridian.participant.group.ProtectedTimestamps;
import meridian.shard.placement.GatheringHost;
import meridian.storage.Feature;

/// The services that a node's shards need from their process. No method blocks on the network. None
/// has a default, so that production and simulation cannot differ by an omission.
public interface ShardHost {
  boolean isInUse(Feature feature);

  /// Whether a migration may pass and discard whole ranges without logging their rows (rule H16).
  /// That needs a state store, which the nodes of an exploration lack.
  boolean allowsReferences();

  /// The server that runs a node, which may be this one (rule N25).
  NodeId serverOf(NodeId node);

  /// Whether this node's stores replace damaged ones. If so, its shards must not start as new, or
  /// they would report lost keys as absent (rule M4).
  boolean hasLostStores();

  /// Whether the roster shows that a server's disk was replaced, so that it may have forgotten
  /// promises (rule M4).
  boolean hasReplacedDisk(NodeId server);

  /// Whether this server's stored map lists it. Until then it lacks the addresses of other new
  /// servers, and accepts no replica of the directory (rule N18).
  boolean isListed();

  /// Returns the timestamps whose history change feeds protect from collection (rule W13).
  ProtectedTimestamps protectedTimestamps();

  /// Whether the leaders of shards that span regions follow their load without a setting (rule
  /// B13).
  boolean followsLoadByDefault();

  /// Returns this node's signing key. Called once, when the ledger is enabled.
  Signer ledgerKey();

  /// Returns the policy for when replicas become idle and share heartbeats (rule B10).
  IdleShards.Policy idlePolicy();

  /// Whether an operator lets unused shards become dormant. Their stale and session reads may then
  /// need the leader (rule B14).
  boolean allowsDormancy();

  /// Returns the settings and measurements for leader gathering (rule B9). Called once, at startup.
  GatheringHost gathering();
}
