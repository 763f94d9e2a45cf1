package meridian.federation.model;

import java.util.HashMap;
import java.util.Map;
import meridian.federation.model.ModelProposal.Certificate;

/// A replica's timers and requests for views (rules V1, V3).
final class ModelPacemaker {
  private static final int TIMEOUT = 24;
  private static final int STATUS_PERIOD = 6;
  private static final int CHECK_PERIOD = 4;
  private static final int RESEND_PERIOD = 8;

  private final ModelReplica replica;
  private final ModelWorld world;
  private final int[] requestedViews;
  private final Map<Integer, Integer> awaitedSince = new HashMap<>();
  private int progressAt;

  ModelPacemaker(ModelReplica replica) {
    this.replica = replica;
    world = replica.world;
    requestedViews = new int[world.shape.members() + 1];
    progressAt = world.now;
  }

  void requestNextView() {
    request(replica.view + 1);
  }

  private void request(int view) {
    if (view > requestedViews[replica.signer] && replica.isVoter()) {
      replica.broadcast(new ModelMessage.Status(replica.applied, view));
      onRequest(replica.signer, view);
    }
  }

  void onRequest(int from, int view) {
    if (view <= requestedViews[from]) {
      return;
    }
    requestedViews[from] = view;
    // Omitting this is no flaw: joining only saves the wait for the replica's own timer.
    request(requestedBy(world.has(Flaw.V1_JOINS_ONE_REQUEST) ? 1 : world.shape.faults() + 1));
    int agreed = requestedBy(world.shape.quorum());
    if (agreed <= replica.view) {
      return;
    }
    replica.enter(agreed);
    if (replica.isVoter()) {
      var change =
          new ModelViewChange(replica.signer, agreed, replica.highest, replica.fastPath.votes());
      replica.shard.viewChanges.add(change);
      replica.sendToLeader(change);
      if (world.scenario.forges && world.random.percent(40)) {
        world.adversary.forgeViewChange(replica.shard, agreed);
      }
      replica.prepareWaiting();
    }
  }

  private int requestedBy(int count) {
    int highest = 0;
    for (int view : requestedViews) {
      int signers = 0;
      for (int signer = 0; signer < requestedViews.length; signer++) {
        signers |= requestedViews[signer] >= view ? 1 << signer : 0;
      }
      if (world.count(signers, replica.view) >= count) {
        highest = Math.max(highest, view);
      }
    }
    return highest;
  }

  void enteredView() {
    progressAt = world.now;
    awaitedSince.clear();
    requestedViews[replica.signer] = wantedView();
  }

  private int wantedView() {
    return Math.max(requestedViews[replica.signer], replica.view);
  }

  void applied(long votedIds) {
    if (replica.state().time > replica.clock() - 3 * ModelWorld.AHEAD) {
      progressAt = world.now;
    }
    awaitedSince.keySet().removeIf(id -> BitMasks.has(votedIds, id));
  }

  void tick() {
    ModelState state = replica.state();
    if (isDue(STATUS_PERIOD)) {
      replica.broadcast(new ModelMessage.Status(replica.applied, wantedView()));
    }
    if (world.now - progressAt > TIMEOUT) {
      requestNextView();
    }
    if (isDue(CHECK_PERIOD)) {
      for (int id : BitMasks.of((replica.backlog.ids & ~state.knownIds) | state.lockedIds())) {
        await(id, state);
      }
    }
  }

  private boolean isDue(int period) {
    return (world.now + replica.index) % period == 0;
  }

  private void await(int id, ModelState state) {
    ModelState.Lock lock = state.locks.get(id);
    ModelRequest request = replica.backlog.requests.get(id);
    Map<Integer, Certificate> proofs = replica.backlog.proofs(id);
    if (lock != null
        && isDue(RESEND_PERIOD)
        && state.votes.get(id).ts() + RESEND_PERIOD < replica.clock()
        && !world.has(Flaw.Z3_NO_ASKING_AGAIN)) {
      replica.relay(id, lock.part().txn.participants, true);
    }
    boolean isProposable =
        lock != null
            ? state.decision(lock.part(), proofs).isPresent()
            : ((request != null && state.isNew(request))
                || proofs.values().stream()
                    .anyMatch(
                        cause -> state.mayFence(cause, id, replica.clock() - ModelWorld.SKEW)));
    if (!isProposable) {
      return;
    }
    int waited = world.now - awaitedSince.computeIfAbsent(id, _ -> world.now);
    if (isDue(RESEND_PERIOD) && waited >= CHECK_PERIOD && !world.has(Flaw.V3_NO_FORWARDING)) {
      if (lock == null && request != null) {
        replica.broadcast(new ModelMessage.Submit(request, false));
      }
      proofs.values().forEach(proof -> replica.broadcast(new ModelMessage.Relay(proof, id, false)));
    }
    if (waited > TIMEOUT && !world.has(Flaw.V3_NO_TIMER_FOR_REQUESTS)) {
      requestNextView();
    }
  }
}
