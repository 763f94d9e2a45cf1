package meridian.ledger.dispersal;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.ledger.format.Block;
import meridian.ledger.format.ChainReader;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.ledger.format.Header;
import meridian.ledger.format.InvalidChain;
import meridian.ledger.format.MerkleTree;

/// Consecutive blocks, and the Merkle path from the last one to a certified head. The first height
/// and the head determine every byte, so correct replicas compute the same erasure-coded shares.
public record Segment(List<Block> blocks, List<Hash> path) {
  /// The maximum number of blocks in a segment. It bounds a replica's reads for one request when
  /// blocks are small.
  private static final int BLOCKS_MAX = 1_024;

  public Segment {
    blocks = List.copyOf(blocks);
    path = List.copyOf(path);
  }

  static Optional<Segment> of(ChainReader chain, long from, long head) {
    List<Block> blocks = chain.segment(from, from + Math.min(head - from, BLOCKS_MAX - 1));
    if (blocks.isEmpty()) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          new Segment(blocks, chain.historyPath(blocks.getLast().header().height(), head)));
    } catch (InvalidChain _) {
      return Optional.empty(); // The path needs a block that this replica lacks.
    }
  }

  /// Decodes the segment that begins at height `from`, and verifies it against a certified header,
  /// so that no replica can supply false blocks (rule T3). The segment's end is computed from the
  /// size limits, not taken from the data. Otherwise a faulty replica could supply a valid but
  /// shorter segment, and correct replicas would be reported because their shares do not match it.
  ///
  /// @throws InvalidChain if the data is not exactly that segment
  static Segment authenticate(byte[] padded, long from, Header head) {
    var in = new Decoder(padded);
    List<Block> blocks = new ArrayList<>();
    long bytes = 0;
    for (long height = from;
        height <= head.height() && bytes < ChainReader.SEGMENT_BYTES && blocks.size() < BLOCKS_MAX;
        height++) {
      Block block = Block.read(in);
      boolean isLinked =
          blocks.isEmpty() || block.header().parent().equals(blocks.getLast().header().hash());
      if (block.header().height() != height || !isLinked || !block.matchesHeader()) {
        throw new InvalidChain(head.shard(), height, "the block was altered");
      }
      blocks.add(block);
      bytes += block.sizeBytes();
    }
    List<Hash> path = in.list(MerkleTree.PATH_MAX, Hash::read);
    if (!head.includes(blocks.getLast().header(), path)) {
      throw new InvalidChain(head.shard(), from, "the segment is not certified");
    }
    return new Segment(blocks, path);
  }

  List<Share> shares(ReedSolomon code) {
    var out = new Encoder();
    blocks.forEach(block -> block.write(out));
    return Share.allOf(out.list(path, Hash::write).toBytes(), code);
  }
}
