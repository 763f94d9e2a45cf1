package meridian.storage.wal;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;
import meridian.model.ShardId;
import meridian.storage.LogWrite;

/// Locates the log entries that are archived for lagging followers (rule M13). It is immutable, so
/// the node can read it while the log thread commits. A "cell" is the address of a record.
///
/// @param shelves the archive of each shard whose log this process has cut
record ArchiveIndex(Map<ShardId, ArchivedLog> shelves) {
  static final ArchiveIndex EMPTY = new ArchiveIndex(Collections.emptySortedMap());

  /// The maximum number of archived entries on a node. Each takes 8 bytes of heap in this index,
  /// for 32 MiB in total.
  static final long ENTRIES_MAX = 1 << 22;

  /// The cells of the entries that one log truncation has archived, in slot order.
  @SuppressWarnings("ArrayRecordComponent") // Runs are never compared or modified.
  record Run(ShardId shard, long[] cells, long bytes) {
    private Run with(LongUnaryOperator moved) {
      return new Run(shard, Arrays.stream(cells).map(moved).toArray(), bytes);
    }
  }

  /// One shard's archive: the runs hold the slots after `droppedThrough`, without holes.
  record ArchivedLog(long droppedThrough, List<Run> runs) {
    static final ArchivedLog EMPTY = new ArchivedLog(0, List.of());

    long entries() {
      return runs.stream().mapToLong(run -> run.cells().length).sum();
    }

    long bytes() {
      return runs.stream().mapToLong(Run::bytes).sum();
    }

    /// Returns up to `most` cells, starting at `slot`. They span runs, or a follower would need a
    /// message for each truncation, however small.
    List<Long> cellsFrom(long slot, int most) {
      if (slot <= droppedThrough) {
        return List.of();
      }
      List<Long> cells = new ArrayList<>();
      long skipped = slot - droppedThrough - 1;
      for (Run run : runs) {
        for (long i = Math.max(0, skipped); i < run.cells().length && cells.size() < most; i++) {
          cells.add(run.cells()[(int) i]);
        }
        skipped -= run.cells().length;
      }
      return cells;
    }
  }

  ArchivedLog of(ShardId shard) {
    return shelves.getOrDefault(shard, ArchivedLog.EMPTY);
  }

  /// Adds a run that follows `slotBefore`, which must be the shard's last archived slot if it has
  /// any.
  ArchiveIndex with(long slotBefore, Run run) {
    ArchivedLog shelf = of(run.shard());
    long droppedThrough = shelf.runs().isEmpty() ? slotBefore : shelf.droppedThrough();
    return with(run.shard(), new ArchivedLog(droppedThrough, join(shelf.runs(), List.of(run))));
  }

  /// Returns whether a log truncation archives the entries that it has removed, which follow
  /// `slotBefore`.
  static boolean keeps(LogWrite.Cut cut, long slotBefore, long[] removed) {
    return cut.archiveFrom() <= cut.slotThrough()
        && slotBefore + removed.length == cut.slotThrough();
  }

  /// Archives the entries that a log truncation has removed, and drops archived entries that are no
  /// longer needed or exceed the limits.
  ArchiveIndex withCut(LogWrite.Cut cut, long[] removed, long bytesMax) {
    return with(cut.slotThrough() - removed.length, new Run(cut.shard(), removed, cut.bytes()))
        .withoutBefore(cut.shard(), cut.archiveFrom())
        .within(bytesMax, ENTRIES_MAX);
  }

  void forEachCell(LongConsumer visitor) {
    for (ArchivedLog shelf : shelves.values()) {
      shelf.runs().forEach(run -> Arrays.stream(run.cells()).forEach(visitor));
    }
  }

  /// Returns a copy with each cell mapped to its new location.
  ArchiveIndex withCells(LongUnaryOperator moved) {
    Map<ShardId, ArchivedLog> changed = new TreeMap<>(shelves);
    changed.replaceAll(
        (_, shelf) ->
            new ArchivedLog(
                shelf.droppedThrough(),
                shelf.runs().stream().map(run -> run.with(moved)).toList()));
    return new ArchiveIndex(changed);
  }

  /// Drops a shard's whole archive; its log is cut through a slot.
  ArchiveIndex withoutAll(ShardId shard, long cutThrough) {
    return with(shard, new ArchivedLog(cutThrough, List.of()));
  }

  /// Drops the runs that end before a slot.
  ArchiveIndex withoutBefore(ShardId shard, long slot) {
    ArchivedLog shelf = of(shard);
    List<Run> runs = shelf.runs();
    long through = shelf.droppedThrough();
    int count = 0;
    while (count < runs.size() && through + runs.get(count).cells().length < slot) {
      through += runs.get(count++).cells().length;
    }
    ArchivedLog rest = new ArchivedLog(through, List.copyOf(runs.subList(count, runs.size())));
    return with(shard, rest);
  }

  /// Drops the oldest runs of the largest archives, until all are within the limits together.
  ArchiveIndex within(long bytesMax, long entriesMax) {
    ArchiveIndex index = this;
    while (true) {
      Optional<ShardId> largest = index.largestBeyond(bytesMax, entriesMax);
      if (largest.isEmpty()) {
        return index;
      }
      ArchivedLog shelf = index.of(largest.get());
      long slotSecondRun = shelf.droppedThrough() + shelf.runs().getFirst().cells().length + 1;
      index = index.withoutBefore(largest.get(), slotSecondRun);
    }
  }

  private Optional<ShardId> largestBeyond(long bytesMax, long entriesMax) {
    if (shelves.values().stream().mapToLong(ArchivedLog::bytes).sum() > bytesMax) {
      return shelves.keySet().stream().max(Comparator.comparingLong(shard -> of(shard).bytes()));
    }
    return shelves.values().stream().mapToLong(ArchivedLog::entries).sum() > entriesMax
        ? shelves.keySet().stream().max(Comparator.comparingLong(shard -> of(shard).entries()))
        : Optional.empty();
  }

  private ArchiveIndex with(ShardId shard, ArchivedLog shelf) {
    Map<ShardId, ArchivedLog> changed = new TreeMap<>(shelves);
    changed.put(shard, shelf);
    return new ArchiveIndex(changed);
  }

  private static List<Run> join(List<Run> first, List<Run> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
