package meridian.participant.stage;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import meridian.entry.Stage;
import meridian.model.AbortReason;
import meridian.model.Isolation;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Lifetime;
import meridian.model.Limits;
import meridian.model.Loops;
import meridian.model.Migrations;
import meridian.model.NodeId;
import meridian.model.Observed;
import meridian.model.StageRequest;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.participant.group.Group;
import meridian.participant.group.RebuiltShardReadGuard;
import meridian.participant.vote.FullDiskPolicy;
import meridian.participant.vote.StageVotes;
import meridian.participant.vote.Voter;
import meridian.state.ShardState;
import meridian.validation.LogTail;
import meridian.validation.RangeValidation;
import meridian.validation.StageLocks;
import meridian.validation.Validation;

/// Decides whether a leader logs a stage's next block now, later or never (rules L43, L44).
final class BlockAdmitter {
  /// The limits that keep a shard's stages within its metadata (rule M8).
  static final int STAGES_MAX = 64;

  static final int ROLLBACKS_MAX = 1_000;
  private static final long DELETED_BYTES_MAX = 64 * 1024;
  private static final long GRANTED_BYTES_MAX = 64 * 1024;

  /// The size of the unapplied log above which blocks wait, so that others' commits stay quick.
  private static final long TAIL_BYTES_MAX = 4 * 1024 * 1024;

  /// How long new stages leave a planned migration's keys free.
  private static final long MIGRATION_MICROS = 3_000_000;

  sealed interface Verdict {}

  /// @param block the block to log, whose additions have become puts
  record Admit(StageRequest.Block block) implements Verdict {}

  record Wait() implements Verdict {}

  record Refuse(AbortReason reason, boolean hasMoved) implements Verdict {}

  private static final Verdict WAIT = new Wait();

  private final Group group;
  private final ShardState shardState;
  private final Voter voter;
  private final LogTail tail;
  private final StageLocks locks;

  /// When a stage last kept a migration from proceeding, or none was planned.
  private long migrationBlockedMicros;

  BlockAdmitter(Group group, ShardState shardState, Voter voter) {
    this.group = group;
    this.shardState = shardState;
    this.voter = voter;
    this.tail = voter.tail();
    this.locks = tail.stages();
  }

  void tick(Now now) {
    if (leavingKeys().isEmpty() || locks.logged().overlap(leavingKeys())) {
      migrationBlockedMicros = now.monotonicMicros();
    }
  }

  /// Tries the first block of a queue.
  ///
  /// @throws meridian.storage.CorruptRecord if a version that it reads is damaged
  Verdict admit(
      BlockQueue queue, Collection<BlockQueue> all, Timestamp clock, Now now, Effects out) {
    StageRequest.Block block = queue.requests.getFirst().block();
    Optional<Stage> stage = locks.logged().find(queue.stage);
    if (stage.isEmpty() && locks.logged().all().size() >= STAGES_MAX) {
      return refuse(
          AbortReason.Kind.OVERLOADED,
          "%s has %s large transactions already".formatted(shardState.shard(), STAGES_MAX));
    }
    if (!(block instanceof StageRequest.Append append)) {
      if (stage.filter(open -> open.discarded().size() >= ROLLBACKS_MAX).isPresent()) {
        return refuse(
            AbortReason.Kind.INVALID,
            "it has rolled back stored writes %s times: split it".formatted(ROLLBACKS_MAX));
      }
      // As a block without keys, it still ends a leaderless period.
      var empty =
          new StageRequest.Append(
              block.number(),
              block.owner(),
              Isolation.READ_COMMITTED,
              Timestamp.ZERO,
              List.of(),
              List.of());
      locks.arrive(queue.stage, new StageLocks.Block(empty));
      return mayLog() ? new Admit(block) : WAIT;
    }
    StageLocks.Block first = queue.first.orElseGet(() -> new StageLocks.Block(append));
    queue.first = Optional.of(first);
    Optional<Verdict> refusal = refusal(first, stage);
    if (refusal.isPresent()) {
      return refusal.get();
    }
    locks.arrive(queue.stage, first);
    Optional<RangeValidation> begun = queue.validation;
    queue.validation = Optional.empty();
    if (!mayLog()
        || awaitsMigration(first.span(), now)
        || awaitsWriters(queue.stage, first, clock)) {
      return WAIT;
    }
    return againstOtherStages(queue, first, all)
        .orElseGet(() -> validate(queue, append, begun, clock, out));
  }

