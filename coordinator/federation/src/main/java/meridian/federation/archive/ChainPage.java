package meridian.federation.archive;

import java.util.List;
import meridian.federation.block.Block;
import meridian.federation.block.CommitProof;
import meridian.federation.block.CommittedBlock;
import meridian.federation.membership.CodecSupport;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;

/// Consecutive blocks for a learner. Unlike a [Segment], a page can begin at any height, so that a
/// poll carries only new blocks.
///
/// @param proof the commit proof of the last block
/// @param hasMore whether the server is likely to have later blocks already
public record ChainPage(List<Block> blocks, CommitProof proof, boolean hasMore) {
  public static final int BYTES_MAX = Segment.BYTES_MAX + 1024 * 1024;

  public ChainPage {
    blocks = List.copyOf(blocks);
    CodecSupport.require(
        !blocks.isEmpty() && blocks.getLast().header().equals(proof.header()),
        "the blocks do not match their certificate");
  }

  public static ChainPage restOf(Segment sealed, long height) {
    return new ChainPage(
        sealed.blocks().stream().skip(height - sealed.from()).toList(), sealed.proof(), true);
  }

  static ChainPage ofNewest(List<CommittedBlock> blocks) {
    return new ChainPage(
        blocks.stream().map(CommittedBlock::block).toList(), blocks.getLast().proof(), false);
  }

  public byte[] encode() {
    var out = new Encoder().list(blocks, Block::write);
    proof.write(out);
    return out.flag(hasMore).toBytes();
  }

  /// @throws InvalidChain if the bytes are malformed. Neither links nor certificate are checked
  public static ChainPage decode(byte[] bytes) {
    return Decoder.decode(
        bytes,
        in ->
            new ChainPage(
                in.list(Segment.BLOCKS_MAX, Block::read), CommitProof.read(in), in.flag()));
  }
}
