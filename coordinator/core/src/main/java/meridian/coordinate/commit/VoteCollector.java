package meridian.coordinate.commit;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import meridian.commit.CoordinatorMessage;
import meridian.commit.LeaderlessMessage;
import meridian.commit.ParticipantMessage;
import meridian.commit.ParticipantMessage.QueryOrFence;
import meridian.commit.TxnStatus;
import meridian.coordinate.routing.AdaptiveRetryTimeout;
import meridian.coordinate.routing.CoordinatorLimits;
import meridian.coordinate.routing.ReplicaProber;
import meridian.coordinate.routing.Router;
import meridian.entry.Ballot;
import meridian.entry.Decision;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.node.Effects;
import meridian.node.Now;

/// Drives two-phase commit: collects the shards' votes, decides only from proven ones, and resends
/// the decision so that no key stays locked (rules C1 to C5). The transaction's owner replies to
/// the client. Needs no durable state, since any node can derive the outcome from the votes in the
/// logs.
public final class VoteCollector {
  private static final long TICK_MICROS = 20_000;
  private static final long SOON_MICROS = 50_000;
  private static final int DOUBLINGS_MAX = 4;

  /// How often a transaction without retries is queried before it is left to orphan recovery. More
  /// queries would only add work to an overloaded shard.
  private static final int ATTEMPT_QUERIES_MAX = 3;

  private final Router router;
  private final ReplicaProber silent;
  private final Failover failover;
  private final VoteRequester canvass;
  private final CoordinatorLimits limits;
  private final AdaptiveRetryTimeout lateness;
  private final NavigableMap<TxnId, TwoPhaseCommit> running = new TreeMap<>();
  private long tickedMicros;

  public VoteCollector(
      Router router,
      ReplicaProber silent,
      Failover failover,
      VoteRequester canvass,
      CoordinatorLimits limits) {
    this.router = router;
    this.silent = silent;
    this.failover = failover;
    this.canvass = canvass;
    this.limits = limits;
    this.lateness = new AdaptiveRetryTimeout(limits.resendMicros());
  }

  /// Whether no transaction awaits a vote or an acknowledgment.
  public boolean isIdle() {
    return running.isEmpty();
  }

  /// Returns a transaction's decision, unless it is unknown, or is large and was already sent to
  /// `asker`.
  Optional<Decision> decision(TxnId txn, NodeId asker) {
    return Optional.ofNullable(running.get(txn))
        .filter(known -> !known.sentLargeDecision.contains(asker))
        .flatMap(TwoPhaseCommit::decision);
  }

  /// Registers a transaction. It may displace another owner's entry, if a client queried the
  /// outcome before submitting it.
  private void register(TwoPhaseCommit txn, Now now) {
    TwoPhaseCommit before = running.put(txn.id(), txn);
    if (before != null && !before.owner.equals(txn.owner)) {
      before.owner.onFinished(before, now);
    }
  }

  /// Asks the participants of a new transaction for their votes.
  public void begin(TwoPhaseCommit txn, Now now, Effects out) {
    register(txn, now);
    txn.beganMicros = now.monotonicMicros();
    txn.nextMicros = now.monotonicMicros() + lateness.micros() + txn.sendMicros;
    for (TxnPart part : txn.inOrderOfSending()) {
      boolean isSmall = txn.sendMicros == 0;
      Optional<NodeId> proposer = isSmall ? canvass.propose(part, now, out) : Optional.empty();
      if (proposer.isPresent()) {
        txn.proposers.put(part.shard(), proposer.get());
      } else {
        ask(txn, part, now, out);
      }
    }
  }

  private void ask(TwoPhaseCommit txn, TxnPart part, Now now, Effects out) {
    if (txn.owner.mayHaveLostReads(txn)) {
      txn.resolving = true;
      return;
    }
    txn.askedIn.put(part.shard(), router.ballot(part.shard()));
    boolean fast = isFast(txn, part, now);
    canvass.ask(part, fast, out);
    if (fast) {
      txn.askedFast.add(part.shard());
    }
  }

