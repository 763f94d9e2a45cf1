package meridian.client;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import meridian.model.Access;
import meridian.model.AccessChange;
import meridian.model.ClusterEpoch;
import meridian.model.ErrorReason;
import meridian.model.Isolation;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Lifetime;
import meridian.model.Limits;
import meridian.model.Outcome;
import meridian.model.RegionId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.program.Procedure;
import meridian.program.Program;
import meridian.program.Syntax;
import meridian.txn.Attempt;
import meridian.txn.CallbackResult;
import meridian.txn.CausalContext;
import meridian.txn.ClientMessage;
import meridian.txn.Entry;
import meridian.txn.InvalidRequest;
import meridian.txn.Moment;
import meridian.txn.NoEffectDetector;
import meridian.txn.ReadBudget;
import meridian.txn.Reading;
import meridian.txn.RoundTrips;
import meridian.txn.Session;
import meridian.txn.TxnOptions;
import meridian.txn.TxnOptions.Reads;

/// A connection to a cluster. Instances are thread-safe, and all threads share the connection's
/// streams. Once any thread has observed a commit, all later transactions on the connection are
/// ordered after it. Use [#newSession] for independent callers.
///
/// Every call has a timeout, which is the connection's unless overridden by [#with]. Failures are
/// reported as one of the three subclasses of [MeridianException]. The `execute` methods behave
/// like their counterparts, such as `transact`, `read` and `batch`, but return a [Result] with
/// execution statistics.
public final class Database implements AutoCloseable {
  private final BlockingSession driver;
  private final CausalContext memory;
  private final Options options;
  private final Optional<HistoryRecording> recording;

  /// Whether this is a view of a connection that another instance owns.
  private final boolean isView;

  Database(
      BlockingSession driver,
      CausalContext memory,
      Options options,
      Optional<HistoryRecording> recording) {
    this(driver, memory, options, recording, false);
  }

  private Database(
      BlockingSession driver,
      CausalContext memory,
      Options options,
      Optional<HistoryRecording> recording,
      boolean isView) {
    this.driver = driver;
    this.memory = memory;
    this.options = options;
    this.recording = recording;
    this.isView = isView;
  }

  /// Returns a view of this connection with different options. The region and the recorder are
  /// unchanged. The view need not be closed, and closing it has no effect; close the original
  /// connection instead. Otherwise it stays open until it is garbage collected.
  public Database with(Options other) {
    return new Database(driver, memory, other, recording, true);
  }

  /// Returns the region of the first listed coordinator, if that has ever answered. Unlike
  /// [#region], it stays the same after a failover.
  public Optional<RegionId> firstRegion() {
    return driver.query(Session::firstRegion);
  }

  /// Returns the region of the nearest coordinator that is connected.
  public Optional<RegionId> region() {
    return driver.query(Session::region);
  }

  /// Returns a view whose transactions add their wide-area round trips to a counter.
  public Database counting(RoundTrips counter) {
    return new Database(driver, memory.counting(counter), options, recording, true);
  }

  /// Internal: returns a view that may write the keys that Meridian reserves, and whose range
  /// deletions include the keys of SQL tables. It is meant for the SQL layer, for restores, and for
  /// tools that empty a whole cluster. Any other use can corrupt tables.
  public Database withReservedKeys() {
    return new Database(driver, memory.withReservedKeys(), options, recording, true);
  }

  /// Internal: whether a request of this [#counting] view has waited for another region.
  public boolean hasLeftRegion() {
    return memory.hasLeftRegion();
  }

  /// Returns a new session on this connection. The session is ordered only after its own reads and
  /// writes, so its [ReadOptions#SESSION] reads do not wait for the writes of other sessions.
  ///
  /// Sessions are lightweight: an application can create one per request or per user. Use [#resume]
  /// to continue from another session. A session need not be closed; see [#with].
  public Database newSession() {
    return newSession(ReadBudget.UNLIMITED);
  }

  /// Internal: returns a new session whose reads and watches count against a gateway's memory.
  public Database newSession(ReadBudget budget) {
    return new Database(
        driver,
        memory.newSession(budget),
        options,
        recording.map(HistoryRecording::withSeparateSessions),
        true);
  }

  /// Returns a view of this connection with the given timeout for each call; see [#with].
  public Database withTimeout(Duration timeout) {
    return with(options.withTimeout(timeout));
  }

  /// Returns a view of this connection with the given isolation level; see [#with].
  public Database at(Isolation level) {
    return with(options.withIsolation(level));
  }

  /// Returns the options in effect.
  public Options options() {
    return options;
  }

  // --- transactions ---

