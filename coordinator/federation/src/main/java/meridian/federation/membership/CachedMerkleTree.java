package meridian.federation.membership;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import meridian.ledger.format.Hash;
import meridian.ledger.format.MerkleTree;

/// A Merkle tree that hashes each node once, however many paths are taken from it.
public final class CachedMerkleTree implements MerkleTree {
  private record Node(long from, long to) {}

  private final List<Hash> leaves;
  private final Map<Node, Hash> roots = new LinkedHashMap<>();

  public CachedMerkleTree(List<Hash> leaves) {
    this.leaves = leaves;
  }

  @Override
  public Hash root(long from, long to) {
    if (to - from == 1) {
      return leaves.get((int) from);
    }
    var node = new Node(from, to);
    Hash root = roots.get(node);
    if (root == null) {
      long middle = from + Long.highestOneBit(to - from - 1);
      root = MerkleTree.node(root(from, middle), root(middle, to));
      roots.put(node, root);
    }
    return root;
  }
}
