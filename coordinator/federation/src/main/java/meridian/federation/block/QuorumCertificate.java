package meridian.federation.block;

import java.util.List;
import meridian.federation.membership.Committee;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.ReplicaSignature;
import meridian.federation.membership.View;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;

/// The votes of a quorum for one block, in one phase of one view.
public record QuorumCertificate(
    Phase phase, View view, Header header, List<ReplicaSignature> signatures) {
  public QuorumCertificate {
    signatures = List.copyOf(signatures);
  }

  public BlockVote vote() {
    return BlockVote.of(phase, view, header);
  }

  public boolean isValid(Committee committee) {
    return header.shard().equals(committee.shard())
        && vote().isSignedByQuorum(committee, signatures);
  }

  /// Compares by view, and then by height. A new view extends the highest certificate, so that no
  /// committed block is lost (rule V2).
  public boolean outranks(QuorumCertificate other) {
    return view.equals(other.view)
        ? header.height() > other.header.height()
        : view.isAfter(other.view);
  }

  public static QuorumCertificate read(Decoder in) {
    return new QuorumCertificate(
        Phase.read(in),
        View.read(in),
        Header.read(in),
        in.list(Configuration.MEMBERS_MAX, ReplicaSignature::read));
  }

  public void write(Encoder out) {
    phase.write(out);
    view.write(out);
    header.write(out);
    out.list(signatures, ReplicaSignature::write);
  }
}
