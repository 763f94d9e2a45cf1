package meridian.storage.wal;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/// The first batch of a segment. It repeats the whole index except the archive, so recovery replays
/// no earlier segment. It also carries the records that compaction copies forward.
final class Checkpoint {
  // The checkpoint space reserved per entry, vote and shard. A checkpoint stores the index data of
  // each item twice. These values are three times the typical size of both copies, so that a
  // checkpoint fits even in a spare file that has only a third of its target size.
  private static final long RESERVE_BYTES_PER_ENTRY = 32;
  private static final long RESERVE_BYTES_PER_VOTE = 256;
  private static final long RESERVE_BYTES_PER_SHARD = 512;

  private final SegmentIndex index;
  private final Batch batch = new Batch();

  /// The new addresses of the copied records, by their old ones.
  private final Map<Long, Long> moved = new LinkedHashMap<>();

  /// Builds the checkpoint for a new segment.
  ///
  /// @param copies the bodies of the records that compaction moves, by address; those that are no
  ///   longer live are omitted
  Checkpoint(SegmentIndex index, int segmentNumber, Map<Long, byte[]> copies) {
    this.index = index;
    long base = RecordAddress.ofBatch(segmentNumber, 0);
    if (!copies.isEmpty()) {
      index.forEachAddress(
          address -> {
            byte[] body = copies.get(address);
            if (body != null) {
              moved.put(address, base + batch.record(body));
            }
          });
    }
    batch.clockBound(index.clockBound);
    index.segments.values().forEach(batch::segment);
    index.shards.forEach(
        (shard, log) -> {
          batch.group(shard, log.group);
          batch.entries(shard, log.entries.size());
          log.entries.forEach(address -> batch.address(relocated(address) - base));
          log.votes.forEach((txn, address) -> batch.voteAt(shard, txn, relocated(address) - base));
        });
  }

  /// Returns the target size of spare segment files, so that one can hold a checkpoint when the
  /// disk is full (rule M19).
  static long reserveBytes(SegmentIndex index) {
    long bytes = RESERVE_BYTES_PER_SHARD * index.shards.size();
    for (SegmentIndex.ShardLog log : index.shards.values()) {
      bytes += RESERVE_BYTES_PER_ENTRY * log.entries.size();
      bytes += RESERVE_BYTES_PER_VOTE * log.votes.size();
    }
    return bytes;
  }

  /// Whether this checkpoint leaves a segment of at least this size without live records.
  boolean freesSegmentOf(long bytes) {
    Set<Integer> pinned = new LinkedHashSet<>();
    index.forEachAddress(address -> pinned.add(RecordAddress.segment(relocated(address))));
    return index.segments.values().stream()
        .anyMatch(segment -> segment.bytes() >= bytes && !pinned.contains(segment.number()));
  }

  Batch batch() {
    return batch;
  }

  /// Points the log's current index to the copies, once they are durable.
  void committed(SegmentIndex current) {
    if (!moved.isEmpty()) {
      current.relocate(this::relocated);
    }
  }

  private long relocated(long address) {
    return moved.isEmpty() ? address : moved.getOrDefault(address, address);
  }
}
