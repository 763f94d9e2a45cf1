package meridian.federation.model;

import java.util.ArrayList;
import java.util.List;

/// A member's signed request to one shard.
final class ModelRequest {
  enum Kind {
    PART,
    CANCEL,
    NOTE,
    REKEY
  }

  final Kind kind;
  final ModelTxn txn;
  final ModelShard shard;

  /// Its position among the requests of a new-view block.
  final int order;

  final List<ModelTally> tentatives = new ArrayList<>();
  final List<ModelTally> fastVotes = new ArrayList<>();
  private final ModelWorld world;
  int reads;
  int writes;
  int ts;
  long versionsRead;
  boolean isFast;
  int noteHolders;

  ModelRequest(Kind kind, ModelTxn txn, ModelShard shard) {
    this.kind = kind;
    this.txn = txn;
    this.shard = shard;
    world = shard.world;
    order = world.random.below(1 << 20);
    ts = world.now;
    world.requests.add(this);
  }

  static ModelRequest part(ModelTxn txn, ModelShard shard, ModelState seen) {
    ModelWorld world = shard.world;
    var part = new ModelRequest(Kind.PART, txn, shard);
    part.reads = txn.reads & world.shape.keysOf(shard.number);
    part.writes = txn.writes & world.shape.keysOf(shard.number);
    part.versionsRead = seen.versions(part.reads);
    part.ts += world.scenario.stressesFastPath ? 4 : world.random.below(3);
    part.isFast = world.scenario.hasFastPath && world.random.percent(80);
    return part;
  }

  int id() {
    return txn.id;
  }

  int keys() {
    return reads | writes;
  }

  boolean isOnlyPart() {
    return txn.participants == 1 << shard.number;
  }

  boolean conflicts(int otherReads, int otherWrites) {
    return (writes & otherReads) != 0 || (keys() & otherWrites) != 0;
  }

  /// Rules J2 to J4, which need no state.
  boolean isAdmissible() {
    if (world.idOwner[id()] != txn.member && !world.has(Flaw.J2_ANY_ID)) {
      return false;
    }
    if (kind != Kind.PART) {
      return true;
    }
    if (!txn.isProgram) {
      return (writes & world.scenario.guardedKeys) == 0 || world.has(Flaw.J3_NO_RIGHTS);
    }
    int owned = world.shape.keysOf(shard.number);
    return world.has(Flaw.J4_HALF_PROGRAMS)
        || (txn.participants == world.shape.shardsOf(txn.reads | txn.writes)
            && reads == (txn.reads & owned)
            && writes == (txn.writes & owned));
  }

  /// Sends the request through its member's replica.
  void submit(boolean isFirst) {
    ModelReplica own = shard.replicas.get(txn.member);
    if (!own.isUp()) {
      return;
    }
    var ordinary = new ModelMessage.Submit(this, false);
    own.receive(own.signer, ordinary);
    if (isFast && (isFirst || world.scenario.stressesFastPath || world.random.percent(30))) {
      own.broadcast(new ModelMessage.Submit(this, true));
    } else if (isFirst) {
      own.sendToLeader(ordinary);
    } else {
      own.broadcast(ordinary);
    }
  }
}
