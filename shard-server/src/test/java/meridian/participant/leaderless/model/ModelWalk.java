package meridian.participant.leaderless.model;

import static meridian.participant.leaderless.model.ModelShard.KEYS;
import static meridian.participant.leaderless.model.ModelShard.TXNS;
import static meridian.participant.leaderless.model.ModelShard.has;

import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/// One random schedule of clients and faults. Other shards appear as what they can do to a
/// transaction: abort it, delay its decision, or raise its timestamp.
final class ModelWalk {
  private enum Action {
    DELIVER_ONE(200, 0),
    BEGIN(25, 0),
    COORDINATE(60, 3),
    APPLY(60, 0),
    READ(30, 0),
    CAMPAIGN(4, 0),
    RESTART(4, 0),
    STOP_OR_START(2, 0),
    PARTITION(30, 0),
    LOSE_VOTES(1, 0),
    RESEND(8, 0),
    REPLICATE(50, 0),
    SERVE(90, 7),
    RECORD(25, 1),
    CLOSE_TIMESTAMP(8, 1),
    SWITCH_MODE(6, 0),
    DELIVER_MANY(15, 0),
    ELECT(12, 2),
    WORK(34, 0),
    PROPOSE(34, 5),
    ISOLATE_MINORITY(10, 3),
    CATCH_UP(20, 2);

    final int weight;
    final int coarseWeight;

    Action(int weight, int coarseWeight) {
      this.weight = weight;
      this.coarseWeight = coarseWeight;
    }
  }

  private final ModelShard shard;
  private final SplittableRandom random;

  /// The larger, the more rarely a coordinator retries or gives up.
  private final int patience;

  /// Whether the walk takes only large steps, with two transactions at a time on one key.
  private final boolean isCoarse;

  private Optional<ModelStrictRead> read = Optional.empty();
  private int begun;

  ModelWalk(ModelShard shard) {
    this.shard = shard;
    this.random = shard.random;
    this.patience = 20 << random.nextInt(4);
    this.isCoarse = shard.chance(33);
  }

  /// @throws ModelOracle.Violation if a check fails
  void run() {
    drawTransactions();
    shard.replicas.getFirst().lead();
    shard.replicas.getFirst().replicate();
    shard.deliverAll();
    NavigableMap<Integer, Action> byCumulativeWeight = new TreeMap<>();
    int total = 0;
    for (Action action : Action.values()) {
      total += drawWeight(action);
      byCumulativeWeight.putIfAbsent(total, action);
    }
    int steps = isCoarse ? random.nextInt(10, 120) : random.nextInt(100, 150 * shard.size);
    for (; shard.step < steps; shard.step++) {
      take(byCumulativeWeight.higherEntry(random.nextInt(total)).getValue());
    }
    finish();
  }

  private void drawTransactions() {
    int keySets = 1 << (isCoarse ? 1 : random.nextInt(1, KEYS + 1));
    for (ModelTxn txn : shard.txns) {
      txn.isOnePhase = shard.hasDependencies && shard.chance(75);
      while ((txn.reads | txn.writes) == 0) {
        txn.writes = random.nextInt(keySets) & (shard.chance(50) ? random.nextInt(keySets) : -1);
        txn.reads = shard.chance(50) ? 0 : random.nextInt(keySets);
      }
      for (ModelTxn other : shard.txns.subList(0, txn.id)) {
        if (txn.writesKeyOf(other) || other.writesKeyOf(txn)) {
          txn.conflicts |= other.bit;
          other.conflicts |= txn.bit;
        }
      }
    }
  }

  /// Gives each walk its own mix, in which some actions never happen and others often.
  private int drawWeight(Action action) {
    boolean isOptional = action.weight < 35 && action != Action.BEGIN;
    int factor = List.of(isOptional ? 0 : 1, 1, 12, 4, 4).get(random.nextInt(5));
    return isCoarse
        ? action.coarseWeight * (2 + random.nextInt(3))
        : action.weight * (action == Action.DELIVER_ONE ? 2 * shard.size - 2 : factor);
  }

