package meridian.federation.fast;

import java.util.List;
import meridian.federation.entry.Request;
import meridian.federation.entry.SignedRequest;
import meridian.federation.entry.Submission;
import meridian.federation.membership.Committee;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.ReplicaSignature;
import meridian.federation.membership.View;
import meridian.federation.validate.FastPathLimits;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.ledger.format.InvalidChain;
import meridian.model.TxnPart;

/// A request that has a replica's tentative vote in one view.
///
/// @param quorum the tentative votes of a quorum once the replica has cast a fast vote, else empty
record FastPathCandidate(View view, SignedRequest request, List<ReplicaSignature> quorum) {
  static final String PURPOSE = "tentative-vote";

  /// The maximum encoded size of a request or vote that qualifies for the fast path.
  static final int ENCODED_BYTES_MAX = 8 * 1024;

  /// The space allowed for a request's Merkle path and signature, and for the signatures of the
  /// largest quorum.
  private static final int OVERHEAD_BYTES = 1_200;

  /// The part of that space that is not for signatures.
  private static final int FRAMING_BYTES = 336;

  /// The extra bytes charged for each program, since a short program can write a lot of data.
  private static final int BYTES_PER_PROGRAM = 8 * 1024;

  static Hash hashOf(SignedRequest request) {
    return Hash.of(request.bytes().unsafeBytes());
  }

  /// Returns the bytes that a tentative vote signs.
  static byte[] statement(View view, Hash request) {
    var out = new Encoder().hash(request);
    view.write(out);
    return out.toBytes();
  }

  Hash hash() {
    return hashOf(request);
  }

  TxnPart part() {
    return ((Request.Vote) request.request()).part();
  }

  boolean hasSharedSignature() {
    return request.batch().signature().isShared()
        || quorum.stream().anyMatch(ReplicaSignature::isShared);
  }

  boolean hasFastVote() {
    return !quorum.isEmpty();
  }

  /// Returns the bytes that this candidate counts against its member's quota of tentative votes.
  /// The result is at least the candidate's encoded size.
  int weightBytes(Committee committee) {
    int overhead =
        committee.configuration().sharesSignatures()
            ? FRAMING_BYTES + (1 + committee.quorum()) * ReplicaSignature.ENCODED_BYTES_MAX
            : OVERHEAD_BYTES;
    return overhead + request.bytes().size() + BYTES_PER_PROGRAM * part().programs().size();
  }

  static SignedRequest readRequest(Decoder in) {
    if (Decoder.decode(in.bytes(ENCODED_BYTES_MAX), Submission::read)
            instanceof SignedRequest signed
        && FastPathLimits.partOf(signed).isPresent()) {
      return signed;
    }
    throw new InvalidChain("a request does not qualify for the fast path");
  }

  static FastPathCandidate read(Decoder in) {
    return new FastPathCandidate(
        View.read(in), readRequest(in), in.list(Configuration.MEMBERS_MAX, ReplicaSignature::read));
  }

  void write(Encoder out) {
    view.write(out);
    out.bytes(Encoder.encode(request::write)).list(quorum, ReplicaSignature::write);
  }
}
