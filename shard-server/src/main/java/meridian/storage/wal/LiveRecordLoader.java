package meridian.storage.wal;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import meridian.entry.LogEntry;
import meridian.entry.Tentative;
import meridian.model.ShardId;
import meridian.storage.ObsoleteDamage;
import meridian.storage.RecoveredLog;
import meridian.storage.cells.ShardLogMetadata;

/// Loads the live records at startup. A shard that lacks one is marked as damaged, and its log ends
/// before the first missing entry (rule M2). The next checkpoint stores the mark.
final class LiveRecordLoader {
  final SortedMap<ShardId, RecoveredLog> logs = new TreeMap<>();
  final List<String> damage = new ArrayList<>();

  private final LogRecordCodec codec;
  private final long[] addresses;

  /// The body of the record at each index of `addresses`; empty if the record is damaged or already
  /// decoded.
  private final List<Optional<byte[]>> bodies = new ArrayList<>();

  LiveRecordLoader(
      LogFiles files,
      SegmentIndex index,
      LogRecordCodec codec,
      ToLongFunction<ShardId> storedSlot) {
    this.codec = codec;
    LongStream.Builder all = LongStream.builder();
    index.forEachAddress(all);
    // Read the records in file order. Shards are interleaved, so reading them one by one would scan
    // all segments once per shard.
    addresses = all.build().sorted().toArray();
    SegmentReader reader = new SegmentReader(files, index.segments);
    for (long address : addresses) {
      bodies.add(reader.record(address));
    }
    index.shards.forEach(
        (shard, log) -> {
          cutObsoleteDamage(log, () -> storedSlot.applyAsLong(shard));
          logs.put(shard, recover(shard, log));
        });
  }

  private void cutObsoleteDamage(SegmentIndex.ShardLog log, LongSupplier storedSlot) {
    long first = log.group.cutThrough() + 1;
    long[] damaged =
        IntStream.range(0, log.entries.size())
            .filter(i -> bodies.get(Arrays.binarySearch(addresses, log.entries.get(i))).isEmpty())
            .mapToLong(i -> first + i)
            .toArray();
    ObsoleteDamage.last(damaged, log.slotLast(), storedSlot)
        .ifPresent(
            slot -> {
              var _ = log.entries.removeFirst((int) (slot - first + 1));
              log.group = log.group.withCutThrough(slot);
            });
  }

  private RecoveredLog recover(ShardId shard, SegmentIndex.ShardLog log) {
    List<LogEntry> entries = entries(shard, log);
    List<Tentative> votes = votes(shard, log);
    ShardLogMetadata group = log.group;
    return new RecoveredLog(
        group.promised(),
        group.logBallot(),
        group.cutThrough(),
        entries,
        group.damaged(),
        votes,
        group.configuration());
  }

  private List<LogEntry> entries(ShardId shard, SegmentIndex.ShardLog log) {
    List<LogEntry> entries = new ArrayList<>();
    while (entries.size() < log.entries.size()) {
      Optional<byte[]> body = take(log.entries.get(entries.size()));
      if (body.isPresent()) {
        entries.add(codec.entry(body.get()));
      } else {
        long slot = log.group.cutThrough() + entries.size() + 1;
        log.truncate(slot);
        report(log, "slot " + slot + " of " + shard);
      }
    }
    return entries;
  }

  private List<Tentative> votes(ShardId shard, SegmentIndex.ShardLog log) {
    List<Tentative> votes = new ArrayList<>();
    for (var vote : new TreeMap<>(log.votes).entrySet()) {
      Optional<byte[]> body = take(vote.getValue());
      if (body.isPresent()) {
        votes.add(codec.tentative(body.get()));
      } else {
        log.votes.remove(vote.getKey());
        report(log, "a vote of " + shard);
      }
    }
    return votes;
  }

  private Optional<byte[]> take(long address) {
    return bodies.set(Arrays.binarySearch(addresses, address), Optional.empty());
  }

  private void report(SegmentIndex.ShardLog log, String what) {
    log.group = log.group.withDamage(true);
    damage.add(what + " is damaged");
  }
}
