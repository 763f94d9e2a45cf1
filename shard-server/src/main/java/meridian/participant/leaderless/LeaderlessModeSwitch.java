package meridian.participant.leaderless;

import java.util.OptionalLong;
import meridian.entry.Command;
import meridian.entry.Period;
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
/// change or migration is due (O13), or keys are contended (O15).
final class LeaderlessModeSwitch {

  /// How long a contended shard stays leader-based, in garbage collection intervals: a minute by
  /// default.
  private static final int BUSY_ROUNDS = 6;

  /// The grace time at the start of a leaderless period, during which requests to the leader do not
  /// count as contention. Such requests are expected then even without conflicts: coordinators use
  /// the leader until they have read the policy, and for half a second after a refused proposal.
  private static final long GRACE_MICROS = 2_000_000;

  private final Settings settings;
  private final Group group;
  private final ShardState shardState;
  private final Voter voter;
  private final Resharding resharding;

  /// One bit for each of the last 64 votes, set if the vote had to go through the leader. It
  /// measures contention.
  private long claimedVotes;

  /// When the grace time of the current leaderless period ends. Empty until this leader first sees
  /// the period, which may have begun just before its election.
  private OptionalLong graceEndMicros = OptionalLong.empty();

  private long busyUntilMicros;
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
  }

  void voted(boolean neededClaim) {
    claimedVotes = (claimedVotes << 1) | (neededClaim ? 1 : 0);
  }

  /// Keeps the shard leader-based for a short time. The caller repeats the call to extend that
  /// time.
  void suspend(Now now) {
    suspendedUntilMicros = now.monotonicMicros() + 2 * settings.orphanMicros();
  }

  void tick(Now now, Effects out) {
    if (!group.hasLeaderlessPolicy().orElse(true)) {
      // Cancel the contention back-off. Coordinators that learned of the policy's removal first may
      // have triggered it by sending their requests to the leader.
      busyUntilMicros = 0;
    }
    if (voter.claims().areRequired()) {
      watchPeriod(now);
      // A leader that has not read the policies yet changes nothing.
      if (!group.hasLeaderlessPolicy().orElse(true) || hasObstacle(now)) {
        voter.claims().endPeriod(out);
      }
    } else if (group.hasLeaderlessPolicy().orElse(false) && !hasObstacle(now) && mayBegin()) {
      graceEndMicros = OptionalLong.empty();
      voter.append(new Command.BeginLeaderless(), out);
    }
  }

  private void watchPeriod(Now now) {
    graceEndMicros = OptionalLong.of(graceEndMicros.orElse(now.monotonicMicros() + GRACE_MICROS));
    if (now.monotonicMicros() < graceEndMicros.getAsLong()) {
      claimedVotes = 0;
    }
    if (!claimInDoubt.equals(voter.claims().oldestInDoubt())) {
      claimInDoubt = voter.claims().oldestInDoubt();
      inDoubtSinceMicros = now.monotonicMicros();
    }
    boolean isDoubtLong =
        claimInDoubt.isPresent()
            && now.monotonicMicros() - inDoubtSinceMicros >= settings.orphanMicros();
    if (Long.bitCount(claimedVotes) > settings.budgets().claimedVotesMax()
        || voter.hasReservations()) {
      busyUntilMicros = now.monotonicMicros() + BUSY_ROUNDS * settings.collectMicros();
    } else if (isDoubtLong || voter.claims().isEnding()) {
      suspend(now);
    }
  }

  private boolean hasObstacle(Now now) {
    boolean hasClockBound = group.currentSettings().closedLagMillis() <= 0;
    return now.monotonicMicros() < Math.max(busyUntilMicros, suspendedUntilMicros)
        || hasClockBound
        || resharding.mayRemap()
        || !group.blockingFullDisks().isEmpty();
  }

  /// Returns whether a leaderless period may begin. It may not while transactions wait for locks or
  /// keys are reserved, since no log entry protects those from conflicting leaderless votes.
  private boolean mayBegin() {
    return group.isInUse(Feature.LEADERLESS)
        && Period.isPossibleWith(group.configuration().members().size())
        && shardState.barrier().equals(group.logBallot())
        && shardState.leaderless().isEmpty()
        && !resharding.isInDoubt()
        && voter.waiters() == 0
        && !voter.hasReservations()
        && !isChangingMembers();
  }

  private boolean isChangingMembers() {
    boolean found = group.logBallot().configuration() != group.configuration().number();
    for (long slot = shardState.slot() + 1; !found && slot <= group.log().slotLast(); slot++) {
      found = group.log().get(slot).command() instanceof Command.Configure;
    }
    return found;
  }
}
