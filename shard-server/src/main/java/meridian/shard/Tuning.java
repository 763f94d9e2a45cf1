package meridian.shard;

import meridian.node.ClockBound;
import meridian.participant.Settings;
import meridian.paxos.FastPath;
import meridian.paxos.Timing;

/// How a node of shards paces itself.
///
/// @param flushBytes so much unflushed state of a shard is brought to disk
/// @param flushEntries or the effect of so many entries
/// @param flushMicros or whatever there is after so long
/// @param retainedEntries how many entries that are flushed stay in the log for followers that lag,
///   as long as they are not too large; see `retainedBytes`
/// @param clockOffsetMillisMax how far ahead another node's clock may be
/// @param fastPath which electorates leaders choose
/// @param placement when leaders move to where their load is
/// @param bufferBytes the unit of a node's memory limits (rule M7); only tests need to set it
public record Tuning(
    Timing timing,
    Settings settings,
    long flushBytes,
    long flushEntries,
    long flushMicros,
    long retainedEntries,
    long clockOffsetMillisMax,
    FastPath fastPath,
    PlacementPolicy placement,
    long bufferBytes) {
  private static final long FLUSH_BYTES = 8L << 20;

  /// For production.
  public static final Tuning DEFAULT =
      new Tuning(
          Timing.WIDE_AREA,
          Settings.DEFAULT,
          FLUSH_BYTES,
          20_000,
          10_000_000,
          10_000,
          500,
          FastPath.OFF);

  /// With the memory limits of production. Small flushes do not lower them, or writers would wait
  /// for each flush.
  public Tuning(
      Timing timing,
      Settings settings,
      long flushBytes,
      long flushEntries,
      long flushMicros,
      long retainedEntries,
      long clockOffsetMillisMax,
      FastPath fastPath,
      PlacementPolicy placement) {
    this(
        timing,
        settings,
        flushBytes,
        flushEntries,
        flushMicros,
        retainedEntries,
        clockOffsetMillisMax,
        fastPath,
        placement,
        Math.max(flushBytes, FLUSH_BYTES));
  }

  /// Where leaders stay.
  public Tuning(
      Timing timing,
      Settings settings,
      long flushBytes,
      long flushEntries,
      long flushMicros,
      long retainedEntries,
      long clockOffsetMillisMax,
      FastPath fastPath) {
    this(
        timing,
        settings,
        flushBytes,
        flushEntries,
        flushMicros,
        retainedEntries,
        clockOffsetMillisMax,
        fastPath,
        PlacementPolicy.OFF);
  }

  /// About how many bytes of entries stay in the log at most, however few they are.
  public long retainedBytes() {
    return 2 * flushBytes;
  }

  /// The same in a cluster of which somebody vouches for the clocks: timestamps are closed ahead of
  /// them (rule S9).
  public Tuning under(ClockBound bound) {
    return bound.isKnown()
        ? with(
            settings.closing(
                -bound.aheadMillis(),
                Math.min(settings.closeMicros(), ClockBound.CLOSE_MICROS),
                settings.snapshotMillis()))
        : this;
  }

  /// The same with other participants.
  public Tuning with(Settings other) {
    return new Tuning(
        timing,
        other,
        flushBytes,
        flushEntries,
        flushMicros,
        retainedEntries,
        clockOffsetMillisMax,
        fastPath,
        placement,
        bufferBytes);
  }

  /// The same with another policy for leaders.
  public Tuning withPlacement(PlacementPolicy other) {
    return new Tuning(
        timing,
        settings,
        flushBytes,
        flushEntries,
        flushMicros,
        retainedEntries,
        clockOffsetMillisMax,
        fastPath,
        other,
        bufferBytes);
  }

  /// The same with other memory limits.
  public Tuning withBufferBytes(long other) {
    return new Tuning(
        timing,
        settings,
        flushBytes,
        flushEntries,
        flushMicros,
        retainedEntries,
        clockOffsetMillisMax,
        fastPath,
        placement,
        other);
  }

  /// The same with other electorates.
  public Tuning withFastPath(FastPath other) {
    return new Tuning(
        timing,
        settings,
        flushBytes,
        flushEntries,
        flushMicros,
        retainedEntries,
        clockOffsetMillisMax,
        other,
        placement,
        bufferBytes);
  }
}
