package meridian.federation.entry;

import java.util.List;
import java.util.Optional;
import meridian.federation.block.BlockContents;
import meridian.federation.block.CommitProof;
import meridian.federation.block.CommittedBlock;
import meridian.federation.membership.Committee;
import meridian.federation.membership.Roster;
import meridian.federation.membership.SigningDomain;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.ledger.format.MerkleTree;
import meridian.model.Value;

/// An [Announcement] with its Merkle path in a block, and the proof that the block is committed.
public record ProvenAnnouncement(
    Announcement announcement, int index, List<Hash> path, CommitProof proof) {
  public ProvenAnnouncement {
    path = List.copyOf(path);
  }

  /// Returns a block's announcement to a peer, if it has one.
  public static Optional<ProvenAnnouncement> in(CommittedBlock committed, Hash destination) {
    List<Value> leaves = committed.block().entries();
    for (int i = leaves.size() - 1; i >= 0 && Announcement.isAnnouncement(leaves.get(i)); i--) {
      if (Entry.decode(leaves.get(i)).submission() instanceof Announcement found
          && found.destination().equals(destination)) {
        List<Hash> path = committed.block().tree().inclusionProof(i, leaves.size());
        return Optional.of(new ProvenAnnouncement(found, i, path, committed.proof()));
      }
    }
    return Optional.empty();
  }

  boolean isValid(SigningDomain source, Roster signers) {
    return proof.header().includes(announcement.leaf(), index, path)
        && proof.isValid(new Committee(source, signers.configuration(), proof.header().shard()));
  }

  public static ProvenAnnouncement read(Decoder in) {
    return new ProvenAnnouncement(
        Announcement.readFields(in),
        in.count(BlockContents.ENTRIES_MAX),
        in.list(MerkleTree.PATH_MAX, Hash::read),
        CommitProof.read(in));
  }

  public void write(Encoder out) {
    announcement.writeFields(out);
    proof.write(out.i32(index).list(path, Hash::write));
  }
}