  /// Returns the refusal that no wait would change.
  private Optional<Verdict> refusal(StageLocks.Block first, Optional<Stage> stage) {
    StageRequest.Append block = first.content();
    if (!shardState.ownership().keys().orElseGet(group::keys).covers(first.span())) {
      // The keys may be about to arrive, in which case the client's map is the newer one.
      return Optional.of(new Refuse(Voter.MOVING, true));
    }
    List<NodeId> full = group.blockingFullDisks();
    if (!full.isEmpty() && !FullDiskPolicy.admits(shardState.shard(), block.writes())) {
      return Optional.of(new Refuse(FullDiskPolicy.reason(shardState.shard(), full), false));
    }
    List<KeyRange> deleted = new ArrayList<>(Write.deletedRanges(block.writes()));
    stage.ifPresent(open -> deleted.addAll(open.receipt().deleted()));
    if (deleted.size() > Limits.TXN_DELETED_RANGES_MAX
        || Stage.sizeBytes(deleted) > DELETED_BYTES_MAX) {
      return Optional.of(
          refuse(
              AbortReason.Kind.INVALID,
              "it deletes over %s ranges of one shard, or their bounds exceed 64 KiB: split it"
                  .formatted(Limits.TXN_DELETED_RANGES_MAX)));
    }
    List<KeyRange> granted = stage.map(open -> open.grantedWith(block)).orElseGet(block::granted);
    if (Stage.sizeBytes(granted) > GRANTED_BYTES_MAX) {
      return Optional.of(
          refuse(
              AbortReason.Kind.INVALID,
              "the prefixes of the grants that it uses in one shard exceed 64 KiB: split it"));
    }
    return Optional.empty();
  }

  /// A leaderless period must have ended, since its voters see no staged locks (rule L53).
  private boolean mayLog() {
    return group.mayPropose()
        && group.hasMemoryForEntries()
        && group.hasMemoryForWrites()
        && tail.bytes() < TAIL_BYTES_MAX
        && !voter.claims().areRequired()
        && shardState.leaderless().isEmpty();
  }

  private KeyRange leavingKeys() {
    return tail.ownership()
        .migrations()
        .plan()
        .filter(plan -> plan.from().equals(shardState.shard()))
        .map(Migrations.Plan::keys)
        .orElse(KeyRange.NONE);
  }

  /// Whether a block leaves its keys to a migration (rule L51). It does so only while no open stage
  /// is in the migration's way, since that stage might be waiting for this one.
  private boolean awaitsMigration(KeyRange span, Now now) {
    if (tail.ownership().lacks(span) || voter.isClosed(span)) {
      return true;
    }
    KeyRange leaving = leavingKeys();
    return leaving.overlaps(span)
        && now.monotonicMicros() - migrationBlockedMicros < MIGRATION_MICROS
        && !Loops.any(
            locks.logged().all(),
            stage -> stage.committed().isEmpty() && stage.span().overlaps(leaving));
  }

  /// Whether a transaction that has a vote writes any of a block's keys. Readers do not count,
  /// since the stage's own vote awaits them (rule L45), unless they are stages too (rule L44).
  private boolean awaitsWriters(TxnId id, StageLocks.Block first, Timestamp clock) {
    if (locks.isCommittingIn(first.span()) || locks.conflictsWithVoted(first)) {
      return true;
    }
    if (!tail.locks().writesIn(first.span())) {
      return false;
    }
    StageRequest.Append block = first.content();
    List<Observed> keys = new ArrayList<>(block.reads());
    block.writes().forEach(write -> keys.add(new Observed(write.keys(), 0)));
    return !tail.conflicts(tail.locks(), part(id, block, keys, List.of(), clock)).isEmpty();
  }

  /// Applies wait-die between stages (rule L44). A block that an older stage waits to log counts as
  /// a lock, unless it waits for this very stage.
  private Optional<Verdict> againstOtherStages(
      BlockQueue queue, StageLocks.Block first, Collection<BlockQueue> all) {
    TxnId owner = first.content().owner();
    queue.awaited.clear();
    for (Stage other : locks.logged().all()) {
      if (other.isOpen() && !other.id().equals(queue.stage)) {
        Optional<Key> key = locks.conflict(other, first);
        if (key.isPresent() && !mayWait(owner, other.owner())) {
          return Optional.of(lockedAt(key.get()));
        }
        key.ifPresent(_ -> queue.awaited.add(other.id()));
      }
    }
    for (BlockQueue other : all) {
      if (other.first.isEmpty() || other.stage.equals(queue.stage)) {
        continue;
      }
      boolean mayWait = mayWait(owner, other.first.get().content().owner());
      boolean isValidating = other.validation.isPresent();
      if (isValidating || (!mayWait && !other.awaited.contains(queue.stage))) {
        Optional<Key> key = other.first.get().conflictWith(first);
        if (key.isPresent() && !mayWait) {
          return Optional.of(lockedAt(key.get()));
        }
        key.ifPresent(_ -> queue.awaited.add(other.stage));
      }
    }
    return queue.awaited.isEmpty() ? Optional.empty() : Optional.of(WAIT);
  }

