package meridian.paxos;

import java.util.Optional;
import meridian.entry.Ballot;
import meridian.entry.Configuration;
import meridian.entry.Electorate;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.node.Effects;
import meridian.node.Now;

/// Runs a replica's attempts to become the leader, one at a time: the pre-vote, the promises of a
/// majority (phase 1), and the fetch of the best log.
final class Election {
  private final ShardId shard;
  private final Membership membership;
  private final Timing timing;
  private final Acceptor acceptor;
  private final Follower follower;
  private final InitialLogBuilder succession;
  private final StateMachine machine;

  /// The newest slot that a chunk of a state transfer has reflected. It is known to be chosen.
  private long shownSlot;

  private Optional<Candidate> running = Optional.empty();

  /// The highest round seen anywhere, so that the next attempt is above it.
  private long roundSeen;

  Election(
      ShardId shard,
      Membership membership,
      Timing timing,
      Acceptor acceptor,
      Follower follower,
      InitialLogBuilder succession,
      StateMachine machine) {
    this.shard = shard;
    this.membership = membership;
    this.timing = timing;
    this.acceptor = acceptor;
    this.follower = follower;
    this.succession = succession;
    this.machine = machine;
  }

  boolean isRunning() {
    return running.isPresent();
  }

  /// Returns whether the running attempt has timed out.
  boolean isDue(Now now) {
    return running.filter(attempt -> attempt.isDue(now)).isPresent();
  }

  /// Returns whether a majority has promised the running attempt.
  boolean hasMajority() {
    return running.filter(attempt -> !attempt.quorum().isEmpty()).isPresent();
  }

  boolean isBeatenBy(Ballot promised) {
    return running.filter(attempt -> promised.isAbove(attempt.ballot)).isPresent();
  }

  void end() {
    running = Optional.empty();
  }

  /// Records a round from another replica's message. A round includes its configuration's number,
  /// and rounds of unknown configurations are ignored. Otherwise this replica's next ballot would
  /// belong to a configuration whose members it does not know, and elections would stop if the
  /// sender failed before announcing them (rule N1).
  void observeRound(long round) {
    if (round < Ballot.before(membership.newest().number() + 1).round()) {
      roundSeen = Math.max(roundSeen, round);
    }
  }

  /// Records that the state reflects a slot, which this replica may not have applied.
  void shown(long slot) {
    shownSlot = slot;
  }

  private Candidate begin(Now now) {
    observeRound(acceptor.promised().round());
    Configuration configuration = membership.newest();
    long first = Ballot.before(configuration.number()).round();
    Ballot ballot = new Ballot(Math.max(roundSeen, first) + 1, membership.self());
    Candidate attempt = new Candidate(ballot, configuration, dueMicros(now));
    running = Optional.of(attempt);
    return attempt;
  }

  /// Sends a request, preceded by the membership. A replica promises nothing in an unknown
  /// configuration, and a new member may have no replica yet (rule N6).
  private void ask(NodeId node, PaxosMessage question, Effects out) {
    if (membership.newest().number() > 0) {
      machine.sendMembers(node, out);
    }
    out.send(node, question);
  }

  private long dueMicros(Now now) {
    return now.monotonicMicros() + timing.suspectMicros();
  }

  /// Starts an attempt with a pre-vote.
  void startPreVote(Now now, Effects out) {
    Candidate attempt = begin(now);
    canvass(attempt, now, out);
    if (attempt.granted(membership.self())) {
      prepare(attempt, now, out);
    }
  }

  private void canvass(Candidate attempt, Now now, Effects out) {
    attempt.repeatAt(now.monotonicMicros() + timing.heartbeatMicros());
    for (NodeId node : membership.others()) {
      ask(node, new PaxosMessage.PreVote(shard, attempt.ballot), out);
    }
  }

