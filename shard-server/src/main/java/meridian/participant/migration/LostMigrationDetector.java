package meridian.participant.migration;

import java.util.Optional;
import meridian.model.Migrations;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.participant.group.Group;
import meridian.state.ShardState;

/// Compares the log of a rebuilt shard with the directory, for one ballot. The rebuild may have
/// lost the entry by which the shard handed off or received keys, which would leave them with two
/// owners or none (rule N11).
final class LostMigrationDetector {
  private final Group group;
  private final ShardState shardState;

  /// Whether this leader has verified that the key ownership in its log is current.
  private boolean isVerified;

  /// The migration history that [#renew] has produced, if this leader had to log a migration again
  /// after a rebuild (rule N22).
  private Optional<Migrations> renewed = Optional.empty();

  LostMigrationDetector(Group group, ShardState shardState) {
    this.group = group;
    this.shardState = shardState;
  }

  private boolean isRebuilt() {
    return group.configuration().isAfterRebuild() && !shardState.shard().equals(ShardId.DIRECTORY);
  }

  /// Returns whether a rebuild created the current configuration. A leader changes no members while
  /// its key ownership is in doubt, so a later configuration proves that the doubt has ended.
  private boolean isJustRebuilt() {
    return isRebuilt() && group.configuration().isRebuilt();
  }

  /// Returns whether the shard was just rebuilt and this node's map predates the rebuild, so that
  /// the map may not show how a migration ended.
  boolean awaitsMap() {
    return isJustRebuilt() && !isMapCurrent();
  }

  /// The map to log, if the directory has recorded a migration of this shard that the applied log
  /// lacks.
  Optional<ShardMap> missing() {
    if (!isRebuilt()) {
      return Optional.empty();
    }
    ShardMap recorded = group.recordedMap();
    Migrations logged = shardState.ownership().migrations();
    boolean awaitsEnd = logged.plan().isPresent() || hasMissedFirstPlan(recorded.migrations());
    boolean isMissing =
        recorded.migrations().count() > logged.count()
            && recorded
                .find(shardState.shard())
                .filter(shard -> awaitsEnd || !shard.range().equals(group.keys()))
                .isPresent();
    return isMissing || isContradicted(recorded.migrations())
        ? Optional.of(recorded.withoutPlan())
        : Optional.empty();
  }

  /// If the log has a migration that the directory lacks, returns a map that logs it again with a
  /// later cutoff. Transactions that began up to the cutoff belong to the source. The members lost
  /// in the rebuild may have committed transactions after the old cutoff, and copied their writes.
  /// With that cutoff, the target would treat a retry of such a transaction as new (rule N22).
  Optional<ShardMap> renew(Timestamp clock) {
    if (!isMigrationToBeRenewed()) {
      return Optional.empty();
    }
    Timestamp cutoff = shardState.ownership().migrations().last().orElseThrow().cutoff();
    ShardMap later = group.recordedMap().ceded(Timestamp.max(cutoff.next(), clock));
    renewed = Optional.of(later.migrations());
    return Optional.of(later);
  }

  private boolean isMigrationToBeRenewed() {
    return isMigrationUnrecorded()
        && !renewed.equals(Optional.of(shardState.ownership().migrations()));
  }

  /// Returns whether the directory and the log disagree on how the last migration plan ended. This
  /// can happen if the shard was rebuilt from a deposed leader, which had logged a completion or
  /// withdrawal that was never chosen.
  private boolean isContradicted(Migrations recorded) {
    Migrations logged = shardState.ownership().migrations();
    int later = recorded.count() - logged.count();
    return later >= 0
        && later < recorded.recent().size()
        && !logged.last().equals(Optional.of(recorded.recent().reversed().get(later)));
  }

  /// Returns whether this shard was created as a migration's target, and its log lacks that
  /// migration although it has ended. Comparing key ranges would not detect this: the log gives the
  /// shard no keys, and after a later merge neither does the directory.
  private boolean hasMissedFirstPlan(Migrations recorded) {
    return shardState.map().isEmpty()
        && group.keys().isEmpty()
        && recorded.plan().filter(plan -> plan.target().equals(shardState.shard())).isEmpty();
  }

