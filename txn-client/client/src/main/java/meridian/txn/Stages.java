package meridian.txn;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import meridian.model.AbortReason;
import meridian.model.Isolation;
import meridian.model.KeyRange;
import meridian.model.Loops;
import meridian.model.Observed;
import meridian.model.ShardId;
import meridian.model.StageRequest;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Write;

/// The stages of one attempt, one for each shard. They take its reads and writes in *batches*. A
/// batch is divided among the shards only once all earlier ones are stored, so the writes of a key
/// keep their order even if its owner changes (rule L60).
final class Stages {
  private static final long RENEWAL_MICROS = StageRequest.LEASE_MILLIS * 1_000 / 4;

  private sealed interface Step {}

  private record Batch(long number, StageContent content) implements Step {}

  private record Undo(long fromBatch) implements Step {}

  private record Waiter(Runnable action, Consumer<RuntimeException> whenFailed) implements Step {}

  private final Attempt attempt;
  private final TxnRetryLoop run;
  private final Timers timers;
  private final StageCalls calls;
  private final TxnId owner;
  private final StageRoutes routes = new StageRoutes();
  private final NavigableMap<ShardId, Stage> stages = new TreeMap<>();
  private final Queue<Step> steps = new ArrayDeque<>();

  /// The readers that wait for answers of single stages.
  private final List<Waiter> readers = new ArrayList<>();

  /// The number of batches so far, and that of the batch that is being sent.
  private long batches;

  private long sending;

  /// Whether that batch has reads, which are validated even after a rollback.
  private boolean isSendingReads;

  /// No later batch has writes that count.
  private long lastWritingBatch = -1;

  /// What the shards have refused of that batch, because its keys have moved.
  private StageContent moved = StageContent.NONE;

  private int moves;

  /// The time by which the batch must have found its owners.
  private long movingUntilMicros;

  private boolean isLocating;
  private boolean isAdvancing;
  private boolean isOpen = true;
  private Optional<StageCalls.Failure> failure = Optional.empty();
  private Timers.Timer renewal;
  private Timers.Timer confirmation = Timers.Timer.NONE;

  Stages(Attempt attempt, TxnRetryLoop run, BooleanSupplier mayAwaitLocks) {
    this.attempt = attempt;
    this.run = run;
    this.timers = run.session().requests().timers();
    this.calls = new StageCalls(run, attempt.snapshotEpochId(), mayAwaitLocks, this::fail);
    this.owner = attempt.txn();
    this.renewal = timers.after(RENEWAL_MICROS, this::renew);
  }

  /// Returns the number that the next batch gets.
  long nextBatch() {
    return batches;
  }

  void add(StageContent content) {
    if (!content.isEmpty() && isOpen) {
      lastWritingBatch = content.writes().isEmpty() ? lastWritingBatch : batches;
      enqueue(new Batch(batches++, content));
    }
  }

  boolean hasWritesFrom(long batch) {
    return lastWritingBatch >= batch;
  }

  /// Discards the writes of a batch and all later ones.
  void undoFrom(long batch) {
    if (hasWritesFrom(batch) && isOpen) {
      lastWritingBatch = batch - 1;
      enqueue(new Undo(batch));
    }
  }

  /// Fails all that waits, and stops sending the holds and writes of a batch and all later ones,
  /// since they may be waiting for locks (rule L74). The caller must then undo those batches.
  void withdrawFrom(long batch) {
    List<Step> before = List.copyOf(steps);
    steps.removeIf(
        step ->
            step instanceof Waiter
                || (step instanceof Batch(long number, StageContent content)
                    && number >= batch
                    && content.reads().isEmpty()));
    if (sending >= batch && !isSendingReads) {
      moved = StageContent.NONE;
      List.copyOf(all()).forEach(Stage::withdraw);
    }
    timers.cancel(confirmation);
    confirmation = Timers.Timer.NONE;
    for (Step step : before) {
      if (step instanceof Waiter waiter) {
        waiter.whenFailed().accept(new InvalidRequest("the operation was rolled back"));
      }
    }
    advance();
  }

  /// Runs an action once everything so far is stored, and no lease can have lapsed (rule L64).
  void whenStored(Runnable action, Consumer<RuntimeException> whenFailed) {
    if (isOpen) {
      enqueue(new Waiter(action, whenFailed));
    } else {
      whenFailed.accept(error());
    }
  }

  /// Returns an action to run later. If the stages end before that, `whenFailed` runs instead.
  Runnable unlessFailed(Runnable action, Consumer<RuntimeException> whenFailed) {
    var reader = new Waiter(action, whenFailed);
    readers.add(reader);
    return () -> {
      if (readers.remove(reader)) {
        action.run();
      }
    };
  }

  Collection<Stage> all() {
    return stages.values();
  }

  Optional<Stage> of(ShardId shard) {
    return Optional.ofNullable(stages.get(shard));
  }

  /// Returns the writes that commit the stages, and releases those that hold nothing.
  List<Write> receipts() {
    List<Write> receipts = new ArrayList<>();
    for (Stage stage : List.copyOf(stages.values())) {
      stage
          .receipt()
          .filter(receipt -> !receipt.keys().isEmpty())
          .ifPresentOrElse(receipts::add, () -> release(stage));
    }
    receipts.sort(Comparator.comparing(Write::key));
    return receipts;
  }

  Optional<Long> epochId() {
    return calls.epochId();
  }

  Optional<StageCalls.Failure> failure() {
    return failure;
  }

  boolean isOpen() {
    return isOpen;
  }

  boolean isAwaited() {
    return steps.stream().anyMatch(Waiter.class::isInstance);
  }

