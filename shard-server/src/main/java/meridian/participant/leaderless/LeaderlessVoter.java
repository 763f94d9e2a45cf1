package meridian.participant.leaderless;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.commit.LeaderlessMessage;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.LeaderlessVote;
import meridian.entry.LogEntry;
import meridian.entry.Period;
import meridian.entry.Proposal;
import meridian.model.Loops;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.node.Effects;
import meridian.participant.group.Group;
import meridian.participant.group.RebuiltShardReadGuard;
import meridian.participant.group.Settings;
import meridian.participant.vote.LeaderlessVotes;
import meridian.participant.vote.TentativeVotes;
import meridian.participant.vote.UnloggedVoteValidator;
import meridian.state.ReadTimestampFloors;
import meridian.state.ShardState;
import meridian.validation.LogTail;
import meridian.validation.RangeValidation;
import meridian.validation.UnloggedReadCodec;

/// Casts, counts and reports the leaderless votes of one replica (rules O1 to O4, O7, O18).
final class LeaderlessVoter {
  /// Stands for the slot of an unapplied commit. It is after every real slot, so only a read that
  /// names the commit's timestamp has seen it.
  private static final long UNKNOWN_SLOT = UnloggedReadCodec.slotFor(Timestamp.ZERO);

  private final ShardId shard;
  private final Settings settings;
  private final Group group;
  private final ShardState shardState;
  private final TentativeVotes tentatives;
  private final LeaderlessVotes votes;
  private final LeaderlessLogIndex log;
  private final KnownCommits commits;

  /// The replicas that are known to have each of this replica's votes on their disks.
  private final Map<TxnId, Set<NodeId>> holders = new TreeMap<>();

  /// The transactions that this replica has proposed, and may still declare as accepted by a
  /// majority. The set is deliberately lost in a restart. The replica may have told the leader
  /// before the restart that a vote had no majority, and must not contradict that report (rule O3).
  private final Set<TxnId> provable = new TreeSet<>();

  LeaderlessVoter(
      Settings settings,
      Group group,
      ShardState shardState,
      TentativeVotes tentatives,
      LeaderlessLogIndex log,
      KnownCommits commits) {
    this.shard = shardState.shard();
    this.settings = settings;
    this.group = group;
    this.shardState = shardState;
    this.tentatives = tentatives;
    this.votes = tentatives.leaderless();
    this.log = log;
    this.commits = commits;
  }

  void on(LeaderlessMessage.Propose m, NodeId coordinator, Timestamp clock, Effects out) {
    TxnPart part = m.part();
    Optional<Period> period = votingPeriod();
    List<LeaderlessVote.Subject> predecessors = commits.predecessorsOf(part);
    if (period.isEmpty()
        || part.hash() != part.expectedHash()
        || !mayVote(part, predecessors, clock)) {
      out.send(
          coordinator,
          new LeaderlessMessage.ProposalRefused(shard, part.txn(), period.isPresent()));
      return;
    }
    votes.put(
        new LeaderlessVote(part, new Proposal(period.get(), group.self(), false, predecessors)),
        out);
    provable.add(part.txn());
    for (NodeId member : group.configuration().members()) {
      if (!member.equals(group.self())) {
        out.send(member, new LeaderlessMessage.PreAccept(part, period.get(), predecessors));
      }
    }
  }

  /// Votes on another replica's proposal, and replies. A replica that cannot vote in this period
  /// sends no reply: a refusal would divert the part to the leader, although the other replicas
  /// form a majority.
  void on(LeaderlessMessage.PreAccept m, NodeId proposer, Timestamp clock, Effects out) {
    if (votingPeriod().filter(m.period()::equals).isEmpty()) {
      return;
    }
    var vote =
        new LeaderlessVote(m.part(), new Proposal(m.period(), proposer, false, m.predecessors()));
    if (mayVote(m.part(), m.predecessors(), clock)) {
      votes.put(vote, out);
    }
    var reply =
        new LeaderlessMessage.PreAcceptReply(
            shard, vote.subject(), votes.held(vote.subject()).isPresent());
    out.send(proposer, reply);
    // A leader also sends the reply to itself, since its own vote counts only once it is durable.
    if (reply.hasVoted() && !group.promised().leader().equals(proposer)) {
      out.send(group.promised().leader(), reply);
    }
  }

