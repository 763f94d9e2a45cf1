package meridian.storage.legacylog;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import meridian.entry.Ballot;
import meridian.entry.LogEntry;
import meridian.entry.Tentative;
import meridian.model.Invariant;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.storage.LogWrite;
import meridian.storage.cells.CellChecksums;
import meridian.storage.cells.Cells;
import meridian.storage.cells.LogCellNames;
import meridian.storage.cells.RecordFormat;
import meridian.storage.cells.ShardLogMetadata;
import meridian.storage.legacylog.LogIndex.ShardLog;

/// One commit of the legacy log. Applies writes to the in-memory index, collects the cell changes,
/// and rolls the index back if the update fails.
final class LogBatch {
  /// The base number of garbage cells that each commit deletes: enough to shrink the garbage under
  /// any workload, and few enough not to affect latency.
  private static final int CLEARED_MIN = 64;

  /// The higher base number that applies instead of `CLEARED_MIN` while entries dropped from the
  /// archive await deletion. It does not apply to a removed replica's entries, which are all
  /// deleted immediately.
  private static final int CLEARED_OF_ARCHIVE_MIN = 512;

  /// The placeholder slot of votes. They are stored among the entries, so that a commit touches
  /// only one end of the map.
  static final long SLOT_OF_VOTES = 0;

  static final int HEAD_BYTES = Integer.BYTES + Long.BYTES;

  private final LogIndex index;
  private final RecordFormat format;
  private final LongSupplier archiveBytesMax;

  private final SortedMap<Long, byte[]> appended = new TreeMap<>();
  private final TreeSet<Long> deleted = new TreeSet<>();
  private final List<ArchiveIndex.Run> deletedRuns = new ArrayList<>();
  private final TreeSet<ShardId> groupsChanged = new TreeSet<>();
  private Optional<Timestamp> clockBound = Optional.empty();
  private final Deque<Runnable> undo = new ArrayDeque<>();

  LogBatch(LogIndex index, RecordFormat format, LongSupplier archiveBytesMax) {
    this.index = index;
    this.archiveBytesMax = archiveBytesMax;
    this.format = format;
  }

  /// Persists the damage marks from recovery, so that they survive the next restart.
  void markDamage() {
    List<ShardId> shards = List.copyOf(index.unmarked);
    List<Long> wreckage = List.copyOf(index.unusableCells);
    shards.forEach(shard -> change(shard, index.shard(shard).group.withDamage(true)));
    deleted.addAll(wreckage);
    index.unmarked.clear();
    index.unusableCells.clear();
    undo.push(
        () -> {
          index.unmarked.addAll(shards);
          index.unusableCells.addAll(wreckage);
        });
  }

  void apply(LogWrite write) {
    switch (write) {
      case LogWrite.Append append -> append(append.shard(), append.entry());
      case LogWrite.Truncate truncate -> truncate(truncate.shard(), truncate.slotFrom());
      case LogWrite.Cut cut -> cut(cut);
      case LogWrite.Ballots(ShardId shard, var promised, var logBallot) ->
          change(shard, index.shard(shard).group.withBallots(promised, logBallot));
      case LogWrite.Configured(ShardId shard, var newest) ->
          change(shard, index.shard(shard).group.withConfiguration(newest));
      case LogWrite.Left left -> leave(left.shard(), left.promised());
      case LogWrite.Lost(ShardId shard) -> change(shard, index.shard(shard).group.withDamage(true));
      case LogWrite.Repaired(ShardId shard) ->
          change(shard, index.shard(shard).group.withDamage(false));
      case LogWrite.Vote vote -> vote(vote.shard(), vote.tentative());
      case LogWrite.VoteDropped dropped -> drop(dropped.shard(), dropped.txn());
      case LogWrite.Put _ -> throw new IllegalArgumentException("a log has no named records");
      case LogWrite.ClockBound bound -> clockBound = Optional.of(bound.bound());
    }
  }

