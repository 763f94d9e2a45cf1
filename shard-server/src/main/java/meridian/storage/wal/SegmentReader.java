package meridian.storage.wal;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import meridian.model.Invariant;

/// Reads and verifies frames through a window of fixed size. It does not see later writes.
final class SegmentReader {
  private static final int WINDOW_BYTES = 128 * 1024;

  private final LogFiles files;
  private final Map<Integer, Segment> segments;
  private ByteBuffer window = ByteBuffer.allocate(0);
  private long windowFile;
  private long windowPosition;
  private long bytesRead;

  SegmentReader(LogFiles files, Map<Integer, Segment> segments) {
    this.files = files;
    this.segments = segments;
  }

  long bytesRead() {
    return bytesRead;
  }

  /// Returns the body of a record, or empty if it is damaged. A zero-length body marks a record
  /// that was already damaged when the log was converted to segments.
  Optional<byte[]> record(long address) {
    Segment segment =
        Invariant.present(
            segments.get(RecordAddress.segment(address)), "no segment for %s", address);
    return frame(segment, RecordAddress.offset(address), RecordAddress.bytesMax(address))
        .filter(body -> body.length > 0);
  }

  /// Like `record`, but also returns empty after an I/O error.
  Optional<byte[]> recordIfReadable(long address) {
    try {
      return record(address);
    } catch (LogFiles.Failure unreadable) {
      return Optional.empty();
    }
  }

  /// The body of the first intact copy of a frame of known size.
  Optional<byte[]> anyCopy(Segment segment, int offset, int frameBytes) {
    return frame(segment, offset, frameBytes)
        .or(() -> frame(segment, offset + frameBytes, frameBytes));
  }

  /// Returns whether a sector was written as part of this segment. Either of its two salts
  /// suffices, so that damage to one does not look like a torn write.
  boolean isWritten(Segment segment, long position) {
    int at = load(segment, position);
    return window.getInt(at) == segment.salt()
        || window.getInt(at + Integer.BYTES + Segment.SECTOR_PAYLOAD) == segment.salt();
  }

  private Optional<byte[]> frame(Segment segment, int offset, long frameBytesMax) {
    ByteBuffer start = ByteBuffer.wrap(payload(segment, offset, Batch.FRAME_BYTES));
    int length = start.getInt();
    if (length < 0 || length > frameBytesMax - Batch.FRAME_BYTES) {
      return Optional.empty();
    }
    byte[] body = payload(segment, offset + Batch.FRAME_BYTES, length);
    return start.getInt() == segment.checksum(offset, body) ? Optional.of(body) : Optional.empty();
  }

  private byte[] payload(Segment segment, int offset, int length) {
    byte[] bytes = new byte[length];
    for (int done = 0; done < length; ) {
      long sector = ((long) offset + done) / Segment.SECTOR_PAYLOAD;
      int within = (offset + done) % Segment.SECTOR_PAYLOAD;
      int count = Math.min(length - done, Segment.SECTOR_PAYLOAD - within);
      int at = load(segment, sector * LogFiles.SECTOR_BYTES);
      window.get(at + Integer.BYTES + within, bytes, done, count);
      done += count;
    }
    return bytes;
  }

  /// Moves the window over a sector, and returns the sector's index in it.
  private int load(Segment segment, long position) {
    if (windowFile != segment.file()
        || position < windowPosition
        || position >= windowPosition + window.capacity()) {
      long start = position - position % LogFiles.BLOCK_BYTES;
      int length = Math.clamp(segment.bytes() - start, LogFiles.BLOCK_BYTES, WINDOW_BYTES);
      window = ByteBuffer.wrap(files.read(segment.name(), start, length));
      windowFile = segment.file();
      windowPosition = start;
      bytesRead += length;
    }
    return (int) (position - windowPosition);
  }
}
