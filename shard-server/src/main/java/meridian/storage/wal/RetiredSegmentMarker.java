package meridian.storage.wal;

import java.nio.ByteBuffer;
import java.util.Arrays;
import meridian.storage.LogStore;

/// Marks a segment that has a successor. If the HEAD file names a marked segment as the current
/// one, recovery knows that HEAD is outdated (rule M17). The mark fills the segment's last block
/// with its salt. This overwrites no data, since that block holds at most an empty batch.
final class RetiredSegmentMarker {
  private RetiredSegmentMarker() {}

  /// Marks a segment as retired. Both copies of HEAD must already durably name a later segment.
  static void mark(LogFiles files, Segment segment) {
    if (files.size(segment.name()) < segment.bytes()) {
      return; // Recovery refuses a missing or truncated segment anyway.
    }
    try (LogFiles.Output file = files.open(segment.name())) {
      file.write(position(segment), block(segment), LogFiles.BLOCK_BYTES);
    } catch (LogStore.NoSpace full) {
      // A full copy-on-write file system refuses even this overwrite. Skip the mark: the switch to
      // the next segment is committed, and must not appear to fail.
    }
  }

  static boolean isMarked(LogFiles files, Segment segment) {
    return Arrays.equals(
        block(segment), files.read(segment.name(), position(segment), LogFiles.BLOCK_BYTES));
  }

  private static long position(Segment segment) {
    return segment.bytes() - LogFiles.BLOCK_BYTES;
  }

  private static byte[] block(Segment segment) {
    ByteBuffer block = ByteBuffer.allocate(LogFiles.BLOCK_BYTES);
    while (block.hasRemaining()) {
      block.putInt(segment.salt());
    }
    return block.array();
  }
}
