package meridian.simulate.workload;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import meridian.model.ErrorReason;
import meridian.model.Invariant;
import meridian.model.Isolation;
import meridian.model.NodeId;
import meridian.model.Outcome;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.node.Effects;
import meridian.node.Input;
import meridian.node.Node;
import meridian.node.Now;
import meridian.program.ProgramCall;
import meridian.program.ProgramEnd;
import meridian.program.ProgramEnd.Returning;
import meridian.simulate.cluster.SimulatedCluster;
import meridian.simulate.fault.DisruptionKind;
import meridian.simulate.fault.StreamLost;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.oracle.ClientHistory;
import meridian.simulate.oracle.ClientHistory.End;
import meridian.simulate.oracle.ClientHistory.Op;
import meridian.simulate.oracle.ClientOutcomeChecks;
import meridian.simulate.oracle.IsolationOracle;
import meridian.simulate.oracle.Oracles;
import meridian.simulate.workload.Workload.ProgramScript;
import meridian.simulate.workload.Workload.Script;
import meridian.txn.Attempt;
import meridian.txn.ClientMessage;
import meridian.txn.InvalidRequest;
import meridian.txn.Moment;
import meridian.txn.OperationHandle;
import meridian.txn.ProgramResult;
import meridian.txn.Session;
import meridian.txn.SessionConfig;
import meridian.txn.SessionOutput;
import meridian.txn.TxnBody;
import meridian.txn.TxnBuffer;
import meridian.txn.TxnEnd;
import meridian.txn.TxnOptions;
import meridian.txn.TxnResult;

/// A client process: the production session, driven by a workload, one transaction after the other.
public final class SimClient implements Node {

  /// The options, run phase and oracles that all clients share.
  public record SharedContext(
      WorkloadPhases stage,
      ClientHistory history,
      ClientOutcomeChecks outcomes,
      IsolationOracle promises,
      Tokens tokens,
      LongSupplier trueMicros,
      long thinkMicrosMax,
      boolean mixesLevels,
      boolean readsByClock,
      boolean isImpatient,
      boolean hasLocks,
      boolean hasTinyBuffers) {
    /// Creates the context of a cluster's clients.
    public static SharedContext of(
        SimulatedCluster cluster,
        List<Workload> workloads,
        long thinkMicrosMax,
        boolean mixesLevels) {
      Oracles oracles = cluster.oracles();
      return new SharedContext(
          new WorkloadPhases(workloads),
          oracles.history(),
          oracles.outcomes(),
          oracles.promises(),
          new Tokens(),
          cluster.world()::nowMicros,
          thinkMicrosMax,
          mixesLevels,
          cluster.plan().clocks().isKnown(),
          cluster.has(DisruptionKind.IMPATIENT_CLIENTS),
          true,
          SimClient.stagesAll(cluster.world().seed())
              || workloads.getFirst() instanceof LargeTransactionWorkload);
    }
  }

  /// A timestamp that one client has seen and that another may adopt as its session token.
  public static final class Tokens {
    private Timestamp left = Timestamp.ZERO;
  }

  /// The clients have tiny buffers in every fourth stretch of seeds, beginning with the second.
  private static final long SEEDS_PER_STRETCH = 1_000_000;

  private static final long TIMEOUT_MICROS_MIN = 1_000_000;
  private static final long TIMEOUT_MICROS_MAX = 8_000_000;

  /// The timeout of the final reads. It is long because they scan all data of a run, and a page may
  /// hold a single row.
  private static final long LAST_READS_MICROS = 60_000_000;

  private static final long AGE_MICROS_MAX = 5_000_000;
  private static final long STALL_MICROS_MAX = 3_000_000;

  private static final long SHORT_TIMEOUT_MICROS_MAX = 600_000;

  /// The minimum distance between the end of the setup and the time of a historical read. The
  /// setup's commit timestamps may be ahead of the clocks.
  private static final long SETUP_MARGIN_MICROS = 2_000_000;

