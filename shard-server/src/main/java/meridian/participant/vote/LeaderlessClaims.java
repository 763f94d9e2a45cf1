package meridian.participant.vote;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import meridian.commit.LeaderlessMessage;
import meridian.commit.ParticipantMessage;
import meridian.entry.Command;
import meridian.entry.LeaderlessState;
import meridian.entry.LeaderlessVote;
import meridian.entry.Period;
import meridian.model.Invariant;
import meridian.model.Loops;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.node.Effects;
import meridian.participant.group.ReplicatedLog;
import meridian.state.ShardState;
import meridian.storage.CorruptRecord;
import meridian.txn.Reading;

/// Manages a leader's claims for one ballot. A claim is a log entry that stops leaderless votes on
/// the parts that it covers. The leader may not know of every vote that has reached a majority, so
/// it logs a claim before anything that could contradict one. It then *settles* the claim by
/// logging such votes from a majority's reports (rules O5, O6, O8, O9).
public final class LeaderlessClaims {
  /// The maximum number and total size of open claims, beyond which the leaderless period ends.
  /// Claims are stored in the shard's metadata record, whose size is bounded (rule M8).
  private static final int COUNT_MAX = 256;

  private static final long BYTES_MAX = 1024 * 1024;

  /// A logged claim that still waits for the replicas' vote reports.
  ///
  /// @param next the command to log once the claim is settled, if any
  private record Unsettled(Command.Claim claim, Optional<Command> next) {}

  private final ReplicatedLog group;
  private final Voter voter;
  private final UnloggedVoteValidator validator;
  private final VoteReports reports = new VoteReports();

  /// The unsettled claims, by slot.
  private final NavigableMap<Long, Unsettled> unsettled = new TreeMap<>();

  /// The largest timestamp that this leader will close once the replicas have reported their
  /// leaderless votes up to it.
  private Timestamp closing = Timestamp.ZERO;

  private OptionalLong oldestInDoubt = OptionalLong.empty();
  private boolean haveOverflowed;

  /// If a rebuild has interrupted the period, the last slot that it kept.
  private OptionalLong lastSurvivingSlot = OptionalLong.empty();

  LeaderlessClaims(ReplicatedLog group, Voter voter, UnloggedVoteValidator validator) {
    this.group = group;
    this.voter = voter;
    this.validator = validator;
    if (isEnding()) {
      awaitEnd();
    }
  }

  /// Returns the claim that makes replicas report every write to the keys of a read. Its id is the
  /// request's own, since an earlier claim may have ended before a later commit.
  public static Command.ClaimTxn of(ParticipantMessage.ReadRequest read, NodeId from) {
    return new Command.ClaimTxn(
        new TxnId(read.at(), from.number(), read.id(), 0),
        Loops.map(read.ranges(), Reading.Range::keys),
        List.of());
  }

  /// Begins to end a period that a rebuild has interrupted, if there is one (rule O17).
  public void recoverAfterRebuild(Effects out) {
    Optional<Period> period = validator.tail().leaderless().map(LeaderlessState::period);
    if (period.isPresent() && period.get().isInterruptedBy(group.logBallot())) {
      lastSurvivingSlot =
          OptionalLong.of(SurvivingVotes.lastSurvivingSlot(group.log(), period.get()));
      endPeriod(out);
    }
  }

  /// Whether this leader still waits for the votes of a rebuild's survivors.
  public boolean isRecovering() {
    return lastSurvivingSlot.isPresent();
  }

  /// Returns whether the end of the log is in a leaderless period.
  public boolean areRequired() {
    return validator.tail().leaderless().isPresent();
  }

  public boolean isEnding() {
    return validator.tail().leaderless().filter(LeaderlessState::isEnding).isPresent();
  }

  /// Whether the period is ending because the claims have exceeded their limits.
  public boolean haveOverflowed() {
    return haveOverflowed;
  }

  /// Returns the transaction claims that are still open at the end of the log.
  public List<LeaderlessState.LoggedClaim> logged() {
    return validator.tail().leaderless().map(LeaderlessState::claims).orElse(List.of());
  }

  /// Whether the log has a vote on a transaction.
  public boolean isKnown(TxnId txn) {
    return validator.isKnown(txn);
  }

  /// Whether the leader may vote as if the shard were leader-based.
  public boolean isSettled(Command.ClaimTxn wanted) {
    return !areRequired()
        || including(wanted).anyMatch(logged -> !unsettled.containsKey(logged.slot()));
  }