  /// Runs `work` as a transaction on the calling thread, retrying after conflicts, and returns its
  /// result once the transaction has committed. **The body may run more than once.**
  ///
  /// @throws RetriableException if the transaction did not commit within its timeout and attempt
  ///   limit
  /// @throws PermanentException if retrying cannot succeed
  /// @throws UnknownOutcomeException if the transaction may or may not have committed
  /// @throws X if the body threw it and its reads were valid; its writes are discarded
  public <T extends @org.jspecify.annotations.Nullable Object, X extends Exception> T transact(
      Work<T, X> work) throws X {
    return execute(work).value();
  }

  /// Equivalent to [#transact(Work)] for a body that returns no result, for example `db.transact(tx
  /// -> { tx.put(key, value); })`.
  @SuppressWarnings("overloads") // no call is ambiguous, because Work extends Action
  public <X extends Exception> void transact(Action<X> action) throws X {
    this.<Boolean, X>execute(
        tx -> {
          action.act(tx);
          return true;
        });
  }

  /// Equivalent to [#transact(Work)] for a body that throws no checked exceptions. Intended for
  /// languages without checked exceptions, which cannot infer the exception type of `transact`. For
  /// example, in Kotlin: `db.transaction { tx -> tx.put(key, value) }`.
  public <T extends @org.jspecify.annotations.Nullable Object> T transaction(
      Function<? super Transaction, ? extends T> code) {
    return this.<T, RuntimeException>transact(code::apply);
  }

  /// Equivalent to [#transact(Work)], but also returns execution statistics.
  public <T extends @org.jspecify.annotations.Nullable Object, X extends Exception>
      Result<T> execute(Work<T, X> work) throws X {
    return run(within(options.timeout()).at(options.isolation()), work);
  }

  /// Runs [#transact(Work)] on a new thread. If it throws, the future completes exceptionally.
  /// Cancelling or completing the future does not stop the transaction, which may still commit.
  public <T extends @org.jspecify.annotations.Nullable Object> CompletableFuture<T> transactAsync(
      Work<T, ? extends Exception> work) {
    return async(() -> transact(work));
  }

  /// Equivalent to [#transactAsync], but also returns execution statistics.
  public <T extends @org.jspecify.annotations.Nullable Object>
      CompletableFuture<Result<T>> executeAsync(Work<T, ? extends Exception> work) {
    return async(() -> execute(work));
  }

  /// Runs a read-only transaction. A single strict read needs no commit; multiple strict reads are
  /// validated by a commit. Throws the same exceptions as [#transact(Work)], except
  /// [UnknownOutcomeException].
  public <T extends @org.jspecify.annotations.Nullable Object, X extends Exception> T read(
      ReadOptions how, ReadWork<T, X> work) throws X {
    return execute(how, work).value();
  }

  /// Equivalent to [#read] for a body that throws no checked exceptions; see [#transaction].
  public <T extends @org.jspecify.annotations.Nullable Object> T reading(
      ReadOptions how, Function<? super ReadTransaction, ? extends T> code) {
    return this.<T, RuntimeException>read(how, code::apply);
  }

  /// Equivalent to [#read], but also returns execution statistics.
  public <T extends @org.jspecify.annotations.Nullable Object, X extends Exception>
      Result<T> execute(ReadOptions how, ReadWork<T, X> work) throws X {
    return reader(readingOptions(how)).<T, X>run(work::run);
  }

  TxnOptions readingOptions(ReadOptions how) {
    TxnOptions plain = within(how.timeout().orElse(options.timeout()));
    return how.reads() == Reads.SNAPSHOT
        ? plain.readingAsOf(how.moment())
        : plain.reading(how.reads());
  }

  /// Internal: returns this session's access to etcd's key space.
  public Revisions revisions() {
    return new Revisions(driver, memory, within(options.timeout()));
  }

  /// Internal: returns this session's operations for a caller on an event loop. Empty if the
  /// connection has a recorder or listeners, which may block.
  public Optional<NonBlockingSession> nonBlocking() {
    return recording.isEmpty() && driver.listeners().isEmpty()
        ? Optional.of(new NonBlockingSession(this, driver, memory))
        : Optional.empty();
  }

  /// Runs a program, which is a transaction that is sent in full and executed on the servers.
  /// Programs that access the same keys are queued and do not abort each other.
  ///
  /// @throws GaveUpException if the program aborted itself
  /// @throws RetriableException if the program did not run within the timeout
  /// @throws PermanentException if retrying cannot succeed
  /// @throws UnknownOutcomeException if the program may or may not have run
  public Result<Returned> execute(Program program) {
    return execute(program, Map.of());
  }

