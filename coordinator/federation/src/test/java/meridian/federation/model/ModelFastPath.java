package meridian.federation.model;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.federation.model.ModelEntry.Receipt;
import meridian.federation.model.ModelViewChange.FastVote;

/// A replica's tentative and fast votes, and the strict reads that wait for them.
final class ModelFastPath {
  private final ModelReplica replica;
  private final ModelWorld world;
  private final List<ModelRequest> tentatives = new ArrayList<>();
  private final List<FastVote> votes = new ArrayList<>();
  private final Set<ModelRead> reads = new LinkedHashSet<>();

  ModelFastPath(ModelReplica replica) {
    this.replica = replica;
    world = replica.world;
  }

  List<FastVote> votes() {
    return List.copyOf(votes);
  }

  void crash() {
    if (world.has(Flaw.Y1_FORGETS_TENTATIVES)) {
      tentatives.clear();
    }
    if (world.has(Flaw.Y2_FORGETS_FAST_VOTES)) {
      votes.clear();
    }
    reads.clear();
    replica.shard.tentatives.forEach(tally -> tally.received[replica.index] = 0);
  }

  void enteredView() {
    tentatives.clear();
  }

  void dropObsolete() {
    tentatives.removeIf(request -> !replica.state().isNew(request));
    votes.removeIf(
        vote ->
            replica.state().votes.containsKey(vote.request().id())
                || vote.view() < replica.applied.view());
  }

  /// Rule Y1.
  void voteTentatively(ModelRequest request) {
    for (ModelRequest other : tentatives) {
      boolean conflicts =
          other.id() == request.id() || other.conflicts(request.reads, request.writes);
      if (other == request || (conflicts && !world.has(Flaw.Y1_CONFLICTING_TENTATIVES))) {
        return;
      }
    }
    tentatives.add(request);
    ModelTally tally = ModelTally.of(request, replica.view, Optional.empty());
    if (tally.signers == 0) {
      replica.shard.tentatives.add(tally);
      world.adversary.echo(replica.shard, new ModelMessage.Tentative(tally));
    }
    tally.signers |= 1 << replica.signer;
    replica.broadcast(new ModelMessage.Tentative(tally));
  }

  /// Rule Y2.
  void vote() {
    ModelBlock applied = replica.applied.block();
    ModelBlock tip = replica.tip.orElse(applied);
    if (!tip.follows(applied)
        || (replica.applied.view() != replica.view && !world.has(Flaw.Y2_BEFORE_NEW_VIEW))) {
      return;
    }
    int read = 0;
    int written = 0;
    for (ModelBlock block : tip.branchAbove(applied.height)) {
      for (ModelEntry entry : block.entries) {
        if (entry instanceof ModelEntry.Decide decide) {
          read |= decide.request().reads;
          written |= decide.request().writes;
        } else if (entry instanceof ModelEntry.Vote(ModelRequest request, Receipt receipt)
            && receipt.isYes()) {
          if (request.isFast
              && (!request.conflicts(read, written) || world.has(Flaw.Y2_OVER_UNAPPLIED))
              && (receipt.ts() == request.ts || world.has(Flaw.Y2_RAISED_TIMESTAMP))) {
            cast(request, receipt);
          }
          read |= request.reads;
          written |= request.writes;
        }
      }
    }
  }

  private void cast(ModelRequest request, Receipt receipt) {
    int tentativeSigners =
        ModelTally.of(request, replica.view, Optional.empty()).received[replica.index];
    var vote = new FastVote(request, replica.view, tentativeSigners);
    ModelTally tally = ModelTally.of(request, replica.view, Optional.of(receipt));
    if (!vote.hasQuorum(world) || BitMasks.has(tally.signers, replica.signer)) {
      return;
    }
    votes.add(vote);
    tally.signers |= 1 << replica.signer;
    for (ModelReplica requester : replica.shard.signingAs(request.txn.member)) {
      world.network.send(replica, requester, new ModelMessage.Fast(tally));
      world.adversary.send(requester, new ModelMessage.Fast(tally));
    }
    for (ModelTally other : request.fastVotes) {
      if (other.signers != 0 && other.isFastQuorum(one -> one.signers | replica.shard.faulty)) {
        world.oracle.fastQuorums.add(other);
      }
    }
  }

  void onFastVote(int from, ModelTally tally) {
    tally.received[replica.index] |= 1 << from;
    ModelTxn txn = tally.request.txn;
    if (replica.isHonest
        && txn.hasClient
        && !txn.votes.containsKey(replica.shard)
        && tally.isFastQuorum(one -> one.received[replica.index])) {
      txn.votes.put(replica.shard, tally.receipt.orElseThrow());
      world.oracle.fastQuorums.add(tally);
      world.reached.add("fast quorum");
      txn.report();
    }
  }

  void onRead(ModelRead read) {
    reads.add(read);
    answerReads();
  }

  /// Rule U1.
  void answerReads() {
    int applied = replica.applied.block().height;
    int height =
        world.has(Flaw.U1_APPLIED_HEIGHT)
            ? applied
            : Math.max(applied, replica.highest.block().height);
    for (ModelRead read : List.copyOf(reads)) {
      if (world.has(Flaw.U1_IGNORES_FAST_VOTES)
          || votes.stream().noneMatch(vote -> BitMasks.has(vote.request().writes, read.key))) {
        reads.remove(read);
        world.network.send(replica, read.replica, new ModelMessage.Height(read, height));
      }
    }
  }
}
