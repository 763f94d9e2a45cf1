package meridian.storage;

import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// A feature whose stored data or messages earlier releases cannot read. It is used only once every
/// server of the cluster supports it; see `meridian.identity.FeatureNegotiation`.
public enum Feature {
  /// Transactions that consist of programs.
  PROGRAMS("programs", true),

  /// User accounts, stored in the directory. An earlier release would admit every client.
  USERS("users", false),

  /// Roles, tokens and administrators of prefixes. An earlier release drops them from a user's row.
  ROLES("roles", false),

  /// Groups that change their members, and servers that join.
  CONFIGURATIONS("configurations", false),

  /// Shards that split and merge, and the policies and settings that the directory keeps.
  MIGRATIONS("cessions", false),

  /// A clock bound that can change while the cluster runs. An earlier release would skip the commit
  /// wait that the new bound requires.
  CLOCK_RULES("clock-rules", false),

  /// The cluster was created by a release that enables automatic management by default.
  AUTOMATION("automation", true),

  /// The cluster was created by a release in which leaders follow their load by default.
  LOAD_FOLLOWING("load-following", true),

  /// A size limit for batches of programs: a program that does not fit is left out of its batch.
  BOUNDED_BATCHES("bounded-batches", true),

  /// Coordinators that forward programs to each other.
  HANDING_ON("handing-on", true),

  /// Splits that the source shard may withdraw. An earlier release would mistake a withdrawal for a
  /// migration.
  WITHDRAWALS("withdrawals", true),

  /// Merges that the source shard may withdraw. An earlier release would merge into a shard that
  /// holds stale copies.
  MERGE_WITHDRAWALS("merge-withdrawals", true),

  /// Procedures, which are kept among the directory's keys.
  PROCEDURES("procedures", true),

  /// The cluster has an identity, and records its servers' disks. An earlier release checks
  /// neither.
  IDENTITIES("identities", false),

  /// Read replies carry the shard's rebuild count in the upper bits of their slot. An earlier
  /// release would see a very high slot, and miss conflicts.
  REBUILD_MARKS("rebuild-marks", true),

  /// Values with a deadline or a lease. An earlier release cannot read them.
  EXPIRY("expiry", true),

  /// Range deletions and their tombstones. An earlier release cannot read them.
  RANGE_DELETION("range-deletion", true),

  /// The log in segment files. An earlier release looks for it in LMDB.
  SEGMENT_LOG("segment-log", true),

  /// Watches. They store nothing, but an earlier release rejects their messages.
  WATCHES("watches", true),

  /// The concentration of nearby shard leaders on one server. An earlier release rejects the load
  /// reports.
  LEADER_GATHERING("leader-gathering", true),

  /// Idle shards that share one heartbeat. An earlier release rejects it.
  IDLE_SHARDS("idle-shards", true),

  /// Programs that compute tuples. An earlier release cannot read them from a log.
  COMPUTED_TUPLES("computed-tuples", true),

  /// Several nodes in one server. An earlier release would give them replicas of the same shard.
  SIBLINGS("siblings", true),

  /// Old versions and outcomes in blocks. An earlier release would misread the state store.
  STATE_BLOCKS("state-blocks", true),

  /// Scattered writes in sorted runs. An earlier release would not see them.
  SORTED_RUNS("sorted-runs", true),

  /// Several chunks of a migration in flight. An earlier release would refuse all but one.
  COPY_WINDOWS("copy-windows", true),

  /// Range tombstones that are dropped as soon as per-key deletions have replaced them. An earlier
  /// release would keep them.
  COMPLETE_SWEEPS("complete-sweeps", true),
  /// Queues on contended keys. They store nothing, but an earlier release rejects their messages.
  TURNS("turns", true),

  /// Dormant shards, and one report of settled transactions for all shards of a node. An earlier
  /// release rejects their messages.
  LARGE_CLUSTERS("large-clusters", true),

  /// The shard map in many rows of the directory. An earlier release cannot read it.
  MAP_PAGES("map-pages", false),

  /// The ledger. An earlier release cannot read its log entries and messages.
  LEDGER("ledger", false),

  /// The authors of commits, in a cluster with a ledger. An earlier release would build blocks
  /// without them.
  AUTHORS("authors", true),

  /// The cluster has been recovered. An earlier release would admit servers from before that.
  EPOCHS("epochs", false),

  /// Change feeds. An earlier release would collect the history that they protect.
  FEEDS("feeds", false),

  /// Leaderless commits. An earlier release cannot read their votes, log entries and messages.
  LEADERLESS("leaderless", false),

  /// Leaderless votes and reads that rely on commits outside the log. An earlier release would
  /// record the votes out of order, and accept such reads unchecked.
  LEADERLESS_DEPENDENCIES("leaderless-dependencies", true),

  /// The journal of a federated server. An earlier release would forget the votes in it.
  RECORD_JOURNAL("record-journal", false),

  /// The messages and log entries that release 0.4.0 cannot read.
  VERSION_5("version-5", true);

  /// Ends the error message of a request that needs an automatic feature before it is enabled.
  public static final String ONLY_ONCE_ENABLED =
      " only once all initial servers have started and any upgrade is finished: see `meridian admin upgrade finish`";

  private final String label;
  private final boolean isAutomatic;

  Feature(String label, boolean isForAll) {
    this.label = label;
    this.isAutomatic = isForAll;
  }

  /// Whether the feature is enabled as soon as all servers support it, rather than on request.
  public boolean isAutomatic() {
    return isAutomatic;
  }

  /// Returns whether this feature only marks a default of newly created clusters, which an upgrade
  /// must not enable.
  public boolean isOnlyForNewClusters() {
    return this == AUTOMATION || this == LOAD_FOLLOWING;
  }

  /// Returns the name used on disk and in connection handshakes.
  public String label() {
    return label;
  }

  /// Whether a feature in use locks out servers of release 0.3.0, which have no epochs. A recovery
  /// enables one such feature, and the end of the upgrade another.
  public static boolean excludesServersWithoutEpochs(Predicate<Feature> isInUse) {
    return isInUse.test(EPOCHS) || isInUse.test(TURNS);
  }

  public static Optional<Feature> of(String label) {
    return Stream.of(values()).filter(feature -> feature.label.equals(label)).findFirst();
  }
}
