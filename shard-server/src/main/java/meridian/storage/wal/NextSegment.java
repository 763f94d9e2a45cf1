package meridian.storage.wal;

import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/// A segment whose checkpoint is built and written in the background, while commits still go to its
/// predecessor. Recovery ignores the file until HEAD names it, so it can be abandoned at any time
/// (rule M17).
final class NextSegment {
  private final LogFiles files;
  private final Segment segment;
  private final Supplier<Optional<Checkpoint>> checkpoint;

  /// The operations that the checkpoint lacks, with absolute addresses.
  private final Batch missed = new Batch();

  /// Starts to write a checkpoint of the index as it is now.
  NextSegment(LogFiles files, Segment segment, SegmentIndex index, Map<Long, byte[]> copies) {
    this.files = files;
    this.segment = segment;
    SegmentIndex snapshot = index.copy();
    this.checkpoint =
        files.inBackground(() -> write(new Checkpoint(snapshot, segment.number(), copies)));
  }

  private Optional<Checkpoint> write(Checkpoint built) {
    return SpareSegmentPool.attempt(
            () -> {
              boolean fits = hasRoomFor(built.batch().bytes());
              if (fits) {
                try (var writer = new SegmentWriter(files, segment, 0)) {
                  writer.append(built.batch());
                }
              }
              return fits;
            })
        .filter(isWritten -> isWritten)
        .map(_ -> built);
  }

  Segment segment() {
    return segment;
  }

  /// Whether these bytes and a seal fit. The file may have been deleted or truncated externally.
  boolean hasRoomFor(long bytes) {
    return bytes + LogFiles.BLOCK_BYTES <= segment.bytes()
        && segment.bytes() <= files.size(segment.name());
  }

  /// Records a batch that was committed in the predecessor.
  void missed(Batch batch, long address) {
    missed.repeat(batch, address);
  }

  /// Waits for the checkpoint. Returns empty if it did not fit, or its write failed.
  Optional<Checkpoint> awaitCheckpoint() {
    return checkpoint.get();
  }

  /// Returns the batch that must follow the checkpoint, to bring it up to date.
  Batch catchUp(Checkpoint written) {
    Batch batch = new Batch();
    batch.repeat(missed, -RecordAddress.ofBatch(segment.number(), written.batch().bytes()));
    return batch;
  }
}
