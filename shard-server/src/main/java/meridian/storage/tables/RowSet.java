package meridian.storage.tables;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Loops;
import meridian.model.Timestamp;
import meridian.storage.RangeTombstone;
import meridian.storage.RowPosition;
import meridian.storage.RowSpan;
import meridian.storage.StateGap;

/// The union of the rows of some runs. A key and a timestamp identify a row, so the order of the
/// runs has no meaning. Lookups end soonest if the newest come first.
///
/// @param damaged the slices that could not be read. Reads still try them, but merges do not
record RowSet(List<Run> runs, List<Slice> damaged) {
  static final RowSet EMPTY = new RowSet(List.of(), List.of());

  RowSet {
    runs =
        runs.stream()
            .filter(run -> !run.slices().isEmpty())
            .sorted(Comparator.comparingLong(run -> -run.max(Table::tsMax)))
            .toList();
    damaged = List.copyOf(damaged);
  }

  /// Returns the runs, followed by one for each damaged slice.
  List<Run> allRuns() {
    return damaged.isEmpty()
        ? runs
        : Stream.concat(runs.stream(), damaged.stream().map(slice -> new Run(0, List.of(slice))))
            .toList();
  }

  Stream<Slice> slices() {
    return allRuns().stream().flatMap(run -> run.slices().stream());
  }

  /// Adds slices to a run, and creates that run if necessary.
  RowSet with(long runId, List<Slice> slices) {
    List<Run> next = new ArrayList<>(runs);
    Run run =
        runs.stream().filter(one -> one.id() == runId).findAny().orElse(new Run(runId, List.of()));
    next.remove(run);
    next.add(run.with(slices));
    return new RowSet(next, damaged);
  }

  /// Removes the rows of a span from some runs.
  RowSet without(RowSpan span, Predicate<Run> which, BiFunction<Slice, RowSpan, Slice> clip) {
    return new RowSet(
        runs.stream().map(run -> which.test(run) ? run.without(span, clip) : run).toList(),
        damaged);
  }

  /// Removes all rows of a span, including damaged ones.
  RowSet without(RowSpan span, BiFunction<Slice, RowSpan, Slice> clip) {
    return without(span, _ -> true, clip).withoutDamage(span, clip);
  }

  /// Returns only the rows of a span.
  RowSet within(RowSpan span, BiFunction<Slice, RowSpan, Slice> clip) {
    RowSet rest = this;
    for (RowSpan outside :
        List.of(
            new RowSpan(RowPosition.START, span.from()), new RowSpan(span.to(), RowPosition.END))) {
      rest = outside.isEmpty() ? rest : rest.without(outside, clip);
    }
    return rest;
  }

  /// Removes the versions that a tombstone hides in a part of its range, including damaged ones. It
  /// reads no row.
  RowSet purging(RowSpan span, RangeTombstone tombstone, BiFunction<Slice, RowSpan, Slice> clip) {
    RowSet inside = within(span, clip);
    UnaryOperator<List<Slice>> purge =
        slices -> slices.stream().flatMap(slice -> slice.purged(tombstone).stream()).toList();
    RowSet rest = without(span, clip);
    for (Run run : inside.runs) {
      rest = rest.with(run.id(), purge.apply(run.slices()));
    }
    for (Slice slice : purge.apply(inside.damaged)) {
      rest = rest.withDamaged(slice);
    }
    return rest;
  }

  /// Bounds the timestamps of the stand-ins, so that later writes and deletions supersede them.
  RowSet withStandInsThrough(Timestamp newest) {
    return new RowSet(
        runs,
        Loops.map(
            damaged,
            slice ->
                slice.table().isStandIn() && slice.table().tsMax() > newest.packed()
                    ? new Slice(
                        slice.table().withTimestamps(0, newest.packed()),
                        slice.span(),
                        slice.bytes())
                    : slice));
  }