  /// Runs a program with named arguments; see [#execute(Program)].
  public Result<Returned> execute(Program program, Map<String, Value> arguments) {
    if (program.returnedNames().contains(NoEffectDetector.BATCH_HOLDS)) {
      // `outcome` could take the program for a failed batch, although it has written (rule Q14).
      throw new PermanentException(
          ErrorReason.INVALID_ARGUMENT,
          "the name '%s' is reserved for Batch: return the value under another name"
              .formatted(NoEffectDetector.BATCH_HOLDS));
    }
    return submit(program, arguments);
  }

  private Result<Returned> submit(Program program, Map<String, Value> arguments) {
    return new ProgramRunner(driver, memory, within(options.timeout()), recording)
        .run(program, arguments);
  }

  /// Runs the latest version of a stored procedure. See [#execute(Program)] for further exceptions.
  ///
  /// @param arguments a value for each parameter
  /// @throws PermanentException if the procedure does not exist or the arguments do not match its
  ///   parameters
  /// @throws GaveUpException if the procedure aborted itself
  public Result<Returned> call(String procedure, Map<String, Value> arguments) {
    return execute(procedures().find(procedure), arguments);
  }

  /// Runs the given version of a stored procedure.
  public Result<Returned> call(String procedure, int version, Map<String, Value> arguments) {
    return execute(procedures().find(procedure, version), arguments);
  }

  /// Runs a procedure that was looked up earlier or that is not stored in the cluster.
  public Result<Returned> execute(Procedure procedure, Map<String, Value> arguments) {
    try {
      procedure.check(arguments);
    } catch (IllegalArgumentException wrong) {
      throw new PermanentException(String.valueOf(wrong.getMessage()));
    }
    return execute(procedure.program(), arguments);
  }

  /// Returns an object for managing the cluster's stored procedures.
  public Procedures procedures() {
    return new Procedures(driver, micros(options.timeout()));
  }

  /// Internal: atomically changes the permissions of a user or role, for the SQL layer. Requires
  /// administrator privileges.
  ///
  /// @return the resulting access for the prefix of each change
  /// @throws UnknownOutcomeException if the change may have taken effect; the exception has no
  ///   token
  public List<Access> changeAccess(String name, List<AccessChange> changes) {
    long micros = micros(options.timeout());
    return driver.await(
        new ClientMessage.ChangeAccess(0, name, changes).isChange(),
        done -> driver.runInSession(session -> session.changeAccess(name, changes, micros, done)));
  }

  /// Internal: throws [PermanentException] unless the user may read, or write, all of some
  /// non-empty ranges. It has no effect on them.
  public void requireAccess(List<KeyRange> ranges, boolean isWrite) {
    long micros = micros(options.timeout());
    for (int from = 0; from < ranges.size(); from += Limits.PAGE_ROWS_MAX) {
      var part = ranges.subList(from, Math.min(ranges.size(), from + Limits.PAGE_ROWS_MAX));
      driver.<Boolean>await(
          false,
          done -> driver.runInSession(session -> session.askAccess(part, isWrite, micros, done)));
    }
  }

  /// Internal: returns substitutes for this connection's password or token.
  public ClientMessage.Tickets tickets() {
    return askForEtcd(ClientMessage.AskTickets::new, ClientMessage.Tickets.class);
  }

  /// Internal: has a server work on the leases or members of etcd's API.
  public ClientMessage.EtcdReply send(ClientMessage.EtcdRequest request) {
    return askForEtcd(request::withId, ClientMessage.EtcdReply.class);
  }

  private <T extends ClientMessage.Reply> T askForEtcd(
      LongFunction<ClientMessage.OfDirectory> request, Class<T> replyType) {
    long micros = micros(options.timeout());
    return driver.await(
        request.apply(0).isChange(),
        done ->
            driver.runInSession(session -> session.askForEtcd(request, replyType, micros, done)));
  }

  /// Returns an object for backing up and restoring the cluster's users, settings and procedures as
  /// rows.
  public Metadata metadata() {
    return new Metadata(driver, micros(options.timeout()));
  }

  /// Returns an object for managing change feeds, which retain history for disconnected watchers.
  public ChangeFeeds feeds() {
    return new ChangeFeeds(driver, micros(options.timeout()));
  }

  /// Begins a transaction that the caller must commit or roll back within one hour, and without a
  /// pause of more than one minute.
  public OpenTransaction begin() {
    return begin(Duration.ofMillis(Limits.TXN_LIFETIME_MILLIS_MAX));
  }

  /// Begins a transaction that the caller must commit or roll back. The connection's timeout
  /// applies separately to each read and to the commit.
  ///
  /// At the serializable levels, the transaction reads one snapshot, which includes every commit
  /// that was acknowledged before it began. What it has read is thus right even if it is rolled
  /// back.
  ///
  /// @param timeout the timeout for the whole transaction, at most one hour
  public OpenTransaction begin(Duration timeout) {
    TxnOptions once = once(timeout).at(options.isolation());
    return runner(options.isolation().validatesReads() ? once.readingAsOf(Moment.CURRENT) : once)
        .open();
  }

