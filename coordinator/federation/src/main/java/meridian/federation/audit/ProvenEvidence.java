package meridian.federation.audit;

import meridian.federation.block.Evidence;
import meridian.federation.block.EvidenceFile;
import meridian.federation.membership.CodecSupport;
import meridian.federation.membership.Member;
import meridian.ledger.format.Encoder;

/// Verified evidence that a server has signed conflicting votes, with the configuration history
/// that proves that the signing key belonged to that server.
public record ProvenEvidence(ConfigurationHistory lineage, Evidence evidence) {
  public ProvenEvidence {
    CodecSupport.require(
        evidence.isValid(lineage.domain(), lineage.get(evidence.view().configuration())),
        "it does not have two conflicting signatures of a server of this federation");
  }

  public Member member() {
    return lineage.get(evidence.view().configuration()).memberOf(evidence.culprit()).orElseThrow();
  }

  /// Encodes an evidence file. Evidence from the first configuration needs no configuration
  /// history.
  public static byte[] encode(byte[] lineage, Evidence evidence) {
    return evidence.view().configuration() == 0
        ? EvidenceFile.encode(evidence)
        : FileKind.EVIDENCE.begin().raw(lineage).raw(Encoder.encode(evidence::write)).toBytes();
  }

  public static ProvenEvidence decode(byte[] file, ConfigurationHistory trusted) {
    return FileKind.EVIDENCE.matches(file)
        ? FileKind.EVIDENCE.decode(
            file, in -> new ProvenEvidence(trusted.read(in), Evidence.read(in)))
        : new ProvenEvidence(trusted, EvidenceFile.decode(file));
  }
}
