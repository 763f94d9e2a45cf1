package meridian.txn;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Loops;
import meridian.model.StageAnswer;
import meridian.model.StageRequest;
import meridian.model.Write;
import meridian.txn.ClientMessage.RangeResult;
import meridian.txn.Reading.Page;
import meridian.txn.Reading.Row;

/// Adapts the reads of an attempt to its stages. It holds a range before the range is read, so that
/// no writer can overtake a long transaction (rule L63), and lays the staged writes over the pages
/// that come back (rule S2).
final class StagedReads {
  /// How often a read is repeated because its page [precedes its hold][#precedesHold].
  static final int STALE_READS_MAX = 300;

  /// How many held ranges it remembers, so that a scan holds its range only once.
  private static final int HELD_MAX = 32;

  /// The fewest staged writes that are fetched for a scan, because they may all be deletions.
  private static final int LIMIT_MIN = 100;

  private final Stages stages;
  private final Deque<KeyRange> held = new ArrayDeque<>();

  /// Includes every key that a stage has a write of.
  private final SpanSummary written = new SpanSummary();

  /// The staged range deletions. Shards hide the staged writes in them, but not the stored rows.
  private DeletedRanges deleted = DeletedRanges.NONE;

  StagedReads(Stages stages) {
    this.stages = stages;
  }

  DeletedRanges deleted() {
    return deleted;
  }

  void setDeleted(DeletedRanges ranges) {
    deleted = ranges;
  }

  void addWritten(List<Write> writes) {
    written.add(Loops.map(writes, Write::keys));
  }

  /// Asks for keys instead of a count or of prefixes, if staged writes may change those.
  Reading.Range withRowsIfWritten(Reading.Range range) {
    boolean isDerived =
        range.projection() == Projection.Plain.COUNT
            || range.projection() instanceof Projection.Prefixes;
    return isDerived && (written.overlaps(range.keys()) || isPartlyDeleted(range.keys()))
        ? new Reading.Range(range.keys(), 0, range.reverse(), Projection.Plain.KEYS)
        : range;
  }

  private boolean isPartlyDeleted(KeyRange keys) {
    return Loops.any(deleted.ranges(), keys::overlaps);
  }

  void hold(List<Reading.Range> ranges, Runnable whenHeld, Consumer<RuntimeException> whenFailed) {
    List<KeyRange> wanted =
        ranges.stream()
            .map(Reading.Range::keys)
            .filter(keys -> !keys.isEmpty() && held.stream().noneMatch(known -> known.covers(keys)))
            .toList();
    stages.add(StageContent.holding(wanted));
    for (KeyRange keys : wanted) {
      if (!keys.isPoint()) {
        held.addFirst(keys);
      }
    }
    while (held.size() > HELD_MAX) {
      held.removeLast();
    }
    stages.whenStored(whenHeld, whenFailed);
  }

  /// Makes later reads hold their ranges again, because some holds were never stored (rule L74).
  void forgetHolds() {
    held.clear();
  }

  /// Whether a page of held keys may be older than its hold, as one from a deposed leader is.
  boolean precedesHold(Page page) {
    return stages.of(page.shard()).filter(stage -> page.slot() >= stage.heldSlot()).isEmpty();
  }

  /// Reports the results with the staged writes. It shortens or omits the pages whose staged writes
  /// exceed one answer, but never omits all.
  void overlay(
      List<Reading.Range> ranges,
      List<RangeResult> results,
      Consumer<List<RangeResult>> then,
      Consumer<RuntimeException> whenFailed) {
    var overlay = new Overlay(ranges, results, then);
    if (Loops.any(overlay.slots, slot -> written.overlaps(slot.page.covered()))) {
      stages.whenStored(() -> overlay.fetch(whenFailed), whenFailed);
    } else {
      overlay.finish();
    }
  }

  /// One page of a reply.
  private static final class Slot {
    final int result;
    final Reading.Range asked;
    Page page;
    boolean isCut;

    /// The staged writes of its keys; empty while they are missing.
    Optional<List<Write>> writes = Optional.of(List.of());

    Slot(int result, Reading.Range asked, Page page) {
      this.result = result;
      this.asked = asked;
      this.page = page;
    }

    /// Ends the page before some keys at its far end, in the direction of the scan.
    void cutOff(KeyRange far) {
      isCut = true;
      KeyRange covered = page.covered();
      KeyRange whole = page.rest().orElse(covered);
      KeyRange near =
          asked.reverse()
              ? new KeyRange(far.end().orElseThrow(), covered.end())
              : KeyRange.of(covered.start(), far.start());
      KeyRange rest =
          asked.reverse()
              ? new KeyRange(whole.start(), far.end())
              : new KeyRange(far.start(), whole.end());
      List<Row> rows = page.rows().stream().filter(row -> near.contains(row.key())).toList();
      page = new Page(page.shard(), page.generation(), page.slot(), near, rows, Optional.of(rest));
    }
  }

