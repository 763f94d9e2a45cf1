package meridian.federation.fast;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import meridian.federation.block.BlockContents;
import meridian.federation.membership.CodecSupport;
import meridian.federation.membership.Committee;
import meridian.federation.membership.View;
import meridian.federation.validate.BlockBuilder;
import meridian.federation.validate.SubmissionVerifier;
import meridian.federation.validate.Validator;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.ledger.format.InvalidChain;
import meridian.model.Timestamp;
import meridian.model.Value;

/// Builds the new-view block. It repeats every vote that may have completed on the fast path, so
/// that a view change loses no acknowledged commit (rule Y4).
public final class FastVoteRecovery {
  private FastVoteRecovery() {}

  /// Builds the new-view block on the validator's tip. The result depends only on the arguments and
  /// the chain.
  ///
  /// @param certifiedIn the view in which the tip was certified. Only this view's fast votes are
  ///   repeated: those of earlier views are already in the chain, and none were cast in later views
  /// @param attachments the attachments of a quorum's view changes
  public static BlockContents newViewBlock(
      Validator validator, Timestamp time, View certifiedIn, List<Value> attachments) {
    SubmissionVerifier admission = validator.admission();
    BlockBuilder block = validator.beginNewView(time);
    Set<Hash> seen = new LinkedHashSet<>();
    for (Value attachment : attachments) {
      for (FastPathCandidate candidate : decode(attachment, admission.committee())) {
        Hash hash = candidate.hash();
        if (candidate.view().equals(certifiedIn)
            && !seen.contains(hash)
            && admission
                .committee()
                .verifiesQuorum(
                    FastPathCandidate.PURPOSE,
                    FastPathCandidate.statement(candidate.view(), hash),
                    candidate.quorum())
            && admission.admits(candidate.request())) {
          seen.add(hash);
          block.adopt(candidate.request());
        }
      }
    }
    return block.finish();
  }

  static Value encode(List<FastPathCandidate> candidates) {
    return Value.wrap(new Encoder().list(candidates, FastPathCandidate::write).toBytes());
  }

  private static List<FastPathCandidate> decode(Value attachment, Committee committee) {
    try {
      List<FastPathCandidate> candidates =
          Decoder.decode(
              attachment.unsafeBytes(),
              in -> in.list(BlockContents.ENTRIES_MAX, FastPathCandidate::read));
      // Under `rules: 1` a shared signature is invalid, and all servers must derive the same block
      // (rule A7).
      CodecSupport.require(
          committee.configuration().sharesSignatures()
              || candidates.stream().noneMatch(FastPathCandidate::hasSharedSignature),
          "shared signatures require `rules: 2`");
      return candidates;
    } catch (InvalidChain malformed) {
      // Only a faulty replica sends a malformed attachment. Treating it as empty is safe, because
      // that replica could just as well have sent an empty one.
      return List.of();
    }
  }
}
