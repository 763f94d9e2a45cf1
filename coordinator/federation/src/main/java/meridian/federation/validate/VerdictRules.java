package meridian.federation.validate;

import java.util.Optional;
import meridian.entry.Decision;
import meridian.federation.entry.Announcement;
import meridian.federation.entry.Arrival;
import meridian.federation.entry.ConfigurationChange;
import meridian.federation.entry.PeerConfiguration;
import meridian.federation.entry.PeerSubmission;
import meridian.federation.entry.ProvenReceipt;
import meridian.federation.entry.Receipt;
import meridian.federation.entry.Request;
import meridian.federation.entry.SignedRequest;
import meridian.federation.entry.Submission;
import meridian.model.AbortReason;
import meridian.model.Limits;
import meridian.model.TxnId;

/// Decides whether a submission may follow the tip of the chain, and with which verdict.
final class VerdictRules {
  static final Decision ORPHANED =
      new Decision.Abort(AbortReason.of(AbortReason.Kind.RECOVERED, ""));

  private static final Decision CANCELLED =
      new Decision.Abort(
          AbortReason.of(AbortReason.Kind.RECOVERED, "its coordinator gave up before the vote"));
  private static final long ORPHAN_MILLIS = 5_000;

  private VerdictRules() {}

  static Eligibility eligibility(Submission submission, SpeculativeState tip) {
    if (!(tip.opensView() || tip.quotas().allows(submission))) {
      return Eligibility.OBSOLETE;
    }
    return switch (submission) {
      case SignedRequest signed -> ofRequest(signed, tip);
      case Submission.Decide decide ->
          readyIf(
              tip.tail()
                  .undecided(decide.txn())
                  .flatMap(part -> DecisionRules.decisive(part, decide.votes()))
                  .filter(decide::equals)
                  .isPresent());
      case Submission.Fence fence -> ofFence(fence.cause(), tip);
      case Submission.Settled settled -> readyIf(tip.accepts(settled.proof().header()));
      case PeerSubmission ofPeer -> readyIf(tip.arrivals().accepts(ofPeer));
      case Announcement _ -> Eligibility.OBSOLETE;
      case ConfigurationChange change ->
          tip.opensView() ? Eligibility.NOT_YET : readyIf(tip.accepts(change));
    };
  }

  private static Eligibility ofRequest(SignedRequest signed, SpeculativeState tip) {
    if (!tip.opensView()
        && signed.request().time().isAfter(tip.time().plusMillis(Limits.AHEAD_MILLIS_MAX))) {
      return Eligibility.NOT_YET;
    }
    return switch (signed.request()) {
      // The id of a program in an undecided batch looks unused, because the shard voted under the
      // batch's id. A request with the program's id must wait until the batch is decided. Otherwise
      // this shard could refuse the program while other shards run it (rule Q6).
      case Request.OfTxn request
          when tip.isUnused(request.txn()) && !isFencedInBatch(request, tip) ->
          tip.tail().locks().hasProgram(request.txn()) ? Eligibility.NOT_YET : Eligibility.READY;
      case Request.OfTxn _ -> Eligibility.OBSOLETE;
      case Request.Note note -> readyIf(!tip.isIndexed(ChainIndex.note(note.hash())));
      case Request.Prune prune ->
          readyIf(
              tip.pruning().accepts(signed.server(), prune)
                  && (tip.quotas().hasReserve(signed.server())
                      || tip.pruning().isSpaced(signed.server(), prune, tip.time())));
      case Request.Retain retain ->
          readyIf(tip.retention().accepts(signed.server(), retain, tip.time()));
    };
  }

  /// Whether the shard was forced to vote NO on this id while a batch used it for a program. Such
  /// an id has a receipt but no outcome, and must not get a second receipt.
  private static boolean isFencedInBatch(Request.OfTxn request, SpeculativeState tip) {
    return request.participants().size() > 1 && tip.isIndexed(ChainIndex.receipt(request.txn()));
  }

  private static Eligibility ofFence(ProvenReceipt cause, SpeculativeState tip) {
    Receipt receipt = cause.receipt();
    if (!(receipt.vote() instanceof Decision.Commit yes)
        || !receipt.participants().contains(tip.shard())
        || tip.isIndexed(ChainIndex.receipt(receipt.txn()))
        || tip.settlement().isSettledAt(cause.shard(), receipt.txn())) {
      return Eligibility.OBSOLETE;
    }
    return yes.ts().isBefore(tip.time().minusMillis(ORPHAN_MILLIS))
        ? Eligibility.READY
        : Eligibility.NOT_YET;
  }

  private static Eligibility readyIf(boolean isNeeded) {
    return isNeeded ? Eligibility.READY : Eligibility.OBSOLETE;
  }

  /// Returns the only valid verdict on a ready submission, so that a leader cannot choose it (rule
  /// J1).
  static Optional<Decision> of(Submission submission, SpeculativeState tip) {
    return switch (submission) {
      case SignedRequest signed ->
          switch (signed.request()) {
            case Request.Vote vote -> Optional.of(new VoteEvaluator(vote.part(), tip).cast());
            case Request.Cancel _ -> Optional.of(CANCELLED);
            case Request.Note _, Request.Retain _, Request.Prune _ -> Optional.empty();
          };
      case Submission.Decide decide -> Optional.of(DecisionRules.of(decide, tip.tail()));
      case Submission.Fence fence -> {
        // Record an abort only if the id is unused in this shard. A faulty member may have used the
        // same id for a different transaction here, and that transaction's outcome must not change.
        TxnId txn = fence.cause().receipt().txn();
        yield tip.isUnused(txn) && !tip.tail().locks().hasProgram(txn)
            ? Optional.of(ORPHANED)
            : Optional.empty();
      }
      case Arrival arrival -> tip.arrivals().verdict(arrival, tip.tail(), tip.floors());
      case Submission.Settled _, ConfigurationChange _, PeerConfiguration _, Announcement _ ->
          Optional.empty();
    };
  }

  /// Whether two verdicts match, ignoring the key and text of a NO: which conflict a scan finds
  /// first depends on how many blocks are applied.
  static boolean agree(Optional<Decision> claimed, Optional<Decision> computed) {
    return claimed
        .map(VerdictRules::withoutDetails)
        .equals(computed.map(VerdictRules::withoutDetails));
  }

  private static Decision withoutDetails(Decision verdict) {
    return verdict instanceof Decision.Abort(AbortReason reason)
        ? new Decision.Abort(new AbortReason(reason.kind(), Optional.empty(), reason.holder(), ""))
        : verdict;
  }
}
