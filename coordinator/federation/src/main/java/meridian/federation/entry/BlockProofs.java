package meridian.federation.entry;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import meridian.federation.block.BlockContents;
import meridian.federation.block.CommitProof;
import meridian.federation.block.Header;
import meridian.federation.entry.PathAbbreviations.Abbreviated;
import meridian.federation.membership.CodecSupport;
import meridian.federation.membership.Configuration;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.model.NodeId;
import meridian.model.TxnId;
import meridian.model.Value;

/// Encodes or decodes the entries of one block, in their order. Many decisions share a commit
/// proof, and many requests the signature of a batch, so an entry cites what earlier ones have
/// stated (rule Z10).
public final class BlockProofs {
  /// The first bytes of the entries that cite. No [Submission] begins with them.
  private static final int DECISION = 8;

  private static final int REQUEST = 9;

  /// @param proof the proof's number, in the order in which the block first states each header
  private record Citation(Receipt receipt, int index, Abbreviated path, int proof) {
    static Citation read(Decoder in) {
      return new Citation(
          Receipt.read(in),
          in.count(BlockContents.ENTRIES_MAX),
          Abbreviated.read(in),
          in.count(Integer.MAX_VALUE));
    }

    void write(Encoder out) {
      path.write(out.raw(receipt.encode().unsafeBytes()).i32(index)).i32(proof);
    }
  }

  private final boolean allowsCitations;
  private final List<CommitProof> stated = new ArrayList<>();
  private final Map<Header, Integer> numbers = new LinkedHashMap<>();
  private final List<SignedRequest.Batch> batches = new ArrayList<>();
  private final Map<SignedRequest.Batch, Integer> batchNumbers = new LinkedHashMap<>();

  private final PathAbbreviations receiptPaths = new PathAbbreviations();
  private final PathAbbreviations requestPaths = new PathAbbreviations();

  public BlockProofs(Configuration configuration) {
    this.allowsCitations = configuration.citesProofs();
  }

  public Value encode(Entry entry) {
    var out = new Encoder();
    switch (entry.submission()) {
      case Submission.Decide decide when isStated(decide) ->
          out.u8(DECISION)
              .txn(decide.txn())
              .list(decide.votes().stream().map(this::cite).toList(), Citation::write);
      case SignedRequest signed when batchNumbers.containsKey(signed.batch()) -> {
        int number = Objects.requireNonNull(batchNumbers.get(signed.batch()));
        out.u8(REQUEST).value(signed.bytes()).u8(signed.index());
        requestPaths.abbreviate(number, signed.path()).write(out);
        out.i64(signed.server().number()).i32(number);
      }
      default -> {
        addProofsOf(entry);
        return entry.encode();
      }
    }
    return Value.wrap(out.optional(entry.verdict(), TxnFormats::writeVerdict).toBytes());
  }

  private boolean isStated(Submission.Decide decide) {
    return allowsCitations
        && decide.votes().stream().allMatch(vote -> numbers.containsKey(vote.proof().header()));
  }

  /// Decodes an entry with the proofs that it cites, which still have to be verified.
  public Entry decode(Value leaf) {
    if (!isCiting(leaf)) {
      Entry entry = Entry.decode(leaf);
      addProofsOf(entry);
      return entry;
    }
    CodecSupport.require(allowsCitations, "an entry may cite a proof only under `rules: 3`");
    return decodeCiting(leaf, Optional.of(this));
  }

  static boolean isCiting(Value leaf) {
    return leaf.size() > 0
        && (leaf.unsafeBytes()[0] == DECISION || leaf.unsafeBytes()[0] == REQUEST);
  }

  /// @param block supplies what the entry cites; see [Entry#decode] for the result without it
  static Entry decodeCiting(Value leaf, Optional<BlockProofs> block) {
    return Decoder.decode(
        leaf.unsafeBytes(),
        in ->
            new Entry(
                in.u8() == DECISION ? readDecision(in, block) : readRequest(in, block),
                in.optional(TxnFormats::readVerdict)));
  }

  private static Submission readDecision(Decoder in, Optional<BlockProofs> block) {
    TxnId txn = in.txn();
    List<Citation> cited = in.list(TxnFormats.PARTICIPANTS_MAX, Citation::read);
    return new Submission.Decide(
        txn, block.map(proofs -> cited.stream().map(proofs::resolve).toList()).orElse(List.of()));
  }

  private static Submission readRequest(Decoder in, Optional<BlockProofs> block) {
    byte[] bytes = in.bytes(Submission.BYTES_MAX);
    int index = in.u8();
    Abbreviated path = Abbreviated.read(in);
    var server = new NodeId(in.u63());
    int number = in.count(Integer.MAX_VALUE);
    return new SignedRequest(
        Decoder.decode(bytes, Request::read),
        Value.wrap(bytes),
        index,
        block.map(proofs -> proofs.requestPaths.complete(number, path)).orElse(List.of()),
        block
            .map(proofs -> proofs.statedBatch(number, server))
            .orElseGet(() -> SignedRequest.Batch.omitted(server)));
  }

  private Citation cite(ProvenReceipt vote) {
    int number = Objects.requireNonNull(numbers.get(vote.proof().header()));
    return new Citation(
        vote.receipt(), vote.index(), receiptPaths.abbreviate(number, vote.path()), number);
  }

  private ProvenReceipt resolve(Citation cited) {
    CodecSupport.require(
        cited.proof < stated.size(), "a decision cites a proof that its block lacks");
    List<Hash> path = receiptPaths.complete(cited.proof, cited.path);
    return new ProvenReceipt(cited.receipt, cited.index, path, stated.get(cited.proof));
  }

  /// The entry names the signer for those who decode it alone, so the two must agree.
  private SignedRequest.Batch statedBatch(int number, NodeId server) {
    CodecSupport.require(number < batches.size(), "a request cites a batch that its block lacks");
    SignedRequest.Batch batch = batches.get(number);
    CodecSupport.require(
        batch.signature().server().equals(server), "a request cites another server's batch");
    return batch;
  }

  private void addProofsOf(Entry entry) {
    if (allowsCitations
        && entry.submission() instanceof SignedRequest signed
        && batchNumbers.putIfAbsent(signed.batch(), batches.size()) == null) {
      requestPaths.stated(batches.size(), signed.path());
      batches.add(signed.batch());
    }
    if (allowsCitations && entry.submission() instanceof Submission.Decide decide) {
      for (ProvenReceipt vote : decide.votes()) {
        if (numbers.putIfAbsent(vote.proof().header(), stated.size()) == null) {
          receiptPaths.stated(stated.size(), vote.path());
          stated.add(vote.proof());
        }
      }
    }
  }
}