  /// Whether to use the fast path for a part. A large transaction never does, since its part may
  /// reach a follower seconds before it reaches the leader. After a second, the follower reports
  /// its unresolved tentative vote, and a leader that does not know the transaction then votes NO
  /// (rule E5). Every attempt would abort in this way (rule R4).
  private boolean isFast(TwoPhaseCommit txn, TxnPart part, Now now) {
    return txn.sendMicros == 0 && canvass.isFast(part, now);
  }

  /// Determines the outcome of any coordinator's transaction. A shard that has not voted logs a NO,
  /// so that it cannot commit later (rule R1).
  ///
  /// @param untilMicros keep trying at least until this time
  public void resolve(TwoPhaseCommit txn, long untilMicros, Now now, Effects out) {
    register(txn, now);
    txn.resolving = true;
    txn.endMicros = Math.max(txn.endMicros, untilMicros);
    if (txn.decision().isEmpty()) {
      sendAgain(txn, now, out);
    }
  }

  // ---- votes

  public void on(CoordinatorMessage.Voted m, NodeId from, Now now, Effects out) {
    int replicas = router.members(m.shard(), m.members());
    router.observeBallot(m.shard(), m.ballot(), m.electorate());
    for (CoordinatorMessage.Vote vote : m.votes()) {
      TwoPhaseCommit txn = running.get(vote.txn());
      if (txn != null) {
        txn.count(m, vote, from, replicas)
            .ifPresent(status -> proven(txn, m.shard(), status, now, out));
      }
    }
  }

  /// Handles a vote proven in leaderless mode. A sole participant needs no decision message, since
  /// its leader logs the vote as a commit (rule O5).
  public void on(LeaderlessMessage.Proven m, Now now, Effects out) {
    TwoPhaseCommit txn = running.get(m.subject().txn());
    if (txn == null || txn.votes.containsKey(m.shard())) {
      return;
    }
    TxnPart part = txn.parts.get(m.shard());
    if (part != null && part.hash() == m.subject().hash()) {
      Timestamp ts = m.subject().ts();
      proven(
          txn,
          m.shard(),
          part.isOnlyParticipant()
              ? new TxnStatus.Settled(new Decision.Commit(ts))
              : new TxnStatus.Prepared(ts),
          now,
          out);
    }
  }

  public void on(LeaderlessMessage.ProposalRefused m, Now now, Effects out) {
    if (!m.isLeaderless()) {
      router.leaderless().avoid(m.shard(), now);
    }
    TwoPhaseCommit txn = running.get(m.txn());
    if (txn != null
        && txn.proposers.remove(m.shard()) != null
        && txn.decision().isEmpty()
        && !txn.votes.containsKey(m.shard())) {
      ask(txn, Objects.requireNonNull(txn.parts.get(m.shard())), now, out);
    }
  }

  /// Handles a participant's newly proven vote.
  private void proven(TwoPhaseCommit txn, ShardId shard, TxnStatus status, Now now, Effects out) {
    TxnPart part = txn.parts.get(shard);
    if (part != null) {
      canvass.proven(part, status, txn.askedFast.contains(shard), txn.isProvenFast(shard), now);
    }
    txn.withInputs(shard, status).ifPresent(whole -> recordStatus(txn, shard, whole, now, out));
  }

  /// Handles the program inputs that a leader's vote has read.
  public void on(CoordinatorMessage.ReadAtVote m, Now now, Effects out) {
    TwoPhaseCommit txn = running.get(m.txn());
    if (txn != null && !txn.votes.containsKey(m.shard()) && txn.parts.containsKey(m.shard())) {
      txn.recordRead(m);
      txn.withInputs(m.shard()).ifPresent(whole -> recordStatus(txn, m.shard(), whole, now, out));
    }
  }

  public void on(CoordinatorMessage.Status m, Now now, Effects out) {
    TwoPhaseCommit txn = running.get(m.txn());
    if (txn != null && !isOfOtherDivision(m.status(), txn)) {
      recordStatus(txn, m.shard(), m.status(), now, out);
    }
  }

