package meridian.txn;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import meridian.model.KeyRange;
import meridian.model.Write;
import meridian.txn.ClientMessage.ShardRead;

/// Lets an attempt outgrow its buffer. Its body calls [#whenRoom] between operations, which empties
/// a full buffer in one of two ways.
///
/// - If the commit still fits into one message, the rows that were read are *evicted*. The commit
///   validates their ranges, and nobody else is affected.
/// - Otherwise the reads and writes go to [Stages], which lock them. From then on, the attempt
///   holds each range before it reads it.
///
/// Callers need exclusive access to the session.
public final class Overflow {
  /// The state of an attempt's writes, to which [#undoTo] returns.
  public static final class Savepoint {
    /// Empty if nothing was buffered, so that the savepoint keeps no later writes in memory.
    private final Optional<Filling> filling;

    private final int mark;
    private final long batch;
    private final DeletedRanges deleted;
    private final boolean hasStagedWrites;

    private Savepoint(Overflow of) {
      this.filling = Optional.of(of.filling).filter(_ -> of.buffer.hasBufferedWrites());
      this.mark = of.buffer.mark();
      this.batch = of.staged.map(both -> both.stages().nextBatch()).orElse(0L);
      this.deleted = of.staged.map(both -> both.reads().deleted()).orElse(DeletedRanges.NONE);
      this.hasStagedWrites = of.buffer.hasStagedWrites();
    }
  }

  /// One filling of the buffer. Once it is staged, only its savepoints keep its writes in memory.
  private static final class Filling {
    Optional<TxnBuffer.Writes> staged = Optional.empty();
  }

  private record Staged(Stages stages, StagedReads reads) {}

  private final Attempt attempt;
  private final TxnRetryLoop run;
  private final TxnBuffer buffer;
  private Filling filling = new Filling();
  private Optional<Staged> staged = Optional.empty();
  private boolean isAllowed;
  private boolean isPaused;
  private boolean mayOutlast;

  /// Whether the caller limits its waits itself, as SQL does with `statement_timeout`.
  private boolean isTimedByCaller;

  private boolean hasAskedForVersion;

  /// Whether the attempt has left a snapshot, and so must keep all its reads consistent by holds.
  private boolean hasLeftSnapshot;

  /// How often the buffer's reads have been removed. A page is usable only within one such period,
  /// since it includes the staged writes of its time.
  private int emptied;

  private long movedBytes;

  Overflow(Attempt attempt, TxnRetryLoop run) {
    this.attempt = attempt;
    this.run = run;
    this.buffer = attempt.buffer();
  }

  /// Lifts the limits of the buffer, because the body calls [#whenRoom].
  public void allow() {
    isAllowed = true;
    buffer.allowOverflow(run.session().config().bufferKeysMax(), run.session()::obstacleToStages);
    if (run.beginsWithStages()) {
      open();
    }
  }

  /// Makes a full buffer fail the next operation instead, for work that must keep all its reads.
  public void pause(boolean pauses) {
    isPaused = pauses;
  }

  /// Lets a first attempt that is merely slow last as long as a large one, and lets its blocks wait
  /// for locks beyond the timeout. The caller must then end it in time.
  public void outlastTimeout() {
    isTimedByCaller = true;
    mayOutlast = true;
  }

  /// Whether another limit than the timeout of one operation ends a wait for locks (rule L71).
  boolean mayAwaitLocks() {
    return isTimedByCaller || run.hasLifetime();
  }

  /// Whether the cluster can take a transaction of any size from this attempt.
  public boolean isPossible() {
    return isAllowed && run.session().obstacleToStages().isEmpty();
  }

  public boolean isHalfFull() {
    return buffer.isHalfFull();
  }

  public boolean isStaged() {
    return staged.isPresent();
  }

  /// Whether the attempt has outgrown its buffer.
  boolean isLarge() {
    return emptied > 0;
  }

  /// Returns about how many bytes of the commit have left the buffer.
  public long movedBytes() {
    return movedBytes;
  }

  /// Whether [#whenRoom] has anything to do.
  public boolean isFull() {
    return isAllowed && (buffer.isOverfull() || needsVersion() || failure().isPresent());
  }

