package meridian.participant;

import java.util.Optional;
import meridian.ledger.Ledger;
import meridian.model.Cessions;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;

/// Compares the log of a rebuilt shard with the directory, for one ballot (rule N11). The rebuild
/// may have lost the entry by which the shard ceded or inherited keys.
final class LostCessions {
  private final Group group;
  private final Ledger ledger;

  /// Whether this leader has found that the shard owns the keys that its log gives it.
  private boolean isVerified;

  /// The cessions with the later cutoff that this leader has logged, if it had to (rule N22).
  private Optional<Cessions> renewed = Optional.empty();

  LostCessions(Group group, Ledger ledger) {
    this.group = group;
    this.ledger = ledger;
  }

  private boolean isRebuilt() {
    return group.configuration().isAfterRebuild() && !ledger.shard().equals(ShardId.DIRECTORY);
  }

  /// A leader in doubt changes no members, so a later configuration shows that the doubt has ended.
  private boolean isJustRebuilt() {
    return isRebuilt() && group.configuration().isRebuilt();
  }

  /// Whether the shard was just rebuilt, and this node's map may lack the end of any plan.
  boolean awaitsMap() {
    return isJustRebuilt() && !isMapCurrent();
  }

  /// The map to log, if the directory has recorded a cession of this shard that the applied log
  /// lacks.
  Optional<ShardMap> missing() {
    if (!isRebuilt()) {
      return Optional.empty();
    }
    ShardMap recorded = group.recordedMap();
    Cessions logged = ledger.ownership().cessions();
    boolean awaitsEnd = logged.plan().isPresent() || hasMissedFirstPlan(recorded.cessions());
    boolean isMissing =
        recorded.cessions().count() > logged.count()
            && recorded
                .find(ledger.shard())
                .filter(shard -> awaitsEnd || !shard.range().equals(group.keys()))
                .isPresent();
    return isMissing || isContradicted(recorded.cessions())
        ? Optional.of(recorded.withoutPlan())
        : Optional.empty();
  }

  /// The map that a leader in doubt logs in place of a cession that the directory lacks. Lost
  /// members may have copied commits from after its cutoff, which the heir would abort (rule N22).
  Optional<ShardMap> renew(Timestamp clock) {
    if (!isCessionToBeRenewed()) {
      return Optional.empty();
    }
    Timestamp cutoff = ledger.ownership().cessions().last().orElseThrow().cutoff();
    ShardMap later = group.recordedMap().ceded(Timestamp.max(cutoff.next(), clock));
    renewed = Optional.of(later.cessions());
    return Optional.of(later);
  }

  private boolean isCessionToBeRenewed() {
    return isCessionUnrecorded() && !renewed.equals(Optional.of(ledger.ownership().cessions()));
  }

  /// Whether the directory has another end of the last plan than the log. The survivor may have
  /// been a deposed leader, whose entry was not chosen before the rebuild.
  private boolean isContradicted(Cessions recorded) {
    Cessions logged = ledger.ownership().cessions();
    int later = recorded.count() - logged.count();
    return later >= 0
        && later < recorded.recent().size()
        && !logged.last().equals(Optional.of(recorded.recent().reversed().get(later)));
  }

  /// Whether this is an heir whose first plan has ended without reaching its log. Its keys need not
  /// differ from the recorded ones: it has none, and a merge may have taken them all since.
  private boolean hasMissedFirstPlan(Cessions recorded) {
    return ledger.map().isEmpty()
        && group.keys().isEmpty()
        && recorded.plan().filter(plan -> plan.heir().equals(ledger.shard())).isEmpty();
  }

  /// Whether a map has a cession by this shard that the log lacks. Only `missing` may bring that
  /// into the log: any other `Remap` would hide it, and the watermark would stay too low.
  boolean isHiddenBy(ShardMap map) {
    return isRebuilt() && cutoff(map).isPresent();
  }

  /// The cutoff (rule H6) of this shard's last cession in a map, if the log lacks that cession.
  Optional<Timestamp> cutoff(ShardMap map) {
    Cessions recorded = map.cessions();
    int later = recorded.count() - ledger.ownership().cessions().count();
    return recorded.recent().reversed().stream()
        .limit(isContradicted(recorded) ? later + 1 : Math.max(0, later))
        .filter(made -> made.from().equals(ledger.shard()) && !made.isWithdrawal())
        .map(Cessions.Made::cutoff)
        .findFirst();
  }

  /// Whether another shard may own some of this shard's keys, or may have ceded others to it.
  ///
  /// @param isCopyAccepted whether the heir has accepted a piece in this ballot. An heir that owns
  ///   the keys accepts none
  boolean isInDoubt(boolean isCopyAccepted) {
    if (missing().isPresent()) {
      return true;
    }
    isVerified =
        isVerified
            || !isJustRebuilt()
            || (isMapCurrent()
                && !lacksPlanToInherit()
                && (isCessionUnrecorded()
                    ? isHeirGivenUp()
                    : isCopyAccepted || !isPlannedToCede()));
    return !isVerified;
  }

  /// Whether an operator has cancelled the planned split since the rebuild, which voids any earlier
  /// request. The heir may still return, so a logged cession must have its later cutoff first.
  boolean isHeirGivenUp() {
    return isMapCurrent()
        && !isCessionToBeRenewed()
        && group
            .recordedMap()
            .cessions()
            .plan()
            .filter(plan -> !plan.isMerge() && plan.withdrawal() == Cessions.Withdrawal.REQUESTED)
            .isPresent();
  }

  /// A map that shows the rebuild also shows every cession that was recorded before it. The members
  /// do not tell: an old map may have the same ones.
  private boolean isMapCurrent() {
    return group.recordedConfiguration() == group.configuration().number();
  }

  /// Whether the log has a cession whose plan still stands in the directory, which may record
  /// another end (rule N22). A cancellation cannot undo it, but frees the remaining keys.
  private boolean isCessionUnrecorded() {
    Cessions logged = ledger.ownership().cessions();
    Cessions recorded = group.recordedMap().cessions();
    return plansToCede(recorded)
        && logged.stage() == recorded.stage() + 1
        && !logged.last().orElseThrow().isWithdrawal();
  }

  /// Without the plan in its log, an heir would refuse transactions on the keys that it awaits.
  private boolean lacksPlanToInherit() {
    Cessions recorded = group.recordedMap().cessions();
    return recorded.stage() > ledger.ownership().cessions().stage()
        && recorded.plan().filter(plan -> plan.heir().equals(ledger.shard())).isPresent();
  }

  private boolean isPlannedToCede() {
    Cessions logged = ledger.ownership().cessions();
    Cessions recorded = group.recordedMap().cessions();
    // The heir may still report a cession that was lost, and the directory keeps the first end.
    boolean isWithdrawn = logged.last().filter(Cessions.Made::isWithdrawal).isPresent();
    return plansToCede(recorded.stage() > logged.stage() ? recorded : logged)
        || (isWithdrawn && plansToCede(recorded));
  }

  private boolean plansToCede(Cessions cessions) {
    return cessions.plan().filter(plan -> plan.from().equals(ledger.shard())).isPresent();
  }
}
