package meridian.federation.audit;

import meridian.federation.archive.Segment;
import meridian.federation.block.Header;
import meridian.ledger.format.MerkleTree;
import meridian.model.ShardId;
import meridian.model.Timestamp;

/// The chains of a federation, from a server or an export.
public interface ChainSource {
  CertifiedHeads heads();

  /// Returns the unverified segment that contains `height`. It may extend beyond the head.
  Segment segment(ShardId shard, long height);

  /// Returns the height of the first block that is not pruned.
  default long firstHeight(ShardId shard) {
    return 1;
  }

  default Header header(ShardId shard, long height) {
    return segment(shard, height).block(height).header();
  }

  /// Returns the height of the first block from `time` on, or else that of the head.
  default long heightAt(ShardId shard, Timestamp time) {
    long low = firstHeight(shard);
    long high = heads().of(shard).header().height();
    while (low < high) {
      long middle = (low + high) >>> 1;
      if (header(shard, middle).time().isBefore(time)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /// Returns the Merkle tree of a shard's headers. Computing a node reads one segment.
  default MerkleTree tree(ShardId shard) {
    return (from, to) -> segment(shard, Math.max(to - 1, firstHeight(shard))).root(from, to);
  }
}