  /// Internal: begins a transaction that reads the latest versions of nearby replicas, like the
  /// body of [#transact(Work)]. The caller must confirm whatever it reveals before the commit.
  public OpenTransaction beginUnconfirmed(Duration timeout) {
    return runner(once(timeout).at(options.isolation())).open();
  }

  private TxnOptions once(Duration timeout) {
    long eachMicros = Math.min(micros(timeout), micros(options.timeout()));
    try {
      return within(timeout).eachWithin(eachMicros).atMost(1);
    } catch (InvalidRequest wrong) {
      throw BlockingSession.translated(wrong);
    }
  }

  /// Begins a transaction that reads from a single snapshot. If the transaction writes, its commit
  /// validates that the data it read is unchanged.
  ///
  /// @param timeout the timeout for the whole transaction, at most one hour
  /// @param how snapshot read options, such as [ReadOptions#SESSION], [ReadOptions#stale] or
  ///   [ReadOptions#at]
  public OpenTransaction begin(Duration timeout, ReadOptions how) {
    if (how.reads() != Reads.SNAPSHOT) {
      throw new PermanentException(
          "begin accepts only snapshot reads: use SESSION, stale, maxStaleness or at");
    }
    return reader(once(timeout).readingAsOf(how.moment())).open();
  }

  /// Checks that everything a transaction of this connection has read is still current, without
  /// ending it. This takes at most as long as a commit.
  ///
  /// @throws RetriableException if a read is outdated, or no answer arrives in time
  public void validateReads(ReadTransaction of) {
    if (of.growth().isStaged()) {
      of.growth().validateStaged();
      return;
    }
    if (areKeysUnchanged(of.attempt())) {
      return;
    }
    new Runner(driver, memory, within(options.timeout()).atMost(1), Optional.empty())
        .start()
        .run(
            check -> {
              driver.runInSession(session -> check.attempt().adoptReads(of.attempt()));
              return true;
            });
  }

  /// Whether an attempt has read only a few keys, and a strict read finds the same versions. Within
  /// one shard, that read writes no log entry (rule S5).
  private boolean areKeysUnchanged(Attempt of) {
    List<Key> keys = driver.query(_ -> of.fewKeysRead());
    return !keys.isEmpty()
        && new Runner(
                driver, memory, readingOptions(ReadOptions.STRICT).atMost(1), Optional.empty())
            .start()
            .run(
                check -> {
                  var _ = check.getAll(keys);
                  return driver.query(_ -> of.agreesWith(check.attempt()));
                })
            .value();
  }

  /// Resolves an unknown transaction outcome. The result is again unknown if the outcome cannot be
  /// determined within the timeout. If the cluster has no record of the transaction, this method
  /// aborts it, so that it can never commit.
  ///
  /// A program that wrote nothing, because it aborted itself or must be resent, is reported as
  /// aborted. So is a batch or [#compareAndSet] whose precondition failed.
  ///
  /// @param outcomeToken the token of an [UnknownOutcomeException] from this or another process
  /// @throws PermanentException if the token is malformed
  public Outcome outcome(String outcomeToken) {
    try {
      return outcome(Tokens.parse(outcomeToken));
    } catch (IllegalArgumentException notAToken) {
      throw new PermanentException(String.valueOf(notAToken.getMessage()));
    }
  }

  /// Equivalent to [#outcome(String)] for a parsed token.
  public Outcome outcome(Outcome.Token token) {
    var found = new CompletableFuture<Outcome>();
    driver.runInSession(
        session -> session.outcome(memory, token, micros(options.timeout()), found::complete));
    try {
      return driver.get(found);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return new Outcome.Unknown(token);
    }
  }