  private void take(Action action) {
    ModelReplica replica = shard.anyReplica();
    Optional<ModelReplica> running = Optional.of(replica).filter(one -> !one.isDown);
    Optional<ModelReplica> leading = anyLeader();
    ModelTxn txn = anyTransaction();
    switch (action) {
      case DELIVER_ONE -> shard.deliverAny();
      case BEGIN -> beginNext();
      case COORDINATE -> coordinate(txn);
      case APPLY -> running.ifPresent(one -> one.apply(shard.chance(70)));
      case READ -> continueRead(replica);
      case CAMPAIGN -> replica.campaign();
      case RESTART -> running.ifPresent(ModelReplica::restart);
      case STOP_OR_START -> stopOrStart(replica);
      case PARTITION -> shard.cutOff = shard.chance(25) ? 0 : random.nextInt(1 << shard.size);
      case LOSE_VOTES -> {
        if (!hasLostVotes()) {
          replica.voter.loseVotes();
        }
      }
      case RESEND -> replica.voter.sendProposal(txn);
      case REPLICATE -> leading.ifPresent(one -> replicate(one, replica));
      case SERVE -> leading.filter(_ -> txn.isBegun).ifPresent(one -> one.leader.serve(txn));
      case RECORD -> leading.ifPresent(one -> one.leader.recordSome());
      case CLOSE_TIMESTAMP -> leading.ifPresent(one -> one.leader.closeTimestamp());
      case SWITCH_MODE -> leading.ifPresent(one -> one.leader.switchMode(shard.chance(25)));
      case DELIVER_MANY -> shard.deliverUnblocked();
      case ELECT -> {
        replica.campaign();
        shard.deliverUnblocked();
      }
      case WORK -> {
        int rounds = random.nextInt(1, 4);
        leading.ifPresent(one -> work(one, rounds));
      }
      case PROPOSE -> propose(replica, txn);
      case ISOLATE_MINORITY -> isolateMinority();
      case CATCH_UP -> leading.ifPresent(one -> catchUp(one, () -> true));
    }
  }

  private Optional<ModelReplica> anyLeader() {
    int first = random.nextInt(shard.size);
    for (int i = 0; i < shard.size; i++) {
      ModelReplica replica = shard.replicas.get((first + i) % shard.size);
      if (replica.leads) {
        return Optional.of(replica);
      }
    }
    return Optional.empty();
  }

  private ModelTxn anyTransaction() {
    int any = random.nextInt(TXNS);
    while (isCoarse && begun < TXNS && (begun < 2 || hasEnded(shard.txns.get(begun - 2)))) {
      beginNext();
    }
    return shard.txns.get(isCoarse ? begun - 1 - random.nextInt(2) : any);
  }

  private boolean hasEnded(ModelTxn txn) {
    return shard.oracle.chosen.hasOutcome(txn.id) || (txn.isOnePhase && txn.isCommitted);
  }

  private void beginNext() {
    if (begun == TXNS) {
      return;
    }
    ModelTxn txn = shard.txns.get(begun++);
    ModelReplica nearest = shard.anyReplica();
    txn.isBegun = true;
    txn.proposedTs = shard.clock() + random.nextInt(-2, 5);
    for (int key = 0; key < KEYS; key++) {
      txn.seen[key] = nearest.voter.commits.newestVersion(key);
      txn.unloggedReads |= txn.seen[key] == nearest.applied.versionTs[key] ? 0 : 1 << key;
    }
    shard.trace("begin", txn.id, "reads", txn.reads, "writes", txn.writes, "sees", txn.seen);
    txn.wantsLeader = shard.chance(25);
    if (!txn.wantsLeader && !isCoarse) {
      nearest.voter.propose(txn, txn.proposedTs);
    }
  }

  private void coordinate(ModelTxn txn) {
    if (!txn.isBegun || txn.isOver()) {
      return;
    }
    if (txn.holdsLocks() && shard.chance(85)) {
      shard.oracle.commit(txn);
      return;
    }
    int choice = random.nextInt(patience);
    if (choice < 5) {
      shard.anyReplica().voter.propose(txn, txn.proposedTs + random.nextInt(3));
    } else if (choice < 10) {
      txn.wantsLeader = true;
    } else if (choice < 13) {
      txn.wantsFence = true;
    } else if (choice < 14 && !txn.isOnePhase) {
      shard.trace("another shard aborts", txn.id);
      txn.isAborted = true;
    }
  }

