package meridian.federation.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/// One random run. After the network heals, all work must finish while the attacks continue.
final class ModelWalk {
  private static final int RECOVERY_TICKS = 900;
  private static final int WORKLOAD_IDS = 24;
  private static final int PROBES_MAX = 12;
  private static final int CONTESTED_KEYS = 0b10;

  private final ModelWorld world;
  private final ModelRandom random;
  private final ModelScenario scenario;
  private final List<ModelRequest> rekeys = new ArrayList<>();

  /// What the last step has left unfinished.
  private Optional<String> unfinished = Optional.empty();

  ModelWalk(ModelWorld world) {
    this.world = world;
    random = world.random;
    scenario = world.scenario;
  }

  /// @throws ModelOracle.Violation if a check fails
  void run() {
    boolean contestsKey = random.percent(15);
    for (; world.now < ModelWorld.START + scenario.faultTicks; world.now++) {
      step();
    }
    world.isHealed = true;
    world.areFaultySilent |= random.percent(40);
    step();
    commitOnAllShards();
    if (contestsKey) {
      writeContestedKey();
    }
    world.oracle.checkChains();
  }

  private void commitOnAllShards() {
    int deadline = world.now + RECOVERY_TICKS;
    awaitIdle(deadline);
    for (int probes = 1; ; probes++) {
      ModelOracle.check(probes <= PROBES_MAX, "every transaction is refused");
      ModelTxn probe = honestTxn().withRandomKeys(BitMasks.below(world.shape.shards())).begin();
      int retryAt = world.now + 20;
      do {
        advance();
        awaitIdle(deadline);
        if (probe.reportedCommit.isPresent()) {
          return;
        }
      } while (world.now < retryAt);
    }
  }

  /// Rule Z6: an honest member writes a key that a faulty one keeps locking.
  private void writeContestedKey() {
    int deadline = world.now + RECOVERY_TICKS;
    Optional<ModelTxn> writer = Optional.empty();
    for (int tick = 0; writer.filter(txn -> txn.reportedCommit.isPresent()).isEmpty(); tick++) {
      ModelOracle.check(world.ids < ModelWorld.IDS - 1, "a faulty member holds a key forever");
      if (tick % 20 == 0) {
        world.adversary.lock(CONTESTED_KEYS);
      }
      if (tick % 25 == 24 && writer.filter(txn -> txn.hasClient && txn.ended == 0).isEmpty()) {
        writer = Optional.of(honestTxn().asProgram(CONTESTED_KEYS, CONTESTED_KEYS).begin());
      }
      advance();
    }
    awaitIdle(deadline);
    world.reached.add("contested key");
  }

  private void awaitIdle(int deadline) {
    while (unfinished.isPresent()) {
      ModelOracle.check(world.now <= deadline, unfinished.get());
      advance();
    }
  }

  private void advance() {
    world.now++;
    step();
  }

  private void step() {
    world.network.deliverDue();
    for (ModelShard shard : world.shards) {
      for (ModelReplica replica : shard.replicas) {
        if (replica.isUp()) {
          replica.tick();
        }
      }
      world.adversary.attack(shard);
      if (!world.isHealed) {
        injectFaults(shard);
      }
    }
    if (!world.isHealed) {
      startWork();
    }
    unfinished = world.isHealed ? world.oracle.unlogged() : Optional.empty();
    continueWork();
  }

  private void injectFaults(ModelShard shard) {
    if (random.below(scenario.partitionTicks) == 0) {
      world.network.repartition(shard);
    }
    if (random.percent(scenario.deposePercent)) {
      for (ModelReplica replica : shard.replicas) {
        if (replica.isUp() && random.percent(70)) {
          replica.pacemaker.requestNextView();
        }
      }
    }
    if (random.percent(scenario.crashPercent)) {
      ModelReplica victim = random.pick(shard.replicas);
      if (victim.isUp()) {
        victim.crash();
      }
    }
  }

  private ModelTxn honestTxn() {
    return new ModelTxn(world, world.someHonestMember());
  }

  private void startWork() {
    if (scenario.rekeyAt.equals(OptionalInt.of(world.now))) {
      ModelTxn txn = honestTxn();
      world.shards.forEach(
          shard -> rekeys.add(new ModelRequest(ModelRequest.Kind.REKEY, txn, shard)));
    }
    if (world.ids < WORKLOAD_IDS && random.percent(scenario.loadPercent)) {
      honestTxn().withRandomKeys(world.someShards()).begin();
    }
    if (world.ids < WORKLOAD_IDS
        && !scenario.startsSilent
        && random.percent(scenario.loadPercent / 3)) {
      world.adversary.coordinate();
    }
    if (random.percent(4)) {
      ModelRead.begin(world, world.someHonestMember(), random.below(world.shape.keys()));
    }
    if (world.ids < WORKLOAD_IDS && random.percent(1)) {
      sendNoteOnce();
    }
    ModelShard shard = random.pick(world.shards);
    world.oracle.readSnapshot(
        shard.replicas.get(world.someHonestMember()).state(),
        random.bitOf(world.shape.keysOf(shard.number)));
  }

  private void sendNoteOnce() {
    var note = new ModelRequest(ModelRequest.Kind.NOTE, honestTxn(), random.pick(world.shards));
    note.noteHolders = note.shard.faulty;
    for (ModelReplica to : note.shard.replicas) {
      if (random.percent(30)) {
        world.network.deliverAfter(1, note.txn.member, to, new ModelMessage.Submit(note, false));
      }
    }
  }

  private void continueWork() {
    for (ModelTxn txn : world.txns) {
      if (txn.hasClient) {
        continueTxn(txn);
      }
    }
    for (ModelRead read : world.reads) {
      if (read.ended == 0) {
        read.tick();
        unfinished = Optional.of("a read gets no answer");
      }
    }
    for (ModelRequest rekey : rekeys) {
      if (rekey.shard.committed.state.configuration == 0) {
        if (world.now % 5 == 0) {
          rekey.submit(false);
        }
        unfinished = Optional.of("a key change does not take effect");
      }
    }
  }

  private void continueTxn(ModelTxn txn) {
    txn.report();
    if (txn.ended == 0) {
      unfinished = Optional.of("a client gets no answer");
      if ((world.now + txn.id) % (scenario.stressesFastPath ? 3 : 10) == 0) {
        txn.retryOrCancel();
      }
    } else if (txn.reportedCommit.isPresent() && txn.writes != 0 && !world.isHealed) {
      ModelShard participant = world.shards.get(random.bitOf(txn.participants));
      ModelOracle.check(txn.votes.get(participant).isYes(), "a commit is reported despite a NO");
      // A read is most likely to be stale right after a commit.
      if (txn.ended > world.events - 3 && random.percent(30)) {
        ModelRead.begin(world, world.someHonestMember(), random.bitOf(txn.writes));
      }
    }
  }
}
