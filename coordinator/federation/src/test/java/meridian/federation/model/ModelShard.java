package meridian.federation.model;

import java.util.ArrayList;
import java.util.List;
import meridian.federation.model.ModelProposal.Certificate;

/// A shard's replicas, and all that they have signed.
final class ModelShard {
  final ModelWorld world;
  final int number;
  final int faulty;

  /// Each member's first replica, then the one with a new key, then the twins.
  final List<ModelReplica> replicas = new ArrayList<>();

  final List<ModelProposal> proposals = new ArrayList<>();
  final List<ModelViewChange> viewChanges = new ArrayList<>();
  final List<ModelTally> tentatives = new ArrayList<>();
  final Certificate genesis;

  /// The highest block that anyone could prove to be committed.
  ModelBlock committed;

  ModelShard(ModelWorld world, int number) {
    this.world = world;
    this.number = number;
    faulty = world.scenario.faulty[number];
    committed = new ModelBlock(this);
    genesis = new Certificate(new ModelProposal(0, committed, List.of()), true, -1);
    int signers = world.shape.members() + (world.scenario.rekeyAt.isPresent() ? 1 : 0);
    for (int signer = 0; signer < signers; signer++) {
      replicas.add(new ModelReplica(this, signer));
    }
    if (world.scenario.faultyCopies == 2) {
      for (int signer : BitMasks.of(faulty)) {
        replicas.add(new ModelReplica(this, signer));
      }
    }
  }

  int leader(int view) {
    int member = (view + number) % world.shape.members();
    return BitMasks.has(world.voters(view), member) ? member : world.shape.members();
  }

  List<ModelReplica> signingAs(int signer) {
    return replicas.stream().filter(replica -> replica.signer == signer).toList();
  }

  void commit(ModelBlock block) {
    ModelOracle.check(
        block.follows(committed) || committed.follows(block), "two blocks commit at one height");
    if (block.height > committed.height) {
      committed = block;
    }
  }
}
