package meridian.federation.entry;

import meridian.federation.membership.Committee;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.ConfigurationProposals;
import meridian.federation.membership.Member;
import meridian.federation.membership.SigningDomain;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Signer;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Value;

/// A member's vote for a proposed configuration, signed with the member's key. A proposal needs a
/// quorum of approvals (rule D5).
///
/// @param proposal the proposed configuration. Its number follows that of the last configuration
///   that a quorum approved. Configurations created since by server key changes are not counted, so
///   that a member cannot invalidate a proposal by changing a key
/// @param issued the time of signing; a member's later approval replaces its earlier one
public record Approval(Configuration proposal, int member, Timestamp issued, Value signature)
    implements ConfigurationChange {
  private static final String PURPOSE = "approval";

  public static Approval sign(
      SigningDomain domain,
      Configuration proposal,
      int member,
      Timestamp issued,
      Signer memberKey) {
    return new Approval(
        proposal, member, issued, domain.sign(memberKey, PURPOSE, statement(proposal, issued)));
  }

  private static byte[] statement(Configuration proposal, Timestamp issued) {
    return new Encoder().hash(proposal.hash()).timestamp(issued).toBytes();
  }

  @Override
  public boolean isAdmissible(Committee committee) {
    Configuration current = committee.configuration();
    return committee.shard().equals(ShardId.DIRECTORY)
        && current
            .member(member)
            .filter(signer -> isSignedBy(signer, committee.domain()))
            .isPresent()
        && ConfigurationProposals.refusal(current, proposal).isEmpty();
  }

  private boolean isSignedBy(Member signer, SigningDomain domain) {
    return domain.verifies(signer.key(), PURPOSE, statement(proposal, issued), signature);
  }

  static Approval readFields(Decoder in) {
    return new Approval(Configuration.read(in), in.u8(), in.timestamp(), in.value());
  }

  void writeFields(Encoder out) {
    proposal.write(out);
    out.u8(member).timestamp(issued).value(signature);
  }
}
