package meridian.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import meridian.history.Op;
import meridian.history.Recorder;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.Limits;
import meridian.model.Value;
import meridian.program.Program;
import meridian.program.ProgramBatch;
import meridian.program.ProgramCall;
import meridian.program.ProgramEnd;
import meridian.program.ProgramEnd.Returning;
import meridian.program.Step;
import meridian.program.Syntax;
import meridian.txn.CausalContext;
import meridian.txn.InvalidRequest;
import meridian.txn.OperationHandle;
import meridian.txn.ProgramResult;
import meridian.txn.Session;
import meridian.txn.TxnEnd;
import meridian.txn.TxnOptions;
import meridian.wire.ProgramCodec;

/// Submits one program and waits for its result.
final class ProgramRunner {
  /// How long to query an unknown outcome. Clusters normally retain outcomes this long.
  private static final long RESOLVE_TIMEOUT_MICROS = TimeUnit.MINUTES.toMicros(10);

  private final BlockingSession driver;
  private final CausalContext memory;
  private final TxnOptions options;
  private final Optional<HistoryRecording> recording;

  ProgramRunner(
      BlockingSession driver,
      CausalContext memory,
      TxnOptions options,
      Optional<HistoryRecording> recording) {
    this.driver = driver;
    this.memory = memory;
    this.options = options;
    this.recording = recording;
  }

  Result<Returned> run(Program program, Map<String, Value> arguments) {
    ProgramCall call = ProgramCall.of(program, arguments);
    check(call);
    return recording.isEmpty() ? send(call) : record(recording.get(), call);
  }

  private static void check(ProgramCall call) {
    int bytes;
    try {
      bytes = ProgramCodec.encode(call).size();
    } catch (IllegalArgumentException tooDeep) {
      throw new PermanentException(
          ErrorReason.LIMIT_EXCEEDED, String.valueOf(tooDeep.getMessage()));
    }
    if (bytes > Limits.PROGRAM_BYTES_MAX) {
      throw new PermanentException(
          ErrorReason.LIMIT_EXCEEDED,
          "the program has "
              + bytes
              + " bytes with its arguments and keys, the limit is "
              + Limits.PROGRAM_BYTES_MAX
              + ": split it, or run it as a transaction");
    }
  }

  private Result<Returned> send(ProgramCall call) {
    long startedNanos = System.nanoTime();
    ProgramResult result = await(call);
    return switch (ended(result)) {
      case ProgramEnd.Returned(List<Returning> values) ->
          result(
              result,
              Returned.of(call.program(), values, result.batch(), result.sequencer()),
              startedNanos);
      case ProgramEnd.GaveUp(String reason) -> throw new GaveUpException(reason);
      case ProgramEnd.Strayed strayed ->
          throw new IllegalStateException(
              "the program continued after accessing undeclared key " + strayed.key());
    };
  }

  /// Waits for the result, and handles interrupts as [Runner] does.
  private ProgramResult await(ProgramCall call) {
    ListenerNotifier observations = driver.observe(ClientListener.Kind.PROGRAM);
    ProgramResult result = await(call, observations);
    observations.finish(result);
    return result;
  }