  private Stream<LeaderlessState.LoggedClaim> including(Command.ClaimTxn wanted) {
    return logged().stream()
        .filter(
            logged ->
                wanted.hasKeys()
                    ? logged.claim().equals(wanted)
                    : logged.claim().txn().equals(wanted.txn()));
  }

  /// Logs a claim, unless an earlier one includes it, and returns whether it did.
  public boolean claim(Command.ClaimTxn wanted, Effects out) {
    if (isEnding() || including(wanted).findAny().isPresent()) {
      return false;
    }
    long bytes = wanted.sizeBytes() + Loops.sum(logged(), logged -> logged.claim().sizeBytes());
    if (logged().size() >= COUNT_MAX || bytes > BYTES_MAX) {
      haveOverflowed = true;
      endPeriod(out);
      return false;
    }
    unsettled.put(voter.log(wanted, out), new Unsettled(wanted, Optional.empty()));
    return true;
  }

  /// Lets leaderless voting resume on the keys of a claim, if it is open.
  public void release(Command.ClaimTxn claim, Effects out) {
    if (group.mayPropose() && including(claim).findAny().isPresent()) {
      voter.log(new Command.ReleaseClaims(claim.txn()), out);
    }
  }

  /// Logs one of the leader's own commands during a leaderless period. A `ClosedTimestamp` or
  /// `Collect` is claimed first, and logged once that claim is settled.
  void append(Command command, Effects out) {
    switch (command) {
      case Command.ClosedTimestamp close ->
          postpone(close, new Command.ClaimPast(close.limit(), Timestamp.ZERO, 0), out);
      // The expiry of lost snapshots excludes no vote, and must not be skipped (rule N14).
      case Command.Collect expiry
          when isRecovering()
              && expiry.watermark().equals(Timestamp.ZERO)
              && expiry.horizonSlot() == 0 ->
          voter.log(expiry, out);
      case Command.Collect collect ->
          postpone(
              collect,
              new Command.ClaimPast(Timestamp.ZERO, collect.watermark(), collect.horizonSlot()),
              out);
      case Command.Vote vote -> {
        Invariant.check(isSettled(Command.ClaimTxn.ofId(vote.txn())), "no claim precedes %s", vote);
        voter.log(vote, out);
      }
      case Command.Decide _, Command.CommitBatch _, Command.OfGroup _ -> voter.log(command, out);
    }
  }

  /// Logs the claim for a `ClosedTimestamp` or `Collect`, and defers the command until that claim
  /// is settled. Both commands are periodic, so one may safely be skipped.
  private void postpone(Command limit, Command.ClaimPast claim, Effects out) {
    if (!isEnding() && unsettled.size() < 2 * COUNT_MAX) {
      closing = Timestamp.max(closing, claim.closed());
      unsettled.put(voter.log(claim, out), new Unsettled(claim, Optional.of(limit)));
    }
  }

  /// The largest timestamp that is closed in the log, or will be.
  public Timestamp closing() {
    return Timestamp.max(closing, validator.tail().closedTimestamp());
  }

  public void endPeriod(Effects out) {
    if (areRequired() && !isEnding()) {
      voter.log(new Command.ClaimAll(), out);
      awaitEnd();
    }
  }

  private void awaitEnd() {
    unsettled.put(group.log().slotLast(), new Unsettled(new Command.ClaimAll(), Optional.empty()));
  }

  public void on(LeaderlessMessage.VoteReport report, NodeId from) {
    if (areRequired() && group.leading().equals(Optional.of(report.ballot()))) {
      reports.add(report, from);
    }
  }

  /// Returns the members whose vote reports are missing for the last unsettled claim at or before a
  /// slot.
  public List<NodeId> missingReporters(long slotThrough) {
    Long slot = unsettled.floorKey(slotThrough);
    if (slot == null) {
      return List.of();
    }
    List<NodeId> missing = new ArrayList<>(group.configuration().members());
    missing.removeAll(reports.reporters(slot, group.configuration()));
    return missing;
  }

  /// Returns the slot of the first `Claim` entry that cannot be resolved without the vote reports
  /// of unresponsive replicas.
  public OptionalLong oldestInDoubt() {
    return oldestInDoubt;
  }

