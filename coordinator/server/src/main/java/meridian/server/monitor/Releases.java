package meridian.server.monitor;

import java.util.Set;
import meridian.identity.SupportWindow;
import meridian.storage.Feature;

/// Describes releases and their features to operators.
public final class Releases {
  private Releases() {}

  /// Infers the release of a server that does not answer from the labels that it last knew.
  public static String inferVersion(Set<String> labels) {
    Set<Feature> known = Feature.listedIn(labels);
    if (known.contains(Feature.NEWEST_VERSION)) {
      return "after " + SupportWindow.PREVIOUS_RELEASE;
    }
    return (known.contains(Feature.OLDEST_VERSION) ? "" : "before ")
        + SupportWindow.PREVIOUS_RELEASE;
  }

  /// Describes one of the two changes that finishing an upgrade can make.
  public static String effectOf(Feature pending) {
    return pending == Feature.IDENTITIES
        ? "the cluster refuses replaced disks and servers of other clusters"
        : "servers use this release's messages, and refuse nodes of release "
            + SupportWindow.PREVIOUS_RELEASE;
  }
}
