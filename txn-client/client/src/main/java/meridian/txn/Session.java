package meridian.txn;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongUnaryOperator;
import java.util.random.RandomGenerator;
import meridian.model.AbortReason;
import meridian.model.Access;
import meridian.model.AccessChange;
import meridian.model.ClusterEpoch;
import meridian.model.Digest;
import meridian.model.EtcdSpace;
import meridian.model.KeyRange;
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

/// The client's state machine, which runs transactions through any responsive coordinator.
///
/// ```
///   application --- transact, resolve ---> Session --- Open, Send ---> host ---> coordinators
///   application <-- Body.run, ended, done --- Session <-- onUp, onDown, onReply --- host
/// ```
///
/// It never blocks, and gets the time only from `tick`. Its host calls `tick` before every other
/// input and when `nextTickMicros` is reached. After each input, the host takes the outputs and
/// performs them in order. Calls must not be concurrent. Application callbacks run within these
/// calls, and may call back into the session and its attempts.
///
/// [TxnRetryLoop] manages attempts, [CommitTracker] determines a commit's outcome,
/// [RetryingRequest] resends a request until it is answered, and [EndpointSelector] chooses the
/// coordinator.
public final class Session {
  /// The polling interval while waiting for the first coordinator, in microseconds.
  private static final long CONNECT_POLL_MICROS = 5_000;

  /// An effectively infinite timeout that cannot overflow a deadline.
  static final long FOREVER_MICROS = Long.MAX_VALUE / 4;

  /// The age at which [#recentEpoch] asks again.
  private static final long EPOCH_REFRESH_MICROS = 1_000_000;

  private final SessionConfig config;
  private final LongUnaryOperator incarnations;
  private final Timers timers = new Timers();
  private final ClockEstimate clock = new ClockEstimate();
  private final RequestRegistry requests;
  private boolean hasSeenUpgrade;
  private final SnapshotRetention keeping;
  private final RecentOwnWrites recent = new RecentOwnWrites();
  private final StoredProcedures procedures;
  private final RecentConflicts conflicts = new RecentConflicts();
  private final Set<HeldTurns> turnHolders = new LinkedHashSet<>();
  private final Set<Stages> stageHolders = new LinkedHashSet<>();
  private final LeaseRenewer keepAlives = new LeaseRenewer(this, timers);
  private final ExpiredLeaseRevoker expiredLeases = new ExpiredLeaseRevoker(this);
  private String user = "";
  private final Set<Watcher> watchers = new LinkedHashSet<>();
  private List<SessionOutput> outputs = new ArrayList<>();

  /// The default session state, for callers that pass none.
  private final CausalContext memory = new CausalContext();

  /// The organization of the first federation server that answered this session, or 0 if no such
  /// server has answered.
  private int organization;

  /// The number of transaction IDs that this session has issued.
  private long sequence;

  private boolean isServerQuiet;

  /// Whether a coordinator of an ordinary cluster has answered, and whether one has reported this
  /// release's cluster version. Only then can transactions have stages.
  private boolean isOnCluster;

  private boolean hasStages;
  private ClusterEpoch recentEpoch = ClusterEpoch.UNKNOWN;
  private final LostSnapshotGuard lostSnapshots = new LostSnapshotGuard();
  private final LostCommitGuard lostCommits;
  private long epochRefreshMicros = Long.MIN_VALUE;

  /// Creates a session whose transaction IDs are predictable, as simulations need.
  ///
  /// @param incarnation the client's ID; it must be above all server numbers
  public Session(SessionConfig config, long incarnation, RandomGenerator chance) {
    this(config, sequence -> incarnation, chance);
    if (new NodeId(incarnation).isServer() || incarnation == 0) {
      throw new IllegalArgumentException(
          "the incarnation " + incarnation + " is reserved for servers");
    }
  }

  /// @param incarnations gives the incarnation of a transaction ID from its sequence number
  /// @param chance the source of randomness, used for purposes such as retry jitter
  public Session(SessionConfig config, LongUnaryOperator incarnations, RandomGenerator chance) {
    this.config = config;
    this.incarnations = incarnations;
    this.lostCommits = new LostCommitGuard(incarnations);
    this.requests = new RequestRegistry(config, chance, timers, output -> outputs.add(output));
    this.keeping = new SnapshotRetention(requests);
    this.procedures = new StoredProcedures(this, requests);
  }

