package meridian.storage.cells;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ShardId;

/// Measures the stored size of a shard's versions. No running total exists, so it scans on demand,
/// a few thousand cells at a time so as not to block other readers. Thread-safe.
public final class ShardSizeScanner {
  private static final int CELLS = 2_000;

  private final CheckedCells cells;

  ShardSizeScanner(CheckedCells cells) {
    this.cells = cells;
  }

  /// The result of a size measurement.
  ///
  /// @param bytes the size of keys and values, including old versions
  /// @param isAll whether the scan finished in time
  public record Amount(long bytes, boolean isAll) {
    private Amount plus(Amount other) {
      return new Amount(bytes + other.bytes, isAll && other.isAll);
    }
  }

  /// The size of one batch of a layer's cells, and the name at which the scan continues.
  private record Slice(long bytes, List<KeyTrieLayer> deeper, Optional<byte[]> rest) {}

  /// Measures all versions of a shard, stopping early if `hasTime` becomes false.
  public Amount of(ShardId shard, BooleanSupplier hasTime) {
    long inBlocks =
        cells.read(
            reader ->
                HistoryBlocks.liveBytes(reader, shard) + SortedRuns.read(reader, shard).bytes());
    return of(KeyTrieLayer.of(shard, Key.EMPTY), hasTime).plus(new Amount(inBlocks, true));
  }

  /// Measures the live keys of a range, stopping early if `hasTime` becomes false.
  public LiveSizeCounter live(ShardId shard, KeyRange keys, BooleanSupplier hasTime) {
    LiveSizeCounter count = new LiveSizeCounter(shard, keys);
    boolean more = true;
    while (more && hasTime.getAsBoolean()) {
      more = cells.read(reader -> count.countNextBatch(SortedRuns.ofShard(reader, shard)));
    }
    return count;
  }

  private Amount of(KeyTrieLayer layer, BooleanSupplier hasTime) {
    List<KeyTrieLayer> deeper = new ArrayList<>();
    Optional<byte[]> from = Optional.of(layer.start());
    long bytes = 0;
    while (from.isPresent() && hasTime.getAsBoolean()) {
      byte[] start = from.get();
      Slice slice = cells.read(reader -> slice(reader, layer, start));
      bytes += slice.bytes();
      deeper.addAll(slice.deeper());
      from = slice.rest();
    }
    return deeper.stream()
        .map(below -> of(below, hasTime))
        .reduce(new Amount(bytes, from.isEmpty()), Amount::plus);
  }

  private static Slice slice(Cells.Reader reader, KeyTrieLayer layer, byte[] start) {
    List<KeyTrieLayer> deeper = new ArrayList<>();
    long bytes = 0;
    boolean more = reader.seek(start);
    for (int seen = 0; more && layer.holds(reader.name()); seen++) {
      byte[] name = reader.name();
      if (seen == CELLS) {
        return new Slice(bytes, deeper, Optional.of(name));
      }
      bytes += name.length + reader.contentBytes();
      if (layer.isLink(name)) {
        deeper.add(layer.linkTarget(name));
      }
      more = reader.next();
    }
    return new Slice(bytes, deeper, Optional.empty());
  }
}
