package meridian.storage.upgrade;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import meridian.entry.LogEntry;
import meridian.entry.Tentative;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.storage.ObsoleteDamage;
import meridian.storage.RecoveredLog;
import meridian.storage.StoreUnusable;
import meridian.storage.cells.CellChecksums;
import meridian.storage.cells.Cells;
import meridian.storage.cells.RecordFormat;
import meridian.storage.cells.ShardLogMetadata;

/// Reads the log that releases up to 0.4.0 could keep in LMDB.
///
/// Commits are atomic, so any stored entry may have been acknowledged, and silently dropping an
/// unreadable one could lose a chosen entry (rule M2). Recovery therefore ends the shard's log
/// before that entry, and reports the log as damaged. If it cannot tell which shard the entry
/// belongs to, it reports every shard whose log might have ended with that entry. Peers have no
/// copy of the ballots: if those are lost, the node must start with an empty disk (rule M4).
final class LegacyLog {
  /// The size of a record's head: its shard and slot.
  private static final int HEAD_BYTES = Integer.BYTES + Long.BYTES;

  Timestamp clockBound = Timestamp.ZERO;

  /// Human-readable descriptions of the damage found.
  final List<String> findings = new ArrayList<>();

  private final SortedMap<ShardId, ShardLogMetadata> groups = new TreeMap<>();
  private final RecordFormat format;
  private final String place;

  /// The cell of each shard's last entry, cut or not.
  private final SortedMap<ShardId, Long> cellLast = new TreeMap<>();

  /// Each shard's uncut entries, in write order.
  private final SortedMap<ShardId, List<Found>> found = new TreeMap<>();

  /// The votes by shard, and the shards with unreadable votes.
  private final SortedMap<ShardId, SortedMap<TxnId, Tentative>> votes = new TreeMap<>();

  private final SortedSet<ShardId> votesLost = new TreeSet<>();

  /// The last damaged cell whose shard is unknown, or 0.
  private long cellUnknown;

  private byte[] nameLast = {};

  /// A log entry's cell that recovery has found.
  ///
  /// @param entry the entry, or empty if it is unreadable
  private record Found(long slot, Optional<LogEntry> entry) {}

  LegacyLog(RecordFormat format, String place) {
    this.format = format;
    this.place = place;
  }

  /// Returns the logs of all shards, once all cells have been read.
  SortedMap<ShardId, RecoveredLog> logs(ToLongFunction<ShardId> storedSlot) {
    SortedMap<ShardId, RecoveredLog> logs = new TreeMap<>();
    groups.forEach(
        (shard, group) ->
            logs.put(shard, recover(shard, withoutObsoleteDamage(shard, group, storedSlot))));
    return logs;
  }

  LegacyLog readCells(Cells.Reader cells) {
    long count = 0;
    for (boolean more = cells.seek(new byte[1]); more; more = cells.next()) {
      readCell(cells.name(), cells.content());
      count++;
    }
    if (count != cells.count()) {
      throw unusable("it has " + count + " records of " + cells.count());
    }
    return this;
  }

  void readCell(byte[] name, byte[] content) {
    if (Arrays.compareUnsigned(nameLast, name) >= 0) {
      throw unusable("its records are out of order");
    }
    nameLast = name;
    if ((LogCellNames.isEntry(name) || LogCellNames.isVote(name))
        && !LogCellNames.hasSequence(name)) {
      // The record's position is unknown, so it could be the last entry of any shard.
      throw unusable("the name of a record is damaged");
    } else if (LogCellNames.isEntry(name)) {
      readEntry(name, content);
    } else if (LogCellNames.isVote(name)) {
      readVote(name, content);
    } else if (Arrays.equals(name, LogCellNames.clock())) {
      byte[] body = whole("the clock's bound", name, content);
      clockBound = new Timestamp(ByteBuffer.wrap(body).getLong());
    } else if (LogCellNames.isGroup(name)) {
      ShardId shard = LogCellNames.shardOf(name);
      groups.put(
          shard,
          ShardLogMetadata.decode(whole("the record of ballots of " + shard, name, content)));
    } else {
      throw new StoreUnusable(
          "The log in "
              + place
              + " has a record of an unknown kind. If a newer version wrote it, start that. Otherwise"
              + " it is damaged: "
              + StoreUnusable.START_EMPTY);
    }
  }

