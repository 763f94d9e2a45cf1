package meridian.storage.cells;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import meridian.model.Key;
import meridian.model.Loops;
import meridian.storage.CorruptRecord;
import meridian.storage.SnapshotRow;
import meridian.storage.Version;

/// Changes a shard's [SortedRuns] during one flush. The flush that adds versions also merges a
/// proportional stretch into the base, so there is no compaction thread and no backlog.
final class RunWriter {
  /// With this many runs, flushes write to the base until one has been merged. Scans read each run.
  private static final int RUNS_MAX = 24;

  /// A new run absorbs the runs of at most twice its size once there are this many.
  private static final int PEERS_MIN = 4;

  /// The size up to which runs are combined, which happens on the heap.
  private static final int COMBINED_BYTES_MAX = 24 << 20;

  private final VersionWriter base;
  private final Cells.Writer cells;
  private final KeyTrieLayer layer;
  private final RunPolicy policy;
  private final RunFilters filters;

  /// The runs in the order of their numbers.
  private final List<SortedRun> runs;

  private Key position;
  private int owedCells;

  RunWriter(VersionWriter base, RunPolicy policy, RunFilters filters) {
    this.base = base;
    this.cells = base.cells();
    this.layer = KeyTrieLayer.of(base.shard(), Key.EMPTY);
    this.policy = policy;
    this.filters = filters;
    SortedRuns stored = SortedRuns.read(cells, base.shard());
    this.runs = new ArrayList<>(stored.runs());
    this.position = stored.position();
    this.owedCells = stored.owedCells();
  }

  boolean isFull() {
    return runs.size() >= RUNS_MAX;
  }

  /// Moves a key's versions from the runs to the base. This must precede any write of the key
  /// there. Otherwise collecting a deletion would expose an older value in a run (rule M21).
  void moveToBase(Key key) {
    List<SortedRun> holders = filters.select(cells, runs, key);
    if (!holders.isEmpty() && KeyTrieLayer.depthOf(key) == 0) {
      putInBase(take(holders, layer.versions(key), layer.link(key)));
    }
  }

  /// Advances the merge, and returns the rows that have left the runs, in key order. The caller
  /// must write them to the base.
  ///
  /// @param added the rows of this flush's run
  List<SnapshotRow> sweep(List<SnapshotRow> added) {
    if (runs.isEmpty()) {
      return List.of();
    }
    owedCells +=
        added.isEmpty()
            ? policy.drainedCells()
            : policy.sweptPerVersion()
                * added.stream().mapToInt(row -> row.versions().size()).sum();
    if (owedCells < policy.sweptMin()) {
      return List.of();
    }
    byte[] from =
        firstFrom(layer.versions(position))
            .or(() -> firstFrom(layer.start()))
            .orElse(layer.start());
    Cells.Cursor merged = MergingCursor.of(cells, runs);
    boolean more = merged.seek(from) && layer.holds(merged.name());
    for (; more && owedCells > 0; owedCells--) {
      more = merged.next() && layer.holds(merged.name());
    }
    owedCells = 0;
    // End after a whole key, so that none of its older versions stays in a run.
    position = more ? layer.keyOf(merged.name()) : Key.EMPTY;
    return rowsOf(take(List.copyOf(runs), from, more ? layer.link(position) : layer.end()));
  }

  /// Returns the first name at or after `start` in any run.
  private Optional<byte[]> firstFrom(byte[] start) {
    return runs.stream()
        .flatMap(run -> run.blockFrom(cells, start).stream())
        .map(block -> block.name(block.countBefore(start)))
        .min(Arrays::compareUnsigned);
  }

  /// Stores sorted rows, if any, as a new run, and then the list of runs.
  void finish(List<SnapshotRow> added) {
    if (!added.isEmpty()) {
      List<VersionCell> versions = new ArrayList<>(added.size());
      for (SnapshotRow row : added) {
        row.versions().forEach(version -> versions.add(VersionCell.of(layer, row.key(), version)));
      }
      versions.addAll(take(absorbedBy(VersionCell.bytesOf(versions)), layer.start(), layer.end()));
      versions.sort(VersionCell.BY_NAME);
      long number = runs.isEmpty() ? 0 : runs.getLast().number() + 1;
      runs.add(SortedRun.write(cells, base.shard(), number, versions, policy.blockBytes()));
    }
    new SortedRuns(runs, position, owedCells).write(cells, base.shard());
  }

  /// Returns the runs that a new run of this size absorbs.
  private List<SortedRun> absorbedBy(int addedBytes) {
    List<SortedRun> bySize =
        runs.stream().sorted(Comparator.comparingInt(SortedRun::bytes)).toList();
    int count = 0;
    long bytes = addedBytes;
    while (count + PEERS_MIN <= bySize.size()
        && bySize.get(count + PEERS_MIN - 1).bytes() <= 2 * bytes) {
      for (int i = 0; i < PEERS_MIN; i++) {
        bytes += bySize.get(count).bytes();
        if (bytes > COMBINED_BYTES_MAX) {
          return bySize.subList(0, count);
        }
        count++;
      }
    }
    return bySize.subList(0, count);
  }

  /// Removes a range of names from some runs, and returns its versions in order.
  private List<VersionCell> take(List<SortedRun> sources, byte[] from, byte[] to) {
    List<VersionCell> taken = new ArrayList<>();
    for (SortedRun run : sources) {
      int index = runs.indexOf(run);
      run.take(cells, from, to, taken)
          .ifPresentOrElse(rest -> runs.set(index, rest), () -> runs.remove(index));
    }
    taken.sort(VersionCell.BY_NAME);
    return taken;
  }

  /// Decodes sorted versions. A key with a damaged one goes to the base as it is, where a read will
  /// find the damage and request a repair (rule M22).
  private List<SnapshotRow> rowsOf(List<VersionCell> versions) {
    List<SnapshotRow> rows = new ArrayList<>();
    int end = 0;
    while (end < versions.size()) {
      int first = end++;
      while (end < versions.size() && versions.get(end).hasSameKey(versions.get(first))) {
        end++;
      }
      List<VersionCell> ofKey = versions.subList(first, end);
      Key key = layer.keyOf(ofKey.getFirst().name());
      try {
        List<Version> decoded =
            Loops.map(
                ofKey, one -> VersionContent.decode(one.name(), one.content(), base.shard(), key));
        rows.add(new SnapshotRow(key, withoutObsolete(decoded)));
      } catch (CorruptRecord damaged) {
        putInBase(ofKey);
        base.garbage().add(key);
      }
    }
    return rows;
  }

  /// Omits the versions that were overwritten behind the horizon.
  private List<Version> withoutObsolete(List<Version> newestFirst) {
    int end = newestFirst.size();
    while (end > 1 && newestFirst.get(end - 2).slot() <= base.horizonSlot()) {
      end--;
    }
    return newestFirst.subList(0, end);
  }

  private void putInBase(List<VersionCell> versions) {
    versions.forEach(version -> cells.put(version.name(), version.content()));
  }
}
