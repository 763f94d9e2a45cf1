package meridian.storage;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// A permanent fact about a cluster: a cluster version that it has reached, a default with which it
/// was created, or a facility that it has begun to use. Greetings and the `FORMAT` file list these
/// facts by label, and a release refuses labels that it does not know.
///
/// A release adds one cluster version for all its new messages and log entries. See
/// `meridian.identity.FeatureNegotiation`.
public enum Feature {

  /// User accounts, stored in the directory.
  USERS("users"),

  /// Roles, tokens and administrators of prefixes.
  ROLES("roles"),

  /// Groups that change their members, and servers that join.
  CONFIGURATIONS("configurations"),

  /// Shards that split and merge, and the policies and settings that the directory keeps.
  MIGRATIONS("cessions"),

  /// A clock bound that can change while the cluster runs.
  CLOCK_RULES("clock-rules"),

  /// The cluster was created by a release that enables automatic management by default.
  AUTOMATION("automation"),

  /// The cluster was created by a release in which leaders follow their load by default.
  LOAD_FOLLOWING("load-following"),

  /// The cluster has an identity, and records its servers' disks.
  IDENTITIES("identities"),

  /// The shard map in many rows of the directory.
  MAP_PAGES("map-pages"),

  /// The ledger.
  LEDGER("ledger"),

  /// The cluster has been recovered.
  EPOCHS("epochs"),

  /// Change feeds.
  FEEDS("feeds"),

  /// Leaderless commits.
  LEADERLESS("leaderless"),

  /// The journal of a federated server.
  RECORD_JOURNAL("record-journal"),

  /// The cluster version of release 0.5.0. Its servers expect a label for each of its parts.
  VERSION_5(
      "programs",
      "bounded-batches",
      "handing-on",
      "withdrawals",
      "merge-withdrawals",
      "procedures",
      "rebuild-marks",
      "expiry",
      "range-deletion",
      "segment-log",
      "watches",
      "leader-gathering",
      "idle-shards",
      "computed-tuples",
      "siblings",
      "state-blocks",
      "sorted-runs",
      "copy-windows",
      "complete-sweeps",
      "turns",
      "large-clusters",
      "authors",
      "leaderless-dependencies",
      "version-5"),

  /// The messages and log entries that release 0.5.0 cannot read.
  VERSION_6("version-6");

  /// The cluster version of the previous release. It is always in force, so no code tests for it.
  public static final Feature OLDEST_VERSION = VERSION_5;

  /// The cluster version of a new cluster, and of one whose upgrade is finished.
  public static final Feature NEWEST_VERSION = VERSION_6;

  @SuppressWarnings("ImmutableEnumChecker") // an unmodifiable list
  private final List<String> labels;

  Feature(String... labels) {
    this.labels = List.of(labels);
  }

  /// Returns the name for messages.
  public String label() {
    return String.join(",", labels);
  }

  /// Returns the names used on disk and in greetings.
  public List<String> labels() {
    return labels;
  }

  /// Returns the features whose labels are all among the given ones.
  public static Set<Feature> listedIn(Set<String> labels) {
    Set<Feature> listed = EnumSet.allOf(Feature.class);
    listed.removeIf(feature -> !labels.containsAll(feature.labels()));
    return listed;
  }

  public static boolean isKnown(String label) {
    return Stream.of(values()).anyMatch(feature -> feature.labels().contains(label));
  }
}
