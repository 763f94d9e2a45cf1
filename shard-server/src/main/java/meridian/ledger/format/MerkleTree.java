package meridian.ledger.format;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BinaryOperator;
import meridian.model.Invariant;

/// A Merkle tree of RFC 6962, given by the roots of its subtrees.
public interface MerkleTree {
  /// The maximum number of hashes in a proof.
  int PATH_MAX = 64;

  /// The root over the leaves from `from` up to but excluding `to`, which form a node of the tree.
  Hash root(long from, long to);

  /// A tree over leaf hashes in memory.
  static MerkleTree of(List<Hash> leaves) {
    return (from, to) -> rootOf(leaves.subList((int) from, (int) to));
  }

  static Hash leaf(byte[] data) {
    return Hash.of(new byte[] {0}, data);
  }

  static Hash node(Hash left, Hash right) {
    ByteBuffer pair = ByteBuffer.allocate(1 + 2 * Hash.BYTES).put((byte) 1);
    return Hash.of(right.putInto(left.putInto(pair)).array());
  }

  static Hash rootOf(List<Hash> leaves) {
    if (leaves.size() <= 1) {
      return leaves.isEmpty() ? Hash.of() : leaves.getFirst();
    }
    int left = (int) leftSize(leaves.size());
    return node(rootOf(leaves.subList(0, left)), rootOf(leaves.subList(left, leaves.size())));
  }

  /// The audit path of a leaf in the tree of the first `size` leaves, from the leaf upwards.
  default List<Hash> inclusionProof(long index, long size) {
    Invariant.check(0 <= index && index < size, "no leaf %s among %s", index, size);
    List<Hash> path = new ArrayList<>();
    long from = 0;
    long to = size;
    while (to - from > 1) {
      long middle = from + leftSize(to - from);
      if (index < middle) {
        path.addFirst(root(middle, to));
        to = middle;
      } else {
        path.addFirst(root(from, middle));
        from = middle;
      }
    }
    return path;
  }

  /// The proof that the tree of `size` leaves extends that of `oldSize` leaves.
  default List<Hash> consistencyProof(long oldSize, long size) {
    Invariant.check(0 < oldSize && oldSize <= size, "no prefix %s of %s", oldSize, size);
    List<Hash> path = new ArrayList<>();
    long from = 0;
    long to = size;
    while (to > oldSize) {
      long middle = from + leftSize(to - from);
      if (oldSize <= middle) {
        path.addFirst(root(middle, to));
        to = middle;
      } else {
        path.addFirst(root(from, middle));
        from = middle;
      }
    }
    if (from > 0) {
      path.addFirst(root(from, to));
    }
    return path;
  }

  static boolean isIncluded(Hash leaf, long index, long size, List<Hash> path, Hash root) {
    return isIncluded(leaf, index, size, path, root, MerkleTree::node);
  }

  /// @param nodes computes [#node], possibly from a cache
  static boolean isIncluded(
      Hash leaf, long index, long size, List<Hash> path, Hash root, BinaryOperator<Hash> nodes) {
    return 0 <= index
        && index < size
        && climb(leaf, index, size, path, nodes).equals(Optional.of(root));
  }

  static boolean isConsistent(long oldSize, Hash oldRoot, long size, Hash root, List<Hash> proof) {
    if (oldSize <= 0 || oldSize >= size || proof.isEmpty()) {
      return oldSize == size && proof.isEmpty() && oldRoot.equals(root);
    }
    // The proof is the audit path of the old tree's last complete subtree.
    int level = Long.numberOfTrailingZeros(oldSize);
    long index = (oldSize - 1) >> level;
    long last = (size - 1) >> level;
    Hash subtree = index == 0 ? oldRoot : proof.getFirst();
    List<Hash> path = proof.subList(index == 0 ? 0 : 1, proof.size());
    int levelsApart = Long.SIZE - Long.numberOfLeadingZeros(index ^ last);
    Hash old = subtree;
    for (int i = 0; i < path.size(); i++) {
      if (i >= levelsApart || ((index >> i) & 1) == 1) {
        old = node(path.get(i), old);
      }
    }
    return old.equals(oldRoot) && isIncluded(subtree, index, last + 1, path, root);
  }

  /// The root that a path leads to, if it has the right length.
  static Optional<Hash> climb(
      Hash leaf, long index, long size, List<Hash> path, BinaryOperator<Hash> nodes) {
    if (size == 1 || path.isEmpty()) {
      return size == 1 && path.isEmpty() ? Optional.of(leaf) : Optional.empty();
    }
    long left = leftSize(size);
    List<Hash> below = path.subList(0, path.size() - 1);
    return index < left
        ? climb(leaf, index, left, below, nodes).map(hash -> nodes.apply(hash, path.getLast()))
        : climb(leaf, index - left, size - left, below, nodes)
            .map(hash -> nodes.apply(path.getLast(), hash));
  }

  private static long leftSize(long size) {
    return Long.highestOneBit(size - 1);
  }
}