  /// Marks a key's versions up to a timestamp as lost, in place of earlier such marks.
  RowSet losing(Key key, Timestamp ts) {
    RowSpan span = RowSpan.of(KeyRange.point(key));
    List<Slice> kept = new ArrayList<>(damaged);
    kept.removeIf(
        slice ->
            slice.span().equals(span)
                && slice.table().isStandIn()
                && !slice.isGap()
                && slice.table().tsMax() <= ts.packed());
    return new RowSet(runs, kept).withDamaged(new Slice(Table.lost(ts), span, 1));
  }

  /// Removes the damaged rows of a span.
  RowSet withoutDamage(RowSpan span, BiFunction<Slice, RowSpan, Slice> clip) {
    return new RowSet(runs, new Run(0, damaged).without(span, clip).slices());
  }

  /// Adds another shard's rows at a slot, in new runs with the ids from `firstRunId` on.
  RowSet attaching(RowSet other, long slot, long firstRunId) {
    List<Run> all = new ArrayList<>(runs);
    for (Run run : other.runs) {
      all.add(
          new Run(
              firstRunId + all.size() - runs.size(),
              Loops.map(run.slices(), slice -> slice.attachedAt(slot))));
    }
    return new RowSet(
        all,
        Stream.concat(damaged.stream(), other.damaged.stream().map(slice -> slice.attachedAt(slot)))
            .toList());
  }

  /// Takes the damaged part of a table out of its run. Changes nothing if no run has that part.
  RowSet isolating(DamagedBlock damage, BiFunction<Slice, RowSpan, Slice> clip) {
    for (Run run : runs) {
      for (Slice slice : run.overlapping(damage.span())) {
        if (slice.table().equals(damage.table())) {
          RowSpan span = slice.span().intersect(damage.span());
          return without(span, run::equals, clip)
              .withDamaged(clip.apply(slice, span))
              .isolating(damage, clip);
        }
      }
    }
    return this;
  }

  /// Returns the span of the damaged slice that has a block, or else the block's own.
  RowSpan extentOf(DamagedBlock damage) {
    return damaged.stream()
        .filter(slice -> slice.table().equals(damage.table()))
        .map(Slice::span)
        .filter(damage.span()::overlaps)
        .findFirst()
        .orElse(damage.span());
  }

  /// Turns the damaged slices that overlap a span into gaps. An attachment's rows are stored before
  /// its slot is, and so may lie beyond the bound.
  RowSet withGaps(RowSpan span, StateGap.Bound bound) {
    return new RowSet(
        runs,
        Loops.map(
            damaged,
            slice ->
                !slice.isGap()
                        && slice.span().overlaps(span)
                        && slice.table().slotMax() <= bound.slot()
                    ? slice.withGap(Optional.of(bound))
                    : slice));
  }

  /// Returns the disjoint spans of keys that the damage outside gaps covers.
  List<RowSpan> damagedSpans() {
    List<RowSpan> spans = new ArrayList<>();
    for (Slice slice : new Run(0, damaged).slices()) {
      RowSpan keys = RowSpan.of(slice.span().keys());
      if (!slice.isGap()) {
        boolean joins = !spans.isEmpty() && spans.getLast().overlaps(keys);
        spans.add(joins ? spans.removeLast().hull(keys) : keys);
      }
    }
    return spans;
  }

  /// Whether a span overlaps a gap that was declared before a slot.
  boolean hasGapIn(RowSpan span, long beforeSlot) {
    return Loops.any(
        damaged,
        slice ->
            slice.span().overlaps(span)
                && slice.table().gap().filter(gap -> gap.slot() < beforeSlot).isPresent());
  }

  RowSet withoutGaps() {
    return new RowSet(runs, damaged.stream().filter(slice -> !slice.isGap()).toList());
  }

  RowSet withDamaged(Slice slice) {
    return new RowSet(runs, Stream.concat(damaged.stream(), Stream.of(slice)).distinct().toList());
  }

  static RowSet read(Decoder in) {
    return new RowSet(
        in.list(Integer.MAX_VALUE, Run::read), in.list(Integer.MAX_VALUE, Slice::read));
  }

  void write(Encoder out) {
    out.list(runs, Run::write).list(damaged, Slice::write);
  }
}
