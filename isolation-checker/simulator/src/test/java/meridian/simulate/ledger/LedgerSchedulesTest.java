package meridian.simulate.ledger;

import static meridian.simulate.control.SimOperator.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;
import meridian.directory.Automation;
import meridian.directory.ClusterMap.State;
import meridian.directory.ReplicaPlanner;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.participant.group.Settings;
import meridian.shard.Tuning;
import meridian.simulate.control.AdminEpisodes;
import meridian.simulate.control.ControlCluster;
import meridian.simulate.control.ControlFaults;
import meridian.simulate.control.ControlPlan;
import meridian.simulate.control.SimOperator;
import meridian.simulate.kernel.Trace;
import meridian.storage.StoredChains;
import meridian.storage.memory.MemoryDisk;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests the ledger's hash chains under the production control plane, in virtual time.
@Tag("slow")
class LedgerSchedulesTest {
  private static final Settings SHORT_MEMORY =
      Settings.builder()
          .outcomeMillis(20_000)
          .collectMicros(1_000_000)
          .snapshotMillis(10_000)
          .build();

  /// Logs are short, so a new replica needs a state transfer and lacks the earlier blocks.
  private static final Tuning TUNING =
      Tuning.builder()
          .settings(SHORT_MEMORY)
          .flushBytes(1 << 20)
          .flushEntries(20)
          .flushMicros(SECONDS)
          .retainedEntries(10)
          .build();

  private final ControlCluster cluster =
      new ControlCluster(1, ControlPlan.of(3, 3, TUNING, 1_000), Trace.silent());
  private final SimOperator operator = new SimOperator(cluster, 90 * SECONDS);
  private final AdminEpisodes episodes =
      new AdminEpisodes(cluster, operator, new ControlFaults(cluster, operator));

