package meridian.federation.archive;

import java.util.ArrayList;
import java.util.List;
import meridian.chain.Frontier;
import meridian.federation.block.Block;
import meridian.federation.block.CommittedBlock;
import meridian.federation.block.Contents;
import meridian.federation.entry.Entry;
import meridian.federation.entry.Receipt;
import meridian.federation.entry.Request;
import meridian.federation.entry.SignedRequest;
import meridian.model.Value;

/// The blocks after the last sealed segment. Only the chain decides where a segment ends, so all
/// replicas cut the same ones.
final class OpenSegment {
  private final Frontier before;
  private final List<CommittedBlock> blocks = new ArrayList<>();
  private long bytes;
  private boolean isComplete;

  OpenSegment(Frontier before) {
    this.before = before;
  }

  long from() {
    return before.size();
  }

  long nextHeight() {
    return from() + blocks.size();
  }

  boolean isComplete() {
    return isComplete;
  }

  void add(CommittedBlock committed) {
    Block block = committed.block();
    blocks.add(committed);
    bytes += block.sizeBytes();
    isComplete =
        blocks.size() == Segment.BLOCKS_MAX
            || bytes >= Contents.BYTES_TARGET
            || block.header().endsConfiguration()
            || block.entries().stream().anyMatch(OpenSegment::isCheckpoint);
  }

  /// A state transfer skips the blocks through a checkpoint, and peers serve only sealed segments.
  private static boolean isCheckpoint(Value leaf) {
    return !Receipt.isReceipt(leaf)
        && Entry.decode(leaf).submission() instanceof SignedRequest signed
        && signed.request() instanceof Request.Retain retain
        && retain.checkpoint();
  }

  Segment toSegment() {
    return new Segment(
        before, blocks.stream().map(CommittedBlock::block).toList(), blocks.getLast().proof());
  }
}
