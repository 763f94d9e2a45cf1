package meridian.txn;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.random.RandomGenerator;
import meridian.model.AbortReason;
import meridian.model.Access;
import meridian.model.AccessChange;
import meridian.model.Digest;
import meridian.model.Limits;
import meridian.model.NodeId;
import meridian.model.Outcome;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.WatchSpec;
import meridian.program.ProgramCall;
import meridian.program.ProgramEnd;

/// A client of the store: runs transactions, through whichever coordinator answers.
///
/// ```
///   application --- transact, resolve ---> Session --- Open, Send ---> driver ---> coordinators
///   application <-- Body.run, ended, done --- Session <-- onUp, onDown, onReply --- driver
/// ```
///
/// It never blocks, and knows the time only from `tick`: its driver calls that before anything else
/// it has to say, and again when `nextTickMicros` has come; and after everything, it takes the
/// outputs and carries them out in order. Never from two threads at a time. Code of the application
/// is called back in the middle of these calls, and may call the session and its attempts in turn.
///
/// Everything about attempts is in [Run], about finding out how one ended in [Settlement], about
/// asking until somebody answers in [Exchange], about whom to ask in [Endpoints].
public final class Session {
  /// Between two looks for a first coordinator, in microseconds.
  private static final long LOOK_MICROS = 5_000;

  /// Longer than anybody waits, and so short that no deadline overflows.
  static final long FOREVER_MICROS = Long.MAX_VALUE / 4;

  private final SessionConfig config;
  private final long incarnation;
  private final Timers timers = new Timers();
  private final ClockEstimate clock = new ClockEstimate();
  private final Requests requests;
  private final Keeping keeping;
  private final Recent recent = new Recent();
  private final StoredProcedures procedures;
  private final KeepAlives keepAlives = new KeepAlives(this, timers);
  private final ExpiredLeases expiredLeases = new ExpiredLeases(this);
  private String user = "";
  private final Set<Watcher> watchers = new LinkedHashSet<>();
  private List<Output> outputs = new ArrayList<>();

  /// Of everybody who has none of his own.
  private final Memory memory = new Memory();

  /// The first organization of a federation that has answered, or 0.
  private int organization;

  /// Counts the transactions of this incarnation.
  private long sequence;

  private boolean isServerQuiet;

  /// @param incarnation drawn at random when the client started, above the numbers of servers
  /// @param chance for jitter only
  public Session(SessionConfig config, long incarnation, RandomGenerator chance) {
    if (new NodeId(incarnation).isServer() || incarnation == 0) {
      throw new IllegalArgumentException(
          "the incarnation " + incarnation + " is reserved for servers");
    }
    this.config = config;
    this.incarnation = incarnation;
    this.requests = new Requests(config, chance, timers, output -> outputs.add(output));
    this.keeping = new Keeping(requests);
    this.procedures = new StoredProcedures(this, requests);
  }

  // --- from the driver ---

  /// Tells the time, in microseconds since any moment, and does what is due.
  public void tick(long nowMicros) {
    timers.advance(nowMicros);
  }

  /// When to call `tick` again if nothing else happens before.
  public OptionalLong nextTickMicros() {
    return timers.nextMicros();
  }

  /// What is to be done now, in this order.
  public List<Output> takeOutputs() {
    List<Output> taken = outputs;
    outputs = new ArrayList<>();
    return taken;
  }

  /// A stream stands.
  public void onUp(int endpoint) {
    requests.endpoints().onUp(endpoint, timers.nowMicros());
    greet(endpoint);
  }

  /// A stream could not be opened or was lost, and with it perhaps what was sent on it.
  public void onDown(int endpoint) {
    requests.endpoints().onDown(endpoint, timers.nowMicros());
    requests.onDown(endpoint);
  }

  /// A stream was closed because the coordinator rejected the credentials.
  public void onLoginRejected(int endpoint, String why) {
    requests.endpoints().onLoginRejected(endpoint, why, timers.nowMicros());
    requests.onDown(endpoint);
  }

  /// What is sent on a stream waits on this machine from now on, or has all left. Who is never told
  /// so takes it to leave at once.
  public void onHeldUp(int endpoint, boolean isHeldUp) {
    requests.endpoints().onHeldUp(endpoint, isHeldUp, timers.nowMicros());
  }

