package meridian.simulate.fault;

import java.util.Locale;

/// A step of a feature that only some kinds of run include. Unlike a [CoveragePoint], it is counted
/// where it happens, and no fault is aimed at it.
public enum FeatureCoveragePoint {
  RECOVERY_FINISHED,
  UPGRADE_FINISHED,
  KEY_EXPIRED,
  FEED_RESTORED;

  /// Returns the name of this coverage point's counter.
  public String label() {
    return "mark: " + name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
