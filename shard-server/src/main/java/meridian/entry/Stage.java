package meridian.entry;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import meridian.model.Digest;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Loops;
import meridian.model.Observed;
import meridian.model.StageRequest;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Write;

/// What a shard's metadata holds of one stage. Its rows are stored under [HiddenKeys].
///
/// @param owner the transaction's own id, which gives the stage its age
/// @param slot the slot of its first block
/// @param rebuilds how often the shard had been rebuilt by then
/// @param blocks the number of its last block
/// @param hash identifies the log entries of its blocks
/// @param span the smallest range around all that it has read and written
/// @param written the smallest range around the single keys that it has written. After the commit,
///   it shrinks as they are installed
/// @param held the ranges that it has read, disjoint and in order. They may include further keys
/// @param deletions its range deletions, in the order of their blocks
/// @param discarded the blocks whose writes were rolled back, disjoint and in order
/// @param granted the ranges of the grants that have allowed its writes, in the order of first use
public record Stage(
    TxnId id,
    TxnId owner,
    long slot,
    int rebuilds,
    int blocks,
    long hash,
    KeyRange span,
    KeyRange written,
    List<KeyRange> held,
    List<Deletion> deletions,
    List<Discarded> discarded,
    Phase phase,
    List<KeyRange> granted) {
  /// The size above which neighbouring held ranges are joined, to bound the metadata (rule M8).
  private static final long HELD_BYTES_MAX = 32 * 1024;

  private static final int RANGE_OVERHEAD_BYTES = 16;

  public record Deletion(int block, KeyRange keys) {}

  /// The blocks after `keep`, up to and including `through`.
  public record Discarded(int keep, int through) {}

  /// How far a stage has come. An abort leads from [Voted] back to [Open] (rule L46).
  public sealed interface Phase {}

  public record Open() implements Phase {}

  /// The shard has voted YES on a transaction that commits the stage.
  public record Voted() implements Phase {}

  /// @param slot the slot of the entry that made the rows visible
  /// @param hasEarlyRows whether some keys within `written` may be installed already
  public record Committed(
      TxnId txn, List<String> authors, Timestamp ts, long slot, boolean hasEarlyRows)
      implements Phase {
    public Committed {
      authors = List.copyOf(authors);
    }
  }

  public Stage {
    held = List.copyOf(held);
    deletions = List.copyOf(deletions);
    discarded = List.copyOf(discarded);
    granted = List.copyOf(granted);
  }

  /// Returns the stage that a first block opens, without that block.
  static Stage openedBy(Command.StageBlock first, long slot) {
    return new Stage(
        first.stage(),
        first.block().owner(),
        slot,
        first.rebuilds(),
        0,
        first.rebuilds(),
        KeyRange.NONE,
        KeyRange.NONE,
        List.of(),
        List.of(),
        List.of(),
        new Open(),
        List.of());
  }

  public boolean isOpen() {
    return phase instanceof Open;
  }

  public Optional<Committed> committed() {
    return phase instanceof Committed commit ? Optional.of(commit) : Optional.empty();
  }

  /// Returns the write that commits the stage as it is now.
  public Write.Staged receipt() {
    return new Write.Staged(id, blocks, hash, span, Loops.map(deletions, Deletion::keys), granted);
  }

  /// Returns the rollback that has discarded a block's writes, if any.
  public Optional<Discarded> discarding(long block) {
    return discarded.stream().filter(one -> one.keep < block && block <= one.through).findAny();
  }

  /// Whether a later block deletes a range around a key.
  public boolean isDeletedAfter(Key key, long block) {
    return Loops.any(deletions, one -> one.block > block && one.keys.contains(key));
  }

  /// Whether the stage holds or deletes a range that overlaps some keys.
  public boolean hasRangeOver(KeyRange keys) {
    return Loops.any(held, keys::overlaps) || deletes(keys);
  }

  public boolean deletes(KeyRange keys) {
    return Loops.any(deletions, one -> one.keys.overlaps(keys));
  }

  Stage with(StageRequest.Block block, long blockSlot) {
    List<KeyRange> ranges = new ArrayList<>(held);
    List<Deletion> deleted = new ArrayList<>(deletions);
    List<Discarded> rollbacks = new ArrayList<>(discarded);
    KeyRange all = span;
    KeyRange singles = written;
    switch (block) {
      case StageRequest.Append append -> {
        append.reads().stream()
            .map(Observed::range)
            .filter(range -> !range.isPoint() && !range.isEmpty())
            .forEach(ranges::add);
        Write.deletedRanges(append.writes())
            .forEach(keys -> deleted.add(new Deletion(append.number(), keys)));
        all = hull(all, spanOf(append));
        singles = hull(singles, spanOf(Write.ofSingleKeys(append.writes())));
      }
      case StageRequest.Rollback(int number, _, int keep) -> {
        while (!deleted.isEmpty() && deleted.getLast().block > keep) {
          ranges.add(deleted.removeLast().keys); // A rollback releases no lock.
        }
        int first = keep;
        while (!rollbacks.isEmpty() && rollbacks.getLast().through >= keep) {
          first = Math.min(first, rollbacks.removeLast().keep);
        }
        rollbacks.add(new Discarded(first, number));
      }
    }
    long next = new Digest().add(hash).add(blockSlot).value();
    return new Stage(
        id,
        owner,
        slot,
        rebuilds,
        block.number(),
        next,
        all,
        singles,
        bounded(ranges),
        deleted,
        rollbacks,
        phase,
        block instanceof StageRequest.Append append ? grantedWith(append) : granted);
  }

  /// Returns the ranges of the grants that it has used, once it has another block.
  public List<KeyRange> grantedWith(StageRequest.Append block) {
    return Stream.concat(granted.stream(), block.granted().stream()).distinct().toList();
  }

  Stage with(Phase next, KeyRange rest) {
    return new Stage(
        id, owner, slot, rebuilds, blocks, hash, span, rest, held, deletions, discarded, next,
        granted);
  }

  /// Joins the ranges that touch, and then neighbours until the rest is small.
  private static List<KeyRange> bounded(List<KeyRange> ranges) {
    ranges.sort(Comparator.comparing(KeyRange::start));
    List<KeyRange> joined = new ArrayList<>();
    for (KeyRange range : ranges) {
      boolean touches =
          !joined.isEmpty()
              && joined.getLast().end().filter(end -> end.compareTo(range.start()) < 0).isEmpty();
      joined.add(touches ? hull(joined.removeLast(), range) : range);
    }
    while (joined.size() > 1 && sizeBytes(joined) > HELD_BYTES_MAX) {
      joined =
          joined.stream()
              .gather(Gatherers.windowFixed(2))
              .map(pair -> hull(pair.getFirst(), pair.getLast()))
              .toList();
    }
    return joined;
  }

  /// Returns the approximate size of some ranges in the shard's metadata.
  public static long sizeBytes(List<KeyRange> ranges) {
    return Loops.sum(
        ranges,
        keys -> RANGE_OVERHEAD_BYTES + keys.start().size() + keys.end().map(Key::size).orElse(0));
  }

  /// Returns the smallest range around all that a block reads and writes.
  public static KeyRange spanOf(StageRequest.Append block) {
    return Stream.concat(
            block.reads().stream().map(Observed::range),
            Write.deletedRanges(block.writes()).stream())
        .reduce(spanOf(Write.ofSingleKeys(block.writes())), Stage::hull);
  }

  private static KeyRange spanOf(List<Write> sorted) {
    return sorted.isEmpty()
        ? KeyRange.NONE
        : KeyRange.of(sorted.getFirst().key(), sorted.getLast().key().next());
  }

  private static KeyRange hull(KeyRange a, KeyRange b) {
    if (a.isEmpty() || b.isEmpty()) {
      return b.isEmpty() ? a : b;
    }
    Key start = a.start().compareTo(b.start()) <= 0 ? a.start() : b.start();
    return new KeyRange(
        start, b.end().filter(a::isBelowEnd).isPresent() || a.end().isEmpty() ? a.end() : b.end());
  }
}
