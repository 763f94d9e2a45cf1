package meridian.storage.segments;

import java.util.LinkedHashMap;
import java.util.Map;

/// The first batch of a segment. It repeats the whole index except the archive, so recovery replays
/// no earlier segment. It also carries the records that compaction copies forward.
final class Checkpoint {
  private final SegmentIndex index;
  private final Batch batch = new Batch();

  /// The new addresses of the copied records, by their old ones.
  private final Map<Long, Long> moved = new LinkedHashMap<>();

  /// @param copies bodies by address; those that have died since they were read are left out
  Checkpoint(SegmentIndex index, int segmentNumber, Map<Long, byte[]> copies) {
    this.index = index;
    long base = Address.ofBatch(segmentNumber, 0);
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

  Batch batch() {
    return batch;
  }

  /// Points the index to the copies, once they are durable.
  void committed() {
    if (!moved.isEmpty()) {
      index.relocate(this::relocated);
    }
  }

  private long relocated(long address) {
    return moved.isEmpty() ? address : moved.getOrDefault(address, address);
  }
}