  // --- calls from the host ---

  /// Sets the current time, in microseconds from an arbitrary origin, and runs the timers that are
  /// due.
  public void tick(long nowMicros) {
    timers.advance(nowMicros);
  }

  /// When to call `tick` again if nothing else happens before.
  public OptionalLong nextTickMicros() {
    return timers.nextMicros();
  }

  /// Returns and clears the actions that the host must perform, in order.
  public List<SessionOutput> takeOutputs() {
    if (outputs.isEmpty()) {
      return List.of();
    }
    List<SessionOutput> taken = outputs;
    outputs = new ArrayList<>();
    return taken;
  }

  /// Called when a stream is established.
  public void onUp(int endpoint) {
    requests.endpoints().onUp(endpoint, timers.nowMicros());
    greet(endpoint);
  }

  /// Called when a stream could not be opened, or was lost along with its in-flight messages.
  public void onDown(int endpoint) {
    requests.endpoints().onDown(endpoint, timers.nowMicros());
    requests.onDown(endpoint);
  }

  /// Called when a stream was closed because the coordinator rejected the credentials.
  public void onLoginRejected(int endpoint, String why) {
    requests.endpoints().onLoginRejected(endpoint, why, timers.nowMicros());
    requests.onDown(endpoint);
  }

  /// Called when outgoing data starts to queue locally, and when that queue has drained. Without
  /// these calls, data is assumed to leave immediately.
  public void onHeldUp(int endpoint, boolean isHeldUp) {
    requests.endpoints().onHeldUp(endpoint, isHeldUp, timers.nowMicros());
  }

  /// Called when a reply arrives. Late and duplicate replies are harmless.
  public void onReply(int endpoint, ClientMessage.Reply reply) {
    requests.endpoints().onAlive(endpoint, timers.nowMicros());
    if (reply instanceof ClientMessage.Welcome welcome
        && requests.endpoints().onCutOff(endpoint, welcome.isCutOff())) {
      requests.onCutOff(endpoint);
    }
    if (reply instanceof ClientMessage.Welcome welcome && requests.routing().isRefresh(welcome)) {
      requests.endpoints().onRefresh(endpoint, welcome);
      return;
    }
    // A coordinator sends empty pages even if it gets nothing from its shards (rule C23).
    if (!(reply instanceof ClientMessage.Changes changes) || changes.page().advances()) {
      requests.endpoints().onHeard(endpoint, timers.nowMicros());
      if (!(reply instanceof ClientMessage.Welcome)) {
        requests.endpoints().onServed(endpoint, timers.nowMicros());
      }
    }
    switch (reply) {
      case ClientMessage.Welcome welcome -> {
        learn(welcome, welcome.clock());
        recentEpoch = welcome.isLearner() ? recentEpoch : welcome.epoch();
        if (organization == 0) {
          organization = welcome.organization();
        }
        // Learners do not report the authenticated user.
        if (!welcome.isLearner()) {
          user = welcome.user();
        }
        isOnCluster |= welcome.knowsTurns();
        hasStages |=
            welcome.knowsTurns()
                && welcome.clusterVersion() >= ClientMessage.Welcome.NEWEST_VERSION;
        onWelcome(endpoint, welcome);
      }
      case ClientMessage.ReadDone done -> {
        learn(done, done.clock());
        isServerQuiet = done.isQuiet();
      }
      case ClientMessage.Ended ended -> learn(ended, ended.clock());
      case ClientMessage.Refused refused -> learn(refused, refused.clock());
      case ClientMessage.Changes changes -> learn(changes, changes.clock());
      case ClientMessage.Queued queued -> {}
      case ClientMessage.Located _, ClientMessage.FromStage _ -> {}
      case ClientMessage.ProcedureFound found -> {}
      case ClientMessage.ProceduresListed listed -> {}
      case ClientMessage.AccessChanged changed -> {}
      case ClientMessage.MetadataPage page -> {}
      case ClientMessage.FeedReply feed -> {}
      case ClientMessage.Tickets _, ClientMessage.EtcdReply _ -> {}
    }
    lostCommits.observe(reply, sequence);
    ClientMessage.Reply checked = lostSnapshots.checked(endpoint, reply);
    requests.onReply(
        endpoint, requests.followsEarlierCopy(reply) ? lostCommits.checked(checked) : checked);
  }