  /// Something came on a stream; late, or twice, does no harm.
  public void onReply(int endpoint, ClientMessage.Reply reply) {
    if (reply instanceof ClientMessage.Welcome welcome && requests.routing().isRefresh(welcome)) {
      requests.endpoints().onRefresh(endpoint, welcome);
      return;
    }
    requests.endpoints().onHeard(endpoint, timers.nowMicros());
    switch (reply) {
      case ClientMessage.Welcome welcome -> {
        learn(welcome, welcome.clock());
        if (organization == 0) {
          organization = welcome.organization();
        }
        // Learners, and releases without leases, name no user.
        if (welcome.knowsExpiry() && !welcome.isLearner()) {
          user = welcome.user();
        }
        onWelcome(endpoint, welcome);
      }
      case ClientMessage.ReadDone done -> {
        learn(done, done.clock());
        isServerQuiet = done.isQuiet();
      }
      case ClientMessage.Ended ended -> learn(ended, ended.clock());
      case ClientMessage.Refused refused -> learn(refused, refused.clock());
      case ClientMessage.Changes changes -> learn(changes, changes.clock());
      case ClientMessage.ProcedureFound found -> {}
      case ClientMessage.ProceduresListed listed -> {}
      case ClientMessage.AccessChanged changed -> {}
      case ClientMessage.MetadataPage page -> {}
      case ClientMessage.FeedReply feed -> {}
    }
    requests.onReply(endpoint, reply);
  }

  // --- from the application ---

  /// Runs a transaction until it has an end, and tells which. It is run again after conflicts, as
  /// long as its time and its attempts allow. A commit whose fate is open at the deadline is asked
  /// about a little longer (see SessionConfig), and is unknown then.
  public void transact(TxnOptions options, Body body, Consumer<TxnResult> done) {
    transact(memory, options, body, done);
  }

  /// Does the same for somebody with a memory of his own.
  public Underway transact(Memory memory, TxnOptions options, Body body, Consumer<TxnResult> done) {
    Run run = new Run(this, memory, options, body, done);
    run.begin();
    return run;
  }

  /// Runs a program until it has an end, and tells which. Where no coordinator runs programs, it is
  /// run here as a transaction, to the same end.
  ///
  /// @param options how long that may take, and how often it may be tried
  public void execute(TxnOptions options, ProgramCall call, Consumer<ProgramResult> done) {
    execute(memory, options, call, done);
  }

  /// Does the same for somebody with a memory of his own.
  public Underway execute(
      Memory memory, TxnOptions options, ProgramCall call, Consumer<ProgramResult> done) {
    Execution execution = new Execution(this, memory, options, call, done);
    execution.begin();
    return execution;
  }

  /// Whether a program would be run by whom it would be sent to now, and not here.
  public boolean runsPrograms() {
    return requests.endpoints().runPrograms(timers.nowMicros());
  }

  /// What the last answer to a read has said of its server.
  public boolean isServerQuiet() {
    return isServerQuiet;
  }

  /// Starts a watch.
  ///
  /// @param timeoutMicros how long the start may take
  public Underway watch(
      Memory memory,
      WatchSpec spec,
      WatchStart from,
      long timeoutMicros,
      Consumer<Answer<Watcher>> started) {
    var watcher = new Watcher(this, memory, spec, from);
    watcher.begin(timers.nowMicros() + Math.min(timeoutMicros, FOREVER_MICROS), started);
    return watcher;
  }

  /// Changes what a user or a role may do.
  public void changeAccess(
      String name,
      List<AccessChange> changes,
      long timeoutMicros,
      Consumer<Answer<List<Access>>> done) {
    new Questions(this, requests, "does not accept grants from clients")
        .ask(
            id -> new ClientMessage.ChangeAccess(id, name, changes),
            timeoutMicros,
            new Questions.Asked<>(
                reply ->
                    reply instanceof ClientMessage.AccessChanged changed
                        ? Optional.of(changed.now())
                        : Optional.empty(),
                now -> {},
                done));
  }

  /// The procedures that the cluster keeps. To call one is to find and to execute it.
  public StoredProcedures procedures() {
    return procedures;
  }

  public KeepAlives keepAlives() {
    return keepAlives;
  }

  ExpiredLeases expiredLeases() {
    return expiredLeases;
  }

  /// The user that this session is logged in as; empty in a cluster without users.
  public String user() {
    return user;
  }

