package meridian.federation.membership;

import java.util.ArrayList;
import java.util.List;
import meridian.ledger.format.Hash;
import meridian.ledger.format.MerkleTree;

/// A Merkle tree that hashes each node once, however many paths are taken from it.
public final class CachedMerkleTree implements MerkleTree {
  /// The leaves, and above them the roots of 2, 4, 8 and more leaves. The last of a level may have
  /// fewer.
  private final List<List<Hash>> levels = new ArrayList<>();

  public CachedMerkleTree(List<Hash> leaves) {
    levels.add(leaves);
    for (List<Hash> below = leaves; below.size() > 1; below = levels.getLast()) {
      List<Hash> level = new ArrayList<>((below.size() + 1) / 2);
      for (int i = 0; i < below.size(); i += 2) {
        level.add(
            i + 1 < below.size() ? MerkleTree.node(below.get(i), below.get(i + 1)) : below.get(i));
      }
      levels.add(level);
    }
  }

  public Hash root() {
    return MerkleTree.rootOf(levels.getLast());
  }

  @Override
  public Hash root(long from, long to) {
    int level = Long.SIZE - Long.numberOfLeadingZeros(to - from - 1);
    return levels.get(level).get((int) (from >> level));
  }
}
