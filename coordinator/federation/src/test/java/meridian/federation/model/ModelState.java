package meridian.federation.model;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.federation.model.ModelBlock.Effect;
import meridian.federation.model.ModelEntry.Decision;
import meridian.federation.model.ModelEntry.Receipt;
import meridian.federation.model.ModelProposal.Certificate;

/// A shard's state after a block, and the rules that validate entries.
final class ModelState {
  static final int WATERMARK_LAG = 45;
  private static final int FENCE_AGE = 40;
  private static final int SLOW_LOCK_AGE = 10;

  record Version(int writer, int ts, Optional<Version> previous) {
    int writerAt(int time) {
      return ts <= time ? writer : previous.orElseThrow().writerAt(time);
    }
  }

  record Lock(ModelRequest part, int since) {}

  private final ModelWorld world;
  private final int shard;
  final Version[] latest;
  private final int[] readFloors;

  /// The time through which each other shard has settled its transactions.
  private final int[] settledElsewhere;

  /// By member and key.
  private final int[] coolingUntil;

  /// Also has the forgotten votes, which the chain can still prove.
  final Map<Integer, Receipt> votes = new HashMap<>();

  final SortedMap<Integer, Lock> locks = new TreeMap<>();
  long knownIds;
  int time = ModelWorld.START;
  int closed;
  int configuration;
  private int watermark;

  ModelState(ModelWorld world, int shard) {
    this.world = world;
    this.shard = shard;
    latest = new Version[world.shape.keys()];
    Arrays.fill(latest, new Version(0, 0, Optional.empty()));
    readFloors = new int[latest.length];
    settledElsewhere = new int[world.shape.shards()];
    coolingUntil = new int[world.shape.members() * latest.length];
  }

  ModelState(ModelState parent, int clock) {
    world = parent.world;
    shard = parent.shard;
    latest = parent.latest.clone();
    readFloors = parent.readFloors.clone();
    settledElsewhere = parent.settledElsewhere.clone();
    coolingUntil = parent.coolingUntil.clone();
    votes.putAll(parent.votes);
    locks.putAll(parent.locks);
    knownIds = parent.knownIds;
    time = Math.max(clock, parent.time);
    closed = parent.closed;
    configuration = parent.configuration;
    watermark = parent.watermark;
  }

  boolean knows(int id) {
    return BitMasks.has(knownIds, id);
  }

  boolean isNew(ModelRequest request) {
    return !knows(request.id()) && !isTooOld(request);
  }

  boolean isTooOld(ModelRequest request) {
    boolean expires =
        switch (request.kind) {
          case PART, CANCEL -> true;
          case NOTE -> world.has(Flaw.Y5_NOTES_EXPIRE);
          case REKEY -> false;
        };
    return expires
        && world.idTime[request.id()] <= watermark
        && !world.has(Flaw.J2_BELOW_WATERMARK);
  }

  boolean isEarly(ModelRequest request) {
    return request.ts > time + ModelWorld.AHEAD;
  }

  /// An arbitrary schedule in place of rule J10, which keeps a member's requests out of ordinary
  /// blocks.
  boolean exceedsQuota(ModelRequest request) {
    return world.shape.schedulesLocks()
        && time < ModelWorld.START + world.scenario.faultTicks
        && (time / 11 + request.txn.member) % 5 == 0;
  }

  long lockedIds() {
    long ids = 0;
    for (int id : locks.keySet()) {
      ids |= 1L << id;
    }
    return ids;
  }

  boolean isLocked(int reads, int writes) {
    return locks.values().stream().anyMatch(lock -> lock.part.conflicts(reads, writes));
  }

  /// Returns the last writers of some keys, in one byte per key.
  long versions(int keys) {
    long versions = 0;
    for (int key : BitMasks.of(keys)) {
      versions |= (long) latest[key].writer << (Byte.SIZE * key);
    }
    return versions;
  }