  private final class Overlay {
    private final List<RangeResult> results;
    private final Consumer<List<RangeResult>> then;
    private final List<Slot> slots = new ArrayList<>();
    private int unanswered;

    Overlay(
        List<Reading.Range> ranges, List<RangeResult> results, Consumer<List<RangeResult>> then) {
      this.results = results;
      this.then = then;
      for (int i = 0; i < results.size(); i++) {
        for (Page page : results.get(i).pages()) {
          slots.add(new Slot(i, ranges.get(i), page));
        }
      }
    }

    void fetch(Consumer<RuntimeException> whenFailed) {
      Map<Stage, List<Slot>> byStage = new LinkedHashMap<>();
      for (Slot slot : slots) {
        if (written.overlaps(slot.page.covered())) {
          firstStage(slot)
              .ifPresent(stage -> byStage.computeIfAbsent(stage, _ -> new ArrayList<>()).add(slot));
        }
      }
      if (byStage.isEmpty()) {
        finish();
        return;
      }
      unanswered = byStage.size();
      Runnable whenAnswered = stages.unlessFailed(this::finish, whenFailed);
      byStage.forEach((stage, own) -> fetch(stage, own, whenAnswered));
    }

    private void fetch(Stage stage, List<Slot> own, Runnable whenAnswered) {
      own.forEach(slot -> slot.writes = Optional.empty());
      stage.read(
          Loops.map(own, slot -> toRead(slot, span(stage))),
          pages -> {
            for (int i = 0; i < pages.size(); i++) {
              StageAnswer.Page page = pages.get(i);
              page.rest().filter(rest -> !rest.isEmpty()).ifPresent(own.get(i)::cutOff);
              own.get(i).writes = Optional.of(page.writes());
            }
            if (--unanswered == 0) {
              whenAnswered.run();
            }
          });
    }

    /// Finds the stage by its keys, because a shard may serve a read after it has handed them off.
    /// The page then ends before the keys of any further stage.
    private Optional<Stage> firstStage(Slot slot) {
      Comparator<Stage> order = Comparator.comparing(stage -> span(stage).start());
      List<Stage> found =
          stages.all().stream()
              .filter(stage -> span(stage).overlaps(slot.page.covered()))
              .sorted(slot.asked.reverse() ? order.reversed() : order)
              .toList();
      if (found.size() > 1) {
        slot.cutOff(span(found.get(1)));
      }
      return found.stream().findFirst();
    }

    void finish() {
      List<List<Page>> pages = Loops.map(results, _ -> new ArrayList<>(1));
      int ended = -1; // A range's pages must leave no gap.
      for (Slot slot : slots) {
        if (slot.result != ended) {
          slot.writes.ifPresent(writes -> pages.get(slot.result).add(merged(slot, writes)));
          ended = slot.isCut || slot.writes.isEmpty() ? slot.result : ended;
        }
      }
      then.accept(Loops.map(pages, own -> new RangeResult(own, Optional.empty())));
    }
  }

  private static KeyRange span(Stage stage) {
    return stage.receipt().map(Write.Staged::keys).orElse(KeyRange.NONE);
  }

  private static StageRequest.Range toRead(Slot slot, KeyRange span) {
    int limit = slot.asked.limit() == 0 ? Limits.PAGE_ROWS_MAX : slot.asked.limit();
    return new StageRequest.Range(
        slot.page.covered().intersect(span),
        Math.clamp(limit, LIMIT_MIN, Limits.PAGE_ROWS_MAX),
        slot.asked.reverse());
  }

  private Page merged(Slot slot, List<Write> writes) {
    Page page = slot.page;
    if (writes.isEmpty() && !isPartlyDeleted(page.covered())) {
      return page;
    }
    NavigableMap<Key, Row> rows = new TreeMap<>();
    page.rows().stream()
        .filter(row -> !deleted.contains(row.key()))
        .forEach(row -> rows.put(row.key(), row));
    for (Write write : writes) {
      if (write instanceof Write.Put put) {
        rows.put(put.key(), new Row(put.key(), put.value(), Row.UNCOMMITTED, put.lifetime()));
      } else {
        rows.remove(write.key());
      }
    }
    List<Row> ordered = List.copyOf((slot.asked.reverse() ? rows.descendingMap() : rows).values());
    return new Page(
        page.shard(), page.generation(), page.slot(), page.covered(), ordered, page.rest());
  }
}