  private final Session session;
  private final SqlClient sql;
  private final List<NodeId> coordinators;
  private final Workload workload;
  private final SharedContext context;
  private final SeededRandom chance;
  private final boolean runsErrands;

  /// Decides when the client pins a snapshot on the servers, and when it releases it.
  private final SeededRandom keeping;

  private Optional<Timestamp> kept = Optional.empty();

  /// Decides which attempts read for update, and which of those stall before their commit.
  private final SeededRandom locking;

  private final int lockPercent;
  private Optional<Runnable> stalledCommit = Optional.empty();
  private long stalledUntilMicros;

  /// The client's id in the history, which changes at each restart.
  private final long name;

  /// Whether an operator has set a clock bound that currently permits clock-based reads.
  private BooleanSupplier hasLiveBound = () -> false;

  private final List<ClientTask> tasks = new ArrayList<>();

  private boolean busy;
  private long commits;
  private long nowMicros;
  private long restUntilMicros;

  /// The pending request. It is abandoned at `interruptMicros`, as by an interrupted thread.
  private OperationHandle underway = () -> {};

  private long interruptMicros = Long.MAX_VALUE;

  /// The attempt in progress, if any.
  private Optional<Trial> open = Optional.empty();

  /// One attempt and when it began.
  private record Trial(
      Attempt attempt, RecordingTransaction tx, TxnOptions options, long invokedMicros) {}

  /// The program in progress, if any.
  private Optional<SentTrial> openProgram = Optional.empty();

  private record SentTrial(ProgramScript sent, long invokedMicros) {}

  /// Maps each attempt's id to the ids sent for the same workload transaction. The mapping outlives
  /// that transaction, because its commit may first be sent after the client has stopped waiting.
  private final SortedMap<TxnId, SortedSet<TxnId>> scriptIds = new TreeMap<>();

  /// The transaction ids under which the current script has sent writes.
  private SortedSet<TxnId> sentIds = new TreeSet<>();

  /// The newest timestamp that this client has seen, tracked independently of the session. Session
  /// reads must not be older.
  private Timestamp floor = Timestamp.ZERO;

  SimClient(
      long name,
      List<NodeId> coordinators,
      Workload workload,
      SharedContext context,
      SeededRandom ofProcess,
      boolean runsErrands) {
    SessionConfig config = SessionConfig.of(coordinators.size());
    if (context.hasTinyBuffers()) {
      // A SQL statement that locks rows must fit.
      List<Integer> sizes = workload instanceof SqlWorkload ? List.of(16, 24) : List.of(1, 1, 2, 4);
      config = config.withBufferKeys(ofProcess.split("buffer").pick(sizes));
    }
    this.session = new Session(config, name, ofProcess.split("session"));
    this.sql = new SqlClient(session);
    this.name = name;
    this.coordinators = List.copyOf(coordinators);
    this.workload = workload;
    this.context = context;
    this.chance = ofProcess.split("client");
    this.runsErrands = runsErrands;
    this.keeping = chance.split("keeping");
    this.locking = chance.split("locking");
    this.lockPercent = locking.pick(List.of(0, 20, 80));
  }

  public Session session() {
    return session;
  }

  public void add(ClientTask task) {
    tasks.add(task);
  }

  /// Enables clock-based reads whenever a clock bound is in force, in a cluster that began without
  /// one.
  public void followBound(BooleanSupplier isInForce) {
    hasLiveBound = isInForce;
  }

  @Override
  public void step(Input input, Now now, Effects out) {
    nowMicros = now.monotonicMicros();
    session.tick(nowMicros);
    switch (input) {
      case Input.Deliver deliver -> deliver(deliver);
      case Input.Tick tick -> work();
      case Input.Flushed flushed -> {}
      case Input.Mapped mapped -> {}
      case Input.Measured measured -> {}
      case Input.Receiving receiving -> {}
      case Input.Down down -> {}
      case Input.RoomLeft left -> {}
    }
    sql.proceed();
    tasks.forEach(
        task -> task.step(context.stage().phase() == WorkloadPhases.Phase.WORK, nowMicros));
  }