  /// Rule J1.
  Receipt verdict(ModelRequest request, boolean isAdopted) {
    boolean isStale = !request.txn.isProgram && versions(request.reads) != request.versionsRead;
    return isStale || isLocked(request.reads, request.writes)
        ? Receipt.no(request.txn)
        : verdictDespiteConflicts(request, isAdopted);
  }

  Receipt verdictDespiteConflicts(ModelRequest request, boolean isAdopted) {
    if (request.kind != ModelRequest.Kind.PART
        || ((!isAdopted || world.has(Flaw.Y4_ADOPTED_COOL_OFF)) && isBarred(request))
        || (world.has(Flaw.J5_EARLY_MEANS_NO) && isEarly(request))) {
      return Receipt.no(request.txn);
    }
    int ts = Math.max(request.ts, closed + 1);
    for (int key : BitMasks.of(request.keys())) {
      ts = Math.max(ts, latest[key].ts + 1);
    }
    for (int key : BitMasks.of(request.writes)) {
      ts = Math.max(ts, readFloors[key] + 1);
    }
    return new Receipt(
        request.txn,
        true,
        ts,
        request.txn.isProgram ? versions(request.reads) : request.versionsRead);
  }

  /// Rule Z6, and an arbitrary schedule in place of rules Z8 and Z9.
  private boolean isBarred(ModelRequest request) {
    if (request.isOnlyPart() || world.has(Flaw.Z6_NO_COOLING_OFF)) {
      return false;
    }
    int member = request.txn.member;
    boolean hasSchedule =
        world.shape.schedulesLocks() && time < ModelWorld.START + world.scenario.faultTicks;
    return (hasSchedule && (time / 7 + member) % 3 == 0)
        || Arrays.stream(BitMasks.of(request.keys()))
            .anyMatch(key -> coolingUntil[member * latest.length + key] > time)
        || locks.values().stream()
            .anyMatch(
                lock ->
                    lock.part.txn.member == member
                        && (lock.part.keys() & request.keys()) != 0
                        && time - lock.since > SLOW_LOCK_AGE);
  }

  /// Rules Z1 and Z2. Returns empty while a needed vote is missing.
  Optional<Decision> decision(ModelRequest part, Map<Integer, Certificate> proofs) {
    int ts = votes.get(part.id()).ts();
    long inputs = votes.get(part.id()).inputs();
    boolean isComplete = true;
    for (int other : otherParticipants(part.txn)) {
      Optional<Receipt> vote =
          Optional.ofNullable(proofs.get(other)).flatMap(proof -> proof.vote(part.id()));
      if (vote.isEmpty()) {
        isComplete = false;
      } else if (!vote.get().isYes()
          || (vote.get().txn() != part.txn && !world.has(Flaw.Z2_PLAN_UNCHECKED))) {
        return Optional.of(Decision.ABORT);
      } else {
        ts = Math.max(ts, vote.get().ts());
        inputs |= vote.get().inputs();
      }
    }
    return isComplete ? Optional.of(new Decision(true, ts, inputs)) : Optional.empty();
  }

  int[] otherParticipants(ModelTxn txn) {
    return BitMasks.of(txn.participants & ~(1 << shard));
  }

  /// Rules Z4 and Z5.
  boolean mayFence(Certificate cause, int id, int clock) {
    return !world.has(Flaw.Z4_NO_FENCE)
        && cause
            .vote(id)
            .filter(
                vote ->
                    vote.isYes()
                        && BitMasks.has(vote.txn().participants, shard)
                        && vote.ts() + FENCE_AGE < clock)
            .isPresent()
        && (world.idTime[id] > settledElsewhere[cause.block().shard.number]
            || world.has(Flaw.Z5_FENCES_SETTLED));
  }

  /// Executes any entry, and returns whether it is valid.
  boolean execute(ModelEntry entry, ModelBlock block) {
    return switch (entry) {
      case ModelEntry.Vote vote -> vote(vote.request(), vote.receipt(), block);
      case ModelEntry.Decide decide -> decide(decide, block);
      case ModelEntry.Fence fence -> fence(fence);
      case ModelEntry.Collect collect -> collect(collect);
    };
  }