  private ProgramResult await(ProgramCall call, ListenerNotifier observations) {
    var done = new CompletableFuture<ProgramResult>();
    boolean askedInterrupted = Thread.currentThread().isInterrupted();
    OperationHandle underway =
        observations.submit(
            () ->
                driver
                    .tracing(observations)
                    .query(session -> session.execute(memory, options, call, done::complete)));
    boolean wasInterrupted = askedInterrupted && Thread.interrupted();
    try {
      return driver.get(done);
    } catch (InterruptedException interrupted) {
      wasInterrupted = true;
      driver.release(underway);
      return done.join();
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private static ProgramEnd ended(ProgramResult result) {
    return switch (result.transaction().end()) {
      case TxnEnd.Committed committed -> result.end().orElseThrow();
      case TxnEnd.Aborted aborted -> throw BlockingSession.failure(aborted, "");
      case TxnEnd.Unknown(var token) -> throw new UnknownOutcomeException(token);
      case TxnEnd.Failed(InvalidRequest refused) -> throw BlockingSession.translated(refused);
      case TxnEnd.Failed(Throwable error) -> throw new IllegalStateException(error);
    };
  }

  private static Result<Returned> result(ProgramResult result, Returned value, long startedNanos) {
    var transaction = result.transaction();
    return new Result<>(
        value,
        transaction.end() instanceof TxnEnd.Committed(var ts) ? ts : Optional.empty(),
        transaction.txn(),
        transaction.attempts(),
        result.isIntermediate()
            ? new IntermediateResultShardList(transaction.shards())
            : transaction.shards(),
        transaction.regions(),
        Duration.ofNanos(System.nanoTime() - startedNanos));
  }

  // --- history recording ---

  /// Runs the program with extra steps that return its inputs, so that its reads and writes can be
  /// recorded.
  private Result<Returned> record(HistoryRecording into, ProgramCall call) {
    if (call.mayStray()) {
      return asTransaction(call);
    }
    List<Key> reads = List.copyOf(call.footprint().reads());
    List<Step> steps = new ArrayList<>();
    reads.forEach(key -> steps.add(Syntax.returning("", Syntax.get(key))));
    steps.addAll(call.program().steps());
    ProgramCall telling =
        new ProgramCall(
            new Program(call.program().version(), steps), call.arguments(), call.footprint());
    long startedNanos = System.nanoTime();
    HistoryRecording.ReservedSession lease = into.lease();
    HistoryRecording.AttemptJournal journal =
        lease.begin(options, driver.query(Session::isOnLearner));
    ProgramResult result = await(telling);
    TxnEnd end = result.transaction().end();
    // A program that ran in the client has a result even if its commit failed.
    if (end instanceof TxnEnd.Committed
        && result.end().orElse(null) instanceof ProgramEnd.Returned(List<Returning> values)) {
      recordOperations(call, values, journal);
      // All programs of a batch share one commit timestamp, so a checker cannot order them by it.
      // Record the timestamp only if this program ran alone.
      TxnEnd known = result.batch() == 1 ? end : new TxnEnd.Committed(Optional.empty());
      journal.end(result.transaction().txn(), known, Recorder.nowMicros());
      lease.release();
      List<Returning> own = values.subList(reads.size(), values.size());
      return result(
          result,
          Returned.of(call.program(), own, result.batch(), result.sequencer()),
          startedNanos);
    }
    if (end instanceof TxnEnd.Unknown unknown) {
      recordUnknown(into, call, unknown, result.end(), journal);
      throw new UnknownOutcomeException(unknown.token());
    }
    journal.end(result.transaction().txn(), end, Recorder.nowMicros());
    lease.release();
    // The program wrote nothing, so it can run again. If it aborted itself, run it in the client:
    // the steps added for recording may have exceeded the limit on returned bytes.
    return ended(result) instanceof ProgramEnd.GaveUp ? asTransaction(call) : send(call);
  }

  /// Records a program whose outcome is unknown. The history must include the program's writes,
  /// because other transactions may read them. If the writes depend on values that the program
  /// read, this method fetches those values from the cluster in the background.
  ///
  /// @param ranHere the program's result, if it ran in the client
  private void recordUnknown(
      HistoryRecording into,
      ProgramCall call,
      TxnEnd.Unknown end,
      Optional<ProgramEnd> ranHere,
      HistoryRecording.AttemptJournal journal) {
    List<Step> effects =
        call.program().steps().stream().filter(step -> !(step instanceof Step.Return)).toList();
    ProgramCall writing =
        ProgramCall.of(new Program(call.program().version(), effects), call.arguments());
    if (writing.footprint().reads().isEmpty()) {
      recordOperations(writing, List.of(), journal);
      journal.end(end.token().txn(), end, Recorder.nowMicros());
      return;
    }
    var answer = new CompletableFuture<Optional<ProgramEnd>>();
    into.unknownPrograms()
        .add(
            answer,
            told -> {
              if (told.orElse(null) instanceof ProgramEnd.Returned(List<Returning> values)) {
                recordOperations(call, values, journal);
              }
              journal.end(end.token().txn(), end, Recorder.nowMicros());
            });
    if (ranHere.isPresent()) {
      answer.complete(ranHere);
      return;
    }
    try {
      driver.runInSession(
          session -> session.resolve(call, end.token(), RESOLVE_TIMEOUT_MICROS, answer::complete));
    } catch (PermanentException closed) {
      answer.complete(Optional.empty());
    }
  }

  /// Records the reads and writes of a program, by running it again on its inputs.
  ///
  /// @param told the returned values, which begin with the program's inputs
  private static void recordOperations(
      ProgramCall call, List<Returning> told, HistoryRecording.AttemptJournal journal) {
    SortedMap<Key, Optional<Value>> held = new TreeMap<>();
    call.footprint().reads().forEach(key -> held.put(key, told.get(held.size()).value()));
    held.forEach(
        (key, value) ->
            journal.add(new Op.Read(ReadTransaction.text(key), value.map(ReadTransaction::text))));
    ProgramBatch batch = ProgramBatch.run(List.of(call), held);
    batch
        .lifetimes()
        .forEach(
            (key, lifetime) -> {
              if (!lifetime.isNone()) {
                journal.mayExpire(key);
              }
            });
    batch
        .written()
        .forEach(
            (key, value) ->
                journal.add(
                    new Op.Write(ReadTransaction.text(key), value.map(ReadTransaction::text))));
  }

  /// Runs the program in the client, where each read and write is recorded directly.
  private Result<Returned> asTransaction(ProgramCall call) {
    return new Runner(driver, memory, options, recording)
        .start()
        .run(tx -> LocalPrograms.run(tx, call, key -> {}));
  }
}
