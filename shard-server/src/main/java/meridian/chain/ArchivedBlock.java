package meridian.chain;

/// A block with the frontier of the headers before it. With those frontiers a proof needs only
/// logarithmically many blocks.
public record ArchivedBlock(Block block, Frontier history) {
  public Header header() {
    return block.header();
  }

  /// The position after this block.
  public Checkpoint checkpoint() {
    return Checkpoint.after(header(), history);
  }

  /// Whether all of this is what a header's hash commits to.
  public boolean matches(Hash hash) {
    return header().hash().equals(hash)
        && block.matchesHeader()
        && history.size() == header().height()
        && history.root().equals(header().historyRoot());
  }

  public long sizeBytes() {
    return block.sizeBytes() + (long) Hash.BYTES * history.peaks().size();
  }

  public static ArchivedBlock read(Decoder in) {
    return new ArchivedBlock(Block.read(in), Frontier.read(in));
  }

  public void write(Encoder out) {
    block.write(out);
    history.write(out);
  }
}
