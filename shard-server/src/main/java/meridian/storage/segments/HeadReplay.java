package meridian.storage.segments;

import java.nio.ByteBuffer;
import java.util.Optional;
import meridian.storage.StoreUnusable;
import meridian.storage.cells.ArchiveIndex;

/// Rebuilds the index from the newest segment, and tells a torn write from damage (rule M16).
///
/// A batch is torn only if one of its sectors was never written, nothing was written after it, and
/// HEAD does not record it as durable. Every other batch may have been acknowledged.
final class HeadReplay {
  private record Header(int operationsOffset, int operationsBytes, long end) {}

  private final LogFiles files;
  private final Segment segment;
  private final SegmentIndex index;
  private final SegmentReader reader;

  private HeadReplay(LogFiles files, Segment segment, SegmentIndex index) {
    this.files = files;
    this.segment = segment;
    this.index = index;
    this.reader = new SegmentReader(files, index.segments);
  }

  /// Fills an empty index.
  ///
  /// @throws StoreUnusable if operations are lost, which may have included a promise
  static Head recover(LogFiles files, SegmentIndex index) {
    Head head =
        Head.read(files).orElseThrow(() -> unusable(files, Head.FILE + " is missing or damaged"));
    long end = new HeadReplay(files, head.segment(), index).run(head.durableBytes());
    Head advanced = head.advance(files, end);
    files.syncDirectory();
    return advanced;
  }

  /// Returns the position at which the log ends.
  private long run(long durableBytes) {
    if (files.size(segment.name()) < segment.bytes()) {
      throw unusable(files, segment.name() + " is missing or truncated");
    }
    long last = 0;
    long end = replay(0); // The checkpoint was durable before HEAD named it.
    while (end < durableBytes || (end < segment.bytes() && !isTornOrAbsent(end))) {
      last = end;
      end = replay(last);
    }
    index.add(segment);
    index.archive = ArchiveIndex.EMPTY;
    rewrite(Math.max(last, end - LogFiles.TRANSFER_BYTES_MAX), end);
    return end;
  }

  /// Applies a batch, and returns the position of the next.
  private long replay(long position) {
    Header header = header(position).orElseThrow(() -> damagedAt(position));
    byte[] operations =
        reader
            .anyCopy(segment, header.operationsOffset, Batch.FRAME_BYTES + header.operationsBytes)
            .orElseThrow(() -> damagedAt(position));
    Replay.apply(index, operations, Address.ofBatch(segment.number(), position));
    return header.end;
  }

  private boolean isTornOrAbsent(long position) {
    if (!reader.isWritten(segment, position)) {
      return !hasBatchAfter(position);
    }
    long end = header(position).orElseThrow(() -> damagedAt(position)).end;
    return writtenBytes(position, end) < end - position && writtenBytes(end, segment.bytes()) == 0;
  }

  private boolean hasBatchAfter(long position) {
    for (long at = position + LogFiles.BLOCK_BYTES;
        at < segment.bytes();
        at += LogFiles.BLOCK_BYTES) {
      if (reader.isWritten(segment, at) && header(at).isPresent()) {
        return true;
      }
    }
    return false;
  }

  private long writtenBytes(long from, long to) {
    long bytes = 0;
    for (long at = from; at < to; at += LogFiles.SECTOR_BYTES) {
      bytes += reader.isWritten(segment, at) ? LogFiles.SECTOR_BYTES : 0;
    }
    return bytes;
  }

  private Optional<Header> header(long position) {
    int offset = Segment.offsetOf(position);
    return reader
        .anyCopy(segment, offset, Batch.HEADER_BYTES)
        .map(ByteBuffer::wrap)
        .filter(
            body ->
                body.remaining() == Batch.HEADER_BYTES - Batch.FRAME_BYTES
                    && body.get() == Batch.HEADER_TAG)
        .map(
            body -> {
              int recordsEnd = body.getInt();
              int bytes = body.getInt();
              return new Header(
                  offset + recordsEnd, bytes, position + Batch.bytes(recordsEnd, bytes));
            });
  }

  /// After a killed process or a failed sync, the last write may be only in a cache. Another sync
  /// is not enough, since Linux marks pages clean when their write-back fails (rule M18).
  private void rewrite(long from, long to) {
    byte[] bytes = files.read(segment.name(), from, (int) (to - from));
    try (LogFiles.Output file = files.open(segment.name())) {
      file.write(from, bytes, bytes.length);
    }
  }

  private StoreUnusable damagedAt(long position) {
    return unusable(
        files, "the batch at byte " + position + " of " + segment.name() + " is damaged");
  }

  private static StoreUnusable unusable(LogFiles files, String fault) {
    return StoreUnusable.damaged(
        "The log in "
            + files.place()
            + " cannot be used: "
            + fault
            + ", and what this node promised is no longer known");
  }
}
