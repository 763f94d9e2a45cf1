package meridian.participant.maintenance;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.entry.Command;
import meridian.model.Limits;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.node.Now;
import meridian.participant.group.Settings;
import meridian.state.ShardState;
import meridian.state.SnapshotClaims;

/// Computes how far the horizon may advance. Old versions are retained for the longest allowed
/// transaction, for the configured snapshot age, and for the snapshots that readers have claimed.
///
/// It works from samples of when each slot was applied, so a replica advances the horizon only
/// after it has run for long enough.
public final class HorizonTracker {
  private static final long SAMPLE_MICROS = 1_000_000;

  /// A replica that applies no entry for this long assumes that it was disconnected, since a
  /// connected one applies a `Collect` more often. A shorter outage cannot make a reader's request
  /// to retain a snapshot expire.
  private static final long CUT_OFF_MICROS = Limits.SNAPSHOT_SILENCE_MICROS_MAX / 2;

  /// When a slot was applied, and the largest timestamp in the log up to it.
  private record Sample(long micros, Timestamp ctsMax) {}

  private final Settings settings;
  private final ShardState shardState;
  private final NavigableMap<Long, Sample> samples = new TreeMap<>();

  /// Claims need no replication: readers renew them at every replica within seconds, and a
  /// restarted replica waits much longer before it collects anything.
  private final SnapshotClaims claims = new SnapshotClaims();

  private long appliedMicros;

  /// Change feeds need the history after this timestamp (rule W13).
  private Timestamp protectedFrom = Timestamp.MAX;

  public HorizonTracker(Settings settings, ShardState shardState) {
    this.settings = settings;
    this.shardState = shardState;
  }

  /// Samples the applied slot, if a sample is due. Called after each applied entry.
  public void applied(Now now) {
    keepAllIfCutOff(now);
    appliedMicros = now.monotonicMicros();
    int samplesMax = settings.budgets().horizonSamplesMax();
    long gap = Math.max(SAMPLE_MICROS, 2_000 * settings.snapshotMillis() / samplesMax);
    if (samples.isEmpty()
        || now.monotonicMicros() - samples.lastEntry().getValue().micros() >= gap) {
      samples.put(shardState.slot(), new Sample(now.monotonicMicros(), shardState.ctsMax()));
      samples.headMap(shardState.horizonSlot()).clear();
      if (samples.size() > samplesMax) {
        thin(now);
      }
    }
  }

  /// Drops the sample whose removal leaves the smallest gap relative to its age. The oldest sample
  /// is kept: the horizon advances only to a sample, so it could not follow a reader older than all
  /// samples. So is the second oldest, or the horizon's next step could recede just before a
  /// lagging reader reaches it.
  private void thin(Now now) {
    List<Map.Entry<Long, Sample>> all = List.copyOf(samples.entrySet());
    int densest = 2;
    double gapMin = Double.MAX_VALUE;
    for (int i = 2; i < all.size() - 1; i++) {
      long earlier = all.get(i - 1).getValue().micros();
      long later = all.get(i + 1).getValue().micros();
      double gap = (later - earlier) / (double) (now.monotonicMicros() - earlier);
      if (gap < gapMin) {
        gapMin = gap;
        densest = i;
      }
    }
    samples.remove(all.get(densest).getKey());
  }

  /// Records a reader's claim on the snapshots at or after a timestamp.
  public void keep(Timestamp at, Now now) {
    claims.add(at, now);
  }

  void protect(Timestamp oldestOfFeeds) {
    protectedFrom = oldestOfFeeds;
  }

  /// Retains all versions until readers have had time to renew their requests to retain snapshots.
  /// Called when this replica may have missed such requests (rule G5).
  public void missedClaims(Now now) {
    keep(Timestamp.ZERO, now);
  }

  private void keepAllIfCutOff(Now now) {
    if (!samples.isEmpty() && now.monotonicMicros() - appliedMicros > CUT_OFF_MICROS) {
      missedClaims(now);
    }
  }

  /// Returns the oldest timestamp at which the state must remain readable.
  private Timestamp oldest(Timestamp clock, Now now) {
    Timestamp oldest =
        Timestamp.min(clock.minusMillis(settings.snapshotMillis()), claims.oldest(now));
    return Timestamp.max(oldest, clock.minusMillis(Limits.SNAPSHOT_KEPT_MILLIS_MAX));
  }

  /// A claim also keeps the slots of its time, against which a long transaction is validated. The
  /// samples' timestamps cannot tell that time while nothing commits.
  private long keptMillis(Timestamp clock, Now now) {
    return Math.clamp(
        clock.millis() - Timestamp.min(clock, claims.oldest(now)).millis(),
        settings.txnMillisMax(),
        Math.max(settings.txnMillisMax(), Limits.TXN_LIFETIME_MILLIS_MAX));
  }

  /// Returns a command that advances the horizon to the last sampled slot that is too old for both
  /// open transactions and snapshots (rule G5). Versions overwritten, and deletions made, up to
  /// that slot may be collected.
  Command.Collect collect(
      Timestamp watermark, SortedMap<ShardId, Timestamp> resolved, Timestamp clock, Now now) {
    keepAllIfCutOff(now);
    long before = now.monotonicMicros() - 1_000 * keptMillis(clock, now);
    Timestamp oldest = Timestamp.min(oldest(clock, now), protectedFrom);
    long slot = shardState.horizonSlot();
    long staged = shardState.stages().slotFirst(); // See rule L50.
    // Do not start from this replica's own horizon: a repair may have raised it, while other
    // replicas still have those versions.
    Timestamp ts = Timestamp.ZERO;
    for (Map.Entry<Long, Sample> entry : samples.headMap(staged).entrySet()) {
      Sample sample = entry.getValue();
      if (sample.micros() > before || sample.ctsMax().isAfter(oldest)) {
        break;
      }
      slot = Math.max(slot, entry.getKey());
      ts = Timestamp.max(ts, sample.ctsMax());
    }
    return new Command.Collect(watermark, resolved, slot, ts);
  }
}
