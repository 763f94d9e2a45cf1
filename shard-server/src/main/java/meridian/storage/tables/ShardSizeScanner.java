package meridian.storage.tables;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import meridian.model.HiddenKeys;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Loops;
import meridian.model.ShardId;
import meridian.storage.RowSpan;
import meridian.storage.tables.SizeStrata.Stratum;

/// Measures the stored size of shards. Thread-safe.

public final class ShardSizeScanner {
  private static final int STRATA = 128;
  private static final long SAMPLE_BYTES = 32 * 1024;

  /// A range of at most this size is read whole.
  private static final long EXACT_BYTES = STRATA * SAMPLE_BYTES;

  private final TableReader store;

  public ShardSizeScanner(TableReader store) {
    this.store = store;
  }

  /// The result of a size measurement.
  ///
  /// @param bytes the size of keys and values, including old versions
  /// @param isAll whether that includes all of the shard
  public record Amount(long bytes, boolean isAll) {}

  /// Estimates the size of all versions of a shard, without a read.
  public long of(ShardId shard) {
    return store.versionBytes(shard);
  }

  /// Estimates the live keys of a range, stopping early if `hasTime` becomes false. The indexes
  /// give the size of each stratum, and its first rows give the share that is live. So the cost
  /// does not grow with the range.
  public LiveSizeCounter live(ShardId shard, KeyRange keys, BooleanSupplier hasTime) {
    RunReader reader = store.uncachedRuns();
    List<Run> runs =
        new RowSet(store.versionRuns(shard), List.of())
            .within(RowSpan.of(keys), reader::clip)
            .without(RowSpan.of(HiddenKeys.ALL), reader::clip)
            .runs();
    long bytes = Loops.sum(runs, Run::bytes);
    var counter = new LiveSizeCounter();
    if (bytes <= EXACT_BYTES) {
      sample(shard, keys, Long.MAX_VALUE).live.forEach(counter::count);
      return counter;
    }
    for (Stratum stratum : SizeStrata.of(runs, keys, STRATA, reader.blocks())) {
      if (hasTime.getAsBoolean()) {
        Sample sample = sample(shard, stratum.keys(), SAMPLE_BYTES);
        double scale =
            sample.rest.isEmpty() ? 1 : Math.max(1, (double) stratum.bytes() / sample.bytes);
        sample.live.forEach((key, size) -> counter.count(key, Math.round(size * scale)));
      }
    }
    return counter;
  }

  /// Reads the first rows of a range, and skips damage.
  private Sample sample(ShardId shard, KeyRange keys, long bytesMin) {
    var sample = new Sample(keys);
    while (!sample.rest.isEmpty() && sample.bytes < bytesMin) {
      List<Run> runs = store.versionRuns(shard);
      try {
        sample.read(
            store.uncachedRuns().newestRows(runs, RowSpan.of(sample.rest), false), bytesMin);
      } catch (DamagedBlock damage) {
        if (runs.equals(store.versionRuns(shard))) { // Otherwise a merge may have deleted the file.
          sample.skipTo(damage.span().keys().end());
        }
      }
    }
    return sample;
  }

  /// The first keys of a range.
  private static final class Sample {
    /// The size of each key's newest row, unless that is a deletion.
    final Map<Key, Long> live = new LinkedHashMap<>();

    /// The size of all rows that were read.
    long bytes;

    KeyRange rest;

    Sample(KeyRange keys) {
      rest = keys;
    }

    /// Reads until a key ends after some size.
    void read(RowCursor rows, long bytesMin) {
      for (Optional<Row> next = rows.next(); next.isPresent(); next = rows.next()) {
        Row row = next.get();
        if (HiddenKeys.contains(row.key())) {
          skipTo(HiddenKeys.ALL.end());
          return;
        }
        boolean isNewest = rest.contains(row.key());
        if (isNewest && bytes >= bytesMin) {
          return;
        }
        if (isNewest && !row.isDeletion()) {
          live.put(row.key(), row.sizeBytes());
        }
        bytes += row.sizeBytes();
        skipTo(Optional.of(row.key().next()));
      }
      rest = KeyRange.NONE;
    }

    void skipTo(Optional<Key> key) {
      rest = key.map(KeyRange::from).map(rest::intersect).orElse(KeyRange.NONE);
    }
  }
}
