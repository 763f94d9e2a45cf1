package meridian.paxos;

import java.util.List;
import java.util.Optional;
import meridian.log.Ballot;
import meridian.log.LogEntry;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.node.Effects;
import meridian.node.Room;
import meridian.storage.LogWrite;

/// What a replica does for the leader of the ballot that it has promised: takes entries, votes for
/// them, and says what it lacks; and for whoever is to lead next, to whom it sends its log.
final class Follower {
  private static final int FETCH_ENTRIES_MAX = 2_048;
  private static final long FETCH_BYTES_MAX = 1024 * 1024;

  private final ShardId shard;
  private final Membership membership;
  private final Acceptor acceptor;
  private final StateMachine machine;
  private final ChosenTracker chosenTracker = new ChosenTracker();

  /// Whether entries that were accepted here can no longer be read from the disk. Such a replica
  /// follows, but backs no promise and no vote until it has a leader's log again to its end (rule
  /// M2).
  private boolean damaged;

  /// What was promised when the damage was found. Votes on the fast path may be lost with it, which
  /// no leader's log brings back: whoever is a member of the electorate stays damaged until its log
  /// is a higher ballot's.
  private Ballot damagedIn;

  /// The ballot whose leader has confirmed that the log here lacks no entry that was accepted.
  private Optional<Ballot> wholeIn = Optional.empty();

  /// On this replica's disk.
  private Room room = Room.ENOUGH;

  /// Of this replica; see `AskStanding`.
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

  /// All that was ever accepted here is gone.
  void lost(Effects out) {
    damaged = true;
    damagedIn = acceptor.promised();
    out.write(new LogWrite.Lost(shard));
  }

  boolean isDamaged() {
    return damaged;
  }

  /// Whether a candidate may count on this replica's promise. One that lacks only tentative votes
  /// may promise to the leader under which it cast them: a fast quorum includes that leader's
  /// durable vote, so its log has every transaction that those votes committed (rule M2).
  boolean mayBack(NodeId candidate) {
    return !damaged || (isLogWhole() && acceptor.logBallot().leader().equals(candidate));
  }

  private boolean isLogWhole() {
    return wholeIn.filter(acceptor.logBallot()::equals).isPresent();
  }

  Room room() {
    return room;
  }

  void room(Room left) {
    room = left;
  }

  /// What there is to say when a ballot has been promised.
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

  /// Takes what the leader of the promised ballot sends.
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
  void showPresence(Effects out) {
    Ballot ballot = acceptor.promised();
    out.send(ballot.leader(), new PaxosMessage.Accepted(shard, ballot, 0, 0, room));
    reportDamage(ballot.leader(), out);
  }

  /// Also while it catches up: the leader must not count on its promise (rule N10).
  private void reportDamage(NodeId leader, Effects out) {
    if (damaged && !isLogWhole()) {
      out.send(leader, new PaxosMessage.AskStanding(shard, life));
    }
  }

  private boolean lacksVotes() {
    return machine.mayHaveVoted() && !acceptor.logBallot().isAbove(damagedIn);
  }

  /// A leader tells how long its log is. Whoever holds as much holds whatever it voted for in this
  /// ballot before it was damaged. An Accept does not tell that: it may have been sent before some
  /// of those votes were cast.
  void on(PaxosMessage.Standing m, Effects out) {
    boolean isWhole =
        m.life() == life
            && m.ledThrough() > 0
            && m.logBallot().equals(acceptor.logBallot())
            && m.logBallot().equals(acceptor.promised())
            && acceptor.log().slotLast() >= m.ledThrough();
    if (damaged && isWhole && machine.hasLeaderlessPeriod()) {
      return; // It keeps asking, and the leader ends the period for that reason (rule O11).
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
    List<LogEntry> whole = Spread.whole(m, acceptor.log(), machine);
    for (LogEntry added : acceptor.append(m.ballot(), whole, out)) {
      machine.accepted(m.ballot(), added, out);
    }
    accepted(m, from, out);
    if (whole.size() < m.entries().size()) {
      // The coordinator's message is late or lost: whoever asks is sent entries whole (rule E6).
      behind(m, m.slotPrev() + whole.size() + 1, from, out);
    } else if (damaged && !isAsLongAs(m) && m.entries().isEmpty()) {
      // No vote tells the leader how much of what it sent has arrived, and it waits for that.
      behind(m, acceptor.log().slotLast() + 1, from, out);
    }
  }

  private void transition(PaxosMessage.Accept m, NodeId from, Effects out) {
    if (!m.bare().isEmpty() || !acceptor.joins(m.slotPrev(), m.originPrev())) {
      if (m.slotPrev() < acceptor.slotWanted(m.ballot())) {
        // What is staged, from some other ballot, is not part of this log.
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

  /// Votes for all that is held, unless some that was voted for before is missing.
  private void accepted(PaxosMessage.Accept m, NodeId to, Effects out) {
    long voted = damaged && !isAsLongAs(m) ? 0 : acceptor.log().slotLast();
    var vote = new PaxosMessage.Accepted(shard, m.ballot(), voted, m.probe(), room);
    out.send(to, vote);
    if (membership.twoDecide(m.ballot()) && chosenTracker.wantsToKnow(m.ballot(), voted)) {
      out.send(membership.self(), vote);
    }
  }

  /// This replica's own vote is durable.
  void selfAccepted(PaxosMessage.Accepted m) {
    chosenTracker.selfHolds(m.ballot(), m.slotLast());
  }

  /// Every slot up to here is chosen, as far as the votes of the log's ballot tell that are known
  /// here.
  long chosenThrough() {
    Ballot ballot = acceptor.logBallot();
    return membership.twoDecide(ballot) ? chosenTracker.chosenThrough(ballot) : 0;
  }

  /// A candidate whose ballot was promised here fetches the log to go on from.
  void on(PaxosMessage.FetchLog m, NodeId from, Effects out) {
    Log log = acceptor.log();
    // The promise that a candidate counts on may be from before the damage.
    if (!mayBack(from) || !m.ballot().equals(acceptor.promised())) {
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
