package meridian.federation.entry;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntFunction;
import meridian.federation.block.BlockContents;
import meridian.federation.block.CommitProof;
import meridian.federation.block.Header;
import meridian.federation.membership.CodecSupport;
import meridian.federation.membership.Configuration;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.ledger.format.MerkleTree;
import meridian.model.TxnId;
import meridian.model.Value;

/// Encodes or decodes the entries of one block, in their order. A commit proof is most of a
/// decision's size, so a decision cites the proofs that earlier ones have stated (rule Z10).
public final class BlockProofs {
  /// The first byte of a decision that cites its proofs. No [Submission] begins with it.
  private static final int TAG = 8;

  /// @param proof the proof's number, in the order in which the block first states each header
  private record Citation(Receipt receipt, int index, List<Hash> path, int proof) {
    static Citation read(Decoder in) {
      return new Citation(
          Receipt.read(in),
          in.count(BlockContents.ENTRIES_MAX),
          in.list(MerkleTree.PATH_MAX, Hash::read),
          in.count(Integer.MAX_VALUE));
    }

    void write(Encoder out) {
      out.raw(receipt.encode().unsafeBytes()).i32(index).list(path, Hash::write).i32(proof);
    }
  }

  private final boolean allowsCitations;
  private final List<CommitProof> stated = new ArrayList<>();
  private final Map<Header, Integer> numbers = new LinkedHashMap<>();

  public BlockProofs(Configuration configuration) {
    this.allowsCitations = configuration.citesProofs();
  }

  public Value encode(Entry entry) {
    if (!(allowsCitations
        && entry.submission() instanceof Submission.Decide decide
        && decide.votes().stream().allMatch(vote -> numbers.containsKey(vote.proof().header())))) {
      addProofsOf(entry);
      return entry.encode();
    }
    var out = new Encoder().u8(TAG).txn(decide.txn());
    out.list(decide.votes().stream().map(this::cite).toList(), Citation::write);
    return Value.wrap(out.optional(entry.verdict(), TxnFormats::writeVerdict).toBytes());
  }

  /// Decodes an entry with the proofs that it cites, which still have to be verified.
  public Entry decode(Value leaf) {
    if (!isCiting(leaf)) {
      Entry entry = Entry.decode(leaf);
      addProofsOf(entry);
      return entry;
    }
    CodecSupport.require(allowsCitations, "a decision may cite a proof only under `rules: 3`");
    return decodeCiting(leaf, number -> Optional.of(statedProof(number)));
  }

  static boolean isCiting(Value leaf) {
    return leaf.size() > 0 && leaf.unsafeBytes()[0] == TAG;
  }

  /// Decodes a decision that cites its proofs, and omits the votes for which `proofs` has none.
  static Entry decodeCiting(Value leaf, IntFunction<Optional<CommitProof>> proofs) {
    return Decoder.decode(
        leaf.unsafeBytes(),
        in -> {
          in.u8();
          TxnId txn = in.txn();
          List<ProvenReceipt> votes = new ArrayList<>();
          for (Citation cited : in.list(TxnFormats.PARTICIPANTS_MAX, Citation::read)) {
            proofs
                .apply(cited.proof)
                .map(proof -> new ProvenReceipt(cited.receipt, cited.index, cited.path, proof))
                .ifPresent(votes::add);
          }
          return new Entry(new Submission.Decide(txn, votes), in.optional(TxnFormats::readVerdict));
        });
  }

  private Citation cite(ProvenReceipt vote) {
    int number = Objects.requireNonNull(numbers.get(vote.proof().header()));
    return new Citation(vote.receipt(), vote.index(), vote.path(), number);
  }

  private CommitProof statedProof(int number) {
    CodecSupport.require(number < stated.size(), "a decision cites a proof that its block lacks");
    return stated.get(number);
  }

  private void addProofsOf(Entry entry) {
    if (allowsCitations && entry.submission() instanceof Submission.Decide decide) {
      for (ProvenReceipt vote : decide.votes()) {
        if (numbers.putIfAbsent(vote.proof().header(), stated.size()) == null) {
          stated.add(vote.proof());
        }
      }
    }
  }
}