  /// Deletes some garbage cells; more in a larger commit.
  void clearGarbage() {
    List<ArchiveIndex.Run> dropped = index.archive.dropped();
    int least = dropped.isEmpty() ? CLEARED_MIN : CLEARED_OF_ARCHIVE_MIN;
    int taken = 0;
    while (taken < dropped.size() && index.garbage.size() < least + 2 * appended.size()) {
      discard(dropped.get(taken++).cells());
    }
    if (taken > 0) {
      change(index.archive.withDropped(dropped.subList(taken, dropped.size())));
    }
    int most = Math.min(least + 2 * appended.size(), index.garbage.size());
    List<Long> cleared = new ArrayList<>(most);
    for (int i = 0; i < most; i++) {
      cleared.add(index.garbage.removeFirst());
    }
    deleted.addAll(cleared);
    undo.push(() -> index.garbage.addAll(cleared));
  }

  Optional<Timestamp> clockBound() {
    return clockBound;
  }

  void writeTo(Cells.Writer cells) {
    LogDeletion.delete(cells, deleted);
    deletedRuns.forEach(
        run -> LogDeletion.delete(cells, LongStream.of(run.cells()).boxed().toList()));
    clockBound.ifPresent(bound -> put(cells, LogCellNames.clock(), encode(bound)));
    for (ShardId shard : groupsToWrite(cells)) {
      put(cells, LogCellNames.group(shard), index.shard(shard).group.encode());
    }
    appended.forEach((cell, content) -> cells.append(LogCellNames.name(cell), content));
  }

  /// Returns the shards whose metadata cells must be written: the changed ones, or all shards if
  /// that would overwrite a damaged cell. The damaged cell may be another shard's, stored under a
  /// corrupted name, and that shard's promise would be lost (rule M11).
  private Collection<ShardId> groupsToWrite(Cells.Reader cells) {
    return groupsChanged.stream().map(LogCellNames::group).anyMatch(name -> isDamaged(cells, name))
        ? index.shards.keySet().stream().filter(shard -> index.shard(shard).known).toList()
        : groupsChanged;
  }

  private static boolean isDamaged(Cells.Reader cells, byte[] name) {
    return cells
        .get(name)
        .filter(content -> !CellChecksums.isHeadIntact(name, content, 0))
        .isPresent();
  }

  /// Restores the index to its state before this batch.
  void rollBack() {
    undo.forEach(Runnable::run);
  }

  private void append(ShardId shard, LogEntry entry) {
    ShardLog log = index.shard(shard);
    Invariant.check(
        entry.slot() == log.slotLast() + 1,
        "%s: entry for slot %s after slot %s",
        shard,
        entry.slot(),
        log.slotLast());
    if (!log.known) {
      change(shard, log.group);
    }
    log.cells.addLast(append(shard, entry.slot(), false, format.encode(entry)));
    undo.push(() -> log.cells.removeLast(1));
  }

  /// Appends a record.
  ///
  /// @return its cell number
  private long append(ShardId shard, long slot, boolean isVote, byte[] body) {
    long cell = LogCellNames.cell(index.sequenceNext++, isVote);
    undo.push(() -> index.sequenceNext--);
    byte[] head = ByteBuffer.allocate(HEAD_BYTES).putInt(shard.number()).putLong(slot).array();
    appended.put(cell, CellChecksums.seal(LogCellNames.name(cell), head, body));
    return cell;
  }

  private void vote(ShardId shard, Tentative tentative) {
    ShardLog log = index.shard(shard);
    TxnId txn = tentative.part().txn();
    Invariant.check(!log.votes.containsKey(txn), "%s: a second vote on %s", shard, txn);
    if (!log.known) {
      change(shard, log.group);
    }
    log.votes.put(txn, append(shard, SLOT_OF_VOTES, true, format.encode(tentative)));
    undo.push(() -> log.votes.remove(txn));
  }

