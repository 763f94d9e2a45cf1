package meridian.federation.model;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import meridian.federation.model.ModelEntry.Receipt;

/// A transaction, and what its client knows. Its identity stands for its plan (rule Z2).
final class ModelTxn {
  /// Unlike the id, this is unique. It starts with 1, and names the versions that it writes.
  final int serial;

  final int id;
  final int member;
  private final ModelWorld world;
  private final List<ModelRequest> parts = new ArrayList<>();
  final Map<ModelShard, Receipt> votes = new HashMap<>();
  int participants;
  int reads;
  int writes;
  boolean isProgram;

  /// Whether an honest client expects an outcome.
  boolean hasClient;

  long began;

  /// The event at which the client learned the outcome, or 0.
  long ended;

  OptionalInt reportedCommit = OptionalInt.empty();

  ModelTxn(ModelWorld world, int id, int member) {
    this.world = world;
    this.id = id;
    this.member = member;
    world.txns.add(this);
    serial = world.txns.size();
  }

  ModelTxn(ModelWorld world, int member) {
    this(world, world.newId(member), member);
  }

  ModelTxn withRandomKeys(int shards) {
    ModelRandom random = world.random;
    isProgram = random.percent(40);
    participants = shards;
    for (int shard : BitMasks.of(shards)) {
      for (int left = random.oneOf(1, 1, 2); left > 0; left--) {
        int key = 1 << random.bitOf(world.shape.keysOf(shard));
        boolean onlyReads =
            random.percent(world.scenario.stressesFastPath ? 60 : 30)
                || (!isProgram && (key & world.scenario.guardedKeys) != 0);
        if (!onlyReads) {
          writes |= key;
        }
        if (onlyReads || isProgram || random.percent(50)) {
          reads |= key;
        }
      }
    }
    return this;
  }

  ModelTxn asProgram(int readKeys, int writtenKeys) {
    isProgram = true;
    reads = readKeys;
    writes = writtenKeys;
    participants = world.shape.shardsOf(reads | writes);
    return this;
  }

  /// Submits all parts for an honest client.
  ModelTxn begin() {
    hasClient = true;
    began = ++world.events;
    for (int number : BitMasks.of(participants)) {
      ModelShard shard = world.shards.get(number);
      parts.add(ModelRequest.part(this, shard, shard.replicas.get(member).state()));
      parts.getLast().submit(true);
    }
    return this;
  }

  void retryOrCancel() {
    for (ModelRequest part : parts) {
      if (!votes.containsKey(part.shard)) {
        boolean cancels = !world.isHealed && world.random.percent(5);
        (cancels ? new ModelRequest(ModelRequest.Kind.CANCEL, this, part.shard) : part)
            .submit(false);
      }
    }
  }

  /// Reports the outcome once the member's replicas know it.
  void report() {
    if (ended != 0) {
      return;
    }
    for (ModelRequest part : parts) {
      ModelReplica own = part.shard.replicas.get(member);
      if (own.isUp() && own.state().knows(id)) {
        votes.putIfAbsent(part.shard, own.state().votes.get(id));
      }
      Receipt vote = votes.get(part.shard);
      if (vote == null && own.state().isTooOld(part)) {
        hasClient = false; // The outcome is unknown.
        return;
      }
      if (vote != null && !vote.isYes()) {
        ended = ++world.events;
        return;
      }
    }
    if (votes.size() == parts.size()) {
      ended = ++world.events;
      reportedCommit = votes.values().stream().mapToInt(Receipt::ts).max();
    }
  }
}