  private void deliver(Input.Deliver deliver) {
    int endpoint = coordinators.indexOf(deliver.from());
    if (endpoint < 0) {
      return; // The sender is a node that this client used only before a restart.
    }
    switch (deliver.message()) {
      case ClientMessage.Ended m
          when m.executed().filter(how -> how.end() instanceof ProgramEnd.Strayed).isPresent() -> {
        context.outcomes().strayed(m.txn());
        session.onReply(endpoint, m);
      }
      case ClientMessage.Reply reply -> session.onReply(endpoint, reply);
      case StreamLost lost -> session.onDown(endpoint);
      default -> throw new IllegalStateException("a client was sent " + deliver.message());
    }
  }

  @Override
  public void finish(Now now, Effects out) {
    for (List<SessionOutput> outputs = session.takeOutputs();
        !outputs.isEmpty();
        outputs = session.takeOutputs()) {
      for (SessionOutput output : outputs) {
        switch (output) {
          case SessionOutput.Open open -> session.onUp(open.endpoint());
          case SessionOutput.Send send -> {
            note(send.request());
            out.send(coordinators.get(send.endpoint()), send.request());
          }
        }
      }
    }
  }

  private void note(ClientMessage.Request request) {
    switch (request) {
      case ClientMessage.Commit m when !m.writes().isEmpty() -> note(m.txn());
      case ClientMessage.Execute m -> note(m.txn());
      default -> {}
    }
  }

  private void note(TxnId txn) {
    scriptIds.computeIfAbsent(txn, first -> sentIds).add(txn);
  }

  @Override
  public Timestamp clock(Now now) {
    return Timestamp.ZERO;
  }

  public long commits() {
    return commits;
  }

  /// Whether no transaction or background task is pending.
  public boolean isIdle() {
    return !busy && tasks.stream().allMatch(ClientTask::isIdle);
  }

  /// Handles a crash of the process by recording its pending transactions as unknown.
  public void abandon() {
    sql.abandon();
    tasks.forEach(ClientTask::abandon);
    open.ifPresent(trial -> record(trial, End.UNKNOWN, Optional.empty()));
    open = Optional.empty();
    openProgram.ifPresent(
        trial ->
            add(
                new TxnId(Timestamp.ZERO, name, trial.invokedMicros(), 0),
                trial.invokedMicros(),
                trial.sent().ops(List.of()),
                End.UNKNOWN));
    openProgram = Optional.empty();
  }

  private void stall(Runnable commit) {
    stalledCommit = Optional.of(commit);
    stalledUntilMicros = nowMicros + locking.skewed(STALL_MICROS_MAX);
  }

  private void work() {
    if (stalledCommit.isPresent() && nowMicros >= stalledUntilMicros) {
      Runnable commit = stalledCommit.get();
      stalledCommit = Optional.empty();
      commit.run();
    }
    if (busy && nowMicros >= interruptMicros) {
      interruptMicros = Long.MAX_VALUE;
      underway.abandon();
      return;
    }
    if (busy || nowMicros < restUntilMicros) {
      return;
    }
    switch (context.stage().phase()) {
      case SETUP, FINISH -> {
        if (runsErrands) {
          context.stage().currentScript().ifPresent(errand -> begin(errand, true));
        }
      }
      case WORK -> {
        if (workload.hasNext()) {
          begin(workload.next(chance), false);
        }
      }
      case STOP, OVER -> releaseSnapshot();
    }
  }

  private long drawTimeoutMicros(boolean isImpatient) {
    if (context.stage().phase() == WorkloadPhases.Phase.FINISH) {
      return LAST_READS_MICROS;
    }
    return isImpatient
        ? chance.between(1, SHORT_TIMEOUT_MICROS_MAX)
        : chance.between(TIMEOUT_MICROS_MIN, TIMEOUT_MICROS_MAX);
  }