  private static boolean mayWait(TxnId owner, TxnId holder) {
    return owner.isOlderThan(holder) || owner.isSameTransaction(holder);
  }

  private static Verdict lockedAt(Key key) {
    return new Refuse(StageVotes.lockedAt(key), false);
  }

  private Verdict validate(
      BlockQueue queue,
      StageRequest.Append block,
      Optional<RangeValidation> begun,
      Timestamp clock,
      Effects out) {
    List<Observed> reads = block.reads().stream().filter(read -> !read.isAtVote()).toList();
    TxnPart part = part(queue.stage, block, reads, block.writes(), clock);
    if (RebuiltShardReadGuard.areLost(part, group)) {
      return new Refuse(RebuiltShardReadGuard.LOST, false);
    }
    // The block's locks keep out all writers, so the validation need not be told of any.
    RangeValidation ranges =
        begun.orElseGet(() -> new RangeValidation(part, group.currentSettings().budgets()));
    Optional<Validation.Result> result = Validation.step(part, ranges, tail);
    if (result.isPresent() && result.get().complaint().isPresent()) {
      return new Refuse(result.get().complaint().get(), false);
    }
    boolean adds = Loops.any(Write.unlessBlock(block.writes()), Write.Add.class::isInstance);
    if (result.isEmpty()
        || (adds && locks.hasUnapplied(queue.stage))
        || !voter.installer().makeWayFor(block.writes(), out)) {
      queue.validation = Optional.of(ranges);
      return WAIT;
    }
    return adds ? withSums(queue.stage, block) : new Admit(block);
  }

  /// Turns additions into puts. Their keys are locked from now on, so the sums stay right.
  private Verdict withSums(TxnId id, StageRequest.Append block) {
    List<Write> writes = new ArrayList<>();
    for (Write write : block.writes()) {
      if (write instanceof Write.Add(Key key, long delta)) {
        Optional<Write.Put> before = present(id, block, key);
        OptionalLong sum = ShardState.sum(before.map(Write.Put::value), delta);
        if (sum.isEmpty()) {
          return new Refuse(Validation.notASum(key), false);
        }
        Lifetime lifetime = before.map(Write.Put::lifetime).orElse(Lifetime.none());
        writes.add(new Write.Put(key, Value.number(sum.getAsLong()), lifetime));
      } else {
        writes.add(write);
      }
    }
    return new Admit(
        new StageRequest.Append(
            block.number(),
            block.owner(),
            block.isolation(),
            block.snapshot(),
            block.reads(),
            writes,
            block.granted()));
  }

  /// Returns the value that a stage's transaction sees before the single writes of a block.
  private Optional<Write.Put> present(TxnId id, StageRequest.Append block, Key key) {
    if (Loops.any(Write.deletedRanges(block.writes()), range -> range.contains(key))) {
      return Optional.empty();
    }
    Optional<Stage> stage = locks.logged().find(id);
    Optional<Write> own = stage.flatMap(open -> shardState.versions().staged().write(open, key));
    if (own.isPresent() || stage.filter(open -> open.isDeletedAfter(key, 0)).isPresent()) {
      return own.filter(Write.Put.class::isInstance).map(Write.Put.class::cast);
    }
    return tail.latest(key)
        .flatMap(last -> last.value().map(value -> new Write.Put(key, value, last.lifetime())));
  }

  /// Returns a part for the checks that blocks share with votes. It needs no hash.
  private TxnPart part(
      TxnId id,
      StageRequest.Append block,
      List<Observed> reads,
      List<Write> writes,
      Timestamp clock) {
    return new TxnPart(
        id,
        shardState.shard(),
        clock,
        clock,
        NodeId.NONE,
        List.of(shardState.shard()),
        block.isolation(),
        block.snapshot(),
        reads,
        writes,
        List.of(),
        0,
        List.of(),
        Optional.empty());
  }

  private static Verdict refuse(AbortReason.Kind kind, String why) {
    return new Refuse(AbortReason.of(kind, why), false);
  }
}
