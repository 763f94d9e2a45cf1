package meridian.simulate.fixed;

import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import meridian.model.NodeId;
import meridian.participant.group.Settings;
import meridian.paxos.Timing;
import meridian.shard.Tuning;
import meridian.simulate.cluster.RandomResourceLimits;
import meridian.simulate.fault.DisruptionKind;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.workload.MixedLoad;
import meridian.validation.WorkLimits;

/// Shrinks a plan to a swarm run: few shards and keys, tiny limits and busy clients, so that
/// flushes, transfers and the collection of versions and outcomes all occur within seconds.
public final class SwarmPlans {
  private static final long MILLIS = 1_000;
  private static final long SECONDS = 1_000_000;
  private static final int CROWD_CLIENTS = 16;
  private static final int BUSY_PERCENT = 3;
  private static final long LARGE_FLUSH_BYTES = 1L << 20;
  private static final long NEAR_ROUND_TRIP_MICROS = 80 * MILLIS;

  private SwarmPlans() {}

  public static SimulationPlan of(SimulationPlan full, SeededRandom chance) {
    return of(full, chance, false);
  }

  /// Shrinks a plan for a [MixedLoad], with a retention so short that a run can wait for
  /// collection.
  static SimulationPlan mixed(SimulationPlan full, SeededRandom chance) {
    return of(full, chance, true);
  }

  /// Shortens the retention of versions and log entries, so that a replica that is down for a few
  /// seconds needs a state transfer. Clients slow down, so that keys stay deleted until they are
  /// collected.
  static SimulationPlan forMissedDeletions(SimulationPlan plan) {
    Tuning tuning = plan.tuning();
    Settings settings =
        tuning.settings().toBuilder().snapshotMillis(1_500).collectMicros(300 * MILLIS).build();
    return new SimulationPlan(
        plan.servers(),
        plan.coordinators(),
        plan.clients(),
        plan.delaysMicros(),
        plan.layout(),
        tuning.toBuilder().settings(settings).retainedEntries(0).flushMicros(100 * MILLIS).build(),
        300 * MILLIS,
        plan.mixesLevels(),
        plan.clocks(),
        plan.oneKeyShards(),
        plan.mix(),
        true);
  }

  /// Restores five of the full plan's clients, with short pauses, for workloads whose checks need
  /// overlapping transactions.
  static SimulationPlan withBusyClients(SimulationPlan plan, SimulationPlan full) {
    return new SimulationPlan(
        plan.servers(),
        plan.coordinators(),
        full.clients().subList(0, 5),
        plan.delaysMicros(),
        plan.layout(),
        plan.tuning(),
        100 * MILLIS,
        false,
        plan.clocks(),
        plan.oneKeyShards(),
        plan.mix(),
        true);
  }

  /// Adds clients with short pauses, so that each shard gets several requests at a time.
  static SimulationPlan withCrowd(SimulationPlan plan) {
    long first = plan.clients().getFirst().number();
    return new SimulationPlan(
        plan.servers(),
        plan.coordinators(),
        LongStream.range(first, first + CROWD_CLIENTS).mapToObj(NodeId::new).toList(),
        plan.delaysMicros(),
        plan.layout(),
        plan.tuning(),
        30 * MILLIS,
        plan.mixesLevels(),
        plan.clocks(),
        plan.oneKeyShards(),
        plan.mix(),
        true);
  }

  /// Restores the lifetimes of transactions and their outcomes. SQL clients wait for row locks for
  /// longer than the tiny ones, and would then hold their locks while they ask for a forgotten
  /// outcome.
  static SimulationPlan withLongTransactions(SimulationPlan plan) {
    Settings usual = Tuning.DEFAULT.settings();
    Settings settings =
        plan.tuning().settings().toBuilder()
            .txnMillisMax(usual.txnMillisMax())
            .outcomeMillis(usual.outcomeMillis())
            .build();
    return plan.with(plan.tuning().toBuilder().settings(settings).build());
  }

  private static SimulationPlan of(SimulationPlan full, SeededRandom chance, boolean isMixed) {
    Tuning tuning =
        tuning(full.tuning(), full.roundTripMicrosMax(), fewWaiters(full), isMixed, chance);
    if (full.has(DisruptionKind.PARTIAL_RESTARTS) || full.has(DisruptionKind.GAPS)) {
      // New and absent members must need a transfer, and its source must flush meanwhile.
      tuning = tuning.toBuilder().retainedEntries(0).flushMicros(100 * MILLIS).build();
    }
    return new SimulationPlan(
        full.servers(),
        full.coordinators(),
        full.clients().subList(0, isMixed ? MixedLoad.CLIENTS : (int) chance.between(2, 5)),
        full.delaysMicros(),
        full.layout(),
        RandomResourceLimits.memory(
            tuning,
            (full.roundTripMicrosMax() + 300 * MILLIS) / tuning.settings().closeMicros(),
            512,
            chance.split("memory")),
        isMixed ? 400 * MILLIS : chance.pick(List.of(30 * MILLIS, 100 * MILLIS, 300 * MILLIS)),
        full.mixesLevels() && !isMixed,
        full.clocks(),
        full.oneKeyShards(),
        full.mix(),
        true);
  }

