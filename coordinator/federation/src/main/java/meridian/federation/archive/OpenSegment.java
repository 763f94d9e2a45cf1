package meridian.federation.archive;

import java.util.List;
import java.util.stream.LongStream;
import meridian.federation.block.Block;
import meridian.federation.block.BlockContents;
import meridian.federation.block.CommittedBlock;
import meridian.federation.entry.Entry;
import meridian.federation.entry.Request;
import meridian.federation.entry.SignedRequest;
import meridian.ledger.format.MerkleFrontier;
import meridian.model.Value;

/// The blocks after the last sealed segment. Only the chain decides where a segment ends, so all
/// replicas cut the same ones. The blocks stay on disk.
final class OpenSegment {
  private final MerkleFrontier before;
  private int count;
  private long bytes;
  private boolean isComplete;

  OpenSegment(MerkleFrontier before) {
    this.before = before;
  }

  /// Whether a segment ends where all replicas end it.
  static boolean isCutCorrectly(Segment segment) {
    var cut = new OpenSegment(segment.before());
    for (Block block : segment.blocks()) {
      if (cut.isComplete) {
        return false;
      }
      cut.add(block);
    }
    return cut.isComplete;
  }

  long from() {
    return before.size();
  }

  long nextHeight() {
    return from() + count;
  }

  long sizeBytes() {
    return bytes;
  }

  boolean isComplete() {
    return isComplete;
  }

  void add(Block block) {
    count++;
    bytes += block.sizeBytes();
    isComplete =
        count == Segment.BLOCKS_MAX
            || bytes >= BlockContents.BYTES_TARGET
            || block.header().endsConfiguration()
            || block.entries().stream().anyMatch(OpenSegment::isCheckpoint);
  }

  /// Whether an entry requests a checkpoint. Its block must end the segment: a replica that
  /// receives the checkpoint by state transfer skips all blocks up to and including this one. It
  /// must fetch them from its peers' archives, which serve only sealed segments.
  private static boolean isCheckpoint(Value leaf) {
    return Entry.mayBeRetain(leaf)
        && Entry.decode(leaf).submission() instanceof SignedRequest signed
        && signed.request() instanceof Request.Retain retain
        && retain.checkpoint();
  }

  Segment toSegment(ArchiveHost host) {
    List<CommittedBlock> blocks =
        LongStream.range(from(), nextHeight())
            .mapToObj(height -> host.committed(height).orElseThrow())
            .toList();
    return new Segment(
        before, blocks.stream().map(CommittedBlock::block).toList(), blocks.getLast().proof());
  }
}