  void on(LeaderlessMessage.CommitNotice m) {
    if (log.activePeriod().equals(Optional.of(m.subject().period()))) {
      commits.add(m.subject());
    }
  }

  private Optional<Period> votingPeriod() {
    return log.activePeriod().filter(_ -> group.blockingFullDisks().isEmpty());
  }

  /// Returns whether the part is valid, conflicts with no vote or lock (rule O2), and is not
  /// reserved for the leader by a `Claim` entry (rule O7).
  private boolean mayVote(
      TxnPart part, List<LeaderlessVote.Subject> predecessors, Timestamp clock) {
    return isAdmissible(part, clock)
        && hasCapacityFor(part)
        && votes.of(part.txn()).isEmpty()
        && tentatives.of(part.txn()).isEmpty()
        && !log.hasUnappliedVote(part.txn())
        && !log.isClaimed(part)
        && predecessors.stream().allMatch(this::holdsOrHasApplied)
        && mayFollow(part, LeaderlessVote.withAncestors(predecessors, votes::held));
  }

  private boolean holdsOrHasApplied(LeaderlessVote.Subject commit) {
    return votes.held(commit).isPresent() || commits.isApplied(commit);
  }

  /// Returns whether a part conflicts only with these commits, and is valid after them (rule O18).
  private boolean mayFollow(TxnPart part, List<LeaderlessVote> ancestors) {
    Set<TxnId> followed = new TreeSet<>(Loops.map(ancestors, LeaderlessVote::txn));
    Set<TxnId> voted = votes.conflicts(part);
    Set<TxnId> logged = log.unsettled().conflicts(part).keySet();
    List<TxnPart> pending =
        ancestors.stream()
            .filter(vote -> voted.contains(vote.txn()))
            .filter(vote -> commits.contains(vote.txn()) || !commits.isApplied(vote.subject()))
            .map(LeaderlessVote::part)
            .toList();
    return followed.containsAll(voted)
        && followed.containsAll(logged)
        && pending.stream().allMatch(earlier -> earlier.ts().isBefore(part.ts()))
        && holdsAfter(pending, part);
  }

  private boolean isAdmissible(TxnPart part, Timestamp clock) {
    return LeaderlessVote.isPossibleFor(part)
        && part.isWithin(group.keys())
        && !shardState.ownership().hasMovedSinceBegin(part)
        && !RebuiltShardReadGuard.areLost(part, group)
        && !part.ts().isAfter(clock.plusMillis(settings.aheadMillisMax()));
  }

  /// Returns whether there is enough memory and metadata space to vote for a part. The leader
  /// cannot refuse a part that a majority has voted for, so voters enforce the leader's limits with
  /// a margin (rules M7, M8).
  private boolean hasCapacityFor(TxnPart part) {
    return votes.hasRoomFor(part)
        && group.hasMemoryForWrites()
        && group.hasMemoryForEntries()
        && log.unsettled().bytes() + shardState.floorBytes() <= TentativeVotes.BYTES_MAX;
  }

  private boolean holdsAfter(List<TxnPart> pending, TxnPart part) {
    LogTail applied = LogTail.withoutLocks(shardState);
    for (TxnPart commit : pending) {
      applied.appended(
          new LogEntry(UNKNOWN_SLOT, Ballot.ZERO, new Command.OnePhase(commit, commit.ts())));
    }
    // Vote only if the leader's later validation will pass too. The ranges must be small enough to
    // validate in one step (rule S12). The timestamp must exceed this replica's horizon, because
    // the leader may still see older deletions that this replica has garbage-collected.
    var ranges = new RangeValidation(part, settings.budgets());
    ranges.step(applied);
    return ranges.isDone()
        && part.ts().isAfter(shardState.horizon())
        && new UnloggedVoteValidator(shardState, applied, new ReadTimestampFloors()).allows(part);
  }

