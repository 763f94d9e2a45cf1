package meridian.simulate;

import meridian.node.Node;
import meridian.runtime.Prefetcher;
import meridian.sim.Chance;
import meridian.sim.Machine;

/// The page faults of one simulated process, and the threads of its [Prefetcher].
final class ColdCache {
  private static final long READ_MICROS_MAX = 20_000;
  private final Fleet fleet;
  private final Chance chance;
  private final ControlledNode process;
  private long faults;

  private ColdCache(Fleet fleet, Chance chance, ControlledNode process) {
    this.fleet = fleet;
    this.chance = chance;
    this.process = process;
  }

  static Node prefetching(Node server, Fleet fleet, Machine.Boot boot, ControlledNode process) {
    var cache = new ColdCache(fleet, boot.chance().split("page faults"), process);
    return new Prefetcher(server, boot.state(), cache::sampleFaults, cache::read);
  }

  /// The prefetcher samples ten times per second, so it is active for about two thirds of a run.
  private long sampleFaults() {
    faults += fleet.has(Ingredient.COLD_CACHES) && chance.percent(2) ? 100 : 0;
    return faults;
  }

  private void read(Runnable batch) {
    fleet.world().tally().count("prefetches");
    fleet
        .world()
        .after(
            chance.skewed(READ_MICROS_MAX), () -> process.post(new Peer.Event("prefetch", batch)));
  }
}