  private void begin(Script script, boolean isErrand) {
    busy = true;
    if (script instanceof Workload.Sql statements) {
      execute(statements, isErrand);
      return;
    }
    sentIds = new TreeSet<>();
    context.outcomes().takesEffectOnce(sentIds);
    boolean isImpatient = context.isImpatient() && !isErrand && chance.percent(30);
    TxnOptions plain = TxnOptions.within(drawTimeoutMicros(isImpatient));
    interruptMicros =
        context.isImpatient() && !isErrand && chance.percent(10)
            ? nowMicros + chance.between(1, SHORT_TIMEOUT_MICROS_MAX)
            : Long.MAX_VALUE;
    boolean isStrict = isErrand || !context.mixesLevels() || ageMicrosMax() <= 0 || chance.flip();
    TxnOptions options = isStrict ? plain : weaker(plain, script);
    if (isStrict && script.isSingleRead()) {
      options = options.reading(TxnOptions.Reads.STRICT);
    }
    if ((context.readsByClock() || hasLiveBound.getAsBoolean())
        && isStrict
        && !isErrand
        && script.isReadOnly()
        && chance.percent(70)) {
      options = options.reading(TxnOptions.Reads.NOW);
    }
    passToken();
    toggleSnapshotPin();
    if (script instanceof ProgramScript sent) {
      execute(sent, plain, isErrand);
      return;
    }
    underway =
        session.transact(
            session.memory(),
            options,
            new Recorded(script, options),
            result -> ended(script, isErrand, result));
  }

  /// Returns the maximum age of a historical read that still sees the workloads' setup.
  private long ageMicrosMax() {
    long nowTrue = context.trueMicros().getAsLong();
    long sinceSetup = nowTrue - context.stage().workingSinceMicros().orElse(nowTrue);
    return Math.min(AGE_MICROS_MAX, sinceSetup - SETUP_MARGIN_MICROS);
  }

  private void execute(Workload.Sql script, boolean isErrand) {
    long invokedMicros = context.trueMicros().getAsLong();
    sql.begin(
        script,
        (end, ops) -> {
          add(new TxnId(Timestamp.ZERO, name, invokedMicros, 0), invokedMicros, ops, end);
          ended(script, isErrand, end == End.COMMITTED);
        });
  }

  private void execute(ProgramScript sent, TxnOptions options, boolean isErrand) {
    long invokedMicros = context.trueMicros().getAsLong();
    openProgram = Optional.of(new SentTrial(sent, invokedMicros));
    underway =
        session.execute(
            session.memory().withReservedKeys(), // some programs store results, as a gateway's do
            options,
            ProgramCall.of(sent.program(), sent.arguments()),
            result -> {
              openProgram = Optional.empty();
              record(sent, invokedMicros, result);
              ended(sent, isErrand, result.transaction());
            });
  }

  private void record(ProgramScript sent, long invokedMicros, ProgramResult result) {
    TxnId txn = result.transaction().txn();
    scriptIds.putIfAbsent(txn, sentIds);
    End end =
        switch (result.transaction().end()) {
          case TxnEnd.Committed committed -> End.COMMITTED;
          case TxnEnd.Aborted aborted -> End.ABORTED;
          case TxnEnd.Unknown unknown -> End.UNKNOWN;
          case TxnEnd.Failed failed -> throw new IllegalStateException("failed", failed.error());
        };
    if (end != End.UNKNOWN && result.transaction().attempts() > 0) {
      context.outcomes().checkClient(txn, end == End.COMMITTED);
    }
    List<Returning> returned = List.of();
    if (end == End.COMMITTED) {
      sent.committed();
      returned =
          switch (result.end().orElseThrow()) {
            case ProgramEnd.Returned(List<Returning> values) -> values;
            case ProgramEnd.GaveUp(String why) -> throw new IllegalStateException(txn + ": " + why);
            case ProgramEnd.Strayed strayed -> throw new IllegalStateException(txn + " strayed");
          };
    }
    add(txn, invokedMicros, sent.ops(returned), end);
  }