  // --- from the application ---

  /// Runs a transaction and reports its result. It is retried after conflicts, within its timeout
  /// and attempt limit. A commit that is undecided at the deadline is queried for a grace period
  /// (see [SessionConfig]), and then reported as unknown.
  public void transact(TxnOptions options, TxnBody body, Consumer<TxnResult> done) {
    transact(memory, options, body, done);
  }

  /// Reports a timestamp whose snapshot includes what a session has seen, and every commit of a
  /// range that was acknowledged before this call (rule S19).
  public void afterAllCommits(
      CausalContext memory,
      KeyRange range,
      long timeoutMicros,
      Consumer<CallbackResult<Timestamp>> done) {
    CeilingRequest.sendOrWait(
        this,
        memory,
        range,
        timers.nowMicros() + timeoutMicros,
        answer ->
            done.accept(
                Attempt.map(
                    answer,
                    ceiling ->
                        Timestamp.max(
                            ceiling.at(), Timestamp.max(memory.seen(), Timestamp.ZERO.next())))));
  }

  /// Runs a transaction with the caller's own session state.
  public OperationHandle transact(
      CausalContext memory, TxnOptions options, TxnBody body, Consumer<TxnResult> done) {
    TxnRetryLoop run = new TxnRetryLoop(this, memory, options, body, done);
    run.begin();
    return run;
  }

  /// Runs a program and reports its result. If the coordinator does not run programs, the client
  /// runs it as a transaction, with the same result.
  ///
  /// @param options the timeout and the attempt limit
  public void execute(TxnOptions options, ProgramCall call, Consumer<ProgramResult> done) {
    execute(memory, options, call, done);
  }

  /// Runs a program with the caller's own session state.
  public OperationHandle execute(
      CausalContext memory, TxnOptions options, ProgramCall call, Consumer<ProgramResult> done) {
    ProgramRetryLoop execution = new ProgramRetryLoop(this, memory, options, call, done);
    execution.begin();
    return execution;
  }

  /// Whether a program submitted now would run on the servers rather than in the client.
  public boolean runsPrograms() {
    return requests.endpoints().runPrograms(timers.nowMicros());
  }

  /// Whether the last read reply reported its server as nearly idle.
  public boolean isServerQuiet() {
    return isServerQuiet;
  }

  /// Starts a watch.
  ///
  /// @param timeoutMicros how long the start may take
  public OperationHandle watch(
      CausalContext memory,
      WatchSpec spec,
      WatchStart from,
      long timeoutMicros,
      Consumer<CallbackResult<Watcher>> started) {
    var watcher = new Watcher(this, memory, spec, from);
    watcher.begin(timers.nowMicros() + Math.min(timeoutMicros, FOREVER_MICROS), started);
    return watcher;
  }

  /// Changes the permissions of a user or role.
  public void changeAccess(
      String name,
      List<AccessChange> changes,
      long timeoutMicros,
      Consumer<CallbackResult<List<Access>>> done) {
    new DirectoryRequester(this, requests)
        .ask(
            id -> new ClientMessage.ChangeAccess(id, name, changes),
            timeoutMicros,
            new DirectoryRequester.ReplyCallbacks<>(
                reply ->
                    reply instanceof ClientMessage.AccessChanged changed
                        ? Optional.of(changed.now())
                        : Optional.empty(),
                now -> {},
                done));
  }

  /// Sends a request of etcd's API, which servers before cluster version 6 could not decode.
  public <T extends ClientMessage.Reply> void askForEtcd(
      LongFunction<ClientMessage.OfDirectory> request,
      Class<T> replyType,
      long timeoutMicros,
      Consumer<CallbackResult<T>> done) {
    var callbacks =
        new DirectoryRequester.ReplyCallbacks<T>(
            reply -> Optional.of(reply).filter(replyType::isInstance).map(replyType::cast),
            _ -> {},
            done);
    askIsUpgraded(
        timeoutMicros,
        answer -> {
          switch (answer) {
            case CallbackResult.Failed<Boolean>(var why) -> callbacks.fail(why);
            case CallbackResult.Ok<Boolean>(var isUpgraded) when isUpgraded ->
                new DirectoryRequester(this, requests).ask(request, timeoutMicros, callbacks);
            case CallbackResult.Ok<Boolean> _ ->
                callbacks.fail(new InvalidRequest(EtcdSpace.NEEDS_UPGRADE));
          }
        });
  }

