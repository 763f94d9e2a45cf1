package meridian.federation.archive;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.federation.block.Block;
import meridian.federation.block.BlockContents;
import meridian.federation.block.CommitProof;
import meridian.federation.block.CommittedBlock;
import meridian.federation.block.Header;
import meridian.federation.membership.CodecSupport;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.View;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.ledger.format.MerkleFrontier;
import meridian.model.Timestamp;
import meridian.model.Value;

/// Consecutive blocks of one configuration, proven by one certificate. The encoding omits all
/// hashes that can be derived from the blocks, so decoded blocks are always linked.
///
/// @param before the Merkle tree of the headers before the first block
/// @param proof the commit proof of the last block. It differs between replicas, so it is not part
///   of the body
public record Segment(MerkleFrontier before, List<Block> blocks, CommitProof proof) {
  public static final int BYTES_MAX = 16 * 1024 * 1024;
  static final int BLOCKS_MAX = 256;
  private static final int VERSION = 1;

  public Segment {
    blocks = List.copyOf(blocks);
    CodecSupport.require(
        !blocks.isEmpty() && before.size() > 0 && blocks.getLast().header().equals(proof.header()),
        "the segment's blocks do not match its certificate");
  }

  public long from() {
    return before.size();
  }

  public long through() {
    return proof.header().height();
  }

  public boolean contains(long height) {
    return from() <= height && height <= through();
  }

  public Block block(long height) {
    return blocks.get((int) (height - from()));
  }

  /// Returns the Merkle tree of the headers below `height`, which may be one past the last block.
  public MerkleFrontier historyBelow(long height) {
    MerkleFrontier history = before;
    while (history.size() < height) {
      history = history.append(block(history.size()).header().hash());
    }
    return history;
  }

  /// Returns a node of the tree of headers whose last leaf is in this segment, or that is a peak of
  /// `before`.
  public Hash root(long from, long to) {
    if (to <= before.size()) {
      return before.peaks().get(Long.bitCount(from));
    }
    return historyBelow(to - 1).from(from).append(block(to - 1).header().hash()).root();
  }

  /// The blocks, each with a proof of its own.
  public List<CommittedBlock> committed() {
    var tree = new SegmentTree(this);
    return blocks.stream()
        .map(block -> new CommittedBlock(block, tree.prove(block.header())))
        .toList();
  }

  public byte[] encode() {
    return Encoder.encode(out -> proof.write(out.u8(VERSION).bytes(body())));
  }

  /// @throws InvalidChain if the bytes are malformed. The certificate is not checked
  public static Segment decode(byte[] bytes) {
    return Decoder.decode(
        bytes,
        in -> {
          CodecSupport.require(in.u8() == VERSION, "this is not a segment of a federation");
          return of(in.bytes(BYTES_MAX), CommitProof.read(in));
        });
  }

  /// Encodes the segment without its proof. The result is identical on every replica.
  byte[] body() {
    var out = new Encoder();
    before.write(out);
    out.hash(blocks.getFirst().header().parent()).i32(blocks.size());
    for (int i = 0; i < blocks.size(); i++) {
      Block block = blocks.get(i);
      Header header = block.header();
      boolean isIdle = i > 0 && onlyAdvancesTime(header, blocks.get(i - 1).header());
      out.timestamp(header.time()).flag(isIdle);
      if (!isIdle) {
        header.view().write(out);
        out.flag(header.opensView()).timestamp(header.settled());
        out.list(block.entries(), (entry, to) -> to.value(entry));
        out.optional(block.nextConfiguration(), Configuration::write);
      }
    }
    return out.toBytes();
  }

  private static boolean onlyAdvancesTime(Header header, Header parent) {
    return header.entryCount() == 0
        && !header.opensView()
        && !header.endsConfiguration()
        && header.view().equals(parent.view())
        && header.settled().equals(parent.settled());
  }

  static Segment of(byte[] body, CommitProof proof) {
    return Decoder.decode(body, in -> read(in, proof));
  }

  private static Segment read(Decoder in, CommitProof proof) {
    MerkleFrontier before = MerkleFrontier.read(in);
    MerkleFrontier history = before;
    Hash parent = Hash.read(in);
    List<Block> blocks = new ArrayList<>();
    long bytes = 0;
    for (int left = in.count(BLOCKS_MAX); left > 0; left--) {
      // The bytes may be forged, and small entries take ten times their size once decoded.
      CodecSupport.require(
          bytes < BlockContents.BYTES_TARGET, "a segment continues after the block that fills it");
      Timestamp time = in.timestamp();
      boolean isIdle = in.flag();
      CodecSupport.require(!isIdle || !blocks.isEmpty(), "a segment's first block is incomplete");
      View view = isIdle ? blocks.getLast().header().view() : View.read(in);
      boolean opensView = !isIdle && in.flag();
      BlockContents contents =
          isIdle
              ? new BlockContents(blocks.getLast().header().settled(), List.of(), Optional.empty())
              : readContents(in);
      blocks.add(
          Block.after(proof.header().shard(), history, parent, view, opensView, time, contents));
      parent = blocks.getLast().header().hash();
      history = history.append(parent);
      bytes += blocks.getLast().sizeBytes();
    }
    return new Segment(before, blocks, proof);
  }

  private static BlockContents readContents(Decoder in) {
    return new BlockContents(
        in.timestamp(),
        in.list(BlockContents.ENTRIES_MAX, from -> Value.wrap(from.bytes(BlockContents.BYTES_MAX))),
        in.optional(Configuration::read));
  }
}
