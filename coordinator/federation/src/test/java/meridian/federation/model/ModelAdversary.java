package meridian.federation.model;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import meridian.federation.model.ModelBlockBuilder.Trick;
import meridian.federation.model.ModelProposal.Certificate;
import meridian.federation.model.ModelViewChange.FastVote;

/// Sees every message, and signs anything with the faulty keys.
final class ModelAdversary {
  private final ModelWorld world;
  private final ModelRandom random;

  ModelAdversary(ModelWorld world) {
    this.world = world;
    random = world.random;
  }

  private boolean isActive() {
    return world.scenario.forges && !world.areFaultySilent;
  }

  /// Sends a message from every faulty signer.
  void send(ModelReplica to, ModelMessage message) {
    if (isActive()) {
      for (int signer : BitMasks.of(to.shard.faulty)) {
        world.network.deliverAfter(1 + random.below(2), signer, to, message);
      }
    }
  }

  /// Shows the faulty signers' votes to some replicas.
  void echo(ModelShard shard, ModelMessage vote) {
    for (ModelReplica to : shard.replicas) {
      if (world.scenario.forges && random.percent(world.scenario.echoPercent)) {
        send(to, vote);
      }
    }
  }

  void support(ModelProposal proposal) {
    echo(proposal.block.shard, new ModelMessage.Prepare(proposal));
    echo(proposal.block.shard, new ModelMessage.Commit(proposal));
  }

  void attack(ModelShard shard) {
    if (!isActive()) {
      return;
    }
    ModelReplica victim = random.pick(shard.replicas);
    if (BitMasks.has(shard.faulty, shard.leader(victim.view)) && random.percent(50)) {
      if (victim.tip.isEmpty() || random.percent(5)) {
        forgeNewView(victim);
      } else {
        forgeBlock(victim);
      }
      return;
    }
    if (world.scenario.demandsViews) {
      shard.replicas.forEach(to -> send(to, new ModelMessage.Status(to.applied, to.view + 1)));
    }
    switch (random.below(8)) {
      case 0 ->
          send(
              victim,
              new ModelMessage.Status(
                  someCertificate(shard, true), victim.view + 1 + random.below(2)));
      case 1 -> {
        boolean prepares = random.percent(50);
        ModelProposal proposal = random.pickRecent(shard.proposals, 8);
        send(
            victim,
            prepares ? new ModelMessage.Prepare(proposal) : new ModelMessage.Commit(proposal));
      }
      case 2, 4 ->
          relayVotes(someCertificate(random.pick(world.shards), random.percent(30)), shard);
      case 3 -> replayRequest(victim);
      default -> {}
    }
  }

  private void relayVotes(Certificate proof, ModelShard target) {
    for (ModelEntry entry : proof.block().entries) {
      if (proof.block().shard != target && entry instanceof ModelEntry.Vote vote) {
        target.replicas.forEach(
            to -> send(to, new ModelMessage.Relay(proof, vote.request().id(), false)));
      }
    }
  }

  private void replayRequest(ModelReplica victim) {
    if (!world.requests.isEmpty()) {
      ModelRequest request = random.pickRecent(world.requests, 6);
      if (request.shard == victim.shard) {
        send(victim, new ModelMessage.Submit(request, request.isFast));
      }
    }
  }

  /// Returns a recent certificate, which is sometimes invalid.
  private Certificate someCertificate(ModelShard shard, boolean isCommit) {
    for (int tries = 0; tries < 6; tries++) {
      ModelProposal proposal = random.pickRecent(shard.proposals, random.oneOf(2, 6, 30));
      var certificate =
          new Certificate(
              proposal,
              isCommit,
              (isCommit ? proposal.committedBy : proposal.preparedBy) | shard.faulty);
      if (certificate.isValid() || random.percent(10)) {
        return certificate;
      }
    }
    return shard.genesis;
  }

  /// Sends the view's leader a false view change, and returns it.
  ModelViewChange forgeViewChange(ModelShard shard, int view) {
    List<FastVote> votes =
        random.percent(60)
            ? shard.tentatives.stream()
                .filter(_ -> random.percent(70))
                .map(tally -> new FastVote(tally.request, tally.view, tally.signers | shard.faulty))
                .toList()
            : List.of();
    Certificate highest = random.percent(40) ? shard.genesis : someCertificate(shard, false);
    var change = new ModelViewChange(random.bitOf(shard.faulty), view, highest, votes);
    if (isActive()) {
      shard
          .signingAs(shard.leader(view))
          .forEach(to -> world.network.deliverAfter(1, change.signer(), to, change));
    }
    return change;
  }