  /// Settles, in slot order, the claims for which enough replicas have reported their votes.
  ///
  /// @throws meridian.storage.CorruptRecord if a version is damaged; a later call continues
  public void settle(Effects out) {
    oldestInDoubt = OptionalLong.empty();
    for (var next = unsettled.firstEntry();
        next != null && mayRecord();
        next = unsettled.higherEntry(next.getKey())) {
      Optional<VoteReports.Findings> found =
          reports.findings(next.getKey(), next.getValue().claim(), group.configuration());
      if (found.isEmpty()) {
        return;
      }
      if (isRecovering()) {
        recordSurvivingVotes(out);
      } else {
        settle(next.getKey(), next.getValue(), found.get(), out);
      }
    }
  }

  /// Ends an interrupted period. A rebuild leaves at most two members, so a majority is all of
  /// them.
  private void recordSurvivingVotes(Effects out) {
    List<LeaderlessVote> kept =
        SurvivingVotes.select(
            reports.votes(), group.configuration().members(), lastSurvivingSlot.orElseThrow());

    for (LeaderlessVote surviving : kept) {
      try {
        // A predecessor may be lost. Validation rejects the vote if it has read from that one.
        logIfValid(surviving, out);
      } catch (CorruptRecord damaged) {
        // Give up this vote. No peer may be left to repair its key, and the whole shard would wait.
      }
    }
    lastSurvivingSlot = OptionalLong.empty();
    logEnd(out);
  }

  private void settle(long slot, Unsettled pending, VoteReports.Findings found, Effects out) {
    found.sure().forEach(vote -> record(vote, out));
    if (pending.claim() instanceof Command.ClaimAll) {
      found.inDoubt().forEach(vote -> record(vote, out));
      logEnd(out);
    } else if (found.inDoubt().stream().allMatch(vote -> isKnown(vote.txn()))) {
      unsettled.remove(slot);
      pending.next().ifPresent(limit -> voter.log(limit, out));
    } else if (oldestInDoubt.isEmpty()) {
      oldestInDoubt = OptionalLong.of(slot);
    }
  }

  /// Logs the end of the leaderless period. Leaderless votes are lost unless the leader has first
  /// collected them through a `ClaimAll` entry.
  private void logEnd(Effects out) {
    voter.log(new Command.EndLeaderless(), out);
    unsettled.values().forEach(pending -> pending.next().ifPresent(limit -> voter.log(limit, out)));
    unsettled.clear();
    reports.clear();
    haveOverflowed = false;
    oldestInDoubt = OptionalLong.empty();
  }

  /// Returns whether the leader can validate and log leaderless votes now. Its first entry (the
  /// barrier) must be applied, because only the applied state has the exact read timestamps of
  /// earlier ballots.
  private boolean mayRecord() {
    ShardState state = validator.shardState();
    return group.mayPropose()
        && state.isComplete()
        && state.barrier().equals(group.logBallot())
        && state.leaderless().isPresent();
  }

  private boolean record(LeaderlessVote reported, Effects out) {
    return record(reported, reports::find, out);
  }

  /// Logs a leaderless vote that may have reached a majority, if it is valid at the end of the log.
  /// Returns whether it was logged.
  ///
  /// @param source has the vote's predecessors, which are committed and are logged first (rule O19)
  public boolean record(
      LeaderlessVote vote,
      Function<LeaderlessVote.Subject, Optional<LeaderlessVote>> source,
      Effects out) {
    List<LeaderlessVote> missing =
        LeaderlessVote.withAncestors(
            vote.proposal().predecessors(),
            commit -> validator.hasLogged(commit) ? Optional.empty() : source.apply(commit));
    missing.forEach(commit -> logInOrder(commit, out));
    return logInOrder(vote, out);
  }

  private boolean logInOrder(LeaderlessVote vote, Effects out) {
    return vote.proposal().predecessors().stream().allMatch(validator::hasLogged)
        && logIfValid(vote, out);
  }

  private boolean logIfValid(LeaderlessVote vote, Effects out) {
    TxnPart part = vote.part();
    boolean isCurrent =
        validator
            .tail()
            .leaderless()
            .filter(now -> now.period().equals(vote.proposal().period()))
            .isPresent();
    if (!isCurrent || !mayRecord() || !validator.allows(part)) {

      return false;
    }
    voter.stopWaiting(part.txn());
    voter.release(part.txn());
    voter.log(SurvivingVotes.command(part), out);
    return true;
  }
}