  /// Fails unless the user may read, or write, some ranges. A coordinator checks that before it
  /// locates them.
  public void askAccess(
      List<KeyRange> ranges,
      boolean isWrite,
      long timeoutMicros,
      Consumer<CallbackResult<Boolean>> done) {
    new DirectoryRequester(this, requests)
        .ask(
            id -> new ClientMessage.Locate(id, ranges, isWrite),
            timeoutMicros,
            new DirectoryRequester.ReplyCallbacks<>(
                reply -> Optional.of(true).filter(_ -> reply instanceof ClientMessage.Located),
                _ -> {},
                done));
  }

  /// Returns access to the stored procedures. To call one, fetch it and execute its program.
  public StoredProcedures procedures() {
    return procedures;
  }

  public LeaseRenewer keepAlives() {
    return keepAlives;
  }

  ExpiredLeaseRevoker expiredLeases() {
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
      Consumer<CallbackResult<List<MetadataRow>>> done) {
    new DirectoryRequester(this, requests)
        .ask(
            request,
            timeoutMicros,
            new DirectoryRequester.ReplyCallbacks<>(
                reply ->
                    reply instanceof ClientMessage.MetadataPage page
                        ? Optional.of(page.rows())
                        : Optional.empty(),
                rows -> {},
                done));
  }

  /// Asks a coordinator for the cluster's current epoch. A learner does not know it, so the request
  /// fails after a failover to one.
  public void askEpoch(long timeoutMicros, Consumer<CallbackResult<ClusterEpoch>> done) {
    new DirectoryRequester(this, requests)
        .ask(
            ClientMessage.Hello::new,
            timeoutMicros,
            new DirectoryRequester.ReplyCallbacks<>(
                reply ->
                    reply instanceof ClientMessage.Welcome welcome
                            && (!welcome.isLearner() || isOnLearner())
                        ? Optional.of(welcome.epoch())
                        : Optional.empty(),
                epoch -> {},
                done));
  }

  /// Asks a coordinator whether the cluster has reached the version of this release. That is
  /// permanent, so a positive answer is remembered.
  public void askIsUpgraded(long timeoutMicros, Consumer<CallbackResult<Boolean>> done) {
    if (hasSeenUpgrade) {
      done.accept(new CallbackResult.Ok<>(true));
      return;
    }
    new DirectoryRequester(this, requests)
        .ask(
            ClientMessage.Hello::new,
            timeoutMicros,
            new DirectoryRequester.ReplyCallbacks<>(
                reply ->
                    reply instanceof ClientMessage.Welcome welcome
                            && (!welcome.isLearner() || isOnLearner())
                        ? Optional.of(
                            welcome.clusterVersion() >= ClientMessage.Welcome.NEWEST_VERSION)
                        : Optional.empty(),
                isUpgraded -> hasSeenUpgrade |= isUpgraded,
                done));
  }

  /// Returns the epoch that a coordinator has reported last, and refreshes it in the background.
  public ClusterEpoch recentEpoch() {
    if (timers.nowMicros() >= epochRefreshMicros) {
      epochRefreshMicros = timers.nowMicros() + EPOCH_REFRESH_MICROS;
      askEpoch(EPOCH_REFRESH_MICROS, answer -> {});
    }
    return recentEpoch;
  }

  /// Finds or changes a change feed.
  public void askFeed(
      LongFunction<ClientMessage.OfDirectory> request,
      long timeoutMicros,
      Consumer<CallbackResult<ClientMessage.FeedReply>> done) {
    new DirectoryRequester(this, requests)
        .ask(
            request,
            timeoutMicros,
            new DirectoryRequester.ReplyCallbacks<>(
                reply ->
                    reply instanceof ClientMessage.FeedReply feed
                        ? Optional.of(feed)
                        : Optional.empty(),
                feed -> {},
                done));
  }

  /// Queries the outcome of an earlier transaction. Reports `Unknown` if it cannot be determined in
  /// time.
  ///
  /// @param timeoutMicros how long to try
  public void resolve(Outcome.Token token, long timeoutMicros, Consumer<Outcome> done) {
    resolve(memory, token, timeoutMicros, done);
  }

