package meridian.federation.model;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.federation.model.ModelEntry.Decision;
import meridian.federation.model.ModelEntry.Receipt;
import meridian.federation.model.ModelProposal.Certificate;

/// Builds the next block of an honest or a faulty leader.
record ModelBlockBuilder(ModelWorld world, ModelBacklog backlog, Trick trick) {
  private static final int CLOSED_LAG = 12;

  /// A version's writer must fit in a byte.
  private static final int FORGED_TXNS_MAX = 120;

  enum Trick {
    NONE,
    FALSE_YES,
    FALSE_NO,
    FALSE_DECISION,
    FALSE_FENCE,
    TIME_AHEAD,
    TIME_BEHIND,
    CENSOR,
    REPLAY,
    STEAL_ID,
    HIGH_WATERMARK
  }

  ModelBlock build(ModelBlock parent, int clock) {
    int error =
        trick == Trick.TIME_AHEAD ? 500 : trick == Trick.TIME_BEHIND ? -ModelWorld.AHEAD - 5 : 0;
    var block = new ModelBlock(parent, clock + error, false);
    int first = world.random.below(ModelWorld.IDS);
    for (int i = 0; i < ModelWorld.IDS && trick != Trick.CENSOR; i++) {
      int id = (first + i) % ModelWorld.IDS;
      if (BitMasks.has(backlog.ids, id)) {
        entry(id, block).ifPresent(block::add);
      }
    }
    ModelState state = block.state;
    if (world.scenario.collects && world.random.percent(40)) {
      List<Certificate> heads =
          world.shards.stream()
              .filter(shard -> shard != block.shard)
              .map(shard -> world.random.pick(shard.replicas).applied)
              .toList();
      block.add(
          new ModelEntry.Collect(
              state.time + (trick == Trick.HIGH_WATERMARK ? 99 : -ModelState.WATERMARK_LAG),
              heads));
    }
    state.closed =
        Math.max(
            state.closed,
            state.time - (trick == Trick.NONE ? CLOSED_LAG : world.random.below(CLOSED_LAG)));
    return block;
  }

  private Optional<ModelEntry> entry(int id, ModelBlock block) {
    ModelState state = block.state;
    if (state.locks.containsKey(id)) {
      ModelRequest part = state.locks.get(id).part();
      return decision(part, state)
          .map(decision -> new ModelEntry.Decide(part, decision, Map.copyOf(backlog.proofs(id))));
    }
    ModelRequest request = backlog.requests.get(id);
    if (request != null
        && (state.isNew(request) || (trick == Trick.REPLAY && world.random.percent(30)))) {
      if (trick == Trick.STEAL_ID
          && request.txn.hasClient
          && request.kind == ModelRequest.Kind.PART
          && world.txns.size() < FORGED_TXNS_MAX) {
        var thief = new ModelTxn(world, id, world.scenario.rogueMember);
        request =
            ModelRequest.part(thief.withRandomKeys(1 << block.shard.number), block.shard, state);
      }
      return vote(request, state);
    }
    if (state.knows(id)) {
      return Optional.empty();
    }
    return backlog.proofs(id).values().stream()
        .filter(cause -> state.mayFence(cause, id, state.time))
        .findFirst()
        .map(cause -> new ModelEntry.Fence(cause.vote(id).orElseThrow().txn(), Optional.of(cause)));
  }

  private Optional<Decision> decision(ModelRequest part, ModelState state) {
    if (trick != Trick.FALSE_DECISION) {
      return state.decision(part, backlog.proofs(part.id()));
    }
    Receipt own = state.votes.get(part.id());
    return Optional.of(
        world.random.percent(50) ? Decision.ABORT : new Decision(true, own.ts(), own.inputs()));
  }

  private Optional<ModelEntry> vote(ModelRequest request, ModelState state) {
    if (trick == Trick.FALSE_FENCE && request.kind == ModelRequest.Kind.PART) {
      return Optional.of(new ModelEntry.Fence(request.txn, Optional.empty()));
    }
    if (trick == Trick.FALSE_NO) {
      return Optional.of(new ModelEntry.Vote(request, Receipt.no(request.txn)));
    }
    if (state.exceedsQuota(request)
        || (state.isEarly(request) && !world.has(Flaw.J5_EARLY_MEANS_NO))) {
      return Optional.empty();
    }
    return Optional.of(
        new ModelEntry.Vote(
            request,
            trick == Trick.FALSE_YES
                ? state.verdictDespiteConflicts(request, false)
                : state.verdict(request, false)));
  }
}
