package meridian.federation.validate;

import meridian.state.ProgramEffects;

/// Counts the work that a block causes, in the same way on all replicas. A small request can scan
/// or write much, so a block's size is no bound.
final class WorkMeter {
  /// A unit is about one key visited.
  static final int UNITS_MAX = 200_000;

  private static final long UNITS_PER_PROGRAM = 200;
  private static final int WRITTEN_BYTES_PER_UNIT = 32;

  private long units;

  void reset() {
    units = 0;
  }

  void add(long more) {
    units += more;
  }

  void ran(ProgramEffects effects) {
    units += UNITS_PER_PROGRAM * effects.ends().size();
    effects.writes().forEach(write -> add(write.sizeBytes() / WRITTEN_BYTES_PER_UNIT));
  }

  boolean isSpent() {
    return units >= UNITS_MAX;
  }
}
