package meridian.storage.wal;

import java.util.LinkedHashMap;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import meridian.entry.Ballot;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.storage.LogWrite;
import meridian.storage.cells.LongDeque;
import meridian.storage.cells.ShardLogMetadata;

/// The in-memory index of the log's durable content, with a [RecordAddress] in place of each
/// record.
final class SegmentIndex {
  static final class ShardLog {
    ShardLogMetadata group = ShardLogMetadata.NEW;

    /// The addresses of the entries after slot `group.cutThrough()`, without gaps.
    final LongDeque entries = new LongDeque();

    final Map<TxnId, Long> votes = new LinkedHashMap<>();

    long slotLast() {
      return group.cutThrough() + entries.size();
    }

    void truncate(long slotFrom) {
      entries.removeLast(Math.clamp(slotLast() - slotFrom + 1, 0, entries.size()));
    }
  }

  final Map<ShardId, ShardLog> shards = new LinkedHashMap<>();

  /// The segments by number, oldest first.
  final Map<Integer, Segment> segments = new LinkedHashMap<>();

  ArchiveIndex archive = ArchiveIndex.EMPTY;
  Timestamp clockBound = Timestamp.ZERO;

  private final LongSupplier archiveBytesMax;

  SegmentIndex(LongSupplier archiveBytesMax) {
    this.archiveBytesMax = archiveBytesMax;
  }

  /// Returns a copy that another thread may read while this index changes.
  SegmentIndex copy() {
    SegmentIndex copy = new SegmentIndex(archiveBytesMax);
    shards.forEach(
        (shard, log) -> {
          ShardLog same = copy.shard(shard);
          same.group = log.group;
          same.entries.addLast(log.entries.toArray());
          same.votes.putAll(log.votes);
        });
    copy.segments.putAll(segments);
    copy.archive = archive;
    copy.clockBound = clockBound;
    return copy;
  }

  ShardLog shard(ShardId shard) {
    return shards.computeIfAbsent(shard, _ -> new ShardLog());
  }

  /// Returns a shard's log, or an empty one that is not added to the index.
  ShardLog peek(ShardId shard) {
    ShardLog log = shards.get(shard);
    return log == null ? new ShardLog() : log;
  }

  void add(Segment segment) {
    segments.put(segment.number(), segment);
  }

  int unusedSegmentNumber() {
    int number = 0;
    while (segments.containsKey(number)) {
      number++;
    }
    return number;
  }

  long segmentBytes() {
    return segments.values().stream().mapToLong(Segment::bytes).sum();
  }

  void cut(LogWrite.Cut cut) {
    long before = peek(cut.shard()).group.cutThrough();
    if (cut.slotThrough() > before) {
      ShardLog log = shard(cut.shard());
      long[] removed =
          log.entries.removeFirst((int) Math.min(log.entries.size(), cut.slotThrough() - before));
      log.group = log.group.withCutThrough(cut.slotThrough());
      archive =
          ArchiveIndex.keeps(cut, before, removed)
              ? archive.withCut(cut, removed, archiveBytesMax.getAsLong())
              : archive.withoutAll(cut.shard(), cut.slotThrough());
    }
  }

  void leave(ShardId shard, Ballot promised) {
    ShardLog emptied = new ShardLog();
    emptied.group = peek(shard).group.left(promised);
    shards.put(shard, emptied);
    archive = archive.withoutAll(shard, 0);
  }

  void dropArchive() {
    archive = archive.within(0, 0);
  }

  /// Visits all live records, including the archive.
  void forEachAddress(LongConsumer visitor) {
    for (ShardLog log : shards.values()) {
      log.entries.forEach(visitor);
      log.votes.values().forEach(visitor::accept);
    }
    archive.forEachCell(visitor);
  }

  /// An upper bound of the size of the live records, by segment number.
  long[] liveBytes() {
    long[] live = new long[segments.keySet().stream().reduce(0, Math::max) + 1];
    forEachAddress(
        address -> live[RecordAddress.segment(address)] += RecordAddress.bytesMax(address));
    return live;
  }

  /// The space that the live records would need if each had been a commit of its own.
  long paddedLiveBytes() {
    var bytes = new LongSummaryStatistics();
    forEachAddress(
        address -> bytes.accept(Math.max(RecordAddress.bytesMax(address), LogFiles.BLOCK_BYTES)));
    return bytes.getSum();
  }

  void relocate(LongUnaryOperator moved) {
    for (ShardLog log : shards.values()) {
      log.entries.replaceAll(moved);
      log.votes.replaceAll((_, address) -> moved.applyAsLong(address));
    }
    archive = archive.withCells(moved);
  }
}
