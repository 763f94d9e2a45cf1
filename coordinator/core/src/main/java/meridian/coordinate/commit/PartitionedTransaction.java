package meridian.coordinate.commit;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Loops;
import meridian.model.NodeId;
import meridian.model.Observed;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.TxnPart;
import meridian.model.Write;
import meridian.model.WriteBlock;
import meridian.txn.ClientMessage;

/// A transaction's reads and writes, partitioned by shard. A shard is no participant if it has
/// neither writes nor reads that the isolation level must validate (rule S4).
///
/// @param outdated a shard that was read but does not own those keys according to the map; if
///   present, `reads` and `writes` are incomplete
record PartitionedTransaction(
    ClientMessage.Commit commit,
    Optional<ShardId> outdated,
    NavigableMap<ShardId, List<Observed>> reads,
    NavigableMap<ShardId, List<Write>> writes) {

  static PartitionedTransaction of(ClientMessage.Commit commit, ShardMap map, EpochMark mark) {
    NavigableMap<ShardId, List<Observed>> reads = new TreeMap<>();
    NavigableMap<ShardId, List<Write>> writes = new TreeMap<>();
    for (ClientMessage.ShardRead read : validated(commit)) {
      boolean current =
          map.find(read.shard())
              .filter(s -> mark.matches(read, s) && s.owns(read.observed().range()))
              .isPresent();
      if (!current) {
        return new PartitionedTransaction(commit, Optional.of(read.shard()), reads, writes);
      }
      reads.computeIfAbsent(read.shard(), s -> new ArrayList<>()).add(read.observed());
    }
    if (commit.writes() instanceof WriteBlock block) {
      ShardMap.Shard first = map.owner(block.span().start());
      if (first.range().covers(block.span())) {
        writes.put(first.id(), block);
        return new PartitionedTransaction(commit, Optional.empty(), reads, writes);
      }
    }
    for (Write write : commit.writes()) {
      if (write instanceof Write.DeleteRange(KeyRange range)) {
        for (ShardMap.Shard shard : map.overlapping(range)) {
          writes
              .computeIfAbsent(shard.id(), s -> new ArrayList<>())
              .add(new Write.DeleteRange(range.intersect(shard.range())));
        }
      } else {
        writes.computeIfAbsent(map.owner(write.key()).id(), s -> new ArrayList<>()).add(write);
      }
    }
    return new PartitionedTransaction(commit, Optional.empty(), reads, writes);
  }

  static List<ClientMessage.ShardRead> validated(ClientMessage.Commit commit) {
    return commit.isolation().validatesReads() ? commit.reads() : List.of();
  }

  /// Whether the map agrees with the stages, each of which lies in a shard of its own (rule L68).
  boolean hasOneReceiptPerShard(ShardMap map) {
    return writes.size() == commit.writes().size()
        && !Loops.any(commit.writes(), write -> !map.owner(write.key()).owns(write.keys()));
  }

  List<ShardId> participants() {
    if (reads.isEmpty() && writes.size() == 1) {
      return List.of(writes.firstKey());
    }
    SortedSet<ShardId> shards = new TreeSet<>(reads.navigableKeySet());
    shards.addAll(writes.keySet());
    return List.copyOf(shards);
  }

  /// Returns all key ranges that are validated or written.
  Stream<KeyRange> keys() {
    return Stream.concat(
        validated(commit).stream().map(read -> read.observed().range()),
        commit.writes().stream().map(Write::keys));
  }

  /// Returns a key that one of the participants owns. Requires at least one participant.
  Key anchor() {
    return commit.writes().isEmpty()
        ? validated(commit).getFirst().observed().range().start()
        : commit.writes().getFirst().key();
  }

  /// Returns the part that each participant votes on.
  List<TxnPart> parts(Timestamp ts, Timestamp deadline, NodeId coordinator, String author) {
    List<ShardId> participants = participants();
    List<TxnPart> parts =
        Loops.map(
            participants,
            shard ->
                TxnPart.of(
                    commit.txn(),
                    shard,
                    ts,
                    deadline,
                    coordinator,
                    participants,
                    commit.isolation(),
                    commit.snapshot(),
                    reads.getOrDefault(shard, List.of()),
                    writes.getOrDefault(shard, List.of())));
    if (commit.lane().isPresent()) {
      parts = Loops.map(parts, part -> part.in(commit.lane().get()));
    }
    return author.isEmpty() ? parts : Loops.map(parts, part -> part.withAuthors(List.of(author)));
  }
}
