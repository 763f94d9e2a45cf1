package meridian.federation.block;

import meridian.chain.Decoder;
import meridian.chain.Encoder;
import meridian.federation.membership.Formats;

/// A block with the proof that it is committed.
public record CommittedBlock(Block block, CommitProof proof) {
  public CommittedBlock {
    Formats.require(block.header().equals(proof.header()), "a proof is for another block");
  }

  public static CommittedBlock read(Decoder in) {
    return new CommittedBlock(Block.read(in), CommitProof.read(in));
  }

  public void write(Encoder out) {
    block.write(out);
    proof.write(out);
  }
}
