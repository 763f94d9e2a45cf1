package meridian.server.monitor;

import java.util.Set;
import meridian.storage.Feature;

/// Describes releases and their features to operators.
public final class Releases {
  private Releases() {}

  /// Infers a server's release from the features that it supports. Releases before 0.3.0 do not
  /// report their version.
  public static String inferVersion(Set<String> features) {
    if (features.contains(Feature.WATCHES.label())) {
      return "0.3.0 or later";
    }
    return features.contains(Feature.IDENTITIES.label()) ? "0.2.0" : "0.1.0";
  }

  /// What changes when a cluster begins to use a feature.
  public static String effectOf(Feature feature) {
    return switch (feature) {
      case PROGRAMS -> "servers run programs";
      case USERS -> "clients must log in";
      case ROLES -> "users can have roles, tokens and administered prefixes";
      case CONFIGURATIONS -> "servers can join, and replicas can move";
      case MIGRATIONS -> "shards can split and merge";
      case CLOCK_RULES -> "the clock bound can change while the cluster runs";
      case LOAD_FOLLOWING -> "leaders follow their load across regions by default";
      case AUTOMATION -> "automation is on by default";
      case BOUNDED_BATCHES -> "a program that is too large for its batch runs in another";
      case HANDING_ON -> "coordinators forward programs to each other";
      case LEADER_GATHERING -> "leaders gather on one of several nearby servers";
      case IDLE_SHARDS -> "idle shards share their heartbeats";
      case LARGE_CLUSTERS ->
          "unused shards become dormant, and a large shard map is stored in pages";
      case RECORD_JOURNAL -> "a federated server writes its votes to a journal";
      case MAP_PAGES -> "the directory stores the shard map in pages";
      case WITHDRAWALS -> "splits can be cancelled";
      case MERGE_WITHDRAWALS -> "merges can be cancelled";
      case PROCEDURES -> "the directory stores procedures";
      case IDENTITIES -> "the cluster refuses replaced disks and servers of other clusters";
      case REBUILD_MARKS -> "reads of a rebuilt shard identify the rebuild";
      case SIBLINGS -> "a server can run several nodes, to use more cores";
      case STATE_BLOCKS -> "servers store old versions and transaction outcomes in blocks";
      case SORTED_RUNS -> "servers store scattered writes in sorted runs";
      case COPY_WINDOWS -> "splits and merges send several chunks at once";
      case EPOCHS -> "nodes from before a recovery are fenced";
      case LEDGER -> "shards record their history in a signed ledger";
      case AUTHORS -> "a ledger records who commits; its learners and auditors need this release";
      case SEGMENT_LOG -> "servers move their logs from LMDB to segment files";
      case EXPIRY -> "keys can have a time to live or a lease";
      case RANGE_DELETION -> "one write can delete a range of keys";
      case TURNS -> "transactions queue for contended keys, and SQL locks rows";
      case COMPLETE_SWEEPS -> "range deletions count towards their limit only until they are swept";
      case LEADERLESS -> "shards can commit without their leader";
      case LEADERLESS_DEPENDENCIES ->
          "leaderless shards need no leader for a key that was just written";
      case FEEDS -> "feeds retain changes for continuous backups";
      case WATCHES -> "clients can watch ranges for changes";
      case COMPUTED_TUPLES -> "programs can compute tuple keys";
    };
  }
}
