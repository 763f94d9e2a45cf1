package meridian.storage.wal;

import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import meridian.storage.LogArchive;
import meridian.storage.LogStore;

/// Writes batches to the current segment, and switches to a new one when it is full.
///
/// It never appends to an earlier process's segment, or after a failed write: the remains of a torn
/// batch could be mistaken for sectors of the next.
final class Appender implements AutoCloseable {
  /// The unused space that an idle log may keep without being compacted, in segments of the minimum
  /// size.
  private static final int IDLE_SEGMENTS_MAX = 8;

  /// The next checkpoint starts when an eighth of the segment is left, or this much if that is
  /// less. An earlier start would lengthen the batch that brings it up to date.
  private static final long CHECKPOINT_LEAD_BYTES_MAX = 2 << 20;

  private final LogFiles files;
  private final LogOptions options;
  private final SegmentIndex index;
  private final SegmentArchive archive;
  private final SpareSegmentPool pool;
  private final Compaction compaction;

  private Optional<HeadFile> head;
  private Optional<SegmentWriter> writer = Optional.empty();
  private Optional<NextSegment> next = Optional.empty();

  /// Whether the current segment's successor was begun, or could not be.
  private boolean hasTriedNext;

  /// Whether the file HEAD exists. It does not while the log is being created.
  private boolean isActive;

  private boolean isOnReserve;
  private boolean isSealed = true;

  Appender(LogFiles files, LogOptions options, SegmentIndex index, Optional<HeadFile> head) {
    this.files = files;
    this.options = options;
    this.index = index;
    this.head = head;
    this.isActive = head.isPresent();
    this.archive = new SegmentArchive(files, options.codec());
    this.pool = new SpareSegmentPool(files, index.segments.values(), smallestBytes());
    this.compaction = new Compaction(files, options);
  }

  LogArchive archive() {
    return archive;
  }

  /// Makes a batch durable, and applies it to the index.
  void append(Batch batch) {
    if (isOnReserve && !batch.mayUseReserve()) {
      recycleDeadSegments();
      pool.requireReserve(smallestBytes());
      isOnReserve = false;
    }
    if (writer.isPresent() && withSeal(batch) <= writer.get().bytesLeft()) {
      long address = write(batch);
      apply(batch, address);
      next.ifPresent(successor -> successor.missed(batch, address));
      beginNextIfDue();
    } else {
      if (!switchToNext(batch)) {
        switchSegment(batch);
      }
      prepareForLoad();
    }
    isSealed = false;
  }

  private void beginNextIfDue() {
    long lead = Math.min(head.orElseThrow().segment().bytes() / 8, CHECKPOINT_LEAD_BYTES_MAX);
    boolean isDue = writer.orElseThrow().bytesLeft() <= lead + 2 * LogFiles.BLOCK_BYTES;
    if (isDue && !hasTriedNext && isActive && !isOnReserve) {
      recycleDeadSegments();
      hasTriedNext = true;
      next =
          pool.takeUnreserved()
              .map(
                  spare ->
                      new Segment(
                          index.unusedSegmentNumber(), spare.file(), newSalt(), spare.bytes()))
              .map(segment -> new NextSegment(files, segment, index, compaction.peek()));
    }
  }

  /// Commits a batch in the next segment, and returns true, if that has a checkpoint and room.
  private boolean switchToNext(Batch batch) {
    Optional<Checkpoint> written = next.flatMap(NextSegment::awaitCheckpoint);
    if (written.isEmpty()) {
      return false;
    }
    NextSegment successor = next.orElseThrow();
    Batch catchUp = successor.catchUp(written.get());
    long start = written.get().batch().bytes();
    if (!successor.hasRoomFor(start + catchUp.bytes() + batch.bytes())) {
      return false;
    }
    closeWriter();
    long address;
    try {
      writer = Optional.of(new SegmentWriter(files, successor.segment(), start));
      address = write(catchUp, batch);
    } catch (LogStore.NoSpace full) {
      return false;
    }
    next = Optional.empty();
    compaction.take();
    commitSwitch(successor.segment(), written.get(), batch, address);
    return true;
  }

  private void abandonNext() {
    if (next.isPresent()) {
      next.get().awaitCheckpoint();
      pool.recycle(next.get().segment().file());
      next = Optional.empty();
    }
    hasTriedNext = false;
  }

  /// Appends an empty batch. Recovery treats only the last batch as possibly torn, so it will then
  /// report damage to the previous batch instead of silently dropping that batch (rule M16).
  void seal() {
    if (!isSealed && writer.isPresent()) {
      write(new Batch());
      isSealed = true;
    }
  }

  /// Stores the log's end position in HEAD. Recovery needs it to detect a fault that erases the
  /// last batches together with the empty batch from [#seal].
  void recordEnd() {
    long end = writer.map(SegmentWriter::bytesWritten).orElse(0L);
    if (end > head.orElseThrow().durableBytes()) {
      head = Optional.of(head.orElseThrow().advance(files, end));
    }
  }

  /// Creates HEAD, which atomically makes the batches written so far the directory's log.
  void activate(boolean isUnused) {
    seal();
    long end = writer.orElseThrow().bytesWritten();
    head =
        head.map(
            last ->
                new HeadFile(isUnused ? HeadFile.UNUSED : last.sequence(), last.segment(), end));
    head.orElseThrow().create(files);
    isActive = true;
  }

