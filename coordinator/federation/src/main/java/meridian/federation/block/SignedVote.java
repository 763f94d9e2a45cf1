package meridian.federation.block;

import meridian.federation.membership.Committee;
import meridian.federation.membership.ReplicaSignature;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.model.NodeId;

/// A vote with the signature of one replica, which may not have been verified yet.
public record SignedVote(BlockVote vote, ReplicaSignature signature) {
  public NodeId signer() {
    return signature.server();
  }

  public boolean isValid(Committee committee) {
    return vote.isSigned(committee, signature);
  }

  public static SignedVote read(Decoder in) {
    return new SignedVote(BlockVote.read(in), ReplicaSignature.read(in));
  }

  public void write(Encoder out) {
    vote.write(out);
    signature.write(out);
  }
}
