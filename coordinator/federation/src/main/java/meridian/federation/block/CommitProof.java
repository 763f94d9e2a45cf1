package meridian.federation.block;

import java.util.List;
import meridian.federation.membership.Committee;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.ledger.format.MerkleTree;

/// Proves that a block is committed, by a commit certificate for it or for a descendant.
///
/// @param path the Merkle path of `header` in the history of the certified header; empty if they
///   are the same header
public record CommitProof(Header header, List<Hash> path, QuorumCertificate certificate) {
  public CommitProof {
    path = List.copyOf(path);
  }

  public static CommitProof of(QuorumCertificate certificate) {
    return new CommitProof(certificate.header(), List.of(), certificate);
  }

  /// The number of the configuration whose committee can check this proof.
  public int configuration() {
    return certificate.view().configuration();
  }

  public boolean isValid(Committee committee) {
    return certificate.phase() == Phase.COMMIT
        && certificate.header().includes(header, path)
        && certificate.isValid(committee);
  }

  /// Each decision looks its proof up among the verified ones, and must not visit its signatures.
  @Override
  public int hashCode() {
    return header.entriesRoot().hashCode() ^ header.parent().hashCode();
  }

  public static CommitProof read(Decoder in) {
    QuorumCertificate certificate = QuorumCertificate.read(in);
    List<Hash> path = in.list(MerkleTree.PATH_MAX, Hash::read);
    return path.isEmpty() ? of(certificate) : new CommitProof(Header.read(in), path, certificate);
  }

  public void write(Encoder out) {
    certificate.write(out);
    out.list(path, Hash::write);
    if (!path.isEmpty()) {
      header.write(out);
    }
  }
}