  /// Reads or restores metadata.
  ///
  /// @param request makes the request from its number
  public void askMetadata(
      LongFunction<ClientMessage.OfMetadata> request,
      long timeoutMicros,
      Consumer<Answer<List<MetadataRow>>> done) {
    new Questions(this, requests, "backs up and restores only keys")
        .ask(
            request::apply,
            timeoutMicros,
            new Questions.Asked<>(
                reply ->
                    reply instanceof ClientMessage.MetadataPage page
                        ? Optional.of(page.rows())
                        : Optional.empty(),
                rows -> {},
                done));
  }

  /// Finds or changes a change feed.
  public void askFeed(
      LongFunction<ClientMessage.OfDirectory> request,
      long timeoutMicros,
      Consumer<Answer<ClientMessage.FeedReply>> done) {
    new Questions(this, requests, "has no change feeds")
        .ask(
            request,
            timeoutMicros,
            new Questions.Asked<>(
                reply ->
                    reply instanceof ClientMessage.FeedReply feed
                        ? Optional.of(feed)
                        : Optional.empty(),
                feed -> {},
                done));
  }

  /// Finds out how a transaction of the past ended; Unknown if that cannot be found out in time.
  ///
  /// @param timeoutMicros how long to try
  public void resolve(Outcome.Token token, long timeoutMicros, Consumer<Outcome> done) {
    resolve(memory, token, timeoutMicros, done);
  }

  /// Does the same for somebody with a memory of his own.
  public void resolve(
      Memory memory, Outcome.Token token, long timeoutMicros, Consumer<Outcome> done) {
    resolve(memory, token, timeoutMicros, how -> {}, done);
  }

  /// The same as an application must see it: a program that has committed without any effect counts
  /// as aborted (rule Q14).
  public void outcome(
      Memory memory, Outcome.Token token, long timeoutMicros, Consumer<Outcome> done) {
    List<AbortReason> withoutEffect = new ArrayList<>(1);
    resolve(
        memory,
        token,
        timeoutMicros,
        how -> NoEffect.reason(how.end()).ifPresent(withoutEffect::add),
        outcome ->
            done.accept(
                withoutEffect.isEmpty() ? outcome : new Outcome.Aborted(withoutEffect.getFirst())));
  }

  /// Reports a transaction's commit timestamp, unless later programs may share it (rule Q17).
  public void version(
      Memory memory, Outcome.Token token, long timeoutMicros, Consumer<Optional<Timestamp>> done) {
    List<ClientMessage.Executed> executed = new ArrayList<>(1);
    resolve(
        memory,
        token,
        timeoutMicros,
        executed::add,
        outcome -> {
          boolean isIntermediate =
              executed.stream().anyMatch(how -> how.isIntermediate(token.participants().size()));
          done.accept(
              outcome instanceof Outcome.Committed(Timestamp ts) && !isIntermediate
                  ? Optional.of(ts)
                  : Optional.empty());
        });
  }

  private void resolve(
      Memory memory,
      Outcome.Token token,
      long timeoutMicros,
      Consumer<ClientMessage.Executed> whenExecuted,
      Consumer<Outcome> done) {
    Settlement.resolve(
        requests,
        token,
        timers.nowMicros() + Math.min(timeoutMicros, FOREVER_MICROS),
        new Settlement.Listener() {
          @Override
          public void onExecuted(ClientMessage.Executed executed) {
            whenExecuted.accept(executed);
          }

          @Override
          public void onOutcome(
              Outcome outcome, List<ShardId> participants, Optional<RegionId> answeredIn) {
            if (outcome instanceof Outcome.Committed(Timestamp ts)) {
              memory.saw(ts); // else a read of the past might not show what this says has happened
            }
            done.accept(outcome);
          }

          @Override
          public void onSkew() {
            throw new IllegalStateException("only a commit can be refused for its id");
          }
        });
  }

  /// Finds out what a program came to: nothing if it has not run, or nobody tells in time.
  public void resolve(
      ProgramCall call,
      Outcome.Token token,
      long timeoutMicros,
      Consumer<Optional<ProgramEnd>> done) {
    Settlement.resolve(requests, call, token, timers.nowMicros() + timeoutMicros, done);
  }