  /// Queries an outcome with the caller's own session state.
  public void resolve(
      CausalContext memory, Outcome.Token token, long timeoutMicros, Consumer<Outcome> done) {
    resolve(memory, token, timeoutMicros, how -> {}, done);
  }

  /// Queries an outcome for the application. A program that committed without effect is reported as
  /// aborted, so that the caller does not rely on its writes (rule Q14).
  public void outcome(
      CausalContext memory, Outcome.Token token, long timeoutMicros, Consumer<Outcome> done) {
    List<AbortReason> withoutEffect = new ArrayList<>(1);
    resolve(
        memory,
        token,
        timeoutMicros,
        how -> NoEffectDetector.reason(how.end()).ifPresent(withoutEffect::add),
        outcome ->
            done.accept(
                withoutEffect.isEmpty() ? outcome : new Outcome.Aborted(withoutEffect.getFirst())));
  }

  /// Reports a transaction's commit timestamp, for use as the version of its writes. Reports empty
  /// if it is not known to have committed, or if later programs of the same batch may have written
  /// at that timestamp. A write conditional on that shared version would not notice those programs'
  /// changes, and could overwrite them (rule Q17).
  public void version(
      CausalContext memory,
      Outcome.Token token,
      long timeoutMicros,
      Consumer<Optional<Timestamp>> done) {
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
      CausalContext memory,
      Outcome.Token token,
      long timeoutMicros,
      Consumer<ClientMessage.Executed> whenExecuted,
      Consumer<Outcome> done) {
    CommitTracker.resolve(
        requests,
        token,
        timers.nowMicros() + Math.min(timeoutMicros, FOREVER_MICROS),
        new CommitTracker.Listener() {
          @Override
          public void onExecuted(ClientMessage.Executed executed) {
            whenExecuted.accept(executed);
          }

          @Override
          public void onOutcome(
              Outcome outcome, List<ShardId> participants, Optional<RegionId> answeredIn) {
            if (outcome instanceof Outcome.Committed(Timestamp ts)) {
              memory.saw(ts); // otherwise a later snapshot read could miss this commit
            }
            done.accept(outcome);
          }

          @Override
          public void onSkew() {
            throw new IllegalStateException("only a commit can be refused for its id");
          }
        });
  }

  /// Queries a program's result. Reports empty if it did not run, or no answer arrives in time.
  public void resolve(
      ProgramCall call,
      Outcome.Token token,
      long timeoutMicros,
      Consumer<Optional<ProgramEnd>> done) {
    CommitTracker.resolve(requests, call, token, timers.nowMicros() + timeoutMicros, done);
  }

  /// Connects to a coordinator before the first request.
  ///
  /// @param timeoutMicros how long to try
  /// @param whenConnected called once one has answered; not called if none does in time
  public void connect(long timeoutMicros, Runnable whenConnected) {
    long waitMicros = Math.min(timeoutMicros, FOREVER_MICROS);
    connect(timers.nowMicros() + waitMicros, whenConnected, () -> {});
  }

  /// Returns the default session state, shared by callers that pass none.
  public CausalContext memory() {
    return memory;
  }

  /// Returns the largest timestamp read or committed with the default session state.
  public Timestamp seen() {
    return memory.seen();
  }

  /// Whether a server of a federation has answered.
  public boolean isOnFederation() {
    return organization != 0;
  }

  /// The organization that serves this session in a federation; otherwise 0.
  public int organization() {
    return organization;
  }

  /// Returns the region of the nearest coordinator that is connected.
  public Optional<RegionId> region() {
    return requests.endpoints().nearestRegion();
  }

  /// Returns the region of the first coordinator, if that has ever answered.
  public Optional<RegionId> firstRegion() {
    return requests.endpoints().region(0);
  }

  /// Whether the session's only endpoint is a learner.
  public boolean isOnLearner() {
    return requests.endpoints().isLoneLearner();
  }

  /// Returns the time of the last [#tick].
  public long nowMicros() {
    return timers.nowMicros();
  }

  /// Runs an action after a delay.
  public void after(long delayMicros, Runnable action) {
    timers.after(delayMicros, action);
  }

  /// Returns an estimate of the coordinators' current time.
  public Timestamp now() {
    return clock.at(timers.nowMicros());
  }

  /// Whether a client could have observed a timestamp: it is no further ahead of the coordinators'
  /// clock than shards allow.
  public boolean isPlausible(Timestamp ts) {
    return !ts.isAfter(now().plusMillis(Limits.AHEAD_MILLIS_MAX));
  }

