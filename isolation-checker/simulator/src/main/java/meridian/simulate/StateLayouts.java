package meridian.simulate;

import meridian.model.NodeId;

/// Decides when the servers of a run begin to store their state in blocks. It draws no random
/// numbers, so the runs that tests and mutants rely on stay as they are.
record StateLayouts(long seed, boolean isControl) {
  private static final long PINNED_SWARM_SEEDS = 1_000;
  private static final long PINNED_CONTROL_SEEDS = 50;
  private static final long SWITCH_STEP_MICROS = 1_000_000;

  /// Of seven later seeds, one never uses blocks, and in two the servers switch one after another.
  boolean usesBlocks(NodeId server, long nowMicros) {
    if (seed <= (isControl ? PINNED_CONTROL_SEEDS : PINNED_SWARM_SEEDS)) {
      return false;
    }
    return switch ((int) (seed % 7)) {
      case 0 -> false;
      case 1, 2 -> nowMicros >= (2 + (seed + server.number()) % 5) * SWITCH_STEP_MICROS;
      default -> true;
    };
  }
}