  /// Runs an action once the buffer has room.
  public <T> void whenRoom(Runnable action, Consumer<CallbackResult<T>> whenFailed) {
    Consumer<RuntimeException> fail = why -> whenFailed.accept(new CallbackResult.Failed<>(why));
    extendIfSlow();
    if (!isFull()) {
      buffer.beginOperation();
      action.run();
    } else if (failure().isPresent()) {
      fail.accept(failure().get().error());
    } else if (needsVersion()) {
      // The cluster's upgrade may have been finished since the connection was opened.
      hasAskedForVersion = true;
      run.session()
          .askIsUpgraded(run.dueMicros() - run.nowMicros(), _ -> resume(action, whenFailed));
    } else if (isPaused) {
      fail.accept(InvalidRequest.transactionTooLarge("the statement is too large for the buffer"));
    } else if (mayEvict() && (buffer.isReadOnly() || buffer.fitsOneCommit())) {
      evict();
      resume(action, whenFailed);
    } else {
      stage(() -> resume(action, whenFailed), fail);
    }
  }

  /// Returns an action that discards the later reads, for work that is then undone or repeated. It
  /// does nothing once the buffer has been emptied.
  public Runnable abandonment() {
    int size = buffer.coverage().size();
    int emptiedBefore = emptied;
    return () -> {
      if (emptied == emptiedBefore && buffer.coverage().size() > size) {
        var _ = attempt.forgetReads(size);
      }
    };
  }

  /// Empties the buffer, without stages if nothing has been written.
  public void empty(Consumer<CallbackResult<Boolean>> then) {
    if (mayEvict() && buffer.isReadOnly()) {
      evict();
      then.accept(new CallbackResult.Ok<>(true));
    } else {
      stage(then);
    }
  }

  /// Moves everything to the stages at once, so that further reads are held.
  public void stage(Consumer<CallbackResult<Boolean>> then) {
    stage(
        () -> then.accept(new CallbackResult.Ok<>(true)),
        why -> then.accept(new CallbackResult.Failed<>(why)));
  }

  /// Reports once the stages have validated all reads so far.
  public void validateStaged(Consumer<CallbackResult<Boolean>> then) {
    stageReads();
    stages()
        .whenStored(
            () -> then.accept(new CallbackResult.Ok<>(true)),
            why -> then.accept(new CallbackResult.Failed<>(why)));
  }

  public Savepoint savepoint() {
    return new Savepoint(this);
  }

  /// Discards all writes since a savepoint. Reads are retained.
  public void undoTo(Savepoint savepoint) {
    staged.ifPresent(both -> undoStaged(savepoint, both));
    if (savepoint.filling.isEmpty()) {
      buffer.undoTo(0);
      return;
    }
    // The savepoint lies within a filling that was staged, so its beginning is buffered again.
    filling = savepoint.filling.get();
    filling.staged.ifPresent(buffer::restoreWrites);
    filling.staged = Optional.empty();
    buffer.undoTo(savepoint.mark);
  }

  /// Like [#undoTo], for a caller that has no operation under way. Whatever still waits for the
  /// stages was interrupted, and must not delay later operations (rule L74).
  public void abandonSince(Savepoint savepoint) {
    if (isAwaited()) {
      staged.orElseThrow().reads().forgetHolds();
      stages().withdrawFrom(savepoint.batch);
    }
    undoTo(savepoint);
  }

  private void undoStaged(Savepoint savepoint, Staged both) {
    if (both.stages().hasWritesFrom(savepoint.batch)) {
      stageReads(); // Their rows include the discarded writes.
      both.stages().undoFrom(savepoint.batch);
      both.reads().setDeleted(savepoint.deleted);
      buffer.setHasStagedWrites(savepoint.hasStagedWrites);
    }
  }

  // --- for the attempt and its loop ---

  int emptied() {
    return emptied;
  }

  Optional<StagedReads> reads() {
    return staged.map(Staged::reads);
  }

  Stages stages() {
    return staged.orElseThrow().stages();
  }

  boolean isAwaited() {
    return staged.isPresent() && stages().isAwaited();
  }

  Optional<StageCalls.Failure> failure() {
    return staged.flatMap(both -> both.stages().failure());
  }

  /// Whether ranges are held before they are read. Work that keeps its reads may yet exempt them
  /// from validation, as READ COMMITTED does.
  boolean holdsReads() {
    return staged.isPresent()
        && run.isolation().validatesReads()
        && attempt.readsLatest()
        && (hasLeftSnapshot || !isPaused);
  }

