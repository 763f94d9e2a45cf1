package meridian.federation.replica;

import java.util.ArrayList;
import java.util.List;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.storage.records.BufferedRecords;
import meridian.storage.records.RecordTable;

/// The keys whose old versions this replica has lost to damage. Peers supply only the versions that
/// the chain keeps, so each repaired range has a horizon of its own (rule D22).
final class RepairedRanges {
  /// Beyond this number, all keys count as repaired.
  private static final int RANGES_MAX = 256;

  private record Repaired(KeyRange keys, Timestamp horizon) {
    static Repaired read(Decoder in) {
      return new Repaired(in.range(), in.timestamp());
    }

    void write(Encoder out) {
      out.range(keys).timestamp(horizon);
    }
  }

  private final RecordTable stored;
  private final List<Repaired> ranges = new ArrayList<>();

  RepairedRanges(BufferedRecords records, ShardId shard) {
    this.stored = records.table(shard, 'R');
    stored
        .get(0)
        .map(bytes -> Decoder.decode(bytes, in -> in.list(RANGES_MAX, Repaired::read)))
        .ifPresent(ranges::addAll);
  }

  Timestamp horizonOf(KeyRange keys) {
    Timestamp latest = Timestamp.ZERO;
    for (Repaired range : ranges) {
      if (range.keys.overlaps(keys)) {
        latest = Timestamp.max(latest, range.horizon);
      }
    }
    return latest;
  }

  /// Records a range. The record is durable before the flush of the same turn is.
  ///
  /// @param collected the horizon that the stored state has for all keys
  void add(KeyRange keys, Timestamp horizon, Timestamp collected) {
    ranges.add(new Repaired(keys, horizon));
    ranges.removeIf(range -> !range.horizon.isAfter(collected));
    if (ranges.size() > RANGES_MAX) {
      var all = new Repaired(KeyRange.ALL, horizonOf(KeyRange.ALL));
      ranges.clear();
      ranges.add(all);
    }
    stored.put(0, new Encoder().list(ranges, Repaired::write).toBytes());
  }
}
