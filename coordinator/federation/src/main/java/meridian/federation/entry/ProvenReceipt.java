package meridian.federation.entry;

import java.util.List;
import java.util.stream.IntStream;
import meridian.entry.Decision;
import meridian.federation.block.BlockContents;
import meridian.federation.block.CommitProof;
import meridian.federation.block.CommittedBlock;
import meridian.federation.membership.ReplicaSignature;
import meridian.federation.membership.SigningDomain;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.ledger.format.MerkleTree;
import meridian.model.Key;
import meridian.model.ShardId;
import meridian.model.Value;

/// A [Receipt] with its Merkle path in a block, and the proof that the block is committed.
public record ProvenReceipt(Receipt receipt, int index, List<Hash> path, CommitProof proof) {
  private static final int OVERHEAD_BYTES = 2_048;
  private static final long INPUT_OVERHEAD_BYTES = 128;
  private static final long PARTICIPANT_BYTES = 24;
  private static final long ROUND_PATH_BYTES = 400;

  /// Returns every cross-shard vote ([Receipt]) in a block, with its proof.
  public static List<ProvenReceipt> allIn(CommittedBlock committed) {
    List<Value> leaves = committed.block().entries();
    if (leaves.stream().noneMatch(Receipt::isReceipt)) {
      return List.of();
    }
    MerkleTree tree = committed.block().tree();
    return IntStream.range(0, leaves.size())
        .filter(i -> Receipt.isReceipt(leaves.get(i)))
        .mapToObj(
            i ->
                new ProvenReceipt(
                    Decoder.decode(leaves.get(i).unsafeBytes(), Receipt::read),
                    i,
                    tree.inclusionProof(i, leaves.size()),
                    committed.proof()))
        .toList();
  }

  /// The shard that has voted.
  public ShardId shard() {
    return proof.header().shard();
  }

  public boolean isInBlock(SigningDomain domain) {
    return proof.header().includes(receipt.encode(), index, path, domain.nodes());
  }

  /// Returns the approximate heap size of this receipt and its proof.
  public long sizeBytes() {
    return OVERHEAD_BYTES
        + ROUND_PATH_BYTES
            * proof.certificate().signatures().stream().filter(ReplicaSignature::isShared).count()
        + PARTICIPANT_BYTES * receipt.participants().size()
        + switch (receipt.vote()) {
          case Decision.Commit yes ->
              yes.inputs().sizeBytes() + INPUT_OVERHEAD_BYTES * yes.inputs().values().size();
          case Decision.Abort no ->
              no.reason().key().map(Key::size).orElse(0) + 2L * no.reason().detail().length();
        };
  }

  public static ProvenReceipt read(Decoder in) {
    return new ProvenReceipt(
        Receipt.read(in),
        in.count(BlockContents.ENTRIES_MAX),
        in.list(MerkleTree.PATH_MAX, Hash::read),
        CommitProof.read(in));
  }

  public void write(Encoder out) {
    proof.write(out.raw(receipt.encode().unsafeBytes()).i32(index).list(path, Hash::write));
  }
}
