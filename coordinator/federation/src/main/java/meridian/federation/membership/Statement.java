package meridian.federation.membership;

import meridian.ledger.format.Signer;
import meridian.model.NodeId;
import meridian.model.Value;

/// What a replica signs about its shard.
///
/// @param purpose names the kind of statement, such as `block-vote`
public record Statement(Committee committee, String purpose, Value content) {
  public ReplicaSignature signAlone(NodeId replica, Signer signer) {
    return committee.sign(replica, signer, purpose, content.unsafeBytes());
  }

  byte[] message() {
    return committee.message(purpose, content.unsafeBytes());
  }
}
