package meridian.participant.leaderless;

import java.util.List;
import java.util.Optional;
import meridian.commit.CoordinatorMessage;
import meridian.commit.LeaderlessMessage;
import meridian.commit.ParticipantMessage;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.LeaderlessVote;
import meridian.entry.LogEntry;
import meridian.entry.Period;
import meridian.entry.SurvivorVotes;
import meridian.model.Loops;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.model.TxnPart;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.participant.group.Group;
import meridian.participant.group.LeaderTask;
import meridian.participant.group.Settings;
import meridian.participant.migration.Resharding;
import meridian.participant.vote.LeaderlessVotes;
import meridian.participant.vote.SurvivingVotes;
import meridian.participant.vote.TentativeVotes;
import meridian.participant.vote.UnloggedVoteValidator;
import meridian.participant.vote.Voter;
import meridian.state.ShardState;
import meridian.storage.ShardMetadata;

/// A replica's entry point for leaderless commits (rules O1 to O20). It dispatches messages and
/// events to the classes that implement them, and does nothing in a shard that has never had the
/// leaderless policy.
public final class LeaderlessParticipant implements LeaderTask {
  /// Handles the requests that the leader has deferred until it knew of all conflicting leaderless
  /// votes.
  public interface RequestHandler {
    void resume(ParticipantMessage request, NodeId from, Now now, Effects out);
  }

  /// After a report of leaderless votes, the next is delayed in proportion to its size. Reports up
  /// to this size cause no delay, because even the shortest lasts until the node's next event.
  private static final long SMALL_REPORT_BYTES = 1024;

  private final Settings settings;
  private final Group group;
  private final ShardState shardState;
  private final RequestHandler requests;
  private final LeaderlessVotes votes;
  private final LeaderlessLogIndex log;
  private final LeaderlessVoter leaderlessVoter;
  private final QuorumReader reader;
  private Optional<LeaderlessLeader> leader = Optional.empty();

  private boolean isReportDue;
  private long nextReportMicros;

  public LeaderlessParticipant(
      Settings settings,
      Group group,
      ShardState shardState,
      TentativeVotes tentatives,
      RequestHandler requests) {
    this.settings = settings;
    this.group = group;
    this.shardState = shardState;
    this.requests = requests;
    this.votes = tentatives.leaderless();
    this.log = new LeaderlessLogIndex(group, shardState);
    var commits = new KnownCommits(shardState, votes);
    this.leaderlessVoter =
        new LeaderlessVoter(settings, group, shardState, tentatives, log, commits);
    this.reader = new QuorumReader(settings, group, shardState, votes, log, commits);
  }

  /// Refuses a proposal or a quorum read on behalf of a node that has no replica of the shard.
  public static void decline(LeaderlessMessage.ToReplica message, NodeId from, Effects out) {
    if (message instanceof LeaderlessMessage.Propose m) {
      out.send(from, new LeaderlessMessage.ProposalRefused(m.shard(), m.part().txn(), false));
    } else if (message instanceof LeaderlessMessage.QuorumRead m) {
      out.send(from, new LeaderlessMessage.QuorumReadRefused(m.shard(), m.id(), false));
    }
  }

  /// Handles a message of the leaderless protocol.
  ///
  /// @throws meridian.storage.CorruptRecord if a stored record is damaged
  public void on(LeaderlessMessage.ToReplica message, NodeId from, Now now, Effects out) {

    Timestamp clock = Timestamp.ofMicros(now.wallMicros());
    switch (message) {
      case LeaderlessMessage.Propose m -> leaderlessVoter.on(m, from, clock, out);
      case LeaderlessMessage.PreAccept m -> leaderlessVoter.on(m, from, clock, out);
      case LeaderlessMessage.PreAcceptReply m -> {
        Optional<LeaderlessVote> ofMajority = leaderlessVoter.on(m, from, out);
        if (ofMajority.isPresent() && leader.isPresent()) {
          resume(leader.get().record(ofMajority.get(), votes, out), now, out);
        }
      }
      case LeaderlessMessage.CommitNotice m -> leaderlessVoter.on(m);
      case LeaderlessMessage.ReportRequest _ -> isReportDue = true;
      case LeaderlessMessage.VoteReport m ->
          leader.ifPresent(leading -> resume(leading.on(m, from, out), now, out));
      case LeaderlessMessage.QuorumRead m -> reader.on(m, from, group.shard(), now, out);
    }
  }

