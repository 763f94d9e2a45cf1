package meridian.participant.leaderless;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.Configuration;
import meridian.entry.LeaderlessState;
import meridian.entry.LogEntry;
import meridian.entry.Period;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.participant.group.ReplicatedLog;
import meridian.participant.vote.LeaderlessClaimMatcher;
import meridian.participant.vote.Votes;
import meridian.state.ShardState;
import meridian.validation.LockTable;

/// Indexes the locks and claims in a replica's log, against which leaderless votes are checked. An
/// entry restricts votes as soon as it is logged, but releases nothing until it is applied (rule
/// O4). The index is built on demand, so that a leader-based shard does not pay for it.
final class LeaderlessLogIndex {
  private final ReplicatedLog group;
  private final ShardState shardState;
  private Optional<Index> index = Optional.empty();

  private final class Index {
    long slot = shardState.slot();
    Ballot origin = group.log().originOf(slot);
    Optional<LeaderlessState> atEnd = shardState.leaderless();

    /// The parts with a logged YES whose outcome is not applied yet.
    final LockTable unsettled = new LockTable();

    final Set<TxnId> unappliedVotes = new TreeSet<>();
    final NavigableMap<Long, Command.Claim> unappliedClaims = new TreeMap<>();
    Optional<LeaderlessClaimMatcher> coverage = Optional.empty();

    /// The number of applied claims that `coverage` includes.
    int appliedClaims;

    Index() {
      shardState.prepared().values().forEach(prepared -> unsettled.add(prepared.part()));
    }

    void extend() {
      while (slot < group.log().slotLast()) {
        LogEntry entry = group.log().get(++slot);
        origin = entry.origin();
        atEnd = LeaderlessState.after(atEnd, entry);
        for (LogEntry member : entry.unbatched()) {
          Votes.txn(member).ifPresent(unappliedVotes::add);
          member.command().content().ifPresent(unsettled::add);
        }
        if (entry.command() instanceof Command.Claim claim) {
          unappliedClaims.put(slot, claim);
          coverage = Optional.empty();
        }
      }
    }

    void applied(LogEntry entry, Optional<TxnPart> settled) {
      extend();
      settled.ifPresent(part -> unsettled.remove(part.txn()));
      Votes.txn(entry).ifPresent(unappliedVotes::remove);
      unappliedClaims.remove(entry.slot());
      if (shardState.leaderless().orElseThrow().claims().size() != appliedClaims) {
        coverage = Optional.empty();
      }
    }

    LeaderlessClaimMatcher coverage() {
      if (coverage.isEmpty()) {
        List<Command.Claim> claims = new ArrayList<>(unappliedClaims.values());
        shardState.leaderless().ifPresent(applied -> addClaims(applied, claims));
        coverage = Optional.of(new LeaderlessClaimMatcher(claims));
      }
      return coverage.get();
    }

    private void addClaims(LeaderlessState applied, List<Command.Claim> claims) {
      appliedClaims = applied.claims().size();
      applied.claims().forEach(logged -> claims.add(logged.claim()));
      claims.add(applied.isEnding() ? new Command.ClaimAll() : applied.past());
    }

    boolean isPrefixOfLog() {
      return group.log().matches(slot, origin);
    }
  }

  LeaderlessLogIndex(ReplicatedLog group, ShardState shardState) {
    this.group = group;
    this.shardState = shardState;
  }

  private Index index() {
    Index current = index.filter(Index::isPrefixOfLog).orElseGet(Index::new);
    current.extend();
    index = Optional.of(current);
    return current;
  }

  /// Updates the index after an entry is applied.
  ///
  /// @param settled the transaction part that the entry committed or aborted, if any
  void applied(LogEntry entry, Optional<TxnPart> settled) {
    index =
        shardState.leaderless().isEmpty() ? Optional.empty() : index.filter(Index::isPrefixOfLog);
    if (index.isPresent()) {
      index.get().applied(entry, settled);
    }
  }

  /// Returns whether the applied state is in a leaderless period, or an unapplied entry begins one.
  boolean hasPeriod() {
    boolean found = shardState.leaderless().isPresent();
    for (long slot = shardState.slot() + 1; !found && slot <= group.log().slotLast(); slot++) {
      found = group.log().get(slot).command() instanceof Command.BeginLeaderless;
    }
    return found;
  }

  /// Returns the leaderless period that is open at the end of the log, if this replica may report
  /// its votes in it. The replica must be a member, and must have lost no votes (rules O11, O13).
  /// The survivors of a rebuild report whatever they have (rule O17).
  Optional<Period> reportingPeriod() {
    Configuration members = group.configuration();
    if (!members.isMember(group.self()) || shardState.barrier().isAbove(group.logBallot())) {
      return Optional.empty();
    }
    return index()
        .atEnd
        .map(LeaderlessState::period)
        .filter(period -> isIntactIn(period) || period.isInterruptedBy(group.logBallot()));
  }

  private boolean isIntactIn(Period period) {
    return !group.isDamaged() && period.configuration() == group.configuration().number();
  }

  /// The period in which this replica votes and answers strict reads (rule O10).
  Optional<Period> activePeriod() {
    Optional<Period> applied = shardState.leaderless().map(LeaderlessState::period);
    return applied.filter(
        period ->
            shardState.isComplete()
                && isIntactIn(period)
                && applied.equals(reportingPeriod())
                && !index().atEnd.orElseThrow().isEnding());
  }

  boolean isClaimed(TxnPart part) {
    return index().coverage().covers(part);
  }

  boolean hasUnappliedVote(TxnId txn) {
    return index().unappliedVotes.contains(txn);
  }

  /// Returns the parts with a logged YES whose outcome is not applied yet.
  LockTable unsettled() {
    return index().unsettled;
  }
}