  /// Returns a small limit for a leader's queue of waiting requests: two, plus one per node if
  /// regions are distant. Every node polls the map, and a poll may wait for a round trip, so polls
  /// alone would otherwise fill the queue and starve reads of the whole map.
  private static int fewWaiters(SimulationPlan plan) {
    long pollers =
        Stream.concat(plan.servers().stream(), plan.coordinators().stream()).distinct().count();
    return 2 + (plan.roundTripMicrosMax() > NEAR_ROUND_TRIP_MICROS ? (int) pollers : 0);
  }

  /// Draws tiny limits. They scale with the round-trip time, or no transaction could finish in
  /// time.
  private static Tuning tuning(
      Tuning full, long roundTripMicros, int fewWaiters, boolean isMixed, SeededRandom chance) {
    Settings usual = full.settings();
    long txnMillisMax = chance.pick(List.of(1_000L, 3_000L)) + 15 * roundTripMicros / MILLIS;
    WorkLimits drawn = RandomResourceLimits.budgets(chance.split("budgets"), roundTripMicros);
    WorkLimits budgets = isMixed ? forSteadyLoad(drawn, roundTripMicros) : drawn;
    // Closing timestamps frequently keeps log entries in flight at all times, as on a busy shard.
    boolean isBusy = chance.split("busy").percent(BUSY_PERCENT);
    Settings settings =
        usual.toBuilder()
            .orphanMicros(
                chance.pick(List.of(100 * MILLIS + 3 * roundTripMicros, usual.orphanMicros())))
            .outcomeMillis(
                chance.pick(
                    List.of(2_000 + txnMillisMax, 2_000 + txnMillisMax, usual.outcomeMillis())))
            .collectMicros(chance.pick(List.of(300 * MILLIS, SECONDS)))
            .closeMicros(isBusy ? 20 * MILLIS : usual.closeMicros())
            .snapshotMillis(
                isMixed || budgets.horizonSamplesMax() < usual.budgets().horizonSamplesMax()
                    ? 1_500L
                    : chance.pick(List.of(1_500L, 1_500L, usual.snapshotMillis())))
            .waitersMax(chance.pick(List.of(fewWaiters, usual.waitersMax())))
            .unappliedMax(
                chance.pick(
                    List.of(8 + (int) (roundTripMicros / (10 * MILLIS)), usual.unappliedMax())))
            .txnMillisMax(txnMillisMax)
            .budgets(budgets)
            .build();
    Timing timing = full.timing();
    return Tuning.builder()
        .timing(
            isBusy
                ? new Timing(
                    timing.heartbeatMicros(), timing.suspectMicros(), timing.resendMicros(), 0)
                : timing)
        .settings(settings)
        .flushBytes(chance.pick(List.of(1L << 11, LARGE_FLUSH_BYTES)))
        .flushEntries(chance.pick(List.of(5L, 20L, 200L)))
        .flushMicros(chance.pick(List.of(100 * MILLIS, 500 * MILLIS, 3 * SECONDS)))
        .retainedEntries(chance.pick(List.of(0L, 0L, 10L, 500L)))
        .clockOffsetMillisMax(full.clockOffsetMillisMax())
        .fastPath(full.fastPath())
        .placement(full.placement())
        .build();
  }

  /// Raises the work limits so that background work keeps up with a [MixedLoad].
  ///
  /// Two limits matter. Per round trip, the cleanup of a deleted range scans at most `scanKeysMax`
  /// keys, and a watch reads one page, which is no larger than the change index
  /// (`indexPositionsMin`). Both limits must be several times the number of writes per round trip,
  /// because the backup reads only half of the time, and pages are only half full after the index
  /// overflows.
  static WorkLimits forSteadyLoad(WorkLimits drawn, long roundTripMicros) {
    int written = (int) (MixedLoad.CHANGES_PER_SECOND * roundTripMicros / SECONDS);
    return new WorkLimits(
        Math.max(drawn.scanKeysMax(), 10 + 6 * written),
        drawn.horizonSamplesMax(),
        drawn.contendedKeysMax(),
        drawn.indexPositionsMin() + 12 * written);
  }

  /// Whether state transfers and migrations copy enough data per round trip to keep up with any
  /// workload's writes.
  static boolean hasLargeChunks(SimulationPlan plan) {
    Tuning tuning = plan.tuning();
    return tuning.flushBytes() >= LARGE_FLUSH_BYTES
        && tuning.bufferBytes() >= Tuning.DEFAULT.bufferBytes()
        && tuning.settings().budgets().scanKeysMax() >= WorkLimits.DEFAULT.scanKeysMax()
        && !plan.has(DisruptionKind.NARROW_LINKS);
  }
}