  private void add(TxnId txn, long invokedMicros, List<Op> ops, End end) {
    long nowTrue = context.trueMicros().getAsLong();
    context
        .history()
        .add(
            new ClientHistory.Attempt(
                txn, true, name, invokedMicros, ops, end, nowTrue, Optional.empty()));
  }

  /// Picks a weaker level that the script tolerates, or sometimes a stale read if it is read-only.
  private TxnOptions weaker(TxnOptions plain, Script script) {
    if (script.isReadOnly() && chance.flip()) {
      return plain.readingAsOf(
          new Moment.Recent(chance.between(0, ageMicrosMax()), chance.percent(80)));
    }
    return plain.at(
        chance.pick(List.copyOf(EnumSet.range(Isolation.SERIALIZABLE, script.weakest()))));
  }

  /// Occasionally publishes this session's timestamp, or adopts another client's.
  private void passToken() {
    if (!context.mixesLevels() || !chance.percent(20)) {
      return;
    }
    if (chance.flip()) {
      context.tokens().left = session.seen();
    } else {
      session.saw(context.tokens().left);
      floor = Timestamp.max(floor, context.tokens().left);
    }
  }

  /// Occasionally pins the latest seen snapshot on the servers, or releases the pinned one.
  private void toggleSnapshotPin() {
    if (!context.mixesLevels() || !keeping.percent(5)) {
      return;
    }
    if (kept.isPresent()) {
      releaseSnapshot();
    } else if (session.seen().isAfter(Timestamp.ZERO)) {
      session.keep(session.seen());
      kept = Optional.of(session.seen());
    }
  }

  private void releaseSnapshot() {
    kept.ifPresent(session::letGo);
    kept = Optional.empty();
  }

  private void ended(Script script, boolean isErrand, TxnResult result) {
    if (result.end() instanceof TxnEnd.Unknown) {
      // Register the transaction id now, because an interrupted request may not be sent until the
      // next workload transaction is running.
      note(result.txn());
    }
    if (context.isImpatient() && result.end() instanceof TxnEnd.Unknown(Outcome.Token token)) {
      resolve(token);
    }
    if (result.end() instanceof TxnEnd.Aborted) {
      context.outcomes().takesNoEffect(sentIds);
    }
    ended(script, isErrand, result.end() instanceof TxnEnd.Committed);
  }

  /// Asks for an outcome by its token, while the commit may still be under way.
  private void resolve(Outcome.Token token) {
    session.outcome(
        session.memory(),
        token,
        TIMEOUT_MICROS_MIN,
        outcome -> {
          if (!(outcome instanceof Outcome.Unknown)) {
            context.outcomes().checkClient(token.txn(), outcome instanceof Outcome.Committed);
          }
        });
  }

  private void ended(Script script, boolean isErrand, boolean isCommitted) {
    busy = false;
    commits += isCommitted ? 1 : 0;
    restUntilMicros = 0;
    if (isErrand) {
      if (isCommitted) {
        context.stage().done(script);
      }
    } else {
      long think = chance.between(0, context.thinkMicrosMax());
      restUntilMicros = nowMicros + think;
    }
  }

  /// Runs a script, and records each attempt for the oracles.
  private final class Recorded implements TxnBody {
    private final Script script;
    private final TxnOptions options;

    Recorded(Script script, TxnOptions options) {
      this.script = script;
      this.options = options;
    }

