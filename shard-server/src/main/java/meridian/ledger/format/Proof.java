package meridian.ledger.format;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.model.Value;

/// Proves that a record is part of a certified chain, without requiring the whole chain (rule T1).
///
/// @param index the record's position in its block
/// @param head its handovers may omit the oldest, which the checker's trusted head supplies
public record Proof(
    Value record,
    int index,
    List<Hash> recordPath,
    Header header,
    List<Hash> historyPath,
    Head head) {
  public static final int BYTES_MAX = 3 * 1024 * 1024;

  /// The target size of a [#compact] proof, excluding its record.
  private static final int OVERHEAD_BYTES = 3 * 1024;

  /// The source of trust for a valid proof.
  public enum Basis {
    /// The trusted head commits to the record. Not even the servers' keys can forge this.
    HEAD,
    /// Trusted servers have signed a chain with the record.
    SIGNATURES
  }

  public Proof {
    recordPath = List.copyOf(recordPath);
    historyPath = List.copyOf(historyPath);
  }

  /// Builds the proof for the record at `index` in a block.
  ///
  /// @throws InvalidChain if the chain does not lead from the block to the head
  public static Proof of(ChainReader chain, Block block, int index, Head head) {
    Header header = block.header();
    var proof =
        new Proof(
            block.encodedRecords().get(index),
            index,
            MerkleTree.of(block.leaves()).inclusionProof(index, header.recordCount()),
            header,
            chain.historyPath(header.height(), head.header().height()),
            head);
    proof.checkPaths();
    return proof;
  }

  /// Returns a copy of this proof without the signer handovers up to and including an epoch.
  public Proof after(int epoch) {
    List<SignerHandover> later =
        head.handovers().stream().filter(handover -> handover.next().epoch() > epoch).toList();
    return new Proof(
        record, index, recordPath, header, historyPath, new Head(later, head.certificate()));
  }

  /// Keeps only the newest handovers that fit in the size limit of a compact proof.
  public Proof compact() {
    int size = after(Integer.MAX_VALUE).encode().length - record.size();
    for (SignerHandover handover : head.handovers().reversed()) {
      size += Encoder.encode(handover::write).length;
      if (size > OVERHEAD_BYTES) {
        return after(handover.next().epoch());
      }
    }
    return this;
  }

  /// Verifies this proof, and returns the basis on which it can be trusted.
  ///
  /// @throws InvalidChain unless the trusted heads authenticate the record
  public Basis check(TrustedHeads trusted) {
    require(!trusted.kept().byShard().isEmpty(), "a proof requires a trusted head");
    checkPaths();
    trusted.verify(completeHead(trusted.handovers(header.shard())));
    Optional<Header> kept = trusted.kept().of(header.shard()).map(Head::header);
    for (Header shown : List.of(header, head.header())) {
      if (kept.isPresent() && kept.get().height() == shown.height()) {
        require(kept.get().equals(shown), "the chain has forked from the trusted head");
        return Basis.HEAD;
      }
    }
    return Basis.SIGNATURES;
  }

  private Head completeHead(List<SignerHandover> known) {
    Hash signers = head.header().signers();
    int omitted =
        head.handovers().isEmpty()
            ? known.stream()
                .map(SignerHandover::next)
                .filter(set -> set.hash().equals(signers))
                .mapToInt(SignerSet::epoch)
                .findFirst()
                .orElse(-1)
            : head.handovers().getFirst().next().epoch() - 1;
    require(
        0 <= omitted && omitted <= known.size(),
        "the proof does not link its signers to the trusted head: request a proof for this head");
    return new Head(
        Stream.concat(known.stream().limit(omitted), head.handovers().stream()).toList(),
        head.certificate());
  }

  private void checkPaths() {
    Hash leaf = MerkleTree.leaf(record.unsafeBytes());
    require(
        MerkleTree.isIncluded(leaf, index, header.recordCount(), recordPath, header.recordsRoot()),
        "the record is not part of the block");
    require(
        header.shard().equals(head.header().shard()) && head.header().includes(header, historyPath),
        "the block is not part of the certified chain");
  }

  private void require(boolean condition, String problem) {
    if (!condition) {
      throw new InvalidChain(header.shard(), header.height(), problem);
    }
  }

  /// Decodes a proof file.
  ///
  /// @throws InvalidChain if the file is malformed
  public static Proof decode(byte[] bytes) {
    return Decoder.decode(bytes, Proof::read);
  }

  private static Proof read(Decoder in) {
    FileSignature.PROOF.expect(in);
    return new Proof(
        Value.wrap(in.bytes(BYTES_MAX)),
        in.count(Block.RECORDS_MAX),
        in.list(MerkleTree.PATH_MAX, Hash::read),
        Header.read(in),
        in.list(MerkleTree.PATH_MAX, Hash::read),
        Head.read(in));
  }

  public byte[] encode() {
    Encoder out = FileSignature.PROOF.begin();
    header.write(out.value(record).i32(index).list(recordPath, Hash::write));
    head.write(out.list(historyPath, Hash::write));
    return out.toBytes();
  }
}
