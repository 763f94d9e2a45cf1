package meridian.federation.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.util.List;
import java.util.stream.IntStream;
import meridian.ledger.format.Hash;
import meridian.ledger.format.MerkleTree;
import org.junit.jupiter.api.Test;

/// Rules Z11 and Z12: a cache changes no hash.
class MerkleCachesTest {
  @Test
  void aCachedTreeHasTheRootAndPathsOfThePlainOne() {
    for (int size = 0; size <= 34; size++) {
      List<Hash> leaves =
          IntStream.range(0, size).mapToObj(i -> MerkleTree.leaf(new byte[] {(byte) i})).toList();
      var cached = new CachedMerkleTree(leaves);
      assertEquals(MerkleTree.rootOf(leaves), cached.root());
      for (int index = 0; index < size; index++) {
        assertEquals(
            MerkleTree.of(leaves).inclusionProof(index, size), cached.inclusionProof(index, size));
      }
    }
  }

  @Test
  void aNodeIsReusedOnlyForTheSameChildren() {
    var cache = new MerkleNodeCache();
    var child = new Hash(1, 2, 3, 4);
    var inTheSameSlot = new Hash(1, 2, 3, 5);
    for (List<Hash> pair : List.of(List.of(child, inTheSameSlot), List.of(inTheSameSlot, child))) {
      assertSame(cache.apply(child, child), cache.apply(child, child));
      assertEquals(
          MerkleTree.node(pair.getFirst(), pair.getLast()),
          cache.apply(pair.getFirst(), pair.getLast()));
    }
  }
}
