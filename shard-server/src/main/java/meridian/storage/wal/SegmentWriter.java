package meridian.storage.wal;

import java.nio.ByteBuffer;

/// Appends batches to one segment. Each begins on a new block, so no write can tear an earlier one.
final class SegmentWriter implements AutoCloseable {
  private final Segment segment;
  private final LogFiles.Output file;
  private final ByteBuffer frameStart = ByteBuffer.allocate(Batch.FRAME_BYTES);
  private ByteBuffer buffer = ByteBuffer.allocate(0);

  /// Where the buffer will be written.
  private long position;

  /// The offset of the next payload byte.
  private int offset;

  SegmentWriter(LogFiles files, Segment segment, long position) {
    this.position = position;
    this.offset = Segment.offsetOf(position);
    this.segment = segment;
    this.file = files.open(segment.name());
  }

  long bytesWritten() {
    return position;
  }

  long bytesLeft() {
    return segment.bytes() - position;
  }

  /// Writes batches durably, and returns the address of the last. Recovery expects only one torn
  /// batch, so pass several only before HEAD names the segment. The writer is unusable after a
  /// failure.
  long append(Batch... batches) {
    long bytes = 0;
    for (Batch batch : batches) {
      bytes += batch.bytes();
    }
    int wanted = (int) Math.min(bytes, LogFiles.TRANSFER_BYTES_MAX);
    if (buffer.capacity() < wanted) {
      buffer = ByteBuffer.allocate(wanted);
    }
    for (Batch batch : batches) {
      batch.forEachFrame(this::frame);
      put(SpareSegmentPool.ZEROS, Math.floorMod(-offset, Segment.BLOCK_PAYLOAD));
    }
    flush();
    return RecordAddress.ofBatch(segment.number(), position - batches[batches.length - 1].bytes());
  }

  private void frame(byte[] body) {
    frameStart.clear().putInt(body.length).putInt(segment.checksum(offset, body));
    put(frameStart.array(), Batch.FRAME_BYTES);
    put(body, body.length);
  }

  private void put(byte[] bytes, int length) {
    for (int done = 0; done < length; ) {
      if (!buffer.hasRemaining()) {
        flush();
      }
      int room = Segment.SECTOR_PAYLOAD - offset % Segment.SECTOR_PAYLOAD;
      if (room == Segment.SECTOR_PAYLOAD) {
        buffer.putInt(segment.salt());
      }
      int count = Math.min(room, length - done);
      buffer.put(bytes, done, count);
      if (count == room) {
        buffer.putInt(segment.salt());
      }
      done += count;
      offset = Math.addExact(offset, count);
    }
  }

  private void flush() {
    file.write(position, buffer.array(), buffer.position());
    position += buffer.position();
    buffer.clear();
  }

  @Override
  public void close() {
    file.close();
  }
}