  /// Turns to a coordinator ahead of the first request.
  ///
  /// @param timeoutMicros how long to try
  /// @param whenConnected called once one has answered; not called if none does in time
  public void connect(long timeoutMicros, Runnable whenConnected) {
    long waitMicros = Math.min(timeoutMicros, FOREVER_MICROS);
    connect(timers.nowMicros() + waitMicros, whenConnected, () -> {});
  }

  /// What was seen here by everybody who has no memory of his own.
  public Memory memory() {
    return memory;
  }

  /// The largest timestamp that was read or committed with that memory.
  public Timestamp seen() {
    return memory.seen();
  }

  /// Whether a server of a federation has answered.
  public boolean isOnFederation() {
    return organization != 0;
  }

  /// Whether its only address is a learner.
  public boolean isOnLearner() {
    return requests.endpoints().isLoneLearner();
  }

  /// What the coordinators' clock says now, as far as can be told.
  public Timestamp now() {
    return clock.at(timers.nowMicros());
  }

  /// Whether a timestamp may have been seen by somebody: it is not further ahead of the
  /// coordinators' clock than any shard lets a transaction be.
  public boolean isPlausible(Timestamp ts) {
    return !ts.isAfter(now().plusMillis(Limits.AHEAD_MILLIS_MAX));
  }

  /// Makes everything that commits with that memory from now on come after a timestamp, which
  /// another session has seen.
  public void saw(Timestamp ts) {
    memory.saw(ts);
  }

  /// Has servers keep what there was at a timestamp, until `letGo`, as long as they do that for
  /// anybody.
  public void keep(Timestamp at) {
    keeping.begin(at);
    keeping.tell();
  }

  public void letGo(Timestamp at) {
    keeping.end(at);
  }

  /// Lets go of everything, for good.
  public void letGoOfAll() {
    keeping.endAll();
    keepAlives.endAll();
    List.copyOf(watchers).forEach(Watcher::letGo);
  }

  /// The same for two sessions that have come to the same state by the same inputs.
  public long digest() {
    var digest = new Digest().add(seen().packed()).add(sequence).add(timers.nowMicros());
    digest.add(timers.nextMicros().orElse(-1)).add(clock.at(timers.nowMicros()).packed());
    requests.digest(digest);
    return digest.value();
  }

  // --- for its parts ---

  /// Waits until some coordinator has shown its clock, or until it is too late.
  void connect(long deadlineMicros, Runnable whenConnected, Runnable whenLate) {
    if (clock.isKnown()) {
      whenConnected.run();
    } else if (timers.nowMicros() < deadlineMicros) {
      requests.endpoints().choose(timers.nowMicros());
      timers.after(LOOK_MICROS, () -> connect(deadlineMicros, whenConnected, whenLate));
    } else {
      whenLate.run();
    }
  }

  /// A new transaction, which begins now by the coordinators' clock.
  TxnId mint() {
    sequence++;
    return new TxnId(
        clock.at(timers.nowMicros()),
        incarnation,
        OrganizationIds.sequence(organization, sequence),
        0);
  }

  /// The same attempt under an id that fits the clock last learned.
  TxnId mintAgain(TxnId refused) {
    TxnId fresh = mint();
    return new TxnId(fresh.begin(), incarnation, fresh.sequence(), refused.attempt());
  }

  SessionConfig config() {
    return config;
  }

  ClockEstimate clock() {
    return clock;
  }

  Requests requests() {
    return requests;
  }

  Recent recent() {
    return recent;
  }

  Set<Watcher> watchers() {
    return watchers;
  }

  Keeping keeping() {
    return keeping;
  }

  private void learn(ClientMessage.Reply reply, Timestamp reading) {
    if (reading.isAfter(Timestamp.ZERO)) {
      clock.learn(reading, requests.askedMicros(reply), timers.nowMicros());
    }
  }

  private void onWelcome(int endpoint, ClientMessage.Welcome welcome) {
    if (requests.endpoints().onWelcome(endpoint, welcome, timers.nowMicros())) {
      requests.onReady();
    }
  }

  /// Says Hello until it is answered, or the stream is replaced.
  private void greet(int endpoint) {
    requests.endpoints().reopenIfSilent(endpoint, timers.nowMicros());
    if (requests.endpoints().isGreeting(endpoint)) {
      requests.send(endpoint, new ClientMessage.Hello(requests.nextNumber()));
      timers.after(config.resendMicros(), () -> greet(endpoint));
    }
  }
}
