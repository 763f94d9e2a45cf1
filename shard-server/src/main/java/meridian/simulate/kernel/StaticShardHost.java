package meridian.simulate.kernel;

import meridian.ledger.format.Ed25519Signer;
import meridian.ledger.format.Signer;
import meridian.model.NodeId;
import meridian.participant.group.ProtectedTimestamps;
import meridian.shard.IdleShards;
import meridian.shard.ShardHost;
import meridian.shard.placement.GatheringHost;
import meridian.storage.Feature;

/// The host of a simulated server without a control plane. Its cluster uses every feature but the
/// ledger, has no feeds, and leaves leaders where its tuning puts them.
public class StaticShardHost implements ShardHost {
  public static final GatheringHost NO_GATHERING =
      new GatheringHost() {
        @Override
        public Mode mode() {
          return Mode.ABSTAIN;
        }

        @Override
        public Usage usage() {
          return new Usage(0, 100);
        }
      };

  @Override
  public boolean isInUse(Feature feature) {
    return feature != Feature.LEDGER;
  }

  @Override
  public boolean allowsReferences() {
    return true;
  }

  @Override
  public NodeId serverOf(NodeId node) {
    return node;
  }

  @Override
  public boolean hasLostStores() {
    return false;
  }

  @Override
  public boolean hasReplacedDisk(NodeId server) {
    return false;
  }

  @Override
  public boolean isListed() {
    return true;
  }

  @Override
  public ProtectedTimestamps protectedTimestamps() {
    return ProtectedTimestamps.NONE;
  }

  @Override
  public boolean followsLoadByDefault() {
    return false;
  }

  @Override
  public Signer ledgerKey() {
    return new Ed25519Signer(new byte[Ed25519Signer.SECRET_BYTES]);
  }

  @Override
  public IdleShards.Policy idlePolicy() {
    return IdleShards.Policy.DEFAULT;
  }

  @Override
  public GatheringHost gathering() {
    return NO_GATHERING;
  }

  @Override
  public boolean allowsDormancy() {
    return false;
  }
}