  /// Makes the buffer fit one commit, or opens the stages.
  void prepareCommit(boolean writes) {
    extendIfSlow();
    if (staged.isPresent() || !isPossible() || buffer.fitsOneCommit()) {
      return;
    }
    if (!writes) {
      evict();
    }
    if (writes || !mayEvict()) {
      open();
    }
  }

  /// Stages all that is left, and reports once that is stored.
  ///
  /// @param writes false if the commit only validates the reads
  void stageRest(boolean writes, Runnable whenStored, Consumer<RuntimeException> whenFailed) {
    stageReads();
    LockMarks.Commit marks = attempt.marks().alone();
    stages().add(StageContent.reading(marks.reads()));
    if (writes) {
      stageWrites();
      stages().add(StageContent.writing(marks.writes()));
    } else {
      stages().undoFrom(0);
    }
    stages().whenStored(whenStored, whenFailed);
  }

  /// Releases the stages, unless they have committed.
  void close() {
    isAllowed = false;
    staged.ifPresent(both -> both.stages().close(false));
  }

  private void extendIfSlow() {
    if (mayOutlast && run.isSlow()) {
      mayOutlast = false;
      run.onLarge(attempt);
    }
  }

  private boolean needsVersion() {
    return !hasAskedForVersion && buffer.isHalfFull() && run.session().awaitsUpgrade();
  }

  /// Continues an operation outside its caller's stack, where nobody would catch its exception.
  private <T> void resume(Runnable action, Consumer<CallbackResult<T>> whenFailed) {
    try {
      whenRoom(action, whenFailed);
    } catch (InvalidRequest wrong) {
      whenFailed.accept(new CallbackResult.Failed<>(wrong));
    }
  }

  /// A snapshot has no unlogged reads, so its evicted ones are bounded for each shard.
  private boolean mayEvict() {
    return staged.isEmpty() && (buffer.hasRoomToEvict() || !attempt.readsLatest());
  }

  private void evict() {
    attempt.current().ifPresent(CurrentSnapshot::stay);
    buffer.setEvicted(takeReads());
    run.onLarge(attempt);
  }

  /// The body fills the buffer again while one filling is in flight. It waits for the first, whose
  /// validation is what makes the earlier reads consistent with the later ones.
  private void stage(Runnable then, Consumer<RuntimeException> whenFailed) {
    if (attempt.isOver() || attempt.abortReason().isPresent()) {
      whenFailed.accept(attempt.whyUnusable());
    } else if (staged.isEmpty()) {
      open();
      stages().whenStored(then, whenFailed);
    } else {
      stages()
          .whenStored(
              () -> {
                stageReads();
                stageWrites();
                then.run();
              },
              whenFailed);
    }
  }

  private void open() {
    run.onLarge(attempt);
    var stages = new Stages(attempt, run, this::mayAwaitLocks);
    staged = Optional.of(new Staged(stages, new StagedReads(stages)));
    if (run.isolation().validatesReads() && run.canReadLater()) {
      hasLeftSnapshot = attempt.leaveSnapshot();
    }
    stageReads();
    stageWrites();
  }

  private void stageReads() {
    List<ShardRead> reads = takeReads();
    if (run.isolation().validatesReads()) {
      stages().add(StageContent.reading(reads));
    }
  }

  private List<ShardRead> takeReads() {
    emptied++;
    long before = buffer.approximateSizeBytes();
    List<ShardRead> reads = attempt.takeReads();
    movedBytes += before - buffer.approximateSizeBytes();
    return reads;
  }

  private void stageWrites() {
    List<Write> writes = buffer.writes();
    if (writes.isEmpty()) {
      return;
    }
    StagedReads reads = staged.orElseThrow().reads();
    List<KeyRange> ranges = Write.deletedRanges(writes);
    List<Write> ofKeys = Write.ofSingleKeys(writes);
    movedBytes += buffer.approximateSizeBytes();
    filling.staged = Optional.of(buffer.takeWrites());
    filling = new Filling();
    reads.setDeleted(reads.deleted().with(ranges));
    reads.addWritten(ofKeys);
    stages().add(StageContent.writing(writes.subList(0, ranges.size())));
    stages().add(StageContent.writing(ofKeys));
  }
}
