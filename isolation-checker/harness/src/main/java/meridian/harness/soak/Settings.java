package meridian.harness.soak;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;

/// What to run, and what to call wrong.
///
/// @param faults none for a run that shows what is so anyway
/// @param warmUp until growth is measured
/// @param freezeEvery how often a client more stands still
/// @param pauseMax for how long a shard may take no write
/// @param heapMib of each server
/// @param rate recorded transactions a second
/// @param isMixed whether to add the [MixedLoad]
record Settings(
    Set<Fault> faults,
    Duration time,
    Duration warmUp,
    Duration freezeEvery,
    Duration pauseMax,
    int heapMib,
    int rate,
    boolean isMixed,
    Path out) {
  Settings {
    faults = Set.copyOf(faults);
  }

  boolean has(Fault fault) {
    return faults.contains(fault);
  }
}
