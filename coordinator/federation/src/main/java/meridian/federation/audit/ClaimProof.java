package meridian.federation.audit;

import java.util.List;
import java.util.Optional;
import meridian.federation.block.BlockContents;
import meridian.federation.block.CommitProof;
import meridian.federation.block.Header;
import meridian.federation.entry.Entry;
import meridian.federation.entry.MemberTxnIds;
import meridian.federation.membership.CodecSupport;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.Member;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.ledger.format.MerkleTree;
import meridian.ledger.format.Proof;
import meridian.model.Value;

/// A verified claim, with the entries from which it follows and their paths to a certified head.
public record ClaimProof(
    ConfigurationHistory lineage, CommitProof head, List<Inclusion> entries, Claim claim) {
  /// An entry with its path in its block, and the block's path in the history of the head.
  public record Inclusion(
      Value leaf, int index, List<Hash> path, Header block, List<Hash> blockPath) {
    private boolean leadsTo(Header head) {
      return block.includes(leaf, index, path) && head.includes(block, blockPath);
    }

    private static Inclusion read(Decoder in) {
      return new Inclusion(
          Value.wrap(in.bytes(BlockContents.BYTES_MAX)),
          in.i32(),
          in.list(MerkleTree.PATH_MAX, Hash::read),
          Header.read(in),
          in.list(MerkleTree.PATH_MAX, Hash::read));
    }

    private void write(Encoder out) {
      block.write(out.value(leaf).i32(index).list(path, Hash::write));
      out.list(blockPath, Hash::write);
    }
  }

  public ClaimProof {
    entries = List.copyOf(entries);
    lineage.verify(head);
    CodecSupport.require(
        !entries.isEmpty() && entries.stream().allMatch(entry -> entry.leadsTo(head.header())),
        "an entry is not in the certified chain");
    List<Claim> proven =
        Claim.allOf(
            entries.stream().map(entry -> Entry.decode(entry.leaf)).toList(),
            lineage.first().range(head.header().shard()));
    CodecSupport.require(proven.contains(claim), "the claim does not follow from the entries");
  }

  /// The block in which the claim became true.
  public Header block() {
    return entries.getLast().block;
  }

  /// Returns the member that ran the transaction. Another member may have used the same id.
  public Optional<Member> member() {
    Configuration atVote = lineage.get(entries.getFirst().block.view().configuration());
    return claim.txn().map(MemberTxnIds::memberOf).flatMap(atVote::member);
  }

  /// Checks the proof against trusted heads, and returns what authenticates it: the trusted head
  /// itself, or the signatures on a later head. A later head must not be certified by an older
  /// configuration than the one in force after the trusted head, so signing keys that were already
  /// retired cannot forge a proof.
  public Proof.Basis basis(CertifiedHeads trusted) {
    lineage.requireConsistent(trusted.lineage());
    Header kept = trusted.of(head.header().shard()).header();
    if (kept.equals(head.header())) {
      return Proof.Basis.HEAD;
    }
    int current = kept.view().configuration() + (kept.endsConfiguration() ? 1 : 0);
    CodecSupport.require(
        head.header().height() > kept.height() && head.configuration() >= current,
        "the proof's certificate is not newer than the trusted head: request one made with --head");
    return Proof.Basis.SIGNATURES;
  }

  public static ClaimProof decode(byte[] file, ConfigurationHistory trusted) {
    return FileKind.PROOF.decode(
        file,
        in ->
            new ClaimProof(
                trusted.read(in),
                CommitProof.read(in),
                in.list(2, Inclusion::read),
                Claim.read(in)));
  }

  public byte[] encode() {
    Encoder out = FileKind.PROOF.begin();
    lineage.write(out);
    head.write(out);
    claim.write(out.list(entries, Inclusion::write));
    return out.toBytes();
  }
}