  private boolean vote(ModelRequest request, Receipt claimed, ModelBlock block) {
    boolean isValid =
        request.isAdmissible()
            && (!knows(request.id()) || world.has(Flaw.J2_REPLAY))
            && (!isTooOld(request) || (block.opensView && world.has(Flaw.Y4_ADOPTS_FORGOTTEN)))
            && (block.opensView || !exceedsQuota(request))
            && (block.opensView || !isEarly(request) || world.has(Flaw.J5_EARLY_MEANS_NO))
            && (claimed.equals(verdict(request, block.opensView))
                || world.has(claimed.isYes() ? Flaw.J1_YES_UNCHECKED : Flaw.J1_NO_UNCHECKED));
    remember(claimed);
    if (request.kind == ModelRequest.Kind.REKEY) {
      configuration = 1;
    }
    if (claimed.isYes() && request.isOnlyPart()) {
      commit(new Effect(request, claimed.ts(), claimed.inputs()), block);
    } else if (claimed.isYes()) {
      locks.put(request.id(), new Lock(request, time));
    }
    return isValid;
  }

  private void remember(Receipt vote) {
    votes.put(vote.txn().id, vote);
    knownIds |= 1L << vote.txn().id;
  }

  private boolean decide(ModelEntry.Decide entry, ModelBlock block) {
    ModelRequest part = entry.request();
    Decision claimed = entry.decision();
    int age = time - locks.remove(part.id()).since;
    if (age > SLOW_LOCK_AGE) {
      for (int key : BitMasks.of(part.keys())) {
        coolingUntil[part.txn.member * latest.length + key] = time + Math.min(age, 2 * FENCE_AGE);
      }
    }
    if (claimed.commits()) {
      commit(new Effect(part, claimed.ts(), claimed.inputs()), block);
    }
    return decision(part, entry.proofs()).equals(Optional.of(claimed))
        || world.has(Flaw.Z1_DECISION_UNCHECKED);
  }

  private boolean fence(ModelEntry.Fence fence) {
    int id = fence.txn().id;
    boolean isValid =
        !knows(id)
            && (fence.cause().filter(cause -> mayFence(cause, id, time)).isPresent()
                || world.has(Flaw.Z4_FENCE_UNCHECKED));
    remember(Receipt.no(fence.txn()));
    return isValid;
  }

  private boolean collect(ModelEntry.Collect collect) {
    watermark = Math.max(watermark, collect.watermark());
    boolean isValid =
        collect.watermark() <= time - WATERMARK_LAG || world.has(Flaw.J5_WATERMARK_UNCHECKED);
    for (Certificate head : collect.heads()) {
      isValid &= head.isCommit() && head.isValid();
      ModelState other = head.block().state;
      settledElsewhere[other.shard] = Math.max(settledElsewhere[other.shard], other.settled());
    }
    for (int id : BitMasks.of(knownIds & ~lockedIds())) {
      if (mayForget(votes.get(id).txn())) {
        knownIds &= ~(1L << id);
      }
    }
    return isValid;
  }

  /// Rule Z5.
  private boolean mayForget(ModelTxn txn) {
    int began = world.idTime[txn.id];
    return began <= watermark
        && txn.participants != 0
        && (world.has(Flaw.Z5_FORGETS_EARLY)
            || Arrays.stream(otherParticipants(txn))
                .allMatch(other -> settledElsewhere[other] >= began));
  }

  private int settled() {
    return locks.keySet().stream()
        .mapToInt(id -> world.idTime[id] - 1)
        .reduce(watermark, Math::min);
  }

  private void commit(Effect effect, ModelBlock block) {
    block.effects.add(effect);
    for (int key : BitMasks.of(effect.part().writes)) {
      latest[key] = new Version(effect.part().txn.serial, effect.ts(), Optional.of(latest[key]));
    }
    for (int key : BitMasks.of(effect.part().reads)) {
      readFloors[key] = Math.max(readFloors[key], effect.ts());
    }
  }
}
