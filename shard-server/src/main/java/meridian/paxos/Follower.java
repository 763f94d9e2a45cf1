package meridian.paxos;

import java.util.List;
import java.util.Optional;
import meridian.entry.Ballot;
import meridian.entry.LogEntry;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.node.DiskSpaceLevel;
import meridian.node.Effects;
import meridian.storage.LogWrite;

/// The follower role of a replica. It accepts and acknowledges entries from the leader of the
/// promised ballot, and requests missing ones. It also sends its log to a candidate that fetches
/// it.
final class Follower {
  private static final int FETCH_ENTRIES_MAX = 2_048;
  private static final long FETCH_BYTES_MAX = 1024 * 1024;

  private final ShardId shard;
  private final Membership membership;
  private final Acceptor acceptor;
  private final StateMachine machine;
  private final FollowerCommitTracker chosenTracker = new FollowerCommitTracker();

  /// Whether some accepted entries can no longer be read from disk. Such a replica follows, but
  /// neither promises nor votes until it has received a leader's whole log again. Otherwise chosen
  /// entries could be lost (rule M2).
  private boolean damaged;

  /// The promised ballot when the damage was found. The damage may have destroyed fast-path votes,
  /// which no leader's log restores. So an elector counts as damaged until its log moves to a
  /// higher ballot.
  private Ballot damagedIn;

  /// The ballot whose leader has confirmed that this replica's log again has every entry that it
  /// had accepted before the damage.
  private Optional<Ballot> wholeIn = Optional.empty();

  /// The free space on this replica's disk.
  private DiskSpaceLevel room = DiskSpaceLevel.ENOUGH;

  private boolean awaitsAttachment;

  /// This replica's random incarnation number; see `AskStanding`.
  private final long life;

  Follower(
      ShardId shard,
      Membership membership,
      Acceptor acceptor,
      StateMachine machine,
      boolean damaged,
      long life) {
    this.shard = shard;
    this.life = life;
    this.membership = membership;
    this.acceptor = acceptor;
    this.machine = machine;
    this.damaged = damaged;
    this.damagedIn = acceptor.promised();
  }

  /// Records that this replica has lost all entries that it ever accepted.
  void markLogLost(Effects out) {
    damaged = true;
    damagedIn = acceptor.promised();
    out.write(new LogWrite.Lost(shard));
  }

  boolean isDamaged() {
    return damaged;
  }

  /// Returns whether this replica may give its promise to a candidate. If damage has destroyed only
  /// its fast-path votes, it may promise to the leader under which it cast them. Every fast quorum
  /// includes that leader, whose log therefore has each transaction that those votes committed
  /// (rule M2).
  boolean mayPromiseTo(NodeId candidate) {
    return !damaged || (isLogWhole() && acceptor.logBallot().leader().equals(candidate));
  }

  private boolean isLogWhole() {
    return wholeIn.filter(acceptor.logBallot()::equals).isPresent();
  }

  DiskSpaceLevel room() {
    return room;
  }

  void awaitsAttachment(boolean awaits) {
    awaitsAttachment = awaits;
  }

  /// A replica that waits for attached keys can follow but not lead, like one that is short of
  /// space. It reports the same, so that no leader hands over to it (rule H18).
  private DiskSpaceLevel reportedRoom() {
    return awaitsAttachment && room == DiskSpaceLevel.ENOUGH ? DiskSpaceLevel.SCARCE : room;
  }

  void room(DiskSpaceLevel left) {
    room = left;
  }

  /// Builds the `Promise` message for a promised ballot.
  PaxosMessage.Promise promise(Ballot ballot) {
    return new PaxosMessage.Promise(
        shard,
        ballot,
        acceptor.logBallot(),
        acceptor.log().slotLast(),
        acceptor.log().slotFirst(),
        acceptor.chosenThrough(),
        machine.tentatives());
  }

  /// Handles an `Accept` from the leader of the promised ballot.
  void on(PaxosMessage.Accept m, NodeId from, Effects out) {
    if (acceptor.logBallot().equals(m.ballot())) {
      append(m, from, out);
    } else {
      transition(m, from, out);
    }
    chosenTracker.leaderHolds(m.ballot(), m.heldThrough());
    if (damaged && isAsLongAs(m) && lacksVotes()) {
      out.send(from, new PaxosMessage.BallotWanted(shard, m.ballot()));
    }
    reportDamage(from, out);
  }

  /// Tells the leader, without a vote, that this replica still follows it (rule P10).
  void sendKeepAlive(Effects out) {
    Ballot ballot = acceptor.promised();
    out.send(ballot.leader(), new PaxosMessage.Accepted(shard, ballot, 0, 0, reportedRoom()));
    reportDamage(ballot.leader(), out);
  }

  /// Reports damage even while catching up, so that the leader does not count on this replica's
  /// promise in a membership change (rule N10).
  private void reportDamage(NodeId leader, Effects out) {
    if (damaged && !isLogWhole()) {
      out.send(leader, new PaxosMessage.AskStanding(shard, life));
    }
  }

  private boolean lacksVotes() {
    return machine.mayHaveVoted() && !acceptor.logBallot().isAbove(damagedIn);
  }

