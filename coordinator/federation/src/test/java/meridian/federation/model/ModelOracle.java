package meridian.federation.model;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import meridian.federation.model.ModelBlock.Effect;
import meridian.federation.model.ModelEntry.Receipt;

/// Compares the committed chains with all that clients were told.
final class ModelOracle {
  static final class Violation extends RuntimeException {
    Violation(String message) {
      super(message);
    }
  }

  private record Snapshot(int key, int ts, int writer) {}

  /// Includes the quorums that the faulty replicas could complete.
  final Set<ModelTally> fastQuorums = new LinkedHashSet<>();

  private final ModelWorld world;
  private final List<Snapshot> snapshots = new ArrayList<>();
  private final Map<ModelTxn, List<Effect>> effects = new HashMap<>();
  private final Set<ModelTxn> fenced = new HashSet<>();

  ModelOracle(ModelWorld world) {
    this.world = world;
  }

  static void check(boolean holds, String violation) {
    if (!holds) {
      throw new Violation(violation);
    }
  }

  void readSnapshot(ModelState state, int key) {
    int ts = state.closed;
    for (ModelState.Lock lock : state.locks.values()) {
      if (BitMasks.has(lock.part().writes, key)) {
        ts = Math.min(ts, state.votes.get(lock.part().id()).ts() - 1);
      }
    }
    snapshots.add(new Snapshot(key, ts, state.latest[key].writerAt(ts)));
  }

  /// Returns the violation that remains if the chains log nothing more.
  Optional<String> unlogged() {
    if (world.shards.stream().anyMatch(shard -> !shard.committed.state.locks.isEmpty())) {
      return Optional.of("keys stay locked");
    }
    if (fastQuorums.stream().anyMatch(tally -> !isLogged(tally.request))) {
      return Optional.of("a fast vote is lost");
    }
    // Rule Y5: this many holders remain of a quorum after f have lost their disks.
    int holders = world.has(Flaw.Y5_ONE_HOLDER) ? 1 : world.shape.faults() + 1;
    return world.requests.stream()
        .filter(note -> Integer.bitCount(note.noteHolders) >= holders && !isLogged(note))
        .findFirst()
        .map(_ -> "a note is lost");
  }

  private static boolean isLogged(ModelRequest request) {
    return request.shard.committed.state.votes.containsKey(request.id());
  }

  void checkChains() {
    world.shards.forEach(this::checkChain);
    for (Snapshot read : snapshots) {
      check(
          world.shardOf(read.key).committed.state.latest[read.key].writerAt(read.ts) == read.writer,
          "a snapshot has changed");
    }
    var history = new ModelHistory(world);
    for (ModelTxn txn : world.txns) {
      List<Effect> parts = effects.getOrDefault(txn, List.of());
      if (!parts.isEmpty()) {
        checkCommit(txn, parts);
        parts.forEach(history::add);
      }
      check(
          txn.ended == 0
              || txn.reportedCommit.equals(parts.stream().mapToInt(Effect::ts).findFirst()),
          "a client was told another outcome");
    }
    history.check();
  }

  private void checkChain(ModelShard shard) {
    Map<Integer, Receipt> firstVotes = new HashMap<>();
    for (ModelBlock block : shard.committed.branchAbove(0)) {
      for (ModelEntry entry : block.entries) {
        if (entry instanceof ModelEntry.Fence fence) {
          world.reached.add("fence");
          fenced.add(fence.txn());
          firstVotes.putIfAbsent(fence.txn().id, Receipt.no(fence.txn()));
        } else if (entry instanceof ModelEntry.Vote vote) {
          world.reached.add(block.opensView ? "adoption" : "vote");
          firstVotes.putIfAbsent(vote.request().id(), vote.receipt());
        }
      }
      block.effects.forEach(
          effect -> effects.computeIfAbsent(effect.part().txn, _ -> new ArrayList<>()).add(effect));
    }
    for (ModelTally tally : fastQuorums) {
      check(
          tally.request.shard != shard
              || tally.receipt.orElseThrow().equals(firstVotes.get(tally.request.id())),
          "the chain contradicts a fast vote");
    }
  }

  private void checkCommit(ModelTxn txn, List<Effect> parts) {
    int shards = 0;
    int writes = 0;
    for (Effect effect : parts) {
      check(!BitMasks.has(shards, effect.part().shard.number), "a transaction commits twice");
      check(effect.ts() <= world.now + 100, "a commit lies far in the future");
      check(
          effect.ts() == parts.getFirst().ts() && effect.inputs() == parts.getFirst().inputs(),
          "shards differ on a commit");
      shards |= 1 << effect.part().shard.number;
      writes |= effect.part().writes;
    }
    check(
        txn.isProgram || (writes & world.scenario.guardedKeys) == 0,
        "a member writes without the right");
    check(
        shards == txn.participants && (!txn.isProgram || writes == txn.writes),
        "half of a transaction commits");
    check(!fenced.contains(txn), "a committed transaction is fenced");
    world.reached.add(parts.size() > 1 ? "commit across shards" : "commit in one shard");
  }
}
