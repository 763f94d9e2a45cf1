package meridian.federation.entry;

import meridian.federation.membership.Roster;
import meridian.federation.membership.SigningDomain;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;

/// A peer's next configuration, certified by its previous one (rule Z25).
public record PeerConfiguration(Hash source, Roster signers, ProvenConfiguration next)
    implements PeerSubmission {
  @Override
  public boolean isAuthentic(SigningDomain own) {
    // Under a new name, a peer could write into the inbox of another.
    return next.configuration().cluster().equals(peer())
        && next.follows(sourceDomain(own), signers.configuration());
  }

  static PeerConfiguration readFields(Decoder in) {
    return new PeerConfiguration(
        Hash.read(in), Roster.read(in), ProvenConfiguration.readFields(in));
  }

  void writeFields(Encoder out) {
    signers.write(out.hash(source));
    next.writeFields(out);
  }
}