  /// Stops all requests, and releases the stages unless they have committed.
  void close(boolean hasCommitted) {
    if (!isOpen) {
      return;
    }
    isOpen = false;
    calls.cancelAll();
    timers.cancel(renewal);
    timers.cancel(confirmation);
    run.session().stageHolders().remove(this);
    if (!hasCommitted) {
      stages.values().forEach(stage -> stage.release(run));
    }
    stages.clear();
    moved = StageContent.NONE;
    List<Step> left = new ArrayList<>(readers);
    left.addAll(steps);
    readers.clear();
    steps.clear();
    for (Step step : left) {
      if (step instanceof Waiter waiter) {
        waiter.whenFailed().accept(error());
      }
    }
  }

  void fail(StageCalls.Failure why) {
    if (isOpen) {
      failure = Optional.of(why);
      var _ = attempt.abort(why.end().reason());
      close(false);
    }
  }

  RuntimeException error() {
    return failure
        .map(StageCalls.Failure::error)
        .orElseGet(() -> new InvalidRequest(Attempt.TOO_LATE));
  }

  // --- for the single stages ---

  TxnId owner() {
    return owner;
  }

  StageRequest.Append appending(int number, List<Observed> reads, List<Write> writes) {
    Isolation level = run.isolation();
    Timestamp snapshot = level.isSnapshot() ? attempt.snapshot() : Timestamp.ZERO;
    return new StageRequest.Append(number, owner, level, snapshot, reads, writes);
  }

  void takeBack(StageContent block) {
    moved = moved.plus(block);
  }

  void release(Stage stage) {
    stages.remove(stage.shard());
    stage.release(run);
  }

  /// Takes the next steps, as far as nothing is in flight.
  void advance() {
    if (isAdvancing) {
      return;
    }
    isAdvancing = true;
    try {
      while (isOpen && !isLocating && !Loops.anyValue(stages, stage -> !stage.isIdle())) {
        if (!moved.isEmpty()) {
          divideAgain();
        } else if (steps.isEmpty() || (steps.peek() instanceof Waiter && !areConfirmed())) {
          return;
        } else {
          take(steps.remove());
        }
      }
    } finally {
      isAdvancing = false;
    }
  }

  private void enqueue(Step step) {
    steps.add(step);
    advance();
  }

  private void take(Step step) {
    timers.cancel(confirmation);
    confirmation = Timers.Timer.NONE;
    switch (step) {
      case Batch(long number, StageContent content) -> {
        sending = number;
        isSendingReads = !content.reads().isEmpty();
        moves = 0;
        divide(content);
      }
      case Undo(long fromBatch) -> List.copyOf(all()).forEach(stage -> stage.undoFrom(fromBatch));
      case Waiter waiter -> waiter.action().run();
    }
  }

  /// Whether all leases are known to last. If not, renews them, and limits the wait for that.
  private boolean areConfirmed() {
    List<Stage> doubtful =
        all().stream().filter(one -> !one.isConfirmedAt(timers.nowMicros())).toList();
    if (!doubtful.isEmpty() && confirmation.equals(Timers.Timer.NONE)) {
      String why = "no shard confirmed in time that it still holds the transaction's locks";
      confirmation =
          timers.at(
              run.dueMicros(), () -> calls.fail(AbortReason.of(AbortReason.Kind.DEADLINE, why)));
    }
    doubtful.forEach(Stage::renew);
    return doubtful.isEmpty();
  }

  private void divideAgain() {
    StageContent content = moved;
    moved = StageContent.NONE;
    routes.clear();
    movingUntilMicros = moves == 0 ? run.dueMicros() : movingUntilMicros;
    if (timers.nowMicros() >= movingUntilMicros) {
      calls.fail(AbortReason.of(AbortReason.Kind.DEADLINE, "no shard took the keys in time"));
      return;
    }
    isLocating = true;
    var _ = timers.after(calls.backOffMicros(moves++), () -> continueDividing(content));
  }

  private void continueDividing(StageContent content) {
    isLocating = false;
    if (isOpen) {
      divide(content);
      advance();
    }
  }

  private void divide(StageContent content) {
    List<KeyRange> unknown = routes.unknown(content);
    if (unknown.isEmpty()) {
      routes.divide(content).forEach(this::append);
      return;
    }
    isLocating = true;
    var _ =
        calls.send(
            number -> new ClientMessage.Locate(number, unknown, content.holds().isEmpty()),
            reply -> {
              if (reply instanceof ClientMessage.Located located) {
                located.parts().forEach(routes::learn);
              }
              continueDividing(content);
            });
  }

  private void append(ShardId shard, StageContent content) {
    // A block names one generation. Two would prove a rebuild between the reads (rule N39).
    if (Loops.any(
        content.reads(), read -> read.generation() != content.reads().getFirst().generation())) {
      calls.fail(
          AbortReason.of(AbortReason.Kind.TOO_OLD, shard + " was rebuilt meanwhile: run it again"));
    }
    if (isOpen) {
      run.session().stageHolders().add(this);
      stages
          .computeIfAbsent(shard, _ -> new Stage(this, calls, shard, run.session().mint()))
          .append(sending, content.blocks(run.session().config().blockKeysMax()));
    }
  }

  private void renew() {
    if (timers.nowMicros() >= run.deadlineMicros()) {
      calls.fail(AbortReason.of(AbortReason.Kind.DEADLINE, "the transaction has timed out"));
      return;
    }
    renewal = timers.after(RENEWAL_MICROS, this::renew);
    List.copyOf(all()).forEach(Stage::renew);
  }
}
