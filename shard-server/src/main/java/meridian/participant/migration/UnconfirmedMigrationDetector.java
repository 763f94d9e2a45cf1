package meridian.participant.migration;

import meridian.entry.Ballot;
import meridian.entry.Configuration;
import meridian.model.Migrations;
import meridian.model.ShardId;
import meridian.model.ShardMap;

/// Recognizes a logged completion or withdrawal of a migration that the shard's original members
/// may never have chosen (rule N22). A deposed leader may have logged it while the others continued
/// with the plan, and a rebuild from that leader's log then makes the entry chosen.
public final class UnconfirmedMigrationDetector {
  private UnconfirmedMigrationDetector() {}

  /// Returns whether a replica's state may contain such an unconfirmed entry. That is possible in
  /// two cases. Either a rebuild created the current configuration. Or a rebuild came earlier, and
  /// the replica has applied no entry of the current configuration yet, as after a restart. It may
  /// then lack the later entry that records the migration's real outcome.
  ///
  /// @param applied the last barrier in the state
  public static boolean isPossible(Configuration present, Ballot applied) {
    return present.isRebuilt()
        || (present.isAfterRebuild() && applied.configuration() < present.number());
  }

  /// Returns whether a shard's applied map completes or withdraws a migration from that shard,
  /// while the node's `known` map does not confirm this.
  public static boolean ends(ShardMap applied, ShardId shard, ShardMap known) {
    Migrations logged = applied.migrations();
    return logged.plan().isEmpty()
        && logged.last().filter(made -> made.from().equals(shard)).isPresent()
        && !logged.equals(known.migrations());
  }
}