  /// Reduces an idle log's disk usage: replaces large spare files with small ones, and takes one
  /// step of compaction if the segments are mostly empty.
  void shrink() {
    recycleDeadSegments();
    pool.prepare(smallestBytes());
    pool.awaitPending();
    long live = LongStream.of(index.liveBytes()).sum();
    if (index.segmentBytes() > Compaction.SPARSE * live + IDLE_SEGMENTS_MAX * smallestBytes()) {
      switchSegment(new Batch());
      prepare(smallestBytes(), 0);
    }
  }

  private long smallestBytes() {
    return Math.max(options.segmentBytesMin(), Checkpoint.reserveBytes(index));
  }

  private static long withSeal(Batch batch) {
    return batch.bytes() + LogFiles.BLOCK_BYTES;
  }

  private long write(Batch... batches) {
    try {
      return writer.orElseThrow().append(batches);
    } catch (RuntimeException failure) {
      closeWriter();
      throw failure;
    }
  }

  private void apply(Batch batch, long address) {
    BatchApplier.apply(index, batch.operations(), address);
    archive.publish(index);
  }

  /// Commits a batch in a new segment, whose checkpoint this thread writes: after a start, for a
  /// large batch, and on a full disk.
  private void switchSegment(Batch batch) {
    seal();
    closeWriter();
    recycleDeadSegments();
    int number = index.unusedSegmentNumber();
    Checkpoint checkpoint = new Checkpoint(index, number, compaction.take());
    long bytes = checkpoint.batch().bytes() + withSeal(batch);
    Segment segment;
    try {
      segment = begin(pool.take(bytes), number, checkpoint, batch);
    } catch (LogStore.NoSpace full) {
      index.dropArchive();
      archive.publish(index);
      if (!batch.mayUseReserve() && !checkpoint.freesSegmentOf(smallestBytes())) {
        throw full;
      }
      segment = begin(pool.takeAny(bytes).orElseThrow(() -> full), number, checkpoint, batch);
      isOnReserve = true;
    }
    commitSwitch(
        segment, checkpoint, batch, RecordAddress.ofBatch(number, checkpoint.batch().bytes()));
  }

  /// Names a new segment in HEAD. Only then does its first batch take effect, so that recovery can
  /// detect the segment's loss (rule M17).
  private void commitSwitch(Segment segment, Checkpoint checkpoint, Batch batch, long address) {
    HeadFile switched =
        new HeadFile(
            head.map(HeadFile::sequence).orElse(0L) + 1,
            segment,
            writer.orElseThrow().bytesWritten());
    if (isActive) {
      switched.overwrite(files);
      RetiredSegmentMarker.mark(files, head.orElseThrow().segment());
    }
    head = Optional.of(switched);
    index.add(segment);
    checkpoint.committed(index);
    apply(batch, address);
    recycleDeadSegments();
  }

  /// Writes a segment's checkpoint and first batch. They extend a file that is too small, without
  /// zero-filling it first.
  private Segment begin(
      SpareSegmentPool.Spare spare, int number, Checkpoint checkpoint, Batch batch) {
    long end = checkpoint.batch().bytes() + batch.bytes();
    // The spare may have been deleted or truncated externally since it was prepared.
    boolean fits = end < spare.bytes() && spare.bytes() <= files.size(Segment.name(spare.file()));
    long bytes = fits ? spare.bytes() : end + options.segmentBytesMin();
    Segment segment = new Segment(number, spare.file(), newSalt(), bytes);
    try {
      writer = Optional.of(new SegmentWriter(files, segment, 0));
      write(checkpoint.batch());
      write(batch);
      if (!fits) {
        SpareSegmentPool.fillWithZeros(files, spare.file(), end, bytes);
      }
      return segment;
    } catch (LogStore.NoSpace full) {
      closeWriter();
      files.delete(segment.name());
      throw full;
    }
  }

  private int newSalt() {
    int salt = options.salts().nextInt();
    return salt == 0 ? newSalt() : salt;
  }

  private void recycleDeadSegments() {
    abandonNext(); // Its checkpoint lists the segments.
    long[] live = index.liveBytes();
    for (Segment segment : List.copyOf(index.segments.values())) {
      if (live[segment.number()] == 0 && !segment.equals(head.orElseThrow().segment())) {
        index.segments.remove(segment.number());
        pool.recycle(segment.file());
      }
    }
  }

  /// Adapts the size of new segments to the size of the log. Each call changes it only by a bounded
  /// factor, because the log's size fluctuates: it is truncated after each flush of the state.
  private void prepareForLoad() {
    long budget = options.budgetBytes().getAsLong() / SpareSegmentPool.SPARES_MAX;
    long largest = Math.clamp(budget, options.segmentBytesMin(), options.segmentBytesMax());
    long last = pool.targetBytes();
    // Also bound the size by the live data. Mostly empty segments that an idle shard keeps in use
    // would otherwise make each new segment larger.
    long share = Math.min(index.segmentBytes() / 3, index.paddedLiveBytes() / 2);
    long wanted = Math.clamp(share, last - last / 4, 2 * last);
    prepare(
        Math.max(smallestBytes(), Math.min(wanted, largest)),
        SpareSegmentPool.SPARES_MAX * largest);
  }

  private void prepare(long segmentBytes, long slackBytes) {
    pool.prepare(segmentBytes);
    compaction.start(index, head.orElseThrow().segment(), slackBytes);
  }

  private void closeWriter() {
    writer.ifPresent(SegmentWriter::close);
    writer = Optional.empty();
  }

  @Override
  public void close() {
    closeWriter();
    next.ifPresent(NextSegment::awaitCheckpoint);
    pool.awaitPending();
  }
}