  /// Runs the leader's periodic work, and resumes the deferred requests that may now proceed.
  ///
  /// @throws meridian.storage.CorruptRecord if a stored record is damaged
  @Override
  public void tick(Timestamp clock, Now now, Effects out) {
    if (leader.isPresent()) {
      resume(leader.get().tick(now, out), now, out);
    }
  }

  private void resume(List<DeferredRequests.Request> ready, Now now, Effects out) {
    for (DeferredRequests.Request request : ready) {
      requests.resume(request.message(), request.from(), now, out);
    }
  }

  /// Asks this replica, if it leads, to keep the shard leader-based for a while.
  public void suspend(Now now) {
    leader.ifPresent(leading -> leading.suspend(now));
  }

  /// Whether this replica leads a log that has no open leaderless period.
  public boolean leadsWithoutPeriod() {
    return leader.filter(LeaderlessLeader::isLeaderBased).isPresent();
  }

  /// Returns whether the log has begun a leaderless period whose end is not applied yet.
  public boolean hasPeriod() {
    return log.hasPeriod();
  }

  /// Returns why the shard is leader-based despite its policy. Only the leader knows.
  public Optional<LeaderlessObstacle> obstacle() {
    return leader.flatMap(LeaderlessLeader::obstacle);
  }

  /// Returns the parts that a rebuild would record from this replica's votes (rule O17).
  ///
  /// @param others the votes of all other survivors, if they are known
  /// @param validator validates against this replica's whole log, and cannot be used again
  public List<TxnPart> survivingParts(
      Optional<SurvivorVotes> others, UnloggedVoteValidator validator) {
    return SurvivingVotes.predict(survivorVotes(), others, group, validator);
  }

  public SurvivorVotes survivorVotes() {
    return new SurvivorVotes(List.of(group.self()), votes.stream().toList());
  }

  /// How many leaderless votes this replica holds.
  public int voteCount() {
    return votes.size();
  }

  /// Returns whether this replica leads, and needs the reports of unresponsive replicas to
  /// determine whether a leaderless vote has reached a majority (rule O8).
  public boolean isInDoubt() {
    return leader.filter(LeaderlessLeader::isInDoubt).isPresent();
  }

  /// Answers a read from a commit that some replicas may not have applied, if there is one (rule
  /// O20).
  public Optional<CoordinatorMessage.ReadReply> readUnlogged(
      ParticipantMessage.ReadRequest request) {
    return reader.readUnlogged(request);
  }

  public boolean defers(ParticipantMessage message, NodeId from, Effects out) {
    return leader.isPresent() && leader.get().defers(message, from, out);
  }

  public void accepted(LogEntry entry) {
    isReportDue |= entry.command() instanceof Command.Claim;
  }

  /// Updates the locks and votes of this replica, whether or not it leads.
  public void apply(LogEntry entry, Optional<TxnPart> settled, Effects out) {
    log.applied(entry, settled);
    leaderlessVoter.applied(entry.command(), out);
  }

  public void lead(Voter voter, Resharding resharding, Effects out) {
    voter.claims().recoverAfterRebuild(out);
    var modeSwitch = new LeaderlessModeSwitch(settings, group, shardState, voter, resharding);
    leader = Optional.of(new LeaderlessLeader(group, shardState, voter, modeSwitch));
  }

  public void follow() {
    leader = Optional.empty();
  }

  public void finish(Now now, Effects out) {
    reader.serveWaiting(now, out);
    if (isReportDue && now.monotonicMicros() >= nextReportMicros) {
      isReportDue = false;
      log.reportingPeriod().ifPresent(period -> report(period, now, out));
    }
  }

  private void report(Period period, Now now, Effects out) {
    List<LeaderlessVote> claimed = leaderlessVoter.report(period, out);
    Ballot ballot = group.logBallot();
    out.send(
        ballot.leader(),
        new LeaderlessMessage.VoteReport(
            shardState.shard(), ballot, group.log().slotLast(), claimed));
    // Rate-limit large reports. Each repeats the votes that are not logged yet, which could
    // saturate the link after an election.
    long bytes = Loops.sum(claimed, vote -> ShardMetadata.sizeBytes(vote.part()));
    if (bytes > SMALL_REPORT_BYTES) {
      nextReportMicros = now.monotonicMicros() + bytes / Settings.SLOW_LINK_BYTES_PER_MICRO;
    }
  }
}
