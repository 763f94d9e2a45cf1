package meridian.federation.block;

import java.util.List;
import java.util.Optional;
import java.util.function.BinaryOperator;
import meridian.federation.membership.CodecSupport;
import meridian.federation.membership.View;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.ledger.format.MerkleTree;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Value;

/// A block header. It commits to the block's contents and to all earlier blocks, so that a proof
/// does not need the whole chain (rule T1).
///
/// @param height 0 for the genesis header, which has no block
/// @param view the view in which the block was first proposed
/// @param opensView whether this is the new-view block of a view change (rule V2)
/// @param historyRoot the root of the Merkle tree of all earlier headers
/// @param nextConfiguration the hash of the configuration that takes effect after this block
public record Header(
    ShardId shard,
    long height,
    View view,
    boolean opensView,
    Timestamp time,
    Timestamp settled,
    int entryCount,
    Hash entriesRoot,
    Hash parent,
    Hash historyRoot,
    Optional<Hash> nextConfiguration) {
  /// The format version, which distinguishes these headers from those of an ordinary cluster's
  /// ledger.
  private static final int VERSION = 2;

  /// The block's identity, and its leaf in the tree of headers.
  public Hash hash() {
    return MerkleTree.leaf(Encoder.encode(this::write));
  }

  public boolean endsConfiguration() {
    return nextConfiguration.isPresent();
  }

  /// Whether a path proves that a header is this one or one of its ancestors.
  public boolean includes(Header earlier, List<Hash> path) {
    return earlier.equals(this)
        ? path.isEmpty()
        : MerkleTree.isIncluded(earlier.hash(), earlier.height, height, path, historyRoot);
  }

  /// Whether a path proves that an entry is in this block.
  public boolean includes(Value entry, int index, List<Hash> path) {
    return includes(entry, index, path, MerkleTree::node);
  }

  /// @param nodes computes [MerkleTree#node], possibly from a cache
  public boolean includes(Value entry, int index, List<Hash> path, BinaryOperator<Hash> nodes) {
    return MerkleTree.isIncluded(
        MerkleTree.leaf(entry.unsafeBytes()), index, entryCount, path, entriesRoot, nodes);
  }

  public static Header read(Decoder in) {
    CodecSupport.require(in.u8() == VERSION, "unknown block version: federations use version 2");
    return new Header(
        CodecSupport.readShard(in),
        in.u63(),
        View.read(in),
        in.flag(),
        in.timestamp(),
        in.timestamp(),
        in.count(BlockContents.ENTRIES_MAX),
        Hash.read(in),
        Hash.read(in),
        Hash.read(in),
        in.optional(Hash::read));
  }

  public void write(Encoder out) {
    view.write(out.u8(VERSION).i32(shard.number()).i64(height));
    out.flag(opensView).timestamp(time).timestamp(settled).i32(entryCount);
    out.hash(entriesRoot).hash(parent).hash(historyRoot).optional(nextConfiguration, Hash::write);
  }
}