  /// Orders later commits with the default session state after a timestamp that another session has
  /// observed.
  public void saw(Timestamp ts) {
    memory.saw(ts);
  }

  /// Asks servers to retain a snapshot until [#letGo] is called, or their retention limit is
  /// reached.
  public void keep(Timestamp at) {
    keeping.begin(at);
    keeping.requestRetention();
  }

  /// Retains the snapshot of a paged scan until its next page, if that follows within a minute.
  public void continueScan(Timestamp at) {
    keeping.continueScan(at);
  }

  public void letGo(Timestamp at) {
    keeping.end(at);
  }

  /// Permanently releases all snapshots, stops renewing leases, and ends all watches.
  public void letGoOfAll() {
    keeping.endAll();
    keepAlives.endAll();
    List.copyOf(turnHolders).forEach(HeldTurns::close);
    var closed = AbortReason.of(AbortReason.Kind.CANCELLED, "the connection was closed");
    List.copyOf(stageHolders).forEach(stages -> stages.fail(StageCalls.Failure.of(closed)));
    List.copyOf(watchers).forEach(Watcher::abandon);
  }

  /// Returns a hash of the state, which is equal for two sessions that have processed the same
  /// inputs.
  public long digest() {
    var digest = new Digest().add(seen().packed()).add(sequence).add(timers.nowMicros());
    digest.add(timers.nextMicros().orElse(-1)).add(clock.at(timers.nowMicros()).packed());
    requests.digest(digest);
    return digest.value();
  }

  // --- for the session's components ---

  /// Calls `whenConnected` once a coordinator has reported its clock, or `whenLate` at the
  /// deadline.
  void connect(long deadlineMicros, Runnable whenConnected, Runnable whenLate) {
    if (clock.isKnown()) {
      whenConnected.run();
    } else if (timers.nowMicros() < deadlineMicros) {
      requests.endpoints().choose(timers.nowMicros());
      timers.after(CONNECT_POLL_MICROS, () -> connect(deadlineMicros, whenConnected, whenLate));
    } else {
      whenLate.run();
    }
  }

  /// Returns the ID of a new transaction that begins now, by the coordinators' clock.
  TxnId mint() {
    sequence++;
    long number = OrganizationIds.sequence(organization, sequence);
    return new TxnId(clock.at(timers.nowMicros()), incarnations.applyAsLong(number), number, 0);
  }

  /// Returns a new ID with the same attempt number, based on the latest clock estimate.
  TxnId mintAgain(TxnId refused) {
    TxnId fresh = mint();
    return new TxnId(fresh.begin(), fresh.incarnation(), fresh.sequence(), refused.attempt());
  }

  SessionConfig config() {
    return config;
  }

  ClockEstimate clock() {
    return clock;
  }

  RequestRegistry requests() {
    return requests;
  }

  LostCommitGuard lostCommits() {
    return lostCommits;
  }

  LostSnapshotGuard lostSnapshots() {
    return lostSnapshots;
  }

  RecentOwnWrites recent() {
    return recent;
  }

  RecentConflicts conflicts() {
    return conflicts;
  }

  /// Returns the transactions that renew turns.
  Set<HeldTurns> turnHolders() {
    return turnHolders;
  }

  Set<Stages> stageHolders() {
    return stageHolders;
  }

  /// Returns why transactions cannot have stages, as the end of an error message.
  Optional<String> obstacleToStages() {
    if (hasStages) {
      return Optional.empty();
    }
    if (isOnFederation()) {
      return Optional.of(", since a federation has no larger transactions");
    }
    return Optional.of(
        isOnCluster ? ", or lift the limit with `meridian admin upgrade finish`" : "");
  }

  boolean awaitsUpgrade() {
    return isOnCluster && !hasStages;
  }

  Set<Watcher> watchers() {
    return watchers;
  }

  SnapshotRetention keeping() {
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

  /// Resends Hello until it is answered, or the stream is replaced.
  private void greet(int endpoint) {
    requests.endpoints().reopenIfSilent(endpoint, timers.nowMicros());
    if (requests.endpoints().isGreeting(endpoint)) {
      requests.send(endpoint, new ClientMessage.Hello(requests.nextNumber()));
      timers.after(config.resendMicros(), () -> greet(endpoint));
    }
  }
}