  /// Whether a shard's vote names different participants, because another coordinator partitioned
  /// the transaction with a different shard map. Counting that vote could commit the transaction
  /// without one of its parts (rule H8).
  private boolean isOfOtherDivision(TxnStatus status, TwoPhaseCommit txn) {
    return status instanceof TxnStatus.Prepared prepared
        && !prepared.division().matches(router.division(txn.participants()));
  }

  /// Records a participant's status. Decides once all have voted YES or one has voted NO, so that
  /// no transaction commits in part (rule C3).
  private void recordStatus(
      TwoPhaseCommit txn, ShardId shard, TxnStatus status, Now now, Effects out) {
    if (txn.decision().isPresent()) {
      if (status instanceof TxnStatus.Settled settled) {
        txn.decide(settled.decision(), out);
        txn.acknowledged.add(shard);
        endIfAcknowledged(txn, now);
      }
      return;
    }
    txn.votes.put(shard, status);
    Optional<Decision> tally = txn.tally();
    if (txn.isForgotten() && tally.filter(Decision.Commit.class::isInstance).isEmpty()) {
      // The transaction may have committed, and other shards may record that, so never report an
      // abort.
      forget(txn, now, out);
    } else if (tally.isPresent() && txn.mayBeUnfinishedProgram()) {
      // Do not report the commit yet. If the transaction is a program, it may still end without
      // writing, and the client would rely on writes that never happened (rule Q14). Send the
      // decision so that the shard runs the program, and then query the shard again for the result.
      txn.votes.clear();
      out.send(router.leader(shard), new ParticipantMessage.Decided(shard, txn.id(), tally.get()));
      sendWithin(txn, SOON_MICROS << Math.min(txn.sends, DOUBLINGS_MAX), now);
    } else if (tally.isPresent()) {
      decide(txn, tally.get(), now, out);
    }
  }

  private void forget(TwoPhaseCommit txn, Now now, Effects out) {
    running.remove(txn.id());
    txn.owner.forgotten(txn, now, out);
  }

  private void decide(TwoPhaseCommit txn, Decision decision, Now now, Effects out) {
    txn.decide(decision, out);
    txn.votes.forEach(
        (participant, vote) -> {
          if (vote instanceof TxnStatus.Settled) {
            txn.acknowledged.add(participant);
          }
        });
    if (!txn.parts.isEmpty()) {
      lateness.recordLatency(now.monotonicMicros() - txn.beganMicros);
    }
    txn.nextMicros = now.monotonicMicros() + lateness.micros() + txn.decisionMicros();
    txn.endMicros = now.monotonicMicros() + limits.finishMicros();
    sendDecision(txn, false, out);
    // Notify the owner after sending the decision, since it may start another transaction on the
    // same keys.
    txn.owner.decided(txn, decision, now, out);
    endIfAcknowledged(txn, now);
  }

  /// Sends the decision to the participants that have not acknowledged it, so that they release
  /// their locks (rule C4). It goes to the leaders first, and to all replicas on retries.
  private void sendDecision(TwoPhaseCommit txn, boolean everyone, Effects out) {
    Decision decision = txn.decision().orElseThrow();
    for (ShardId shard : txn.participants()) {
      if (!txn.acknowledged.contains(shard)) {
        Collection<NodeId> to = everyone ? router.replicas(shard) : List.of(router.leader(shard));
        to.forEach(
            node -> out.send(node, new ParticipantMessage.Decided(shard, txn.id(), decision)));
        if (txn.decisionMicros() > 0) {
          txn.sentLargeDecision.addAll(to);
        }
      }
    }
  }

  private void endIfAcknowledged(TwoPhaseCommit txn, Now now) {
    if (txn.acknowledged.containsAll(txn.participants())) {
      end(txn, now);
    }
  }

  private void end(TwoPhaseCommit txn, Now now) {
    running.remove(txn.id());
    txn.owner.onFinished(txn, now);
  }

  // ---- failures and retries

  /// Updates the router from a `NotLeader` reply.
  ///
  /// @return whether the reply has a higher ballot
  public static boolean learnLeader(CoordinatorMessage.NotLeader m, NodeId from, Router router) {
    if (m.ballot().equals(Ballot.ZERO)) {
      router.forgetLeader(m.shard(), from);
    }
    return router.observeBallot(m.shard(), m.ballot());
  }

