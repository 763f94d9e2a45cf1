package meridian.federation.block;

import java.util.AbstractList;
import java.util.List;
import java.util.Optional;
import java.util.RandomAccess;
import meridian.federation.membership.CachedMerkleTree;
import meridian.ledger.format.MerkleTree;
import meridian.model.Value;

/// A block's entries, which remember their Merkle tree. It is built for the block's header, and
/// needed again for the paths of the block's receipts (rule Z11).
final class BlockEntries extends AbstractList<Value> implements RandomAccess {
  /// The tree takes about 100 bytes for each entry. That of smaller entries is not kept, or a
  /// forged block could take a multiple of the memory that it is charged for (rule J8).
  private static final int MEAN_BYTES_MIN = 192;

  private final List<Value> entries;
  private final long sizeBytes;
  private Optional<CachedMerkleTree> kept = Optional.empty();

  private BlockEntries(List<Value> entries) {
    this.entries = List.copyOf(entries);
    this.sizeBytes = entries.stream().mapToLong(entry -> Integer.BYTES + entry.size()).sum();
  }

  static BlockEntries of(List<Value> entries) {
    return entries instanceof BlockEntries known ? known : new BlockEntries(entries);
  }

  CachedMerkleTree tree() {
    CachedMerkleTree tree = kept.orElseGet(this::hash);
    kept = Optional.of(tree).filter(_ -> sizeBytes >= (long) MEAN_BYTES_MIN * size());
    return tree;
  }

  private CachedMerkleTree hash() {
    return new CachedMerkleTree(
        entries.stream().map(entry -> MerkleTree.leaf(entry.unsafeBytes())).toList());
  }

  /// The length of the entries' encoding.
  long sizeBytes() {
    return sizeBytes;
  }

  @Override
  public Value get(int index) {
    return entries.get(index);
  }

  @Override
  public int size() {
    return entries.size();
  }
}
