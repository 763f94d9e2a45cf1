package meridian.federation.validate;

import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.function.BooleanSupplier;
import meridian.federation.block.CommitProof;
import meridian.federation.entry.Announcement;
import meridian.federation.entry.ConfigurationChange;
import meridian.federation.entry.PeerSubmission;
import meridian.federation.entry.ProvenReceipt;
import meridian.federation.entry.Request;
import meridian.federation.entry.SignedRequest;
import meridian.federation.entry.Submission;
import meridian.federation.membership.Committee;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.Member;
import meridian.model.AbortReason;
import meridian.model.NodeId;
import meridian.model.ShardId;

/// Checks a submission's signatures, form and rights under one configuration. No state is involved,
/// so a replica does this before it queues anything.
public final class SubmissionVerifier {
  private static final int VERIFIED_MAX = 1_024;
  private static final int VERIFIED_MIN = 16;
  private static final int SERVER_VERIFIED_MAX = 8 * VERIFIED_MAX;

  private final Committee committee;
  private final Configuration previous;
  private final RequestChecks checks;
  private final int verifiedMax;

  /// Recently verified batches and certificates. Many submissions share each.
  private final SequencedSet<Record> verified = new LinkedHashSet<>();

  SubmissionVerifier(Committee committee, Configuration previous) {
    this.committee = committee;
    this.previous = previous;
    this.verifiedMax =
        Math.clamp(
            SERVER_VERIFIED_MAX / committee.configuration().shardsPerServer(),
            VERIFIED_MIN,
            VERIFIED_MAX);
    this.checks = new RequestChecks(committee.configuration(), committee.shard());
  }

  public Committee committee() {
    return committee;
  }

  /// Returns the preceding configuration, or the current one if it is the first.
  Configuration previous() {
    return previous;
  }

  SubmissionVerifier succeededBy(Configuration next) {
    return new SubmissionVerifier(
        new Committee(committee.domain(), next, committee.shard()), committee.configuration());
  }

  /// Returns the reason why no block may include this request of `server`, or empty if it is
  /// permitted.
  public Optional<AbortReason> refusal(NodeId server, Request request) {
    Optional<Member> member = committee.configuration().memberOf(server);
    return member.isPresent()
        ? checks.refusal(member.get().number(), request)
        : WriteRights.invalid(server + " does not belong to a voting member of the federation");
  }

  public boolean admits(Submission submission) {
    return switch (submission) {
      case SignedRequest signed ->
          isAuthentic(signed) && refusal(signed.server(), signed.request()).isEmpty();
      case Submission.Decide decide ->
          decide.votes().stream()
              .allMatch(vote -> vote.receipt().txn().equals(decide.txn()) && isProven(vote));
      case Submission.Fence fence -> isProven(fence.cause());
      case Submission.Settled settled -> isCommittedElsewhere(settled.proof());
      case PeerSubmission ofPeer ->
          committee.configuration().peers().named(ofPeer.peer()).isPresent()
              && ofPeer.isAuthentic(committee.domain());
      case Announcement _ -> false;
      case ConfigurationChange change -> change.isAdmissible(committee);
    };
  }

  private boolean isAuthentic(SignedRequest signed) {
    return signed.isInBatch(committee.domain())
        && verifyOnce(signed.batch(), () -> signed.batch().isSigned(committee));
  }

  private boolean isProven(ProvenReceipt vote) {
    return vote.isInBlock(committee.domain()) && isCommittedElsewhere(vote.proof());
  }

  /// Whether the proof shows a commit in another shard. Only the current and the previous
  /// configuration count, since older keys may have leaked (rule D4).
  private boolean isCommittedElsewhere(CommitProof proof) {
    ShardId source = proof.header().shard();
    Configuration signers =
        proof.configuration() == previous.number() ? previous : committee.configuration();
    return !source.equals(committee.shard())
        && verifyOnce(
            proof, () -> proof.isValid(new Committee(committee.domain(), signers, source)));
  }

  private boolean verifyOnce(Record signed, BooleanSupplier isValid) {
    if (!verified.contains(signed) && !isValid.getAsBoolean()) {
      return false;
    }
    verified.addLast(signed);
    if (verified.size() > verifiedMax) {
      verified.removeFirst();
    }
    return true;
  }
}
