package meridian.participant.leaderless.model;

import static meridian.participant.leaderless.model.ModelShard.has;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import meridian.participant.leaderless.model.ModelMessage.Report;
import meridian.participant.leaderless.model.ModelMessage.Subject;
import meridian.participant.leaderless.model.ModelMessage.Vote;

/// A replica's leaderless votes (rules O1 to O4, O7, O10 to O12).
final class ModelVoter {
  final ModelCommits commits;

  private final ModelShard shard;
  private final ModelReplica replica;

  /// The durable votes, by transaction.
  private final Map<Integer, Vote> votes = new TreeMap<>();

  /// The known voters of each proposal that this replica may still prove. Lost in a restart.
  private final Map<Integer, Integer> provable = new TreeMap<>();

  private int lastPeriod = 1;

  /// The period in which this replica has lost its votes, or 0.
  private int lostPeriod;

  ModelVoter(ModelShard shard, ModelReplica replica) {
    this.shard = shard;
    this.replica = replica;
    this.commits = new ModelCommits(shard, replica);
  }

  void propose(ModelTxn txn, int ts) {
    var subject =
        new Subject(
            txn.id, ts, replica.id, shard.periodName(replica.log), commits.predecessorsOf(txn));
    if (!replica.isDown && mayVote(subject)) {
      vote(subject);
      provable.put(txn.id, 1 << replica.id);
      sendProposal(txn);
    }
  }

  void sendProposal(ModelTxn txn) {
    if (provable.containsKey(txn.id)) {
      shard.broadcast(replica.id, new ModelMessage.PreAccept(votes.get(txn.id).subject()));
    }
  }

  void onPreAccept(Subject subject) {
    if (mayVote(subject)) {
      vote(subject);
    }
    replica.leader.addHolders(subject, holds(subject) ? 1 << replica.id : 0);
    if (holds(subject)) {
      var reply = new ModelMessage.PreAcceptReply(subject);
      shard.send(replica.id, subject.proposer(), reply);
      int leader = replica.promised % shard.size;
      if (leader != subject.proposer() && leader != replica.id) {
        shard.send(replica.id, leader, reply);
      }
    }
  }

  private void vote(Subject subject) {
    shard.trace(replica.id, "votes", subject);
    votes.put(subject.txn(), new Vote(subject, replica.log.period, false));
    if (shard.breaks(ModelFlaw.O18_FOLLOW_UNPROVEN) && shard.txns.get(subject.txn()).isOnePhase) {
      commits.onNotice(subject);
    }
  }

  private boolean mayVote(Subject subject) {
    ModelTxn txn = shard.txns.get(subject.txn());
    ModelLog log = replica.log;
    return isActive()
        && subject.period() == shard.periodName(log)
        && !votes.containsKey(txn.id)
        && !log.hasVote(txn.id)
        && subject.ts() > log.closedTs
        && (subject.ts() > log.claimedTs || shard.breaks(ModelFlaw.O7_VOTE_DESPITE_TIME))
        && (!isClaimed(txn) || shard.breaks(ModelFlaw.O7_VOTE_DESPITE_CLAIM))
        && commits.hasPredecessorsOf(subject)
        && isValid(subject, txn);
  }

  private boolean isValid(Subject subject, ModelTxn txn) {
    ModelLog state = shard.breaks(ModelFlaw.O2_TRUST_UNAPPLIED) ? replica.log : replica.applied;
    int rivals = txn.conflicts;
    for (Subject ancestor : commits.ancestorsOf(subject)) {
      ModelTxn earlier = shard.txns.get(ancestor.txn());
      rivals &= ~earlier.bit;
      if (!shard.breaks(ModelFlaw.O18_IGNORE_PREDECESSORS_EFFECTS)) {
        state = state.next();
        state.install(earlier, ancestor.ts());
      }
    }
    return ((voted() & rivals) == 0 || shard.breaks(ModelFlaw.O2_IGNORE_VOTES))
        && ((replica.log.prepared & ~state.decided & rivals) == 0
            || shard.breaks(ModelFlaw.O2_IGNORE_LOG))
        && (state.readsHold(txn) || shard.breaks(ModelFlaw.O2_IGNORE_READS))
        && (subject.ts() > state.floor(txn) || shard.breaks(ModelFlaw.O2_IGNORE_FLOORS));
  }

  void onReply(Subject subject, int from) {
    replica.leader.addHolders(subject, 1 << from);
    if (holds(subject) && provable.containsKey(subject.txn())) {
      int voters = provable.merge(subject.txn(), 1 << from, (known, added) -> known | added);
      if (Integer.bitCount(voters) >= shard.majority) {
        prove(subject);
      }
    }
  }