  /// Returns whether a map includes a migration from this shard that a rebuild has removed from the
  /// log. Such a map may be logged only through [#missing], whose caller also raises the watermark
  /// so that old transactions are refused.
  boolean isHiddenBy(ShardMap map) {
    return isRebuilt() && cutoff(map).isPresent();
  }

  /// If a map has a migration from this shard that the log lacks, returns its cutoff: the begin
  /// time up to which transactions on the migrated keys belong to this shard (rule H6).
  Optional<Timestamp> cutoff(ShardMap map) {
    Migrations recorded = map.migrations();
    int later = recorded.count() - shardState.ownership().migrations().count();
    return recorded.recent().reversed().stream()
        .limit(isContradicted(recorded) ? later + 1 : Math.max(0, later))
        .filter(made -> made.from().equals(shardState.shard()) && !made.isWithdrawal())
        .map(Migrations.Made::cutoff)
        .findFirst();
  }

  /// Returns whether key ownership is uncertain: another shard may own some of this shard's keys,
  /// or may have handed off others to it.
  ///
  /// @param isCopyAccepted whether the target has accepted a chunk in this ballot. A target that
  ///   owns the keys accepts none
  boolean isInDoubt(boolean isCopyAccepted) {
    if (missing().isPresent()) {
      return true;
    }
    isVerified =
        isVerified
            || !isJustRebuilt()
            || (isMapCurrent()
                && !lacksIncomingPlan()
                && (isMigrationUnrecorded()
                    ? isTargetGivenUp()
                    : isCopyAccepted || !isHandoffPlanned()));
    return !isVerified;
  }

  /// Returns whether an operator has cancelled the planned split since the rebuild; earlier
  /// cancellations do not count. If the log already has the handoff, the result is false until
  /// [#renew] has given it a current cutoff, because the target may still come back and take over
  /// the keys.
  boolean isTargetGivenUp() {
    return isMapCurrent()
        && !isMigrationToBeRenewed()
        && group
            .recordedMap()
            .migrations()
            .plan()
            .filter(plan -> !plan.isMerge() && plan.withdrawal() == Migrations.Withdrawal.REQUESTED)
            .isPresent();
  }

  /// Returns whether this node's map includes the rebuild, and so every migration recorded before
  /// it. Comparing members would not suffice: an old map may have the same ones.
  private boolean isMapCurrent() {
    return group.recordedConfiguration() == group.configuration().number();
  }

  /// Returns whether the log has a completed migration that the directory still lists as planned,
  /// so that the directory may yet record another outcome (rule N22). If an operator cancels the
  /// split in this state, the handoff is not undone, but this shard resumes serving its other keys.
  private boolean isMigrationUnrecorded() {
    Migrations logged = shardState.ownership().migrations();
    Migrations recorded = group.recordedMap().migrations();
    return plansHandoff(recorded)
        && logged.stage() == recorded.stage() + 1
        && !logged.last().orElseThrow().isWithdrawal();
  }

  /// Returns whether the directory plans a migration to this shard that the log lacks. Without that
  /// plan, the shard would refuse transactions on the incoming keys.
  private boolean lacksIncomingPlan() {
    Migrations recorded = group.recordedMap().migrations();
    return recorded.stage() > shardState.ownership().migrations().stage()
        && recorded.plan().filter(plan -> plan.target().equals(shardState.shard())).isPresent();
  }

  private boolean isHandoffPlanned() {
    Migrations logged = shardState.ownership().migrations();
    Migrations recorded = group.recordedMap().migrations();
    // A cancellation in this log is not final while the directory still lists the migration as
    // planned. The target may yet report that it has taken over the keys, and the directory keeps
    // the first result reported.
    boolean isWithdrawn = logged.last().filter(Migrations.Made::isWithdrawal).isPresent();
    return plansHandoff(recorded.stage() > logged.stage() ? recorded : logged)
        || (isWithdrawn && plansHandoff(recorded));
  }

  private boolean plansHandoff(Migrations migrations) {
    return migrations.plan().filter(plan -> plan.from().equals(shardState.shard())).isPresent();
  }
}