  /// Redirects the request to the new leader, only once per ballot, since every elector may send
  /// this reply. If no other leader is known, schedules an early retry to all replicas.
  public void on(CoordinatorMessage.NotLeader m, NodeId from, Now now, Effects out) {
    learnLeader(m, from, router);
    TwoPhaseCommit txn = m.txn().map(running::get).orElse(null);
    if (txn == null || txn.decision().isPresent() || txn.votes.containsKey(m.shard())) {
      return;
    }
    TxnPart part = txn.parts.get(m.shard());
    Ballot askedIn = txn.askedIn.getOrDefault(m.shard(), Ballot.ZERO);
    if (failover.isElecting(m.shard(), now)
        && from.equals(router.leader(m.shard()))
        && txn.sendMicros == 0) {
      txn.askedIn.remove(m.shard()); // The next tick asks the candidate again.
    } else if (txn.retriesVotes && router.leader(m.shard()).equals(from)) {
      sendWithin(txn, SOON_MICROS << Math.min(txn.sends, DOUBLINGS_MAX), now);
    } else if (part != null && router.ballot(m.shard()).isAbove(askedIn)) {
      ask(txn, part, now, out);
    }
  }

  public void on(CoordinatorMessage.Busy m, Now now) {
    TwoPhaseCommit txn = running.get(m.txn());
    if (txn != null && txn.decision().isEmpty() && !txn.votes.containsKey(m.shard())) {
      txn.busy.add(m.shard());
      // Without retries this vote never comes, and the other participants keep their locks.
      txn.resolving |= !txn.retriesVotes;
      sendWithin(txn, m.retryAfterMicros(), now);
    }
  }

  /// Handles a participant that suspects that this coordinator has failed. Tells it to keep waiting
  /// while a large part or decision may be in transit. Otherwise its recovery query could overtake
  /// the large part, and abort every attempt (rule R4).
  public void on(CoordinatorMessage.WhatBecameOf m, NodeId from, Now now, Effects out) {
    Optional.ofNullable(running.get(m.txn()))
        .filter(txn -> isPartInTransit(txn, now) || txn.sentLargeDecision.contains(from))
        .map(txn -> txn.parts.get(m.shard()))
        .ifPresent(part -> out.send(from, new ParticipantMessage.PrepareTxn(part.bare())));
  }

  private static boolean isPartInTransit(TwoPhaseCommit txn, Now now) {
    return txn.decision().isEmpty()
        && !txn.resolving
        && now.monotonicMicros() < txn.beganMicros + txn.sendMicros;
  }

  /// Schedules a retry within `micros`, or later for a large transaction, which is expensive to
  /// resend.
  private static void sendWithin(TwoPhaseCommit txn, long micros, Now now) {
    long waitMicros = Math.max(micros, txn.sendMicros / 4);
    txn.nextMicros = Math.min(txn.nextMicros, now.monotonicMicros() + waitMicros);
  }

  /// Resends overdue messages, and abandons the transactions whose deadline has passed.
  public void tick(Now now, Effects out) {
    if (now.monotonicMicros() - tickedMicros < TICK_MICROS) {
      return;
    }
    tickedMicros = now.monotonicMicros();
    running.values().forEach(txn -> askNewLeaders(txn, now, out));
    if (failover.isActive()) {
      running.values().forEach(txn -> redirect(txn, now, out));
    }
    for (TwoPhaseCommit txn : due(now)) {
      // Skip a transaction that is no longer the registered one for its id. Ending a batch earlier
      // in this loop may have replaced the outcome query for one of the batch's programs with a new
      // query.
      if (!txn.equals(running.get(txn.id()))) {
        continue;
      }
      if (now.monotonicMicros() >= txn.endMicros) {
        end(txn, now);
      } else {
        sendAgain(txn, now, out);
      }
    }
  }