  /// Counts a reply, and returns the vote once a majority holds it.
  Optional<LeaderlessVote> on(LeaderlessMessage.PreAcceptReply m, NodeId from, Effects out) {
    Optional<LeaderlessVote> vote = votes.held(m.subject());
    if (vote.isEmpty() || m.subject().period().configuration() != group.configuration().number()) {
      return Optional.empty();
    }
    TxnId txn = m.subject().txn();
    if (!m.hasVoted()) {
      // Refer the coordinator to the leader at the first refusal, since the remaining replicas may
      // be down.
      if (provable.contains(txn)) {
        referToLeader(vote.get(), out);
      }
      return Optional.empty();
    }
    Set<NodeId> voters = holders.computeIfAbsent(txn, _ -> new TreeSet<>());
    voters.add(m.subject().proposer());
    voters.add(from);
    if (voters.size() < group.configuration().majority()) {
      return Optional.empty();
    }
    if (provable.remove(txn)) {
      votes.put(vote.get().proven(), out);
      announce(vote.get(), out);
      out.send(vote.get().part().coordinator(), new LeaderlessMessage.Proven(shard, m.subject()));
    }
    return vote;
  }

  /// Tells the members of a commit. The proposer too waits for this message, since its proof counts
  /// only once it is durable.
  private void announce(LeaderlessVote proven, Effects out) {
    if (proven.isSelfContained()) {
      var notice = new LeaderlessMessage.CommitNotice(shard, proven.subject());
      group.configuration().members().forEach(member -> out.send(member, notice));
    }
  }

  private void referToLeader(LeaderlessVote vote, Effects out) {
    out.send(
        vote.part().coordinator(), new LeaderlessMessage.ProposalRefused(shard, vote.txn(), true));
  }

  /// Returns the unlogged votes that the leader has asked for with a `Claim` entry. This replica
  /// never declares a majority for one of them afterwards, since that would contradict its report
  /// (rule O7).
  List<LeaderlessVote> report(Period period, Effects out) {
    List<LeaderlessVote.Subject> covered =
        votes.stream()
            .filter(vote -> vote.proposal().period().equals(period) && log.isClaimed(vote.part()))
            .map(LeaderlessVote::subject)
            .toList();
    // The leader can record a vote only after its predecessors (rule O19).
    List<LeaderlessVote> claimed = LeaderlessVote.withAncestors(covered, votes::held);
    claimed.forEach(vote -> withdraw(vote, out));
    return claimed.stream().filter(vote -> !log.hasUnappliedVote(vote.txn())).toList();
  }

  private void withdraw(LeaderlessVote vote, Effects out) {
    if (provable.remove(vote.txn())) {
      referToLeader(vote, out);
    }
  }

  /// Drops the votes that an applied command makes obsolete: their transaction is now in the shard
  /// state, or no later entry can record them (rule O4).
  void applied(Command command, Effects out) {
    commits.applied(command);
    if (votes.size() == 0) {
      return;
    }
    if (command instanceof Command.Vote vote) {
      drop(vote.txn(), out);
    } else if (command instanceof Command.ClosedTimestamp
        || command instanceof Command.EndLeaderless) {
      for (LeaderlessVote vote : votes.stream().filter(this::isObsolete).toList()) {
        withdraw(vote, out);
        drop(vote.txn(), out);
      }
    }
  }

  /// Returns whether a vote can be dropped, because its leaderless period has ended or it is too
  /// old to be logged. After a restart, the applied state may lack the period merely because replay
  /// has not reached it. So the period counts as ended only if its first slot is applied.
  private boolean isObsolete(LeaderlessVote vote) {
    Period period = vote.proposal().period();
    boolean hasEnded =
        shardState.slot() >= period.slot()
            && shardState.leaderless().filter(now -> now.period().equals(period)).isEmpty();
    return hasEnded
        || !vote.part().ts().isAfter(shardState.closedTimestamp())
        || !vote.txn().begin().isAfter(shardState.watermark());
  }

  private void drop(TxnId txn, Effects out) {
    votes.drop(txn, out);
    holders.remove(txn);
    commits.remove(txn);
    provable.remove(txn);
  }
}
