package meridian.txn;

import java.util.List;
import java.util.Optional;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Lifetime;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Value;

/// The types that read requests and their replies consist of.
public final class Reading {
  private static final int ROW_OVERHEAD_BYTES = 64;

  private Reading() {}

  /// Where a read is served.
  public enum Mode {
    /// Any nearby replica, from its applied state. The result may be stale unless the commit
    /// validates it.
    NEAREST,
    /// The leader, once no undecided transaction conflicts with the read. The commit still
    /// validates it. Used for retries.
    LEADER,
    /// Strictly serializable without validation, on a single shard. A majority confirms the leader
    /// after the read began, so it misses no commit (rule S5).
    STRICT,
    /// Strictly serializable, from the nearest replicas at the coordinator's current time. Requires
    /// a clock bound. While clocks exceed it, this falls back to STRICT so that no commit is missed
    /// (rule S9). Replicas never see this mode: the coordinator converts it to a read at a
    /// timestamp.
    NOW
  }

  /// Asks for the keys of a range, up to a limit of rows (0: as many as a page holds), from its
  /// start or in reverse from its end. A point read is the range of one key.
  public record Range(KeyRange keys, int limit, boolean reverse) {
    public static Range point(Key key) {
      return new Range(KeyRange.point(key), 1, false);
    }
  }

  /// A key with its value, commit timestamp and lifetime.
  public record Row(Key key, Value value, Timestamp version, Lifetime lifetime) {
    public Row(Key key, Value value, Timestamp version) {
      this(key, value, version, Lifetime.none());
    }
  }

  /// One page of a range's rows, from one shard.
  ///
  /// @param shard the shard that served the read; `generation` is its generation in the shard map,
  ///   which a coordinator may combine with its epoch (rule N39)
  /// @param slot the slot of the shard's log that the rows reflect
  /// @param covered the interval for which the rows are complete; it ends at the last row if a
  ///   limit ended the page
  /// @param rows the rows in the requested order
  /// @param rest the part of the range beyond this page, if any
  public record Page(
      ShardId shard,
      int generation,
      long slot,
      KeyRange covered,
      List<Row> rows,
      Optional<KeyRange> rest) {
    public Page {
      rows = List.copyOf(rows);
    }

    /// An estimate of the memory that the rows occupy.
    long heapBytes() {
      long bytes = 0;
      for (Row row : rows) {
        bytes += ROW_OVERHEAD_BYTES + row.key().size() + row.value().size();
      }
      return bytes;
    }
  }
}
