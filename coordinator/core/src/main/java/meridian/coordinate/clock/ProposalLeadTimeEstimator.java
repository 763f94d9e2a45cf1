package meridian.coordinate.clock;

import java.util.Map;
import java.util.TreeMap;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.node.Now;

/// Computes how far ahead of the clock to propose a timestamp (rule C1), so that on arrival it
/// still exceeds the timestamps that the leader has seen. The lead is the one-way latency plus a
/// margin, learned from the timestamps that the leader had to raise. A raised timestamp loses the
/// fast path, while too large a lead only dates a version slightly in the future.
public final class ProposalLeadTimeEstimator {
  /// The maximum margin beyond the one-way latency, however contended the shard is.
  private static final long MARGIN_MICROS_MAX = 300_000;

  private static final long MICROS_PER_MILLI = 1_000;

  /// Each timestamp that is not raised shrinks the margin by a sixteenth.
  private static final long DECAY_DIVISOR = 16;

  /// A margin expires this long after it last grew, since a shard with few commits would keep it
  /// for hours.
  static final long LIFETIME_MICROS = 60_000_000;

  private record Margin(long micros, long expiresMicros) {
    static final Margin NONE = new Margin(0, Long.MIN_VALUE);
  }

  private final Map<ShardId, Margin> margins = new TreeMap<>();
  private long closedMillis;

  /// @param closedMillis how far ahead of their clocks leaders close timestamps; 0 if they close
  ///   only past ones
  public ProposalLeadTimeEstimator(long closedMillis) {
    this.closedMillis = closedMillis;
  }

  /// Sets how far ahead of their clocks leaders close timestamps.
  public void closedAhead(long millis) {
    closedMillis = millis;
  }

  /// Returns the lead for a shard, in milliseconds.
  ///
  /// @param wayMicros the one-way latency to the shard's leader
  public long millis(ShardId shard, long wayMicros, Now now) {
    long micros = wayMicros + margin(shard, now).micros();
    return closedMillis + (micros + MICROS_PER_MILLI - 1) / MICROS_PER_MILLI;
  }

  /// Adapts a shard's margin after it prepared, at `ts`, a transaction proposed at `proposed`.
  public void prepared(ShardId shard, Timestamp proposed, Timestamp ts, Now now) {
    Margin margin = margin(shard, now);
    if (ts.isAfter(proposed)) {
      long late = (ts.millis() - proposed.millis() + 1) * MICROS_PER_MILLI;
      long grown = Math.min(MARGIN_MICROS_MAX, margin.micros() + late / 2);
      margins.put(shard, new Margin(grown, now.monotonicMicros() + LIFETIME_MICROS));
    } else if (margin.micros() > 0) {
      long shrunk = margin.micros() - Math.max(1, margin.micros() / DECAY_DIVISOR);
      margins.put(shard, new Margin(shrunk, margin.expiresMicros()));
    }
  }

  private Margin margin(ShardId shard, Now now) {
    Margin margin = margins.getOrDefault(shard, Margin.NONE);
    return now.monotonicMicros() < margin.expiresMicros() ? margin : Margin.NONE;
  }
}
