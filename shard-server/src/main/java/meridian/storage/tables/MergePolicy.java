package meridian.storage.tables;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import meridian.model.Loops;
import meridian.storage.RowSpan;

/// Decides which runs to merge, from the totals of their tables. These are free to read, but only
/// suggest where garbage is. The [GarbageSurvey] measures it, and bounds what this policy leaves.
record MergePolicy(TableOptions options) {
  /// This many runs of similar size merge into one.
  private static final int FAN_IN = 4;

  /// How many size classes lie below a small table.
  private static final int CLASSES_BELOW_SMALL = 3;

  private static final int SMALL_NEIGHBORS_MAX = 8;

  /// Returns the merge of runs of similar size, or of the many small slices that a transfer leaves.
  Optional<MergeJob> combination(List<Run> runs) {
    SortedMap<Integer, List<Run>> bySize = new TreeMap<>();
    runs.forEach(run -> bySize.computeIfAbsent(sizeClass(run), _ -> new ArrayList<>()).add(run));
    return bySize.values().stream()
        .filter(similar -> similar.size() >= FAN_IN)
        .findFirst()
        .map(similar -> withSmallerOlderRuns(similar, runs))
        .or(() -> runs.stream().filter(this::isFragmented).findFirst().map(List::of))
        .map(chosen -> MergeJob.of(MergeJob.Purpose.COMBINE, chosen, RowSpan.ALL));
  }

  /// Keeps the runs in the order of their age. A small run that was left behind would later join
  /// younger ones, again and again, and its rows would keep their deletions from collection.
  private List<Run> withSmallerOlderRuns(List<Run> similar, List<Run> runs) {
    int size = sizeClass(similar.getFirst());
    long slotMax = similar.stream().mapToLong(run -> run.max(Table::slotMax)).max().orElseThrow();
    return runs.stream()
        .filter(
            run ->
                sizeClass(run) == size
                    || (sizeClass(run) < size && run.max(Table::slotMax) < slotMax))
        .toList();
  }

  /// Returns a combination that keeps old runs apart while a deletion is ahead of the horizon. An
  /// old row in a young run would stay, and keep that deletion too, as long as the run absorbs new
  /// rows.
  Optional<MergeJob> combinationByAge(List<Run> runs, long horizonSlot) {
    List<Run> old = runs.stream().filter(run -> isBehind(run, horizonSlot)).toList();
    List<Run> young = runs.stream().filter(run -> !isBehind(run, horizonSlot)).toList();
    return Loops.any(young, run -> run.max(Table::deletions) > 0)
        ? combination(young).or(() -> combination(old))
        : combination(runs);
  }

  private static boolean isBehind(Run run, long horizonSlot) {
    return run.max(Table::slotMax) <= horizonSlot;
  }

  private int sizeClass(Run run) {
    int doublings =
        Long.numberOfLeadingZeros(options.smallBytes()) - Long.numberOfLeadingZeros(run.bytes());
    return Math.max(-CLASSES_BELOW_SMALL, Math.floorDiv(doublings, 2));
  }

  private boolean isFragmented(Run run) {
    List<Slice> slices = run.slices();
    return IntStream.range(1, slices.size())
            .filter(i -> isSmall(slices.get(i - 1)) && isSmall(slices.get(i)))
            .count()
        >= SMALL_NEIGHBORS_MAX;
  }

  boolean isSmall(Slice slice) {
    return slice.bytes() < options.smallBytes();
  }

  /// Returns the merge that collects the garbage of the runs behind the horizon. If they have too
  /// little, it tries them without the largest, since the deletions of a queue hide only recent
  /// rows.
  Optional<MergeJob> collection(List<Run> runs, long horizonSlot) {
    List<Run> old =
        runs.stream()
            .filter(run -> isBehind(run, horizonSlot))
            .sorted(Comparator.comparingLong(Run::bytes))
            .toList();
    for (int count = old.size(); count > 0; count--) {
      List<Run> chosen = old.subList(0, count);
      boolean isWhole = count == old.size();
      if (garbageShare(chosen, isWhole) >= options.garbageShare()) {
        var purpose = isWhole ? MergeJob.Purpose.COLLECT : MergeJob.Purpose.COLLECT_PART;
        return Optional.of(MergeJob.of(purpose, chosen, RowSpan.ALL));
      }
    }
    return Optional.empty();
  }

  /// Estimates the share of garbage in runs, of which the last is the largest. A deletion counts
  /// twice, since it also frees the row that it hides.
  private static double garbageShare(List<Run> runs, boolean includesBase) {
    double overwritten = includesBase ? Loops.sum(runs, Run::bytes) - runs.getLast().bytes() : 0;
    double deletions = 0;
    double rows = 0;
    for (Run run : runs) {
      for (Slice slice : run.slices()) {
        Table table = slice.table();
        overwritten += slice.shareOf(table.historyBytes());
        deletions += includesBase || !table.isCollected() ? slice.shareOf(table.deletions()) : 0;
        rows += slice.shareOf(table.rows());
      }
    }
    return overwritten / Loops.sum(runs, Run::bytes) + 2 * deletions / rows;
  }
}
