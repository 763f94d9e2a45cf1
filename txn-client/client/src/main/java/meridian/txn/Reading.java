package meridian.txn;

import java.util.List;
import java.util.Optional;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Lifetime;
import meridian.model.Limits;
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
  public record Range(KeyRange keys, int limit, boolean reverse, Projection projection) {
    public Range(KeyRange keys, int limit, boolean reverse) {
      this(keys, limit, reverse, Projection.Plain.ROWS);
    }

    public static Range point(Key key) {
      return new Range(KeyRange.point(key), 1, false);
    }

    /// Asks for the sizes within a range. The limit bounds the pieces of one reply.
    public static Range sizesOf(KeyRange keys) {
      return new Range(keys, Limits.PAGE_ROWS_MAX, false, Projection.Plain.SIZES);
    }

    /// Returns the same kind of read for other keys.
    public Range with(KeyRange otherKeys, int otherLimit) {
      return new Range(otherKeys, otherLimit, reverse, projection);
    }

    /// Returns the keys that the read reaches after some others.
    public KeyRange after(KeyRange others) {
      return reverse ? below(others) : above(others);
    }

    /// Returns the keys that the read reaches before some others.
    public KeyRange before(KeyRange others) {
      return reverse ? above(others) : below(others);
    }

    /// Returns the keys that have been read if `rest` remains.
    public KeyRange upTo(KeyRange rest) {
      return rest.isEmpty() ? keys : before(rest);
    }

    private KeyRange below(KeyRange others) {
      return keys.intersect(KeyRange.of(Key.EMPTY, others.start()));
    }

    private KeyRange above(KeyRange others) {
      return others.end().map(end -> keys.intersect(KeyRange.from(end))).orElse(KeyRange.NONE);
    }
  }

  /// What a page has instead of rows, if its [Projection] asks for that.
  public sealed interface Summary permits Tally, RangeSizes {}

  /// A key with its value, commit timestamp and lifetime.
  public record Row(Key key, Value value, Timestamp version, Lifetime lifetime) {
    /// The version of a row that comes from the transaction's own writes.
    public static final Timestamp UNCOMMITTED = Timestamp.MAX;

    public Row(Key key, Value value, Timestamp version) {
      this(key, value, version, Lifetime.none());
    }

    Entry entry() {
      return new Entry(
          key, value, version.equals(UNCOMMITTED) ? Optional.empty() : Optional.of(version));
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
      Optional<KeyRange> rest,
      Optional<Summary> summary) {
    public Page {
      rows = List.copyOf(rows);
    }

    public Page(
        ShardId shard,
        int generation,
        long slot,
        KeyRange covered,
        List<Row> rows,
        Optional<KeyRange> rest) {
      this(shard, generation, slot, covered, rows, rest, Optional.empty());
    }

    /// Returns the estimated pieces that the page has instead of rows.
    public List<RangeSizes.Piece> pieces() {
      return summary.orElse(null) instanceof RangeSizes sizes ? sizes.pieces() : List.of();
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
