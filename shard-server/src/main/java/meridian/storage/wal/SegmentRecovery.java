package meridian.storage.wal;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import meridian.storage.LogStore;
import meridian.storage.StoreUnusable;

/// Rebuilds the index from the newest segment. Distinguishes a torn write from damage, so that it
/// never drops an acknowledged batch (rule M16).
///
/// A batch is torn only if one of its sectors was never written, nothing was written after it, and
/// HEAD does not record it as durable. Every other batch may have been acknowledged.
final class SegmentRecovery {
  private record Header(int operationsOffset, int operationsBytes, long end) {}

  private final LogFiles files;
  private final Segment segment;
  private final SegmentIndex index;
  private final SegmentReader reader;

  private SegmentRecovery(LogFiles files, Segment segment, SegmentIndex index) {
    this.files = files;
    this.segment = segment;
    this.index = index;
    this.reader = new SegmentReader(files, index.segments);
  }

  /// Fills an empty index.
  ///
  /// @throws StoreUnusable if operations are lost, which may have included a promise
  static HeadFile recover(LogFiles files, SegmentIndex index) {
    HeadFile head =
        HeadFile.read(files)
            .orElseThrow(() -> unusable(files, HeadFile.FILE + " is missing or damaged"));
    return new SegmentRecovery(files, head.segment(), index).run(head);
  }

  private HeadFile run(HeadFile head) {
    if (files.size(segment.name()) < segment.bytes()) {
      throw unusable(files, segment.name() + " is missing or truncated");
    }
    if (RetiredSegmentMarker.isMarked(files, segment)) {
      throw unusable(files, HeadFile.FILE + " is older than the segments");
    }
    long durableBytes = head.durableBytes();
    long last = 0;
    long end = replay(0); // The checkpoint was durable before HEAD named it.
    while (end < durableBytes || (end < segment.bytes() && !isTornOrAbsent(end))) {
      last = end;
      end = replay(last);
    }
    Optional<Segment> previous = index.segments.values().stream().reduce((_, later) -> later);
    index.add(segment);
    index.archive = ArchiveIndex.EMPTY;
    HeadFile advanced = rewrite(head, Math.max(last, end - LogFiles.TRANSFER_BYTES_MAX), end);
    previous.ifPresent(
        old -> RetiredSegmentMarker.mark(files, old)); // In case a crash prevented it.
    return advanced;
  }

  /// Applies a batch, and returns the position of the next.
  private long replay(long position) {
    Header header = header(position).orElseThrow(() -> damagedAt(position));
    byte[] operations =
        reader
            .anyCopy(segment, header.operationsOffset, Batch.FRAME_BYTES + header.operationsBytes)
            .orElseThrow(() -> damagedAt(position));
    BatchApplier.apply(index, operations, RecordAddress.ofBatch(segment.number(), position));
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

  /// Writes the end of the segment again, and records it in HEAD. After a killed process or a
  /// failed sync, the last write may be only in a cache. Another sync is not enough, since Linux
  /// marks pages clean when their write-back fails (rule M18).
  private HeadFile rewrite(HeadFile head, long from, long to) {
    byte[] bytes = files.read(segment.name(), from, (int) (to - from));
    try {
      return writeEnd(head, from, bytes);
    } catch (LogStore.NoSpace full) {
      deleteSpares(); // A copy-on-write file system needs free space even to overwrite.
      return writeEnd(head, from, bytes);
    }
  }

  private HeadFile writeEnd(HeadFile head, long from, byte[] bytes) {
    try (LogFiles.Output file = files.open(segment.name())) {
      file.write(from, bytes, bytes.length);
    }
    HeadFile advanced = head.advance(files, from + bytes.length);
    files.syncDirectory();
    return advanced;
  }

  /// Deletes the unused segment files. A segment that the checkpoint lists is kept even if it has
  /// no live records now, because the batch that removed its last record may not be durable yet.
  private void deleteSpares() {
    List<Long> used = index.segments.values().stream().map(Segment::file).toList();
    for (long file : Segment.filesIn(files)) {
      if (!used.contains(file)) {
        files.delete(Segment.name(file));
      }
    }
    files.syncDirectory();
  }

  private StoreUnusable damagedAt(long position) {
    return unusable(
        files, "the batch at byte " + position + " of " + segment.name() + " is damaged");
  }

  private static StoreUnusable unusable(LogFiles files, String fault) {
    return StoreUnusable.damaged(
        "The log in "
            + files.location()
            + " cannot be used: "
            + fault
            + ", and what this node promised is no longer known");
  }
}
