package meridian.federation.block;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.federation.membership.CachedMerkleTree;
import meridian.federation.membership.CodecSupport;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.View;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.ledger.format.MerkleFrontier;
import meridian.ledger.format.MerkleTree;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Value;

/// A header with the contents that it commits to. [#read] checks that they match.
public record Block(Header header, List<Value> entries, Optional<Configuration> nextConfiguration) {
  private static final long OVERHEAD_BYTES = 256;

  public Block {
    entries = BlockEntries.of(entries);
  }

  /// Builds the block that follows the headers in `history`.
  public static Block after(
      ShardId shard,
      MerkleFrontier history,
      Hash parent,
      View view,
      boolean opensView,
      Timestamp time,
      BlockContents contents) {
    var entries = BlockEntries.of(contents.entries());
    var child =
        new Header(
            shard,
            history.size(),
            view,
            opensView,
            time,
            contents.settled(),
            entries.size(),
            entries.tree().root(),
            parent,
            history.root(),
            contents.nextConfiguration().map(Configuration::hash));
    return new Block(child, entries, contents.nextConfiguration());
  }

  public long height() {
    return header.height();
  }

  public BlockContents contents() {
    return new BlockContents(header.settled(), entries, nextConfiguration);
  }

  /// Returns the tree of entries.
  ///
  /// @throws meridian.ledger.format.InvalidChain if its root is not the header's
  public MerkleTree tree() {
    CachedMerkleTree tree = BlockEntries.of(entries).tree();
    CodecSupport.require(
        tree.root().equals(header.entriesRoot()), "a block's entries do not match its header");
    return tree;
  }

  /// An upper bound for the length of the encoding.
  public long sizeBytes() {
    return OVERHEAD_BYTES
        + (nextConfiguration.isPresent() ? Configuration.BYTES_MAX : 0)
        + BlockEntries.of(entries).sizeBytes();
  }

  public static Block read(Decoder in) {
    Block block = readStored(in);
    var _ = block.tree();
    return block;
  }

  /// Decodes a block that this server has checked before it stored it. The store verifies its own
  /// checksums, so the entries are not hashed again (rule Z11).
  public static Block readStored(Decoder in) {
    Header header = Header.read(in);
    List<Value> entries = new ArrayList<>();
    int bytesLeft = BlockContents.BYTES_MAX;
    while (entries.size() < header.entryCount()) {
      entries.add(Value.wrap(in.bytes(bytesLeft)));
      bytesLeft -= entries.getLast().size();
    }
    Optional<Configuration> next = in.optional(Configuration::read);

    CodecSupport.require(
        next.map(Configuration::hash).equals(header.nextConfiguration()),
        "a block's configuration does not match its header");
    return new Block(header, entries, next);
  }

  public void write(Encoder out) {
    header.write(out);
    entries.forEach(out::value);
    out.optional(nextConfiguration, Configuration::write);
  }
}
