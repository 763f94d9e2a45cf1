package meridian.participant.leaderless;

import java.util.List;
import java.util.Optional;
import meridian.commit.LeaderlessMessage;
import meridian.commit.ParticipantMessage;
import meridian.entry.Command;
import meridian.entry.LeaderlessState;
import meridian.entry.LeaderlessVote;
import meridian.model.Loops;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.participant.group.Group;
import meridian.participant.vote.LeaderlessClaims;
import meridian.participant.vote.LeaderlessVotes;
import meridian.participant.vote.Voter;
import meridian.state.ShardState;

/// The leader's duties in a leaderless shard, for one ballot: it logs the votes that have reached a
/// majority, and resolves conflicts through [LeaderlessClaims]. Methods return the deferred
/// requests that may now proceed.
final class LeaderlessLeader {
  private static final long RETRY_MICROS = 300_000;

  private final ShardId shard;
  private final Group group;
  private final Voter voter;
  private final LeaderlessClaims claims;
  private final DeferredRequests deferred;
  private final LeaderlessModeSwitch modeSwitch;

  private long retryMicros;

  /// The last slot of the log at the previous periodic retry. The next retry requests missing vote
  /// reports only for claims up to this slot. It also releases the unused claims in
  /// `settledBefore`, which lists those that were already settled at the previous retry.
  private long retrySlot;

  private List<LeaderlessState.LoggedClaim> settledBefore = List.of();

  LeaderlessLeader(
      Group group, ShardState shardState, Voter voter, LeaderlessModeSwitch modeSwitch) {
    this.shard = shardState.shard();
    this.group = group;
    this.voter = voter;
    this.claims = voter.claims();
    this.deferred = new DeferredRequests(shardState, claims);
    this.modeSwitch = modeSwitch;
    this.retrySlot = group.log().slotLast();
  }

  /// Queues a message if the leader must first learn of any conflicting leaderless votes, and
  /// returns whether the message was deferred.
  boolean defers(ParticipantMessage message, NodeId from, Effects out) {
    // A deferred request passes here again when it resumes, and then has a settled claim.
    if (message instanceof ParticipantMessage.PrepareTxn m && !hasClaim(m.part().txn())) {
      modeSwitch.observe(m.part(), true);
    }
    if (!claims.areRequired() || !group.mayPropose()) {
      return false;
    }
    Optional<DeferredRequests.Request> early =
        DeferredRequests.Request.of(message, from).filter(request -> !deferred.isReady(request));
    early.ifPresent(request -> defer(request, out));
    return early.isPresent();
  }

  private boolean hasClaim(TxnId txn) {
    return Loops.any(claims.logged(), logged -> logged.claim().txn().equals(txn));
  }

  private void defer(DeferredRequests.Request request, Effects out) {
    deferred.add(request);
    if (request.committedAt().isEmpty()) {
      claims.claim(request.claim(), out);
    }
  }

  /// Logs a vote that a majority holds (rule O5).
  List<DeferredRequests.Request> record(LeaderlessVote vote, LeaderlessVotes own, Effects out) {
    if (!claims.record(vote, own::held, out)) {
      return List.of();
    }
    modeSwitch.observe(vote.part(), false);
    return deferred.takeAll(vote.txn());
  }

  List<DeferredRequests.Request> on(LeaderlessMessage.VoteReport report, NodeId from, Effects out) {
    claims.on(report, from);
    return settle(out);
  }

  private List<DeferredRequests.Request> settle(Effects out) {
    claims.settle(out);
    return deferred.takeReady();
  }

  boolean isInDoubt() {
    return claims.oldestInDoubt().isPresent();
  }

  /// Requests a suspension of leaderless commits.
  void suspend(Now now) {
    modeSwitch.suspend(LeaderlessObstacle.REPLICA_CHANGE, now);
  }

  Optional<LeaderlessObstacle> obstacle() {
    return modeSwitch.obstacle();
  }

  boolean isLeaderBased() {
    return !claims.areRequired();
  }

  List<DeferredRequests.Request> tick(Now now, Effects out) {
    if (!group.mayPropose()) {
      return List.of();
    }
    modeSwitch.tick(now, out);
    if (claims.areRequired()) {
      // Only the leader enforces reservations, so writers of those keys must come here (rule O15).
      voter.reservations().forEach(keys -> claims.claim(Command.ClaimTxn.of(keys), out));
    }
    if (!claims.areRequired() || now.monotonicMicros() < retryMicros) {
      return List.of();
    }
    retryMicros = now.monotonicMicros() + RETRY_MICROS;
    claims
        .missingReporters(retrySlot)
        .forEach(member -> out.send(member, new LeaderlessMessage.ReportRequest(shard)));
    retrySlot = group.log().slotLast();
    releaseUnusedClaims(out);
    return settle(out);
  }

  /// Lets leaderless voting resume on the keys of requests that have ended without a vote, for
  /// example with `Busy`.
  private void releaseUnusedClaims(Effects out) {
    List<TxnId> reserving = Loops.map(voter.reservations(), TxnPart::txn);
    for (LeaderlessState.LoggedClaim logged : settledBefore) {
      TxnId txn = logged.claim().txn();
      boolean isUsed = voter.isWaiting(txn) || deferred.contains(txn) || reserving.contains(txn);
      if (claims.logged().contains(logged) && !isUsed) {
        voter.append(new Command.ReleaseClaims(txn), out);
      }
    }
    settledBefore =
        claims.logged().stream().filter(logged -> claims.isSettled(logged.claim())).toList();
  }
}