  private void prove(Subject subject) {
    shard.trace(replica.id, "proves", subject);
    votes.put(subject.txn(), new Vote(subject, votes.get(subject.txn()).period(), true));
    provable.remove(subject.txn());
    if (shard.replicas.stream().noneMatch(any -> any.leads)) {
      shard.reached.add("proof without a leader");
    }
    if (subject.predecessors().stream().anyMatch(one -> !shard.oracle.chosen.hasVote(one.txn()))) {
      shard.reached.add("proof after an unlogged commit");
    }
    if (shard.txns.get(subject.txn()).isOnePhase) {
      shard.replicas.forEach(
          member -> shard.send(replica.id, member.id, new ModelMessage.CommitNotice(subject)));
    }
    shard.oracle.votedYes(shard.txns.get(subject.txn()), subject.ts());
  }

  /// Drops obsolete votes, and gives up the proofs of claimed ones.
  void logChanged() {
    lastPeriod = Math.max(lastPeriod, knownPeriod());
    for (Vote vote : List.copyOf(votes.values())) {
      if (isObsolete(vote)) {
        votes.remove(vote.subject().txn());
        commits.voteDropped(vote.subject());
      }
    }
    provable.keySet().retainAll(votes.keySet());
    if (!shard.breaks(ModelFlaw.O7_PROVE_AFTER_CLAIM)) {
      provable.keySet().removeIf(txn -> isCovered(votes.get(txn)));
    }
  }

  private boolean isObsolete(Vote vote) {
    ModelLog applied = replica.applied;
    ModelLog releasing = shard.breaks(ModelFlaw.O4_VOTE_ENDS_ON_ACCEPT) ? replica.log : applied;
    return releasing.hasVote(vote.subject().txn())
        || applied.period > vote.period()
        || (applied.period == vote.period() && applied.mode == ModelLog.Mode.LEADER_BASED);
  }

  private boolean isCovered(Vote vote) {
    return isClaimed(shard.txns.get(vote.subject().txn()))
        || vote.subject().ts() <= replica.log.claimedTs
        || replica.log.mode != ModelLog.Mode.LEADERLESS
        || replica.log.period != vote.period();
  }

  private boolean isClaimed(ModelTxn txn) {
    ModelLog releasing =
        shard.breaks(ModelFlaw.O4_CLAIM_ENDS_ON_ACCEPT) ? replica.log : replica.applied;
    int ids = 0;
    int parts = 0;
    for (ModelLog log = replica.log;
        log.length >= Math.max(1, releasing.length);
        log = log.before) {
      ids |= log.claimedIds;
      parts |= log.claimedParts;
    }
    return has(ids, txn.id) || (parts & ~replica.applied.voted() & txn.conflicts) != 0;
  }

  Optional<Report> report() {
    List<Vote> current = new ArrayList<>(votes.values());
    current.removeIf(vote -> vote.period() != replica.log.period);
    return isIntact()
        ? Optional.of(new Report(replica.logBallot, replica.log.length, current))
        : Optional.empty();
  }

  /// Returns the version that this replica gives to a strict read, unless it must wait.
  OptionalInt readStrictly(int key) {
    int pending =
        (replica.log.prepared & ~replica.applied.decided)
            | (shard.breaks(ModelFlaw.O12_READ_IGNORES_VOTES) ? 0 : voted());
    for (ModelTxn txn : shard.txns) {
      if (has(pending, txn.id) && has(txn.writes, key) && !commits.contains(txn)) {
        return OptionalInt.empty();
      }
    }
    return OptionalInt.of(
        shard.breaks(ModelFlaw.O20_READ_OMITS_COMMITS)
            ? replica.applied.versionTs[key]
            : commits.newestVersion(key));
  }

  void restart() {
    provable.clear();
    commits.clear();
    if (shard.breaks(ModelFlaw.O3_PROOF_NOT_DURABLE)) {
      votes.replaceAll((_, vote) -> new Vote(vote.subject(), vote.period(), false));
    }
    if (shard.breaks(ModelFlaw.O1_OWN_VOTE_NOT_DURABLE)) {
      votes.values().removeIf(vote -> vote.subject().proposer() == replica.id && !vote.isProven());
    }
  }

  void loseVotes() {
    shard.trace(replica.id, "loses its votes");
    votes.clear();
    lostPeriod = lastPeriod;
    replica.restart();
  }

  boolean hasLostVotes() {
    return lostPeriod != 0;
  }

  boolean isActive() {
    return replica.log.mode == ModelLog.Mode.LEADERLESS
        && replica.log.period == knownPeriod()
        && isIntact();
  }

  private boolean isIntact() {
    return lostPeriod != replica.log.period || shard.breaks(ModelFlaw.O11_LOST_VOTES_COUNT);
  }

  private int knownPeriod() {
    return shard.breaks(ModelFlaw.O10_OPEN_ON_ACCEPT) ? replica.log.period : replica.applied.period;
  }

  boolean holds(Subject subject) {
    return votes.containsKey(subject.txn()) && votes.get(subject.txn()).subject().equals(subject);
  }

  int voted() {
    int txns = 0;
    for (int txn : votes.keySet()) {
      txns |= 1 << txn;
    }
    return txns;
  }
}
