package meridian.participant;

import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import meridian.log.Command;
import meridian.log.Period;
import meridian.model.NodeId;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.state.ShardState;
import meridian.storage.Feature;

/// Decides when a leader begins and ends leaderless periods (rules O9, O11, O13, O15).
final class PeriodSwitch {

  /// A busy shard stays leader-based for this many rounds of collection: a minute by default.
  private static final int BUSY_ROUNDS = 6;

  /// How long coordinators get to notice a new period. They ask the leader until they have read the
  /// policy, and for half a second after a refusal.
  private static final long GRACE_MICROS = 2_000_000;

  private final Settings settings;
  private final Group group;
  private final ShardState shardState;
  private final Voter voter;
  private final Resharding resharding;

  /// One bit for each recent vote, set if it needed a claim.
  private long claimedVotes;

  /// The end of the grace time while it lasts, and the coordinators that have committed in it.
  private OptionalLong graceEndMicros = OptionalLong.empty();

  private final Set<NodeId> informed = new TreeSet<>();

  private long suspendedUntilMicros;
  private OptionalLong claimInDoubt = OptionalLong.empty();
  private long inDoubtSinceMicros;

  PeriodSwitch(
      Settings settings, Group group, ShardState shardState, Voter voter, Resharding resharding) {
    this.settings = settings;
    this.group = group;
    this.shardState = shardState;
    this.voter = voter;
    this.resharding = resharding;
  }

  void votedWithoutClaim(NodeId coordinator) {
    claimedVotes <<= 1;
    if (graceEndMicros.isPresent()) {
      informed.add(coordinator);
    }
  }

  void claimedFor(NodeId coordinator) {
    if (graceEndMicros.isEmpty() || informed.contains(coordinator)) {
      claimedVotes = (claimedVotes << 1) | 1;
    }
  }

  /// Keeps the shard leader-based while the caller repeats its request.
  void suspend(Now now) {
    suspend(2 * settings.orphanMicros(), now);
  }

  private void suspend(long micros, Now now) {
    suspendedUntilMicros = Math.max(suspendedUntilMicros, now.monotonicMicros() + micros);
  }

  void tick(Now now, Effects out) {
    if (voter.claims().areRequired()) {
      watchPeriod(now);
      // A leader that has not read the policies yet changes nothing.
      if (!group.hasLeaderlessPolicy().orElse(true) || hasObstacle(now)) {
        voter.claims().endPeriod(out);
      }
    } else if (group.hasLeaderlessPolicy().orElse(false) && !hasObstacle(now) && mayBegin()) {
      claimedVotes = 0;
      informed.clear();
      graceEndMicros = OptionalLong.of(now.monotonicMicros() + GRACE_MICROS);
      voter.append(new Command.BeginLeaderless(), out);
    }
  }

  private void watchPeriod(Now now) {
    if (graceEndMicros.isPresent() && now.monotonicMicros() >= graceEndMicros.getAsLong()) {
      graceEndMicros = OptionalLong.empty();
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
      suspend(BUSY_ROUNDS * settings.collectMicros(), now);
    } else if (isDoubtLong || voter.claims().isEnding()) {
      suspend(now);
    }
  }

  private boolean hasObstacle(Now now) {
    boolean hasClockBound = group.closing().closedLagMillis() <= 0;
    return now.monotonicMicros() < suspendedUntilMicros
        || hasClockBound
        || resharding.mayRemap()
        || !group.withoutRoom().isEmpty();
  }

  /// Waiters and reservations have no claims.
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