  /// Resends to the successors of failed leaders, without waiting for the retry timer (rule C19).
  private void redirect(TwoPhaseCommit txn, Now now, Effects out) {
    for (ShardId shard : txn.participants()) {
      switch (failover.next(txn, shard, now, out)) {
        case WAIT -> {}
        case ASK -> ask(txn, Objects.requireNonNull(txn.parts.get(shard)), now, out);
        case REPEAT -> sendWithin(txn, SOON_MICROS, now);
      }
    }
  }

  /// Resends a large transaction's part as soon as its leader changes. Otherwise the time allowed
  /// for a slow link would be spent waiting for the old leader (rule R4).
  private void askNewLeaders(TwoPhaseCommit txn, Now now, Effects out) {
    if (txn.sends > 0 || !isPartInTransit(txn, now)) {
      return;
    }
    for (TxnPart part : txn.parts.values()) {
      Ballot askedIn = txn.askedIn.getOrDefault(part.shard(), Ballot.ZERO);
      Ballot present = router.ballot(part.shard());
      boolean isReplaced =
          askedIn.isAbove(Ballot.ZERO)
              && present.isAbove(askedIn)
              && !present.leader().equals(askedIn.leader());
      if (isReplaced && !txn.votes.containsKey(part.shard())) {
        ask(txn, part, now, out);
      }
    }
  }

  private List<TwoPhaseCommit> due(Now now) {
    List<TwoPhaseCommit> due = new ArrayList<>();
    for (TwoPhaseCommit txn : running.values()) {
      if (now.monotonicMicros() >= Math.min(txn.nextMicros, txn.endMicros)) {
        due.add(txn);
      }
    }
    return due;
  }

  private void sendAgain(TwoPhaseCommit txn, Now now, Effects out) {
    txn.sends++;
    txn.nextMicros = now.monotonicMicros() + lateness.micros();
    if (txn.decision().isPresent()) {
      txn.nextMicros += txn.decisionMicros();
      sendDecision(txn, true, out);
    } else if (txn.retriesVotes || (txn.resolving && txn.sends <= ATTEMPT_QUERIES_MAX)) {
      txn.nextMicros += txn.sendMicros;
      askAgain(txn, now, out);
    }
  }

  /// Requests the missing votes again. Resends the identical `PrepareTxn`, so that the transaction
  /// cannot commit twice (rule C5). Past the deadline, or for another coordinator's transaction,
  /// sends `QueryOrFence`, which rules out a later YES (rule R1).
  private void askAgain(TwoPhaseCommit txn, Now now, Effects out) {
    txn.resolving |= txn.owner.mayHaveLostReads(txn);
    List<ShardId> asked = txn.owners(router.map());
    if (asked.isEmpty()) {
      forget(txn, now, out);
    }
    boolean areParticipants = asked.equals(txn.participants());
    if (!areParticipants && !txn.parts.isEmpty()) {
      // Just after a migration, an owner may not be ready to act on the query (rule H8).
      sendWithin(txn, SOON_MICROS << Math.min(txn.sends, DOUBLINGS_MAX), now);
    }
    for (ShardId shard : asked) {
      boolean isKnown = txn.votes.containsKey(shard) && areParticipants;
      if (!isKnown) {
        TxnPart part = txn.parts.get(shard);
        ParticipantMessage question =
            txn.resolving || part == null || !areParticipants
                ? new ParticipantMessage.QueryOrFence(
                    shard,
                    txn.id(),
                    asked,
                    QueryOrFence.COORDINATOR,
                    router.map().migrations().count(),
                    router.map().migrations().last())
                : new ParticipantMessage.PrepareTxn(part, isFast(txn, part, now));
        // A large part that has reached its leader is resent only there.
        boolean isWithLeader = txn.busy.remove(shard) && txn.sendMicros > 0;
        Collection<NodeId> to =
            isWithLeader ? List.of(router.leader(shard)) : router.replicas(shard);
        to.forEach(node -> out.send(node, question));
        // Probe the presumed leader. It may be a candidate that died holding the highest known
        // ballot. The real leader's votes have a lower ballot and would not correct the route, so
        // commits would keep going to the dead node (rule S17).
        silent.probe(shard, router.leader(shard), now, out);
      }
    }
  }
}
