package meridian.storage.tables;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import meridian.model.ShardId;
import meridian.storage.tables.GarbageSampler.Subject;

/// Bounds the age of garbage: it regularly measures each shard that may have gained some, and names
/// those that need a compaction (rule M36). The result does not depend on how the rows are spread
/// over runs, so no pattern of writes can postpone it.
public final class GarbageSurvey {
  /// The time from one pass to the next. It also limits how often a pass has a shard rewritten.
  private static final long INTERVAL_MICROS = 120_000_000;

  /// Merges wait during a step.
  private static final int SHARDS_PER_STEP = 8;

  /// Less garbage than this many blocks is not worth a merge.
  private static final int GARBAGE_BLOCKS_MIN = 4;

  private static final class Surveyed {
    final GarbageSampler sampler;

    /// The state in which the shard last had little garbage.
    Optional<Subject> clean = Optional.empty();

    Surveyed(GarbageSampler sampler) {
      this.sampler = sampler;
    }
  }

  private final Catalog catalog;
  private final RunReader reader;
  private final TableOptions options;
  private final SortedMap<ShardId, Surveyed> shards = new TreeMap<>();
  private final Deque<ShardId> unsurveyed = new ArrayDeque<>();
  private long passAtMicros;

  GarbageSurvey(Catalog catalog, RunReader reader, TableOptions options, long nowMicros) {
    this.catalog = catalog;
    this.reader = reader;
    this.options = options;
    this.passAtMicros = nowMicros + INTERVAL_MICROS;
  }

  public boolean isDue(long nowMicros) {
    return !unsurveyed.isEmpty() || nowMicros >= passAtMicros;
  }

  /// Measures some shards, if that is due. Flushes can run meanwhile.
  ///
  /// @return those of them that have too much garbage
  public List<ShardId> step(long nowMicros) {
    if (unsurveyed.isEmpty() && isDue(nowMicros)) {
      passAtMicros = nowMicros + INTERVAL_MICROS;
      unsurveyed.addAll(catalog.views().keySet());
      shards.keySet().retainAll(catalog.views().keySet());
    }
    List<ShardId> wasteful = new ArrayList<>();
    for (int measured = 0; measured < SHARDS_PER_STEP && !unsurveyed.isEmpty(); ) {
      ShardId id = unsurveyed.removeFirst();
      Surveyed shard =
          shards.computeIfAbsent(id, _ -> new Surveyed(new GarbageSampler(reader, options)));
      Subject subject = subject(id);
      if (shard.clean.filter(subject::equals).isEmpty()) {
        measured++;
        GarbageSampler.Estimate estimate = shard.sampler.estimate(subject);
        if (isTooMuch(estimate)) {
          wasteful.add(id);
        } else if (estimate.isComplete()) {
          shard.clean = Optional.of(subject);
        }
      }
    }
    return wasteful;
  }

  private boolean isTooMuch(GarbageSampler.Estimate estimate) {
    return estimate.garbageBytes() >= (long) GARBAGE_BLOCKS_MIN * options.blockBytes()
        && estimate.garbageBytes() >= options.lastingGarbageShare() * estimate.bytes();
  }

  private Subject subject(ShardId shard) {
    SortedMap<ShardId, ShardView> views = catalog.views();
    ShardView own = views.getOrDefault(shard, ShardView.EMPTY);
    RowSet rows = own.rows(Space.VERSIONS);
    SortedSet<Long> files = new TreeSet<>();
    rows.slices().forEach(slice -> files.add(slice.table().file()));
    List<Slice> shared = new ArrayList<>();
    views.forEach(
        (id, view) ->
            Stream.concat(
                    Stream.of(view.rows(Space.VERSIONS)).filter(_ -> !id.equals(shard)),
                    view.parcels().stream().map(StoredParcel::rows))
                .flatMap(RowSet::slices)
                .filter(slice -> files.contains(slice.table().file()))
                .forEach(shared::add));
    // Once the horizon has passed all rows, its further advance changes nothing.
    long slotMax = rows.slices().mapToLong(slice -> slice.table().slotMax()).max().orElse(0);
    return new Subject(rows, Math.min(own.horizonSlot(), slotMax), shared);
  }
}