  @BeforeEach
  void start() {
    operator.awaitSetup();
    operator.change("no automation", map -> map.with(Automation.NONE));
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void aLearnerFollowsASplitAMoveAndAMergeUnderLoad() {
    var ledger = new LedgerChecks(cluster);
    operator.await("the learner's first snapshot", ledger::hasLearnerSnapshot);
    ShardId next = operator.map().shardMap().nextId();
    episodes.play(AdminEpisodes.Kind.SPLIT);
    operator.await("the new shard", () -> operator.map().shard(next).isPresent());
    NodeId leaving = cluster.servers().getFirst();
    NodeId joined = operator.join(cluster.machine(leaving).region());
    operator.repeat(
        "the move of " + next,
        SimOperator.ordering(planner -> planner.move(next, leaving, joined)),
        map -> map.shard(next).orElseThrow().members().contains(joined));
    List<ShardId> shards = List.copyOf(operator.map().shards().keySet());
    episodes.play(AdminEpisodes.Kind.MERGE);
    operator.await(
        "the merge", () -> shards.stream().anyMatch(operator.map().shardMap()::isDissolved));
    operator.stopClients();
    operator.awaitResolved(ledger::unsettled);
    ledger.verifyChains();
  }

  @Test
  void aVerificationWaitsForTheRepairOfABlock() {
    var ledger = new LedgerChecks(cluster);
    operator.await("the learner's first snapshot", ledger::hasLearnerSnapshot);
    operator.stopClients();
    MemoryDisk disk = cluster.machine(cluster.servers().getFirst()).volume().stores().disk();
    for (int seed = 0, faults = 0; faults < 5; seed++) {
      operator.awaitResolved(ledger::unsettled);
      MemoryDisk trial = disk.copy();
      trial.damage(MemoryDisk.Fault.FLIPPED_BIT, new Random(seed));
      if (trial.findDamage().isEmpty() && lacksBlock(trial.openState().chains())) {
        disk.damage(MemoryDisk.Fault.FLIPPED_BIT, new Random(seed));
        faults++;
        operator.awaitResolved(ledger::unsettled);
        ledger.verifyChains();
        operator.await("the flush", () -> !lacksBlock(disk.copy().openState().chains()));
      }
    }
  }

  private static boolean lacksBlock(StoredChains chains) {
    return chains.indexes().entrySet().stream()
        .anyMatch(
            chain ->
                LongStream.range(0, chain.getValue().current().to())
                    .anyMatch(height -> chains.block(chain.getKey(), height).isEmpty()));
  }

  @Test
  void aServerIsRetiredOnlyAfterItsBlocksAreCopied() {
    retireFounders(false);
  }

  @Test
  void afterAMergeOnlyARunningServerIsRetired() {
    retireFounders(true);
  }

  private void retireFounders(boolean merges) {
    operator.stopClients();
    var ledger = new LedgerChecks(cluster);
    operator.awaitResolved(ledger::unsettled);
    if (merges) {
      episodes.play(AdminEpisodes.Kind.MERGE);
      operator.await("the end of s1", () -> operator.map().shardMap().isDissolved(new ShardId(1)));
    } else {
      operator.pause(60 * SECONDS); // The logs no longer reach back to the first blocks.
    }
    List<NodeId> founders = cluster.servers();
    NodeId leaving = founders.getFirst();
    NodeId joined = operator.join(cluster.machine(leaving).region());
    cluster.machine(joined).setLosesBlocks(true);
    for (ShardId shard : operator.map().shards().keySet()) {
      operator.repeat(
          "the move of " + shard,
          SimOperator.ordering(
              _ -> List.of(new ReplicaPlanner.MembershipOrder(shard, 0, List.of(joined)))),
          map -> map.shard(shard).orElseThrow().members().equals(List.of(joined)));
    }
    // Dissolved chains are offered every 10 s. The new server then has all heads, but no old
    // blocks.
    operator.pause(12 * SECONDS);
    assertEquals(
        Optional.empty(),
        operator.ask(joined, server -> server.admin().set(leaving, State.RETIRED)));

    founders.forEach(id -> cluster.world().machine(id).crash());
    operator.pause(5 * SECONDS);
    assertEquals(
        Optional.empty(),
        operator.ask(joined, server -> server.admin().retireKeepingLedger(leaving)));

    List<NodeId> others = founders.subList(1, founders.size());

    operator.restart(others);
    operator.pause(3 * SECONDS);
    assertEquals(
        merges ? Optional.empty() : Optional.of(leaving + " is retired"),
        operator.ask(joined, server -> server.admin().retireKeepingLedger(leaving)));

    cluster.machine(joined).setLosesBlocks(false);
    cluster.world().machine(leaving).boot();
    founders.forEach(episodes::retire);
    operator.restart(List.of(joined));
    operator.awaitResolved(ledger::unsettled);
    ledger.verifyChains();
  }

  @Test
  void aChainThatNoRunningServerHasDelaysRetirementUntilTheServerRuns() {
    operator.stopClients();
    episodes.play(AdminEpisodes.Kind.MERGE);
    operator.await("the end of s1", () -> operator.map().shardMap().isDissolved(new ShardId(1)));
    operator.pause(5 * SECONDS);
    operator.awaitResolved(new LedgerChecks(cluster)::unsettled);
    NodeId founder = cluster.servers().getFirst();
    NodeId leaving = operator.join(cluster.machine(founder).region());
    NodeId other = operator.join(cluster.machine(founder).region());
    List.of(leaving, other).forEach(id -> cluster.world().machine(id).crash());
    operator.pause(5 * SECONDS);
    assertEquals(
        Optional.empty(),
        operator.ask(founder, server -> server.admin().retireKeepingLedger(leaving)));

    operator.restart(List.of(other));
    operator.pause(3 * SECONDS);
    assertEquals(
        Optional.empty(),
        operator.ask(founder, server -> server.admin().retireKeepingLedger(leaving)));

    operator.restart(List.of(leaving));
    operator.pause(3 * SECONDS);
    assertEquals(
        Optional.of(leaving + " is retired"),
        operator.ask(founder, server -> server.admin().retireKeepingLedger(leaving)));
  }
}
