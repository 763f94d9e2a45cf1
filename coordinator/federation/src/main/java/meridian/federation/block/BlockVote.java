package meridian.federation.block;

import java.util.List;
import meridian.federation.membership.Committee;
import meridian.federation.membership.ReplicaSignature;
import meridian.federation.membership.Statement;
import meridian.federation.membership.View;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.ledger.format.Signer;
import meridian.model.NodeId;
import meridian.model.Value;

/// The statement that a replica signs to vote for a block. It names the phase, view and height, so
/// that the signature cannot be reused for another vote (rule A6).
public record BlockVote(Phase phase, View view, long height, Hash block) {
  private static final String PURPOSE = "block-vote";

  public static BlockVote of(Phase phase, View view, Header header) {
    return new BlockVote(phase, view, header.height(), header.hash());
  }

  public ReplicaSignature sign(Committee committee, NodeId replica, Signer signer) {
    return statement(committee).signAlone(replica, signer);
  }

  public Statement statement(Committee committee) {
    return new Statement(committee, PURPOSE, Value.wrap(Encoder.encode(this::write)));
  }

  public boolean isSigned(Committee committee, ReplicaSignature signature) {
    return committee.governs(view)
        && committee.verifies(PURPOSE, Encoder.encode(this::write), signature);
  }

  boolean isSignedByQuorum(Committee committee, List<ReplicaSignature> signatures) {
    return committee.governs(view)
        && committee.verifiesQuorum(PURPOSE, Encoder.encode(this::write), signatures);
  }

  /// Whether the votes name different blocks at the same view and height. No honest replica signs
  /// both.
  public boolean contradicts(BlockVote other) {
    return view.equals(other.view) && height == other.height && !block.equals(other.block);
  }

  public static BlockVote read(Decoder in) {
    return new BlockVote(Phase.read(in), View.read(in), in.u63(), Hash.read(in));
  }

  public void write(Encoder out) {
    phase.write(out);
    view.write(out);
    out.i64(height).hash(block);
  }
}