  private void forgeNewView(ModelReplica victim) {
    ModelShard shard = victim.shard;
    List<ModelViewChange> changes = new ArrayList<>();
    Set<Integer> signers = new HashSet<>();
    int wanted = random.percent(85) ? world.shape.quorum() : world.shape.faults() + 1;
    for (int tries = 0; tries < 2 * world.shape.faults(); tries++) {
      ModelViewChange forged = forgeViewChange(shard, victim.view);
      if (signers.add(forged.signer())) {
        changes.add(forged);
      }
    }
    for (int tries = 0;
        tries < 12 && changes.size() < wanted && !shard.viewChanges.isEmpty();
        tries++) {
      ModelViewChange genuine = random.pickRecent(shard.viewChanges, 2 * world.shape.members());
      if (genuine.view() == victim.view && signers.add(genuine.signer())) {
        changes.add(genuine);
      }
    }
    if (changes.size() >= wanted) {
      Certificate base =
          random.percent(15) ? someCertificate(shard, false) : ModelViewChange.base(changes, world);
      List<ModelRequest> adopted =
          random.percent(35) ? List.of() : ModelViewChange.adopted(changes, world);
      propose(victim, base.block().newViewBlock(victim.view, adopted, world.now), changes);
    }
  }

  private void forgeBlock(ModelReplica victim) {
    var backlog = new ModelBacklog();
    for (ModelRequest request : world.requests) {
      if (request.shard == victim.shard
          && random.percent(60)
          && (request.isAdmissible() || random.percent(10))) {
        backlog.requests.put(request.id(), request);
      }
    }
    for (ModelShard other : world.shards) {
      if (other != victim.shard) {
        Certificate proof = someCertificate(other, random.percent(85));
        IntStream.range(0, world.ids).forEach(id -> backlog.add(id, proof));
      }
    }
    ModelBlock tip = victim.tip.orElseThrow();
    ModelBlock parent = random.percent(10) ? tip.parent : tip;
    Trick trick = random.percent(75) ? Trick.NONE : random.pick(List.of(Trick.values()));
    propose(
        victim, new ModelBlockBuilder(world, backlog, trick).build(parent, world.now), List.of());
  }

  private void propose(ModelReplica victim, ModelBlock block, List<ModelViewChange> changes) {
    var proposal = new ModelProposal(victim.view, block, changes);
    int share = random.oneOf(0, 50, 50, 100);
    for (ModelReplica to : victim.shard.replicas) {
      if (to == victim || random.percent(share)) {
        world.network.deliverAfter(
            1, victim.shard.leader(victim.view), to, new ModelMessage.Propose(proposal));
      }
    }
    support(proposal);
  }

  /// Withholds and varies parts, takes others' ids, and exceeds its rights.
  void coordinate() {
    int member = world.scenario.rogueMember;
    int id =
        random.percent(25) && world.ids > 0
            ? world.ids - 1 - random.below(Math.min(2, world.ids))
            : world.newId(member);
    for (int left = random.oneOf(1, 1, 2); left > 0; left--) {
      ModelTxn txn = new ModelTxn(world, id, member).withRandomKeys(world.someShards());
      if (random.percent(15)) {
        txn.participants = 1 << random.bitOf(txn.participants);
      }
      if (random.percent(10)) {
        txn.writes |=
            world.scenario.guardedKeys & world.shape.keysOf(random.bitOf(txn.participants));
      }
      for (int shard : BitMasks.of(txn.participants)) {
        if (random.percent(75)) {
          submit(txn, world.shards.get(shard));
        }
      }
    }
  }

  private void submit(ModelTxn txn, ModelShard shard) {
    ModelRequest request =
        random.percent(8)
            ? new ModelRequest(ModelRequest.Kind.CANCEL, txn, shard)
            : ModelRequest.part(txn, shard, shard.committed.state);
    if (random.percent(8)) {
      request.ts += 300;
    }
    if (random.percent(8)) {
      request.writes = 0;
    }
    int share = random.oneOf(30, 60, 100);
    for (ModelReplica to : shard.replicas) {
      if (random.percent(share)) {
        world.network.deliverAfter(
            1 + random.below(4), txn.member, to, new ModelMessage.Submit(request, request.isFast));
      }
    }
  }

  /// Read-locks keys of the first shard, and withholds the second shard's part.
  void lock(int keys) {
    ModelShard shard = world.shards.getFirst();
    ModelTxn txn =
        new ModelTxn(world, world.scenario.rogueMember)
            .asProgram(keys | (1 << world.shape.keysPerShard()), 0);
    var submit =
        new ModelMessage.Submit(ModelRequest.part(txn, shard, shard.committed.state), false);
    shard.replicas.forEach(to -> world.network.deliverAfter(1, txn.member, to, submit));
  }
}
