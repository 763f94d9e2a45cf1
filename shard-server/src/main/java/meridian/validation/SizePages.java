package meridian.validation;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Value;
import meridian.state.ShardState;
import meridian.state.VersionStore;
import meridian.storage.Version;
import meridian.txn.RangeSizes;
import meridian.txn.Reading;

/// Estimates the sizes within a range, with the budget of a read (rule S29). The indexes of the
/// tables describe the flushed rows, and the rows in memory are measured. An index says little
/// about a range of a few blocks, so all rows of a small range are measured.
final class SizePages implements VersionStore.Visitor {
  private static final long SMALL_BYTES = Limits.PAGE_BYTES_MAX / 4;

  private final ScanBudget budget;
  private final List<RangeSizes.Piece> pieces = new ArrayList<>();

  /// The last key that was measured, if the budget has ended the page.
  private Optional<Key> lastKey = Optional.empty();

  private SizePages(ScanBudget budget) {
    this.budget = budget;
  }

  static Reading.Page read(
      ShardState shardState, KeyRange keys, ScanBudget budget, int generation, long slot) {
    VersionStore versions = shardState.versions();
    var measured = new SizePages(budget);
    RangeSizes flushed = versions.flushedSizes(keys);
    boolean isSmall = flushed.bytes() < SMALL_BYTES;
    if (isSmall) {
      versions.scan(keys, false, budget.metering(measured));
    } else {
      versions.scanInMemory(keys, measured);
    }
    var range = new Reading.Range(keys, 0, false);
    KeyRange rest = measured.lastKey.map(KeyRange::point).map(range::after).orElse(KeyRange.NONE);
    KeyRange covered = range.upTo(rest);
    if (!isSmall) {
      measured.pieces.addAll((rest.isEmpty() ? flushed : versions.flushedSizes(covered)).pieces());
      measured.pieces.sort(Comparator.comparing(RangeSizes.Piece::from));
    }
    budget.spend(); // One estimate is all the work of a request.
    return new Reading.Page(
        shardState.shard(),
        generation,
        slot,
        covered,
        List.of(),
        Optional.of(rest).filter(some -> !some.isEmpty()),
        Optional.of(new RangeSizes(measured.pieces).inPieces(RangeSizes.PIECES_PER_PAGE)));
  }

  @Override
  public boolean visit(Key key, Version version) {
    version.value().map(Value::size).ifPresent(n -> pieces.add(RangeSizes.Piece.ofRow(key, n)));
    budget.visited(key, version);
    lastKey = budget.isSpent() ? Optional.of(key) : Optional.empty();
    return lastKey.isEmpty();
  }
}
