package meridian.federation.archive;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import meridian.federation.block.CommitProof;
import meridian.federation.block.Header;
import meridian.ledger.format.Hash;
import meridian.ledger.format.MerkleTree;

/// The part of the Merkle tree of headers that can be derived from a segment and its valid commit
/// proof. It yields a proof for each of the segment's blocks.
final class SegmentTree implements MerkleTree {
  private record Span(long from, long to) {}

  private final Map<Span, Hash> roots = new LinkedHashMap<>();
  private final CommitProof last;

  SegmentTree(Segment segment) {
    last = segment.proof();
    long end = segment.from();
    for (Hash peak : segment.before().peaks().reversed()) {
      roots.put(new Span(end - Long.lowestOneBit(end), end), peak);
      end -= Long.lowestOneBit(end);
    }
    segment
        .blocks()
        .forEach(
            block ->
                roots.put(new Span(block.height(), block.height() + 1), block.header().hash()));
    if (!last.path().isEmpty()) {
      // Find the subtree that each hash of the proof's path stands for. `inclusionProof` requests
      // the subtree roots from the top down, so run it on a stub that answers each request with the
      // next hash of the reversed path, and records that hash in `roots`.
      Iterator<Hash> path = last.path().reversed().iterator();
      MerkleTree recorder = (from, to) -> roots.compute(new Span(from, to), (_, _) -> path.next());
      recorder.inclusionProof(segment.through(), last.certificate().header().height());
    }
  }

  CommitProof prove(Header header) {
    return header.equals(last.header())
        ? last
        : new CommitProof(
            header,
            inclusionProof(header.height(), last.certificate().header().height()),
            last.certificate());
  }

  @Override
  public Hash root(long from, long to) {
    var span = new Span(from, to);
    Hash root = roots.get(span);
    if (root == null) {
      long middle = from + Long.highestOneBit(to - from - 1);
      root = MerkleTree.node(root(from, middle), root(middle, to));
      roots.put(span, root);
    }
    return root;
  }
}
