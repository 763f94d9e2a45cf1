package meridian.federation.audit;

import meridian.federation.archive.Segment;
import meridian.federation.block.Header;
import meridian.ledger.format.MerkleTree;
import meridian.model.ShardId;

/// The chains of a federation, from a server or an export.
public interface ChainSource {
  CertifiedHeads heads();

  /// Returns the unverified segment that contains `height`. It may extend beyond the head.
  Segment segment(ShardId shard, long height);

  default Header header(ShardId shard, long height) {
    return segment(shard, height).block(height).header();
  }

  /// Returns the Merkle tree of a shard's headers. Computing a node reads one segment.
  default MerkleTree tree(ShardId shard) {
    return (from, to) -> {
      long last = to - 1;
      if (last == 0) {
        return header(shard, 1).parent();
      }
      return segment(shard, last).root(from, to);
    };
  }
}