  /// Returns the [version][Result#version] of a transaction that [#outcome(String)] has reported as
  /// committed, or empty if it has none or the cluster does not answer in time.
  public Optional<Timestamp> version(Outcome.Token token) {
    var found = new CompletableFuture<Optional<Timestamp>>();
    driver.runInSession(
        session -> session.version(memory, token, micros(options.timeout()), found::complete));
    try {
      return driver.get(found);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }

  // --- single operations: each is its own strict transaction, whatever the isolation option ---

  /// Returns the value of a key, or empty if it is absent. The read is strictly serializable.
  public Optional<Value> get(Key key) {
    return get(key, ReadOptions.STRICT);
  }

  /// Returns the value of a key, or empty if it is absent, using the given read options.
  public Optional<Value> get(Key key, ReadOptions how) {
    if (recording.isPresent()) {
      return read(how, tx -> tx.get(key));
    }
    return new Runner(driver, memory, readingOptions(how), recording, ClientListener.Kind.READ)
        .runInSession(SingleOperation.reading(List.of(key)), false)
        .value()
        .getFirst()
        .map(Entry::value);
  }

  /// Reads the value of a key asynchronously. The read is strictly serializable.
  public CompletableFuture<Optional<Value>> getAsync(Key key) {
    return async(() -> get(key));
  }

  /// Returns the values of the given keys at a single point in time, omitting absent keys.
  public Map<Key, Value> getAll(List<Key> keys) {
    return getAll(keys, ReadOptions.STRICT);
  }

  /// Returns the values of the given keys, omitting absent keys, using the given read options.
  public Map<Key, Value> getAll(List<Key> keys, ReadOptions how) {
    return read(how, tx -> tx.getAll(keys));
  }

  /// Returns a strictly serializable scan of a range; see [#scan(KeyRange,ReadOptions)].
  public RangeScan scan(KeyRange range) {
    return scan(range, ReadOptions.STRICT);
  }

  /// Returns a scan of the entries in a range. Except with [ReadOptions#NEAREST], all its rows show
  /// one point in time, however many pages they take. A strict scan includes every commit that was
  /// acknowledged before its first row was requested.
  ///
  /// The cluster retains that snapshot for up to a day, as long as the caller asks for a page at
  /// least once a minute. Use a [Snapshot] for longer pauses.
  public RangeScan scan(KeyRange range, ReadOptions how) {
    return scan(range, how, PagedRangeReader.Pages.OF_ONE_SNAPSHOT);
  }

  /// Internal: returns a strict scan whose pages each show their own point in time. It suits
  /// background work that deletes what it reads, since it retains no old versions.
  public RangeScan scanInPieces(KeyRange range) {
    return scan(range, ReadOptions.STRICT, PagedRangeReader.Pages.INDEPENDENT);
  }

  private RangeScan scan(KeyRange range, ReadOptions how, PagedRangeReader.Pages pages) {
    return new RangeScan(range, new PagedRangeReader.Source(this, driver, how, pages));
  }

  /// Estimates the size of a range's keys and values, in bytes, from the indexes of the nearest
  /// replicas' files. It includes 16 bytes for each key, and may include overwritten or deleted
  /// values that the servers still store.
  public long estimateSize(KeyRange range) {
    return new SizeEstimator(this).bytes(range);
  }

  /// Returns ascending keys that divide a range into parts of similar [size][#estimateSize], for
  /// example to give each to a worker. There are `parts - 1` keys, or fewer if the range is small.
  ///
  /// @throws IllegalArgumentException if `parts` is less than 1
  public List<Key> splitPoints(KeyRange range, int parts) {
    return new SizeEstimator(this).splitPoints(range, parts);
  }

  /// Internal: retains the snapshot of a paged scan until its next page, if that follows within a
  /// minute.
  public void continueScan(Timestamp at) {
    driver.runInSession(session -> session.continueScan(at));
  }

  /// Internal: reads pages like [#scanInPieces], but with the given options, and each entry
  /// includes its expiry deadline or lease. Used by backups. An empty page marks the end.
  public Supplier<List<EntryWithLifetime>> pagesWithLifetimes(
      KeyRange range, ReadOptions how, Runnable onProgress) {
    var all = new Reading.Range(range, 0, false);
    return new RowPages<>(
        new PagedRangeReader(this, driver, how, PagedRangeReader.Pages.WITH_LIFETIMES, all),
        row -> new EntryWithLifetime(RowPages.entryOf(row), row.lifetime()),
        onProgress);
  }

  /// Whether the only address of this connection is a learner. All reads then come from consistent
  /// snapshots that may be stale: none is strictly serializable, whatever the options request.
  public boolean isOnLearner() {
    return driver.query(Session::isOnLearner);
  }

  /// Opens a snapshot of all shards at a time in the past. The snapshot is retained until it is
  /// closed.
  ///
  /// @param age the age of the snapshot. Below one second, reads have to wait. If zero, the
  ///   snapshot includes every commit that was acknowledged before this call, which takes a round
  ///   trip to the leaders of all shards
  public Snapshot snapshot(Duration age) {
    return snapshotAt(
        age.isZero() ? afterAllCommits(KeyRange.ALL) : now().minusMillis(age.toMillis()));
  }

  /// Returns a timestamp whose snapshot includes every commit of a range that was acknowledged
  /// before this call, and everything that this session has seen. The leaders of the range's shards
  /// supply it, so it does not depend on this client's estimate of the time.
  ///
  /// The call takes about three seconds while a server of release 0.5.0 answers it. A learner
  /// returns its newest snapshot, which may be stale.
  ///
  /// @throws RetriableException if a shard does not answer within the timeout
  public Timestamp afterAllCommits(KeyRange range) {
    if (isOnLearner()) {
      get(Key.EMPTY.next()); // Any read advances the session to the learner's newest snapshot.
      return seen();
    }
    Session session = driver.query(own -> own);
    return driver.await(
        done -> session.afterAllCommits(memory, range, micros(options.timeout()), done));
  }

  /// Internal: starts a strict read, and returns whether it has succeeded within the timeout. The
  /// result completes with the connection locked, so only poll it, or pass it to [#awaitProbes].
  public CompletableFuture<Boolean> probe(List<Key> keys) {
    var hasAnswered = new CompletableFuture<Boolean>();
    new NonBlockingSession(this, driver, memory)
        .getAll(
            keys,
            ReadOptions.STRICT,
            result -> hasAnswered.complete(result instanceof CallbackResult.Ok<?>));
    return hasAnswered;
  }

  /// Internal: waits until all [probes][#probe] have ended, or the time is over. They then go on.
  public void awaitProbes(List<CompletableFuture<Boolean>> probes, Duration time) {
    var over =
        CompletableFuture.allOf(probes.toArray(CompletableFuture<?>[]::new)).thenApply(_ -> true);
    driver.runInSession(session -> session.after(micros(time), () -> over.complete(false)));
    try {
      var _ = driver.get(over);
    } catch (InterruptedException interrupted) {
      throw BlockingSession.interrupted();
    }
  }

  /// Internal: opens a snapshot of about the present that includes everything that this session has
  /// seen. It asks no leader, and so may miss another session's commit.
  public Snapshot snapshotOfSession() {
    // Use at least `seen()`, because `now()` can be based on a coordinator whose clock is behind.
    return snapshotAt(Timestamp.max(now(), seen()));
  }

  /// Opens a snapshot at the given timestamp. The snapshot is retained until it is closed. Reads
  /// fail if its versions had already been discarded.
  public Snapshot snapshotAt(Timestamp at) {
    return new Snapshot(this, driver, at);
  }

  /// Sets the value of a key.
  ///
  /// @return the commit timestamp
  public Timestamp put(Key key, Value value) {
    return execute(new Batch().put(key, value)).commitTimestamp().orElseThrow();
  }

  /// Sets the value of a key that expires; see [Transaction#put(Key,Value,Duration)].
  ///
  /// @return the commit timestamp
  public Timestamp put(Key key, Value value, Duration ttl) {
    return execute(new Batch().put(key, value, ttl)).commitTimestamp().orElseThrow();
  }

  /// Returns the lifetime of a key, or empty if the key is absent.
  public Optional<Lifetime> lifetime(Key key) {
    return read(ReadOptions.STRICT, tx -> tx.lifetime(key));
  }

  /// Sets the value of a key on a new thread; see [#transactAsync].
  ///
  /// @return a future for the commit timestamp
  public CompletableFuture<Timestamp> putAsync(Key key, Value value) {
    return async(() -> put(key, value));
  }

  /// Deletes a key if it exists.
  ///
  /// @return the commit timestamp
  public Timestamp delete(Key key) {
    return execute(new Batch().delete(key)).commitTimestamp().orElseThrow();
  }

  /// Atomically deletes all keys in a range. It takes one commit, however many keys there are; see
  /// [Transaction#deleteRange].
  ///
  /// @return the commit timestamp, or [#seen] if the range contains no possible key
  public Timestamp deleteRange(KeyRange range) {
    return this.<Boolean, RuntimeException>run(
            within(options.timeout()),
            tx -> {
              tx.deleteRange(range);
              return true;
            })
        .commitTimestamp()
        .orElseGet(this::seen);
  }

  /// Adds `delta` to a counter and returns the new value. An absent key counts as 0. Concurrent
  /// additions to the same counter are queued and do not abort each other.
  ///
  /// @throws GaveUpException if the current value is not a 64-bit decimal integer or the sum
  ///   overflows
  public long add(Key key, long delta) {
    Program program =
        Program.of(Syntax.add(key, Syntax.number(delta)), Syntax.returning("sum", Syntax.get(key)));
    try {
      return execute(program).value().number("sum");
    } catch (GaveUpException failed) {
      // Name the key in the error message. The program's own abort message omits the key, and
      // cannot be changed because programs must give the same result in every release.
      throw new GaveUpException("cannot add to key " + key + ": " + failed.getMessage());
    }
  }

  /// Sets a key to `update` if its current value equals `expected`.
  ///
  /// @param expected the required value, or empty if the key must be absent
  /// @return `true` if the value was set
  public boolean compareAndSet(Key key, Optional<Value> expected, Value update) {
    return batch(new Batch().require(key, expected).put(key, update));
  }

  /// Applies a batch of writes atomically.
  ///
  /// @return `true` if all preconditions held; otherwise nothing was written
  public boolean batch(Batch batch) {
    return execute(batch).value();
  }

  /// Equivalent to [#batch], but also returns execution statistics.
  public Result<Boolean> execute(Batch batch) {
    return execute(batch, within(options.timeout()));
  }

  Result<Boolean> execute(Batch batch, TxnOptions how) {
    Optional<SingleOperation<Boolean>> single = batch.asSingleWrite();
    if (single.isPresent() && recording.isEmpty()) {
      return new Runner(driver, memory, how, recording).runInSession(single.get(), true);
    }
    return asProgram(batch).orElseGet(() -> this.run(how, batch::applyTo));
  }

  /// Runs a batch as a program on the servers, if they support that and it is cheaper. Otherwise
  /// returns empty.
  private Optional<Result<Boolean>> asProgram(Batch batch) {
    Optional<Program> program = batch.program();
    if (program.isEmpty() || !driver.query(Session::runsPrograms)) {
      return Optional.empty();
    }
    try {
      return Optional.of(submit(program.get(), Map.of()).map(Batch::held));
    } catch (PermanentException nothingHappened) {
      // The program had no effect, so fall back to a transaction. If the program exceeded a limit
      // that applies only to programs, such as the bytes read, the transaction can succeed. Any
      // other error will recur in the transaction, which reports it.
      return Optional.empty();
    }
  }

  // --- watches ---

  /// Starts to watch the committed changes of a range. The timeout applies only to the start.
  ///
  /// @throws RetriableException if the watch did not start within the timeout
  /// @throws PermanentException if the starting point is too old or from another cluster, or the
  ///   user may not read the range
  public Watch watch(KeyRange range, From from) {
    return Watch.open(driver, memory, range, from, micros(options.timeout()));
  }

  /// Runs [#watch] on a new virtual thread. Cancelling the future closes the watch once it has
  /// started.
  public CompletableFuture<Watch> watchAsync(KeyRange range, From from) {
    CompletableFuture<Watch> started = async(() -> watch(range, from));
    CompletableFuture<Watch> result = started.copy();
    var _ =
        result.whenComplete(
            (watch, error) -> {
              if (error != null) {
                var _ = started.thenAccept(Watch::close);
              }
            });
    return result;
  }

  /// Returns an object for exchanging messages with a peer of this federation.
  ///
  /// @param cluster the name of the peer's cluster
  /// @throws PermanentException if this cluster is not a federation
  public PeerChannel peer(String cluster) {
    if (!isOnLearner() && !driver.query(Session::isOnFederation)) {
      throw new PermanentException("only a federation has peers: connect to a member's server");
    }
    return new PeerChannel(this, cluster);
  }

  // --- leases and locks ---

  /// Returns an object for granting and revoking leases.
  public Leases leases() {
    return new Leases(this, driver, memory);
  }

  /// Sets the value of a key that is deleted when a lease ends; see
  /// [Transaction#put(Key,Value,Lease)].
  ///
  /// @return the commit timestamp
  public Timestamp put(Key key, Value value, Lease lease) {
    Work<Boolean, RuntimeException> put =
        tx -> {
          tx.put(key, value, lease);
          return true;
        };
    return run(within(options.timeout()), put).commitTimestamp().orElseThrow();
  }

  /// Waits for a lock without a time limit. Waiters get it in about the order of their calls.
  ///
  /// @throws PermanentException if the lease is lost (`NOT_FOUND`), or the thread is interrupted
  /// @throws UnknownOutcomeException if the lock may have been taken; the lease is then left to
  ///   expire
  public Lock lock(Key key, Lease lease) {
    return election(key).campaign(Value.EMPTY, lease);
  }

  /// Acquires a lock if it has no holder and no waiters; see [#lock].
  public Optional<Lock> tryLock(Key key, Lease lease) {
    return tryLock(key, lease, Duration.ZERO);
  }

  /// Waits up to `wait` for a lock; see [#lock]. While the cluster is unavailable, the call can
  /// take longer, because it keeps retrying until the lease is lost.
  public Optional<Lock> tryLock(Key key, Lease lease, Duration wait) {
    return election(key).campaign(Value.EMPTY, lease, wait);
  }

  /// Returns the leader election whose state is stored under a key.
  public Election election(Key key) {
    return new Election(this, key);
  }

  // --- the connection ---

  /// Reports all transactions that start from now on to a listener. Listeners belong to the
  /// connection, so its views and sessions share them.
  public void addListener(ClientListener listener) {
    driver.listeners().add(listener);
  }

  /// Stops reporting new transactions to a listener.
  public void removeListener(ClientListener listener) {
    driver.listeners().remove(listener);
  }

  /// Asks for the cluster's epoch. A job of many transactions can compare the epochs at its start
  /// and end, to detect that a disaster recovery may have lost some of them.
  public ClusterEpoch epoch() {
    Session session = driver.query(own -> own);
    return driver.await(false, done -> session.askEpoch(micros(options.timeout()), done));
  }

  /// Internal: asks whether the cluster can no longer be rolled back to the previous release,
  /// because it was created by this one or has finished its upgrade.
  public boolean isUpgraded() {
    Session session = driver.query(own -> own);
    return driver.await(false, done -> session.askIsUpgraded(micros(options.timeout()), done));
  }

  /// Internal: returns the operations with which a gateway serves callers that keep their own
  /// state.
  public StatelessOperations stateless() {
    return new StatelessOperations(this, driver);
  }

  /// Returns this client's estimate of the cluster's time. The estimate lags by the transit time of
  /// the last response.
  public Timestamp now() {
    return driver.query(Session::now);
  }

  /// Returns whether the server that answered the last read was serving almost no commits or strict
  /// reads, in which case background work need not be throttled. Returns `false` if this is
  /// unknown.
  public boolean isServerQuiet() {
    return driver.query(Session::isServerQuiet);
  }

  /// Returns the highest timestamp that this session has read or committed.
  public Timestamp seen() {
    return driver.query(session -> memory.seen());
  }

  /// Orders all subsequent transactions of this session after a timestamp observed by another
  /// session.
  ///
  /// @throws PermanentException if the timestamp is in the future, because it comes from another
  ///   cluster or clocks are wrong
  public void saw(Timestamp ts) {
    driver.runInSession(
        session -> {
          if (!session.isPlausible(ts)) {
            throw new PermanentException(
                "the token's timestamp "
                    + ts
                    + " is in the future: check that it comes from this cluster");
          }
          memory.saw(ts);
        });
  }

  /// Returns a token, without whitespace, that represents what this session has observed. A session
  /// that passes it to [#resume], in any region and through any coordinator, sees this session's
  /// writes and never reads older data than this session has read.
  public String sessionToken() {
    return Tokens.format(seen());
  }

  /// Continues from the point at which another session issued the given [#sessionToken].
  ///
  /// @throws PermanentException if the token is malformed or comes from another cluster
  public void resume(String sessionToken) {
    Timestamp ts;
    try {
      ts = Tokens.parseSession(sessionToken);
    } catch (IllegalArgumentException notAToken) {
      throw new PermanentException(String.valueOf(notAToken.getMessage()));
    }
    saw(ts);
  }

  /// Internal: starts a background service of this connection, unless it has one of that name. All
  /// views and sessions share it, and it is stopped when the connection closes.
  ///
  /// @param start starts the service, and returns the action that stops it
  public void startOnce(String name, Supplier<Runnable> start) {
    driver.services().startOnce(name, start);
  }

  /// Internal: returns an object that all views and sessions of one connection have in common.
  public Object connection() {
    return driver.services();
  }

  /// Internal: returns a view for a background service. The view does not keep a leaked connection
  /// open.
  public Database detached() {
    return new Database(driver.detached(), memory, options, recording, true);
  }

  /// Closes the connection for all threads and sessions. Operations in progress end by their
  /// deadlines. Has no effect when called on a view returned by [#with].
  ///
  /// If a recorder is configured, this method first waits, up to the timeout, for the cluster to
  /// report the writes of programs whose outcome is unknown.
  @Override
  public void close() {
    if (isView) {
      driver.viewClosed();
    } else {
      try (driver) {
        recording.ifPresent(history -> history.unknownPrograms().finish(options.timeout()));
      }
    }
  }

  private <T extends @org.jspecify.annotations.Nullable Object, X extends Exception> Result<T> run(
      TxnOptions how, Work<T, X> work) throws X {
    return runner(how).run(work);
  }

  private Runner reader(TxnOptions how) {
    return new Runner(driver, memory, how, recording, ClientListener.Kind.READ).start();
  }

  private Runner runner(TxnOptions how) {
    return new Runner(driver, memory, how, recording).start();
  }

  TxnOptions within(Duration timeout) {
    try {
      return TxnOptions.within(micros(timeout)).atMost(options.attemptsMax());
    } catch (InvalidRequest wrong) {
      throw BlockingSession.translated(wrong);
    }
  }

  private static long micros(Duration time) {
    return TimeUnit.MICROSECONDS.convert(time);
  }

  private static <T extends @org.jspecify.annotations.Nullable Object> CompletableFuture<T> async(
      Callable<T> action) {
    var future = new CompletableFuture<T>();
    Thread.ofVirtual()
        .name("meridian-transaction")
        .start(
            () -> {
              try {
                future.complete(action.call());
              } catch (Throwable error) {
                future.completeExceptionally(error);
              }
            });
    return future;
  }
}
