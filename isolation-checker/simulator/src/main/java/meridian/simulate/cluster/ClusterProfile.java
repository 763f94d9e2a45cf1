package meridian.simulate.cluster;

import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import meridian.simulate.kernel.SeededRandom;
import meridian.storage.Feature;

/// The release that created a simulated cluster. All servers run the current release, but use only
/// the formats and features that are enabled in the cluster.
public enum ClusterProfile {
  /// A new cluster, at the newest cluster version.
  CURRENT,
  /// Created by the previous release. An operator finishes the upgrade during the faults.
  UPGRADING,
  /// Created by the previous release, and the upgrade is never finished.
  PREVIOUS,
  /// Migrated from stores that have no cluster identity. The operator of a control-plane run may
  /// finish the upgrade.
  WITHOUT_IDENTITY;

  /// Draws a profile for a run with fixed servers.
  public static ClusterProfile draw(SeededRandom chance) {
    if (chance.percent(70)) {
      return CURRENT;
    }
    return chance.percent(65) ? UPGRADING : PREVIOUS;
  }

  /// Returns the features in an initial server's FORMAT file when the run begins. A new cluster has
  /// none, because its servers negotiate them.
  Set<Feature> storedFeatures() {
    return switch (this) {
      case CURRENT -> EnumSet.noneOf(Feature.class);
      case UPGRADING, PREVIOUS ->
          EnumSet.of(
              Feature.OLDEST_VERSION,
              Feature.AUTOMATION,
              Feature.LOAD_FOLLOWING,
              Feature.IDENTITIES);
      case WITHOUT_IDENTITY -> EnumSet.of(Feature.OLDEST_VERSION, Feature.AUTOMATION);
    };
  }

  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