  /// Repeats a pre-vote that no replica has answered, so that an election follows as soon as the
  /// network works again. Such an attempt collides with none, and needs no pause (rule B6).
  void repeatIfUnanswered(Now now, Effects out) {
    running
        .filter(attempt -> attempt.isToBeRepeated(now))
        .filter(attempt -> attempt.configuration.equals(membership.newest()))
        .ifPresent(
            attempt -> {
              attempt.continueUntil(dueMicros(now));
              canvass(attempt, now, out);
            });
  }

  /// Starts a ballot without a pre-vote, when this replica already leads or is the designated
  /// successor.
  ///
  /// @param wanted the ballot's electorate, if its purpose is to change the electorate
  void startBallot(Optional<Electorate> wanted, Now now, Effects out) {
    Candidate attempt = begin(now);
    wanted.ifPresent(attempt::wants);
    prepare(attempt, now, out);
  }

  void on(PaxosMessage.PreVoteReply m, NodeId from, Now now, Effects out) {
    observeRound(m.promised().round());
    running.ifPresent(attempt -> attempt.repeatAt(Long.MAX_VALUE));
    if (running.isEmpty() || !running.get().ballot.equals(m.ballot()) || !m.granted()) {
      return;
    }
    Candidate attempt = running.get();
    if (attempt.phase() == Candidate.Phase.CANVASSING && attempt.granted(from)) {
      prepare(attempt, now, out);
    }
  }

  private void prepare(Candidate attempt, Now now, Effects out) {
    boolean isMember = attempt.configuration.isMember(membership.self());
    if (!isMember || !attempt.ballot.isAbove(acceptor.promised())) {
      end();
      return;
    }
    attempt.prepare(shownSlot, now);
    attempt.continueUntil(dueMicros(now));
    acceptor.promise(attempt.ballot, out);
    for (NodeId node : membership.electionPeers()) {
      ask(node, new PaxosMessage.Prepare(shard, attempt.ballot), out);
    }
    out.send(membership.self(), follower.promise(attempt.ballot));
  }

  /// Counts a promise.
  ///
  /// @return the attempt, once it has all that it needs to lead
  Optional<Candidate> on(PaxosMessage.Promise m, NodeId from, Now now, Effects out) {
    if (running.isEmpty() || !running.get().ballot.equals(m.ballot())) {
      return Optional.empty();
    }
    Candidate attempt = running.get();
    attempt.promised(from, m);
    // Wait for this candidate's own promise. A follower that has lost its fast-path votes promises
    // only because this candidate's log has those transactions, so that log must be among those
    // compared (rule M2).
    if (!attempt.promises().containsKey(membership.self())) {
      return Optional.empty();
    }
    if (attempt.phase() != Candidate.Phase.PREPARING || !attempt.isPromised()) {
      return Optional.empty();
    }
    attempt.fixQuorum(now);
    attempt.continueUntil(dueMicros(now));
    return succession.selectBestLog(attempt, out) ? running : Optional.empty();
  }

  /// Handles a part of the log that is being fetched.
  ///
  /// @return the attempt, once it has all that it needs to lead
  Optional<Candidate> on(PaxosMessage.LogSuffix m, NodeId from, Now now, Effects out) {
    boolean wanted =
        running.isPresent()
            && running.get().ballot.equals(m.ballot())
            && running.get().source().filter(from::equals).isPresent();
    if (!wanted) {
      return Optional.empty();
    }
    running.get().continueUntil(dueMicros(now));
    return succession.stageFetched(m, from, running.get(), out) ? running : Optional.empty();
  }

  /// Extends the deadline while a large message, which may be the requested log, is arriving from
  /// its source (rule P10).
  void tolerateSilence(NodeId node, Now now) {
    running
        .filter(attempt -> attempt.source().filter(node::equals).isPresent())
        .ifPresent(attempt -> attempt.extendUntil(dueMicros(now), timing.transferMicrosMax()));
  }

  /// Resumes fetching the log, after a snapshot has advanced the state.
  void resumeFetch(Effects out) {
    running
        .filter(attempt -> attempt.phase() == Candidate.Phase.FETCHING)
        .ifPresent(attempt -> succession.fetch(attempt, out));
  }
}