  private void readEntry(byte[] name, byte[] content) {
    long cell = LogCellNames.sequenceOf(name);
    Optional<ByteBuffer> head = CellChecksums.head(name, content, HEAD_BYTES);
    if (head.isEmpty()) {
      findings.add("record " + cell + " of some shard is damaged");
      cellUnknown = cell;
      return;
    }
    ShardId shard = new ShardId(head.get().getInt());
    long slot = head.get().getLong();
    cellLast.put(shard, cell);
    if (slot <= group(shard).cutThrough()) {
      return;
    }
    Optional<LogEntry> entry = CellChecksums.body(name, content, HEAD_BYTES).map(format::entry);
    if (entry.isEmpty()) {
      findings.add("record " + cell + ", slot " + slot + " of " + shard + ", is damaged");
    }
    found.computeIfAbsent(shard, _ -> new ArrayList<>()).add(new Found(slot, entry));
  }

  /// Reads a vote. An unreadable one marks its shard as damaged: it may have counted towards a
  /// commit, and the replica's promises would omit it.
  private void readVote(byte[] name, byte[] content) {
    long cell = LogCellNames.sequenceOf(name);
    Optional<ByteBuffer> head = CellChecksums.head(name, content, HEAD_BYTES);
    Optional<byte[]> body = CellChecksums.body(name, content, HEAD_BYTES);
    if (head.isEmpty() || body.isEmpty()) {
      Optional<ShardId> shard = head.map(ByteBuffer::getInt).map(ShardId::new);
      findings.add(
          "record "
              + cell
              + ", a vote of "
              + shard.map(ShardId::toString).orElse("some shard")
              + ", is damaged");
      shard.ifPresentOrElse(votesLost::add, () -> votesLost.addAll(groups.keySet()));
      return;
    }
    ShardId shard = new ShardId(head.get().getInt());
    Tentative vote = format.tentative(body.get());
    groups.putIfAbsent(shard, ShardLogMetadata.NEW);
    votes.computeIfAbsent(shard, _ -> new TreeMap<>()).put(vote.part().txn(), vote);
  }

  private ShardLogMetadata withoutObsoleteDamage(
      ShardId shard, ShardLogMetadata group, ToLongFunction<ShardId> storedSlot) {
    LongStream.Builder damaged = LongStream.builder();
    long last = group.cutThrough();
    for (Found one : found.getOrDefault(shard, List.of())) {
      if (one.entry().isEmpty()) {
        damaged.add(one.slot());
      }
      if (one.slot() > last + 1) {
        damaged.add(one.slot() - 1);
      }
      last = one.slot();
    }
    return group.withCutThrough(
        ObsoleteDamage.last(damaged.build().toArray(), last, () -> storedSlot.applyAsLong(shard))
            .orElse(group.cutThrough()));
  }

  private RecoveredLog recover(ShardId shard, ShardLogMetadata group) {
    List<Found> all =
        found.getOrDefault(shard, List.of()).stream()
            .dropWhile(one -> one.slot() <= group.cutThrough())
            .toList();
    List<LogEntry> entries = new ArrayList<>();
    boolean broken = cellLast.getOrDefault(shard, 0L) < cellUnknown;
    boolean joined = true;
    for (Found one : all) {
      joined &= one.slot() == group.cutThrough() + entries.size() + 1 && one.entry().isPresent();
      if (joined) {
        entries.add(one.entry().get());
      }
    }
    broken |= !joined || votesLost.contains(shard);
    if (broken && !group.damaged()) {
      findings.add(shard + " may lack entries after slot " + (group.cutThrough() + entries.size()));
    }
    return new RecoveredLog(
        group.promised(),
        group.logBallot(),
        group.cutThrough(),
        entries,
        broken || group.damaged(),
        List.copyOf(votes.getOrDefault(shard, new TreeMap<>()).values()),
        group.configuration());
  }

  private byte[] whole(String what, byte[] name, byte[] content) {
    return CellChecksums.body(name, content).orElseThrow(() -> unusable(what + " is damaged"));
  }

  private StoreUnusable unusable(String fault) {
    return StoreUnusable.damaged(
        "The log in "
            + place
            + " cannot be used: "
            + fault
            + ", and what this node promised is no longer known");
  }

  private ShardLogMetadata group(ShardId shard) {
    return groups.computeIfAbsent(shard, _ -> ShardLogMetadata.NEW);
  }
}