  private void propose(ModelReplica proposer, ModelTxn txn) {
    if (txn.isBegun && !txn.isOver()) {
      proposer.voter.propose(txn, shard.clock() + random.nextInt(isCoarse ? 12 : 4));
      shard.deliverUnblocked();
    }
  }

  private void continueRead(ModelReplica replica) {
    ModelStrictRead current = read.orElseGet(() -> new ModelStrictRead(shard));
    read = current.ask(replica) ? Optional.empty() : Optional.of(current);
  }

  private void stopOrStart(ModelReplica replica) {
    if (replica.isDown) {
      replica.isDown = false;
    } else if (shard.running().size() > shard.majority && shard.chance(40)) {
      replica.stop();
    }
  }

  private boolean hasLostVotes() {
    return shard.replicas.stream().anyMatch(replica -> replica.voter.hasLostVotes());
  }

  private void isolateMinority() {
    do {
      shard.cutOff = random.nextInt(1 << shard.size);
    } while (Integer.bitCount(shard.cutOff) != shard.size - shard.majority);
    shard.loseMessages();
  }

  private void replicate(ModelReplica leading, ModelReplica follower) {
    if (shard.chance(40)) {
      leading.replicate();
    } else if (follower.id != leading.id) {
      shard.send(leading.id, follower.id, new ModelMessage.Accept(leading.promised, leading.log));
    }
  }

  private void catchUp(ModelReplica leading, BooleanSupplier applies) {
    leading.replicate();
    shard.deliverUnblocked();
    for (ModelReplica replica : shard.running()) {
      if (applies.getAsBoolean()) {
        replica.apply(true);
      }
    }
  }

  /// Lets a leader and the replicas that it reaches work undisturbed.
  private void work(ModelReplica leading, int rounds) {
    for (int round = 1; round <= rounds && leading.leads; round++) {
      leading.leader.switchMode(false);
      leading.leader.recordSome();
      for (ModelTxn txn : shard.txns.subList(0, begun)) {
        if (txn.holdsLocks() && shard.chance(60)) {
          shard.oracle.commit(txn);
        }
        leading.leader.serve(txn);
      }
      if (round < rounds || !shard.chance(50)) {
        catchUp(leading, () -> shard.chance(80));
      }
    }
  }

  /// Ends the faults, except that a minority may stay silent. Every transaction must then end.
  private void finish() {
    int silent = silenceMinority();
    ModelReplica leading = electForGood();
    int roundsWithoutDecisions = random.nextInt(4);
    for (int round = 0; round < 8 + roundsWithoutDecisions; round++) {
      if (leading.log.mode != ModelLog.Mode.LEADER_BASED) {
        // One silent replica leaves no claim in doubt, so the period need not end.
        leading.leader.switchMode(silent > 1);
      }
      for (ModelTxn txn : shard.txns.subList(0, begun)) {
        if (round >= roundsWithoutDecisions || !has(leading.log.prepared, txn.id)) {
          resolve(txn, leading);
        }
      }
      leading.replicate();
      shard.deliverAll();
    }
    shard.running().forEach(replica -> replica.apply(true));
    shard.oracle.checkEnd();
  }

  private void resolve(ModelTxn txn, ModelReplica leading) {
    txn.wantsFence = true;
    if (txn.holdsLocks()) {
      shard.oracle.commit(txn);
    }
    leading.leader.serve(txn);
  }

  private int silenceMinority() {
    shard.replicas.forEach(replica -> replica.isDown = false);
    int minority = shard.size - shard.majority;
    int silent = hasLostVotes() ? 1 : 0;
    for (int i = 0; i < minority; i++) {
      ModelReplica replica = shard.anyReplica();
      if (silent < minority
          && !replica.isDown
          && !replica.voter.hasLostVotes()
          && shard.chance(60)) {
        replica.stop();
        silent++;
      }
    }
    return silent;
  }

  private ModelReplica electForGood() {
    shard.deliverAll();
    ModelReplica candidate;
    do {
      candidate = shard.anyReplica();
    } while (candidate.isDown);
    candidate.promised =
        shard.replicas.stream().mapToInt(replica -> replica.promised).max().orElseThrow();
    candidate.campaign();
    shard.deliverAll();
    return candidate;
  }
}