  /// Handles the leader's report of its log length. Once a damaged replica's log has reached that
  /// length, it again holds all entries that it had accepted in this ballot. The length in an
  /// `Accept` cannot prove that, since a delayed `Accept` may predate some of those entries.
  void on(PaxosMessage.Standing m, Effects out) {
    boolean isWhole =
        m.life() == life
            && m.ledThrough() > 0
            && m.logBallot().equals(acceptor.logBallot())
            && m.logBallot().equals(acceptor.promised())
            && acceptor.log().slotLast() >= m.ledThrough();
    if (damaged && isWhole && machine.mayHaveVotesOutsideLog()) {
      // Stay damaged, since leaderless votes may be lost. This replica's repeated `AskStanding`
      // makes the leader end the leaderless period (rule O11).
      return;
    }
    if (damaged && isWhole && lacksVotes()) {
      wholeIn = Optional.of(m.logBallot());
    } else if (damaged && isWhole) {
      damaged = false;
      out.write(new LogWrite.Repaired(shard));
    }
  }

  private void append(PaxosMessage.Accept m, NodeId from, Effects out) {
    if (m.slotPrev() > acceptor.log().slotLast()) {
      behind(m, acceptor.log().slotLast() + 1, from, out);
      return;
    }
    List<LogEntry> whole = EntryContentElision.whole(m, acceptor.log(), machine);
    for (LogEntry added : acceptor.append(m.ballot(), whole, out)) {
      machine.accepted(m.ballot(), added, out);
    }
    accepted(m, from, out);
    if (whole.size() < m.entries().size()) {
      // The coordinator's message is late or lost. `Behind` makes the leader resend the entries
      // with their content (rule E6).
      behind(m, m.slotPrev() + whole.size() + 1, from, out);
    } else if (damaged && !isAsLongAs(m) && m.entries().isEmpty()) {
      // A damaged replica acknowledges no slots, so it uses `Behind` to report the progress that
      // the leader waits for.
      behind(m, acceptor.log().slotLast() + 1, from, out);
    }
  }

  private void transition(PaxosMessage.Accept m, NodeId from, Effects out) {
    if (!m.bare().isEmpty() || !acceptor.joins(m.slotPrev(), m.originPrev())) {
      if (m.slotPrev() < acceptor.slotWanted(m.ballot())) {
        // The entries staged from another ballot are not part of this leader's log.
        acceptor.unstage();
      }
      behind(m, acceptor.slotWanted(m.ballot()), from, out);
      return;
    }
    acceptor.stage(m.ballot(), m.slotPrev(), m.originPrev(), m.entries());
    if (acceptor.isWhole(m.ballot(), m.barrierSlot())) {
      List<LogEntry> undecided = acceptor.adopt(m.ballot(), List.of(), out);
      machine.moved(m.ballot(), undecided, out);
      accepted(m, from, out);
    } else {
      behind(m, acceptor.slotWanted(m.ballot()), from, out);
    }
  }

  private void behind(PaxosMessage.Accept m, long slotWanted, NodeId to, Effects out) {
    out.send(to, new PaxosMessage.Behind(shard, m.ballot(), slotWanted, m.probe()));
  }

  /// Whether this replica holds the leader's log to its end.
  private boolean isAsLongAs(PaxosMessage.Accept m) {
    return acceptor.logBallot().equals(m.ballot()) && acceptor.log().slotLast() >= m.slotLast();
  }

  /// Acknowledges the whole log, or no slot if previously accepted entries are still missing.
  private void accepted(PaxosMessage.Accept m, NodeId to, Effects out) {
    long voted = damaged && !isAsLongAs(m) ? 0 : acceptor.log().slotLast();
    var vote = new PaxosMessage.Accepted(shard, m.ballot(), voted, m.probe(), reportedRoom());
    out.send(to, vote);
    if (membership.isMajorityWithLeader(m.ballot())
        && chosenTracker.isNewProgress(m.ballot(), voted)) {
      out.send(membership.self(), vote);
    }
  }

  /// Called when this replica's own vote is durable.
  void selfAccepted(PaxosMessage.Accepted m) {
    chosenTracker.selfHolds(m.ballot(), m.slotLast());
  }

  /// Returns the slot up to which the leader's vote and this replica's own prove the log chosen.
  long chosenThrough() {
    Ballot ballot = acceptor.logBallot();
    return membership.isMajorityWithLeader(ballot) ? chosenTracker.chosenThrough(ballot) : 0;
  }

  /// Sends log entries to the candidate of the promised ballot.
  void on(PaxosMessage.FetchLog m, NodeId from, Effects out) {
    Log log = acceptor.log();
    // Check for damage again: it may have been found after this replica sent its promise.
    if (!mayPromiseTo(from) || !m.ballot().equals(acceptor.promised())) {
      return;
    }
    if (m.slotFrom() < log.slotFirst()) {
      machine.offerSnapshot(from, m.ballot(), out);
      return;
    }
    long slotPrev = Math.min(m.slotFrom() - 1, log.slotLast());
    List<LogEntry> entries = log.from(slotPrev + 1, FETCH_ENTRIES_MAX, FETCH_BYTES_MAX);
    out.send(
        from,
        new PaxosMessage.LogSuffix(
            shard,
            m.ballot(),
            acceptor.logBallot(),
            slotPrev,
            log.originOf(slotPrev),
            entries,
            acceptor.log().slotLast()));
  }
}
