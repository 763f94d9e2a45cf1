package meridian.federation.fast;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import meridian.entry.Decision;
import meridian.federation.agreement.Agreement;
import meridian.federation.block.Header;
import meridian.federation.entry.SignedRequest;
import meridian.federation.fast.FastMessage.FastVote;
import meridian.federation.fast.FastMessage.TentativeVote;
import meridian.federation.membership.Committee;
import meridian.federation.membership.ReplicaSignature;
import meridian.federation.membership.Statement;
import meridian.federation.validate.Validator;
import meridian.ledger.format.Hash;
import meridian.model.Limits;
import meridian.model.NodeId;
import meridian.model.PeerKeys;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.node.Now;
import meridian.storage.records.BufferedRecords;

/// Casts a replica's tentative and fast votes. A fast vote is cast only if a new leader could
/// repeat it after a view change (rules Y1, Y2).
public final class FastVoter {
  /// How far a request's timestamp may be ahead of the local clock. After a view change, the first
  /// block repeats the fast votes without the usual check against future timestamps (rule J5). A
  /// replica must therefore make that check before it casts a tentative vote.
  private static final long AHEAD_MILLIS_MAX = Limits.AHEAD_MILLIS_MAX / 2;

  private final Validator validator;
  private final FastPathHost host;
  private final TentativeVoteStore candidates;
  private final TentativeVoteTally tally;

  private final PreparedEntries entries = new PreparedEntries();
  private Map<TxnId, Decision.Commit> independent = new TreeMap<>();
  private boolean hasNewCandidates;

  private long sweptHeight = -1;
  private boolean hasNewVotes;

  public FastVoter(Validator validator, BufferedRecords records, FastPathHost host) {
    this.validator = validator;
    this.host = host;
    this.candidates = new TentativeVoteStore(records.table(validator.state().shard(), 't'));
    this.tally = new TentativeVoteTally(host.self());
  }

  public void onRequest(NodeId from, SignedRequest request, Agreement agreement, Now now) {
    Committee committee = agreement.committee();
    var candidate = new FastPathCandidate(agreement.view(), request, List.of());
    if (agreement.isVoting()
        && from.equals(request.server())
        && !request
            .request()
            .time()
            .isAfter(Timestamp.ofMicros(now.wallMicros()).plusMillis(AHEAD_MILLIS_MAX))
        // These votes also depend on a channel, whose changes no conflict reveals (rule Z31).
        && candidate.part().keys().noneMatch(PeerKeys.ALL::overlaps)
        && candidates.hasCapacityFor(candidate, committee)
        && validator.applied().quotas().allows(request)
        && validator.admission().admits(request)
        && candidates.conflicts(candidate.part()).isEmpty()
        && !TentativeVoteStore.isUsed(candidate.part().txn(), validator.state())) {
      candidates.put(candidate);
      hasNewCandidates = true;
      Hash hash = candidate.hash();
      Value promise = Value.wrap(FastPathCandidate.statement(candidate.view(), hash));
      host.sign(
          new Statement(committee, FastPathCandidate.PURPOSE, promise),
          signature ->
              host.broadcast(committee, new TentativeVote(candidate.view(), hash, signature)));
    }
  }

  public void onTentativeVote(NodeId from, TentativeVote vote) {
    if (from.equals(vote.signature().server())) {
      tally.add(vote, validator.admission().committee());
      hasNewVotes = true;
    }
  }

  /// Drops obsolete votes and casts new ones. The caller must first write the pending agreement
  /// records.
  public void advance(Agreement agreement) {
    if (candidates.all().isEmpty()) {
      entries.update(List.of());
      return;
    }
    Header applied = agreement.applied().header();
    if (applied.height() != sweptHeight) {
      sweptHeight = applied.height();
      candidates.all().stream()
          .filter(candidate -> isObsolete(candidate, applied))
          .toList()
          .forEach(candidates::remove);
    }
    // Cast no fast vote until a block of this view is applied. A new leader repeats only the fast
    // votes from the view of the highest certificate (rule Y4). Once a block of this view has
    // committed, that certificate cannot be from an earlier view.
    if (!agreement.isVoting() || !applied.view().equals(agreement.view())) {
      // Drop the decoded entries of an earlier view, which no memory budget covers.
      hasNewCandidates |= entries.update(List.of());
      return;
    }
    if (entries.update(agreement.prepared()) || hasNewCandidates) {
      independent = entries.independentVotes(candidates, validator.state());
      hasNewCandidates = false;
      hasNewVotes = true;
    }
    if (hasNewVotes) {
      hasNewVotes = false;
      independent.forEach(
          (txn, yes) ->
              candidates
                  .get(txn)
                  .filter(candidate -> !candidate.hasFastVote())
                  .ifPresent(candidate -> castFastVote(candidate, yes, agreement.committee())));
    }
  }

  private boolean isObsolete(FastPathCandidate candidate, Header applied) {
    return applied.view().isAfter(candidate.view())
        || TentativeVoteStore.isUsed(candidate.part().txn(), validator.state());
  }

  private void castFastVote(FastPathCandidate candidate, Decision.Commit yes, Committee committee) {
    Optional<List<ReplicaSignature>> quorum = tally.quorumFor(candidate, committee);
    if (quorum.isPresent()) {
      candidates.put(new FastPathCandidate(candidate.view(), candidate.request(), quorum.get()));
      host.send(
          candidate.request().server(), new FastVote(candidate.view(), candidate.hash(), yes));
    }
  }

  /// Returns the requests that have this replica's tentative vote. Each blocks tentative votes for
  /// conflicting requests until the replica applies a vote on it, or a block of a later view.
  public List<SignedRequest> requests() {
    return candidates.all().stream().map(FastPathCandidate::request).toList();
  }

  /// Returns the unapplied transactions that may write `keys`, and that may already be acknowledged
  /// because of this replica's fast vote. A strict read must not miss them (rule U1).
  public List<TxnId> pendingWriters(KeyFilter keys) {
    return candidates.all().stream()
        .filter(FastPathCandidate::hasFastVote)
        .map(FastPathCandidate::part)
        .filter(keys::mayBeWrittenBy)
        .map(TxnPart::txn)
        .toList();
  }

  public boolean isPending(TxnId txn) {
    return candidates.get(txn).filter(FastPathCandidate::hasFastVote).isPresent();
  }

  /// The fast votes that the next leader may have to repeat.
  public Value viewChangeAttachment() {
    Committee committee = validator.admission().committee();
    return FastVoteRecovery.encode(
        candidates.all().stream()
            .filter(candidate -> candidate.hasFastVote() && committee.governs(candidate.view()))
            .toList());
  }
}