    @Override
    public void run(Attempt attempt) {
      scriptIds.putIfAbsent(attempt.txn(), sentIds);
      boolean locks =
          context.stage().phase() == WorkloadPhases.Phase.WORK
              && options.reads() == TxnOptions.Reads.VALIDATED
              && !script.isReadOnly()
              && context.hasLocks()
              && locking.percent(lockPercent);
      RecordingTransaction tx =
          new RecordingTransaction(
              attempt,
              locks,
              locks && context.isImpatient() && locking.percent(10)
                  ? SimClient.this::stall
                  : Runnable::run);
      open = Optional.of(new Trial(attempt, tx, options, context.trueMicros().getAsLong()));
      boolean isOfSession =
          options.reads() == TxnOptions.Reads.SNAPSHOT
              && options.moment() instanceof Moment.Recent(var ago, var after)
              && after;
      Invariant.check(
          !isOfSession || !attempt.snapshot().isBefore(floor),
          "%s reads as of %s, its session has seen %s",
          attempt.txn(),
          attempt.snapshot(),
          floor);
      script.run(tx);
    }

    @Override
    public void ended(Attempt attempt, TxnEnd end) {
      Trial trial = open.filter(t -> t.attempt() == attempt).orElseThrow();
      open = Optional.empty();
      switch (end) {
        case TxnEnd.Committed committed -> {
          script.committed();
          committed.ts().ifPresent(script::committedAt);
          committed.ts().ifPresent(ts -> context.outcomes().checkClient(attempt.txn(), true));
          record(trial, End.COMMITTED, committed.ts());
        }
        case TxnEnd.Aborted aborted -> {
          context.outcomes().checkClient(attempt.txn(), false);
          record(trial, End.ABORTED, Optional.empty());
        }
        case TxnEnd.Unknown unknown -> record(trial, End.UNKNOWN, Optional.empty());
        case TxnEnd.Failed failed when lacksBound(failed.error()) || isDamaged(failed.error()) ->
            record(trial, End.ABORTED, Optional.empty());
        case TxnEnd.Failed failed ->
            throw new IllegalStateException("a script failed", failed.error());
      }
    }

    /// Whether a read met damage on all replicas, which faults can keep from repairing each other.
    private static boolean isDamaged(Throwable error) {
      return error instanceof InvalidRequest refused && refused.reason() == ErrorReason.UNAVAILABLE;
    }

    /// Whether a clock-based read was refused because the coordinator does not know the clock bound
    /// yet, or the bound was removed.
    private boolean lacksBound(Throwable error) {
      return !context.readsByClock()
          && options.reads() == TxnOptions.Reads.NOW
          && error instanceof InvalidRequest refused
          && refused.reason() == ErrorReason.INVALID_ARGUMENT;
    }
  }

  private void record(Trial trial, End end, Optional<Timestamp> ts) {
    Attempt attempt = trial.attempt();
    TxnBuffer buffer = attempt.buffer();
    context
        .promises()
        .add(
            new IsolationOracle.Attempt(
                attempt.txn(),
                trial.invokedMicros(),
                trial.options().isolation(),
                trial.options().reads() == TxnOptions.Reads.NOW,
                attempt.snapshot(),
                ts,
                attempt.overflow().isStaged() ? List.of() : buffer.seen(),
                attempt.overflow().isStaged() ? List.of() : buffer.tallied(),
                buffer.writes()));
    floor = Timestamp.max(floor, ts.orElse(Timestamp.ZERO));
    if (!buffer.seen().isEmpty() || !buffer.tallied().isEmpty()) {
      floor = Timestamp.max(floor, attempt.snapshot());
    }
    boolean isStrict =
        trial.options().isolation().validatesReads()
            && trial.options().reads() != TxnOptions.Reads.SNAPSHOT;
    context
        .history()
        .add(
            new ClientHistory.Attempt(
                attempt.txn(),
                isStrict,
                name,
                trial.invokedMicros(),
                trial.tx().ops(),
                end,
                context.trueMicros().getAsLong(),
                ts));
  }

  /// Whether the clients of all workloads have tiny buffers.
  public static boolean stagesAll(long seed) {
    return seed / SEEDS_PER_STRETCH % 4 == 1;
  }
}