  private void drop(ShardId shard, TxnId txn) {
    ShardLog log = index.shard(shard);
    Long cell = log.votes.remove(txn);
    if (cell == null) {
      return;
    }
    undo.push(() -> log.votes.put(txn, cell));
    if (appended.remove(cell) == null) {
      deleted.add(cell);
    }
  }

  /// Deletes entries immediately, unlike a cut: their slots will be reused, and recovery must never
  /// find two entries for one slot.
  private void truncate(ShardId shard, long slotFrom) {
    ShardLog log = index.shard(shard);
    long slotKept = Math.max(slotFrom - 1, log.group.cutThrough());
    if (slotKept < log.slotLast()) {
      long[] removed = log.cells.removeLast((int) (log.slotLast() - slotKept));
      undo.push(() -> log.cells.addLast(removed));
      for (long sequence : removed) {
        if (appended.remove(sequence) == null) {
          deleted.add(sequence);
        }
      }
    }
  }

  private void cut(LogWrite.Cut cut) {
    ShardId shard = cut.shard();
    long slotThrough = cut.slotThrough();
    ShardLog log = index.shard(shard);
    long before = log.group.cutThrough();
    if (slotThrough > before) {
      int count = (int) Math.min(log.cells.size(), slotThrough - before);
      long[] removed = log.cells.removeFirst(count);
      undo.push(() -> log.cells.addFirst(removed));
      if (ArchiveIndex.keeps(cut, before, removed)) {
        change(index.archive.withCut(cut, removed, archiveBytesMax.getAsLong()));
      } else {
        discard(removed);
        change(index.archive.withoutAll(shard, slotThrough));
      }
      change(shard, log.group.withCutThrough(slotThrough));
    }
  }

  /// Queues cut entries for deletion.
  private void discard(long[] cut) {
    long[] written = cancelAppends(cut);
    LongStream.of(written).forEach(index.garbage::add);
    undo.push(() -> LongStream.of(written).forEach(index.garbage::remove));
  }

  /// Cancels this batch's pending appends of the given cells.
  ///
  /// @return the other cells, which earlier commits have written
  private long[] cancelAppends(long[] cells) {
    return LongStream.of(cells).filter(cell -> appended.remove(cell) == null).toArray();
  }

  /// Deletes all entries and votes of a shard. Cut entries are also deleted immediately: the
  /// replica may return and reuse their slots.
  private void leave(ShardId shard, Ballot promised) {
    ShardLog log = index.shard(shard);
    truncate(shard, log.group.cutThrough() + 1);
    List.copyOf(log.votes.keySet()).forEach(txn -> drop(shard, txn));
    List<Long> garbage = List.copyOf(index.garbage);
    deleted.addAll(garbage);
    index.garbage.clear();
    undo.push(() -> index.garbage.addAll(garbage));
    ArchiveIndex emptied = index.archive.withoutAll(shard, 0);
    List<ArchiveIndex.Run> others = new ArrayList<>();
    for (ArchiveIndex.Run run : emptied.dropped()) {
      if (run.shard().equals(shard)) {
        deletedRuns.add(new ArchiveIndex.Run(shard, cancelAppends(run.cells()), run.bytes()));
      } else {
        others.add(run);
      }
    }
    change(emptied.withDropped(others));
    change(shard, log.group.left(promised));
  }

  private void change(ArchiveIndex archive) {
    ArchiveIndex before = index.archive;
    index.archive = archive;
    undo.push(() -> index.archive = before);
  }

  private void change(ShardId shard, ShardLogMetadata group) {
    ShardLog log = index.shard(shard);
    ShardLogMetadata before = log.group;
    boolean knownBefore = log.known;
    log.group = group;
    log.known = true;
    groupsChanged.add(shard);
    undo.push(
        () -> {
          log.group = before;
          log.known = knownBefore;
        });
  }

  private static void put(Cells.Writer cells, byte[] name, byte[] body) {
    cells.put(name, CellChecksums.seal(name, body));
  }

  private static byte[] encode(Timestamp bound) {
    return ByteBuffer.allocate(Long.BYTES).putLong(bound.packed()).array();
  }
}
