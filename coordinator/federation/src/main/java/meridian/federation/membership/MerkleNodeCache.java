package meridian.federation.membership;

import java.util.Arrays;
import java.util.function.BinaryOperator;
import meridian.ledger.format.Hash;
import meridian.ledger.format.MerkleTree;

/// Remembers recent results of [MerkleTree#node]. The paths of one batch or block share their upper
/// nodes, and a receipt's path is checked both when it arrives and when a block cites it (rule
/// Z12).
final class MerkleNodeCache implements BinaryOperator<Hash> {
  private static final int SLOTS = 1 << 13;

  private record Node(Hash left, Hash right, Hash parent) {}

  /// A node replaces any other in its slot, so forged paths can cause nothing worse than misses.
  private final Node[] slots = new Node[SLOTS];

  MerkleNodeCache() {
    Arrays.fill(slots, new Node(Hash.ZERO, Hash.ZERO, MerkleTree.node(Hash.ZERO, Hash.ZERO)));
  }

  @Override
  public Hash apply(Hash left, Hash right) {
    int slot = (int) (left.first() + right.second()) & (SLOTS - 1);
    Node known = slots[slot];
    if (!known.left.equals(left) || !known.right.equals(right)) {
      known = new Node(left, right, MerkleTree.node(left, right));
      slots[slot] = known;
    }
    return known.parent;
  }
}
