package meridian.participant.leaderless;

import java.util.Optional;
import java.util.OptionalLong;
import meridian.entry.Command;
import meridian.entry.Period;
import meridian.model.TxnPart;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.participant.group.Group;
import meridian.participant.group.Settings;
import meridian.participant.migration.Resharding;
import meridian.participant.vote.Voter;
import meridian.state.ShardState;
import meridian.storage.Feature;

/// Decides when a leader begins and ends leaderless periods. A period ends, for example, if silent
/// replicas leave a vote in doubt (rule O9), a replica has lost its votes (O11), a membership
/// change or migration is due (O13), or many keys are contended (O15).
final class LeaderlessModeSwitch {

  private final Settings settings;
  private final Group group;
  private final ShardState shardState;
  private final Voter voter;
  private final Resharding resharding;

  private final ContentionDetector contention;

  private Optional<LeaderlessObstacle> obstacle = Optional.empty();
  private long busyUntilMicros;
  private LeaderlessObstacle suspension = LeaderlessObstacle.STARTING;
  private long suspendedUntilMicros;
  private OptionalLong claimInDoubt = OptionalLong.empty();
  private long inDoubtSinceMicros;

  LeaderlessModeSwitch(
      Settings settings, Group group, ShardState shardState, Voter voter, Resharding resharding) {
    this.settings = settings;
    this.group = group;
    this.shardState = shardState;
    this.voter = voter;
    this.resharding = resharding;
    this.contention = new ContentionDetector(settings.budgets().contendedKeysMax());
  }

  /// Notes a request for a vote. Requests between periods count too, so that a shard stays
  /// leader-based while its contention lasts.
  void observe(TxnPart part, boolean needsLeader) {
    if (group.hasLeaderlessPolicy().orElse(false)) {
      contention.add(part, needsLeader);
    }
  }

  /// Keeps the shard leader-based for a short time. The caller repeats the call to extend that
  /// time.
  void suspend(LeaderlessObstacle reason, Now now) {
    suspension = reason;
    suspendedUntilMicros = now.monotonicMicros() + 2 * settings.orphanMicros();
  }

  /// Returns why the shard was leader-based at the last tick, if its policy asks otherwise.
  Optional<LeaderlessObstacle> obstacle() {
    return obstacle.filter(_ -> group.hasLeaderlessPolicy().orElse(false));
  }

  void tick(Now now, Effects out) {
    if (contention.takeAlarm()) {
      busyUntilMicros = now.monotonicMicros() + settings.collectMicros();
    }
    if (!group.hasLeaderlessPolicy().orElse(true)) {
      busyUntilMicros = 0;
    }
    if (voter.claims().areRequired()) {
      watchPeriod(now);
      obstacle = reasonToEnd(now);
      // A leader that has not read the policies yet changes nothing.
      if (!group.hasLeaderlessPolicy().orElse(true) || obstacle.isPresent()) {
        voter.claims().endPeriod(out);
      }
    } else if (group.hasLeaderlessPolicy().orElse(false)) {
      obstacle = reasonToEnd(now).or(this::reasonNotToBegin);
      if (obstacle.isEmpty()) {
        voter.append(new Command.BeginLeaderless(), out);
      }
    }
  }

  private void watchPeriod(Now now) {
    if (!claimInDoubt.equals(voter.claims().oldestInDoubt())) {
      claimInDoubt = voter.claims().oldestInDoubt();
      inDoubtSinceMicros = now.monotonicMicros();
    }
    if (claimInDoubt.isPresent()
        && now.monotonicMicros() - inDoubtSinceMicros >= settings.orphanMicros()) {
      suspend(LeaderlessObstacle.SILENT_REPLICAS, now);
    } else if (voter.claims().haveOverflowed()) {
      suspend(LeaderlessObstacle.CONTENTION, now);
    } else if (voter.claims().isEnding()) {
      suspend(obstacle.orElse(LeaderlessObstacle.STARTING), now);
    }
  }

  private Optional<LeaderlessObstacle> reasonToEnd(Now now) {
    if (group.currentSettings().closedLagMillis() <= 0) {
      return Optional.of(LeaderlessObstacle.CLOCK_BOUND);
    }
    if (!group.blockingFullDisks().isEmpty()) {
      return Optional.of(LeaderlessObstacle.DISK_SPACE);
    }
    if (resharding.mayRemap()) {
      return Optional.of(LeaderlessObstacle.MIGRATION);
    }
    if (!voter.tail().stages().isEmpty()) {
      return Optional.of(LeaderlessObstacle.LARGE_TRANSACTION);
    }
    if (now.monotonicMicros() < busyUntilMicros) {
      return Optional.of(LeaderlessObstacle.CONTENTION);
    }
    return now.monotonicMicros() < suspendedUntilMicros
        ? Optional.of(suspension)
        : Optional.empty();
  }

  private Optional<LeaderlessObstacle> reasonNotToBegin() {
    if (!group.isInUse(Feature.LEADERLESS)) {
      return Optional.of(LeaderlessObstacle.UPGRADE);
    }
    if (!Period.isPossibleWith(group.configuration().members().size())) {
      return Optional.of(LeaderlessObstacle.REPLICA_COUNT);
    }
    if (!shardState.barrier().equals(group.logBallot())
        || shardState.leaderless().isPresent()
        || resharding.isInDoubt()) {
      return Optional.of(LeaderlessObstacle.STARTING);
    }
    // No claim would protect these transactions from conflicting leaderless votes.
    if (voter.waiters() > 0 || !voter.reservations().isEmpty()) {
      return Optional.of(LeaderlessObstacle.CONTENTION);
    }
    return isChangingMembers() ? Optional.of(LeaderlessObstacle.REPLICA_CHANGE) : Optional.empty();
  }

  private boolean isChangingMembers() {
    boolean found = group.logBallot().configuration() != group.configuration().number();
    for (long slot = shardState.slot() + 1; !found && slot <= group.log().slotLast(); slot++) {
      found = group.log().get(slot).command() instanceof Command.Configure;
    }
    return found;
  }
}
