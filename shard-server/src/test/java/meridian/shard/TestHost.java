package meridian.shard;

import java.util.function.Predicate;
import meridian.model.NodeId;
import meridian.shard.placement.GatheringHost;
import meridian.simulate.kernel.StaticShardHost;
import meridian.storage.Feature;

/// A shard host whose settings a test can change.
public final class TestHost extends StaticShardHost {
  public Predicate<Feature> features = super::isInUse;
  Predicate<NodeId> replacedDisks = _ -> false;
  boolean hasLostStores;
  boolean allowsDormancy;
  boolean allowsReferences = true;
  public IdleShards.Policy idlePolicy = super.idlePolicy();
  GatheringHost gathering = super.gathering();

  @Override
  public boolean isInUse(Feature feature) {
    return features.test(feature);
  }

  @Override
  public boolean allowsReferences() {
    return allowsReferences;
  }

  @Override
  public boolean hasLostStores() {
    return hasLostStores;
  }

  @Override
  public boolean hasReplacedDisk(NodeId server) {
    return replacedDisks.test(server);
  }

  @Override
  public IdleShards.Policy idlePolicy() {
    return idlePolicy;
  }

  @Override
  public GatheringHost gathering() {
    return gathering;
  }

  @Override
  public boolean allowsDormancy() {
    return allowsDormancy;
  }
}
