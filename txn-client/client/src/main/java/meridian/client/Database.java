package meridian.client;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import meridian.model.Access;
import meridian.model.AccessChange;
import meridian.model.Isolation;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Outcome;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.program.Procedure;
import meridian.program.Program;
import meridian.program.Syntax;
import meridian.txn.ClientMessage;
import meridian.txn.InvalidRequest;
import meridian.txn.Memory;
import meridian.txn.Session;
import meridian.txn.TxnOptions;
import meridian.txn.TxnOptions.Reads;

/// A connection to a store; for any number of threads, which share its streams. What one thread has
/// seen committed, every later transaction of the same connection comes after. `newSession` is for
/// those who are to have nothing to do with each other.
///
/// Every call has a deadline, the connection's unless `with` says otherwise, and throws one of the
/// three kinds of [MeridianException]. What is called `execute` does the same as its namesake
/// without it, and tells what that cost.
public final class Database implements AutoCloseable {
  private final Driver driver;
  private final Memory memory;
  private final Options options;
  private final Optional<Recording> recording;

  /// Whether this is another's connection, used in another way.
  private final boolean isView;

  Database(Driver driver, Memory memory, Options options, Optional<Recording> recording) {
    this(driver, memory, options, recording, false);
  }

  private Database(
      Driver driver,
      Memory memory,
      Options options,
      Optional<Recording> recording,
      boolean isView) {
    this.driver = driver;
    this.memory = memory;
    this.options = options;
    this.recording = recording;
    this.isView = isView;
  }

  /// The same connection used in another way. The region and the recorder stay as they are. There
  /// is no need to close it, and to do so has no effect: the connection is closed where it was
  /// made.
  public Database with(Options other) {
    return new Database(driver, memory, other, recording, true);
  }

  /// Another session over the same connection. It comes after what it has itself seen and written,
  /// and not after what others have; so its [ReadOptions#SESSION] waits for nobody else's writes.
  /// It costs next to nothing: take one for each request that an application serves, or for each of
  /// its users. `resume` has it go on from another. There is no need to close it; see `with`.
  public Database newSession() {
    return new Database(driver, new Memory(), options, recording.map(Recording::another), true);
  }

  /// The same connection, with another deadline for each call; see `with`.
  public Database withTimeout(Duration timeout) {
    return with(options.withTimeout(timeout));
  }

  /// The same connection, with transactions of another level; see `with`.
  public Database at(Isolation level) {
    return with(options.withIsolation(level));
  }

  /// How it is used.
  public Options options() {
    return options;
  }

  // --- transactions ---

  /// Runs code as a transaction, on this thread, again after conflicts, and returns what it
  /// returned when that has committed. **The code may run more than once.**
  ///
  /// @throws RetriableException if it did not commit within its deadline and attempts
  /// @throws PermanentException if it can never work
  /// @throws UnknownOutcomeException if it may or may not have committed
  /// @throws X what the code threw, over reads that hold; nothing of what it wrote happens
  public <T extends @org.jspecify.annotations.Nullable Object, X extends Exception> T transact(
      Work<T, X> work) throws X {
    return execute(work).value();
  }

  /// Does the same for code that returns nothing, as in `db.transact(tx -> { tx.put(key, value);
  /// })`.
  @SuppressWarnings("overloads") // none is ambiguous, as a Work is an Action
  public <X extends Exception> void transact(Action<X> action) throws X {
    this.<Boolean, X>execute(
        tx -> {
          action.act(tx);
          return true;
        });
  }

  /// Does what `transact` does, for code that throws nothing that is checked. So it is for
  /// languages that check nothing, as in Kotlin's `db.transaction { tx -> tx.put(key, value) }`:
  /// those cannot tell what `transact` is to throw.
  public <T extends @org.jspecify.annotations.Nullable Object> T transaction(
      Function<? super Transaction, ? extends T> code) {
    return this.<T, RuntimeException>transact(code::apply);
  }

  /// Does what `transact` does, and tells what it cost.
  public <T extends @org.jspecify.annotations.Nullable Object, X extends Exception>
      Result<T> execute(Work<T, X> work) throws X {
    return run(within(options.timeout()).at(options.isolation()), work);
  }

  /// Does what `transact` does on a thread of its own. What it throws, the future throws. The
  /// future only tells: to cancel it, or to complete it, does not stop the transaction, which goes
  /// on and may commit.
  public <T extends @org.jspecify.annotations.Nullable Object> CompletableFuture<T> transactAsync(
      Work<T, ? extends Exception> work) {
    return async(() -> transact(work));
  }

  /// Does what `transactAsync` does, and tells what it cost.
  public <T extends @org.jspecify.annotations.Nullable Object>
      CompletableFuture<Result<T>> executeAsync(Work<T, ? extends Exception> work) {
    return async(() -> execute(work));
  }

  /// Runs code that only reads. A single strict read needs no commit; more are validated by one.
  /// Throws what `transact` does, but for [UnknownOutcomeException].
  public <T extends @org.jspecify.annotations.Nullable Object, X extends Exception> T read(
      ReadOptions how, ReadWork<T, X> work) throws X {
    return execute(how, work).value();
  }

  /// Does what `read` does, for the same code that `transaction` takes.
  public <T extends @org.jspecify.annotations.Nullable Object> T reading(
      ReadOptions how, Function<? super ReadTransaction, ? extends T> code) {
    return this.<T, RuntimeException>read(how, code::apply);
  }

  /// Does what `read` does, and tells what it cost.
  public <T extends @org.jspecify.annotations.Nullable Object, X extends Exception>
      Result<T> execute(ReadOptions how, ReadWork<T, X> work) throws X {
    TxnOptions plain = within(how.timeout().orElse(options.timeout()));
    TxnOptions reading =
        how.reads() == Reads.SNAPSHOT
            ? plain.readingAsOf(how.moment())
            : plain.reading(how.reads());
    return run(reading, work::run);
  }

  /// Runs a program: a transaction that is sent whole and run where the data is. Those who want the
  /// same keys wait for their turn, and none fails because of another.
  ///
  /// @throws GaveUpException if the program gave itself up
  /// @throws RetriableException if it was not run within its deadline
  /// @throws PermanentException if it can never work
  /// @throws UnknownOutcomeException if it may or may not have been run
  public Result<Returned> execute(Program program) {
    return execute(program, Map.of());
  }

  /// Does the same with what the program is to know by name.
  public Result<Returned> execute(Program program, Map<String, Value> arguments) {
    return new ProgramRunner(driver, memory, within(options.timeout()), recording)
        .run(program, arguments);
  }

  /// Runs a procedure that the cluster keeps, in its newest version.
  ///
  /// @param arguments a value for each of its parameters
  /// @throws PermanentException if there is none of this name, or it wants other arguments
  /// @throws GaveUpException if its program gave itself up; for the rest see `execute(program)`
  public Result<Returned> call(String procedure, Map<String, Value> arguments) {
    return execute(procedures().find(procedure), arguments);
  }

  /// Runs a certain version of a procedure.
  public Result<Returned> call(String procedure, int version, Map<String, Value> arguments) {
    return execute(procedures().find(procedure, version), arguments);
  }

  /// Runs a procedure that was found before, or that is kept nowhere.
  public Result<Returned> execute(Procedure procedure, Map<String, Value> arguments) {
    try {
      procedure.check(arguments);
    } catch (IllegalArgumentException wrong) {
      throw new PermanentException(String.valueOf(wrong.getMessage()));
    }
    return execute(procedure.program(), arguments);
  }

  /// The procedures that the cluster keeps.
  public Procedures procedures() {
    return new Procedures(driver, micros(options.timeout()));
  }

  /// Changes what a user or a role may do, all at once or not at all. For administrators.
  ///
  /// @return what holds now, for the prefix of each change
  /// @throws UnknownOutcomeException without a token, if the change may have taken effect
  public List<Access> changeAccess(String name, List<AccessChange> changes) {
    long micros = micros(options.timeout());
    return driver.await(
        new ClientMessage.ChangeAccess(0, name, changes).isChange(),
        done -> driver.enter(session -> session.changeAccess(name, changes, micros, done)));
  }

  /// The cluster's users, settings and procedures as rows, for backups.
  public Metadata metadata() {
    return new Metadata(driver, micros(options.timeout()));
  }

  /// Begins a transaction to be ended by hand, within a minute.
  public OpenTransaction begin() {
    return begin(Duration.ofMillis(Limits.TXN_MILLIS_MAX));
  }

  /// Begins a transaction to be ended by hand. Each of its reads, and its commit, may take as long
  /// as any call of this connection.
  ///
  /// @param timeout for all of it, up to a minute
  public OpenTransaction begin(Duration timeout) {
    long eachMicros = Math.min(micros(timeout), micros(options.timeout()));
    try {
      TxnOptions once = within(timeout).eachWithin(eachMicros).atMost(1);
      return runner(once.at(options.isolation())).open();
    } catch (InvalidRequest wrong) {
      throw Driver.translated(wrong);
    }
  }

  /// Begins a transaction whose reads are all of one moment. If it writes, its commit makes sure
  /// that what it has read is still so.
  ///
  /// @param timeout for all of it, up to a minute
  /// @param how one of `SESSION`, `stale` and `at`
  public OpenTransaction begin(Duration timeout, ReadOptions how) {
    if (how.reads() != Reads.SNAPSHOT) {
      throw new PermanentException(
          "only reads of one moment can be chosen for a transaction: SESSION, stale or at");
    }
    long eachMicros = Math.min(micros(timeout), micros(options.timeout()));
    try {
      TxnOptions once = within(timeout).eachWithin(eachMicros).atMost(1);
      return runner(once.readingAsOf(how.moment())).open();
    } catch (InvalidRequest wrong) {
      throw Driver.translated(wrong);
    }
  }

  /// Finds out how a transaction ended that was unknown; unknown again, if nobody can tell in time.
  /// A transaction that nobody has heard of is ended by this: it will never commit. A program that
  /// has written nothing because it gave up, or has to be sent again, is aborted. So is a batch or
  /// `compareAndSet` whose requirement did not hold.
  ///
  /// @param outcomeToken of an [UnknownOutcomeException], in this process or another
  /// @throws PermanentException if it is no such token
  public Outcome outcome(String outcomeToken) {
    try {
      return outcome(Tokens.parse(outcomeToken));
    } catch (IllegalArgumentException notAToken) {
      throw new PermanentException(String.valueOf(notAToken.getMessage()));
    }
  }

  /// The same for a token that was read already.
  public Outcome outcome(Outcome.Token token) {
    var found = new CompletableFuture<Outcome>();
    driver.enter(
        session -> session.outcome(memory, token, micros(options.timeout()), found::complete));
    try {
      return driver.get(found);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return new Outcome.Unknown(token);
    }
  }

  // --- single operations, each a transaction of its own; strict, whatever level others have ---

  /// The value of a key, strictly serializable.
  public Optional<Value> get(Key key) {
    return get(key, ReadOptions.STRICT);
  }

  /// The value of a key.
  public Optional<Value> get(Key key, ReadOptions how) {
    return read(how, tx -> tx.get(key));
  }

  /// The value of a key, strictly serializable, when it has come.
  public CompletableFuture<Optional<Value>> getAsync(Key key) {
    return async(() -> get(key));
  }

  /// The values of those of the keys that have one, all of one moment.
  public Map<Key, Value> getAll(List<Key> keys) {
    return getAll(keys, ReadOptions.STRICT);
  }

  /// The values of those of the keys that have one.
  public Map<Key, Value> getAll(List<Key> keys, ReadOptions how) {
    return read(how, tx -> tx.getAll(keys));
  }

  /// The keys of a range that have a value, strictly serializable; see `scan(range, how)`.
  public RangeScan scan(KeyRange range) {
    return scan(range, ReadOptions.STRICT);
  }

  /// The keys of a range that have a value. A list is of one moment; pages are each of their own,
  /// unless they are read from a [Snapshot].
  public RangeScan scan(KeyRange range, ReadOptions how) {
    return new RangeScan(
        range,
        (keys, limit, reverse) -> read(how, tx -> tx.rows(keys, limit, reverse)),
        (keys, limit, reverse, onProgress) ->
            new Pages(this, how, keys, limit, reverse, onProgress));
  }

  /// The state of a moment ago on all shards, kept until it is closed.
  ///
  /// @param age how long ago; less than a second costs waiting. With zero, the snapshot includes
  ///   all that this session has written or seen
  public Snapshot snapshot(Duration age) {
    // The estimate of the time can come from a coordinator whose clock is behind.
    return snapshotAt(
        age.isZero() ? Timestamp.max(now(), seen()) : now().minusMillis(age.toMillis()));
  }

  /// The state as of a timestamp, kept until it is closed. Reads fail if it was gone before.
  public Snapshot snapshotAt(Timestamp at) {
    return new Snapshot(this, driver, at);
  }

  /// Sets a value.
  ///
  /// @return when that was committed
  public Timestamp put(Key key, Value value) {
    return execute(new Batch().put(key, value)).commitTimestamp().orElseThrow();
  }

  /// Sets a value on a thread of its own, and tells when that was committed; see `transactAsync`.
  public CompletableFuture<Timestamp> putAsync(Key key, Value value) {
    return async(() -> put(key, value));
  }

  /// Takes a key away, whether or not it is there.
  ///
  /// @return when that was committed
  public Timestamp delete(Key key) {
    return execute(new Batch().delete(key)).commitTimestamp().orElseThrow();
  }

  /// Adds to a counter, and returns what it comes to. Those who add to the same one wait for their
  /// turn, and none fails because of another.
  public long add(Key key, long delta) {
    Program program =
        Program.of(Syntax.add(key, Syntax.number(delta)), Syntax.returning("sum", Syntax.get(key)));
    return execute(program).value().number("sum");
  }

  /// Sets a value if the key holds what is expected, nothing being a thing to expect.
  ///
  /// @return whether it did
  public boolean compareAndSet(Key key, Optional<Value> expected, Value update) {
    return batch(new Batch().require(key, expected).put(key, update));
  }

  /// Makes several writes at once.
  ///
  /// @return whether all held that the batch requires; otherwise nothing was written
  public boolean batch(Batch batch) {
    return execute(batch).value();
  }

  /// Does what `batch` does, and tells what it cost.
  public Result<Boolean> execute(Batch batch) {
    return asProgram(batch).orElseGet(() -> this.run(within(options.timeout()), batch::applyTo));
  }

  /// Has the servers run a batch, if they can and it gains by that.
  private Optional<Result<Boolean>> asProgram(Batch batch) {
    Optional<Program> program = batch.program();
    if (program.isEmpty() || !driver.tell(Session::runsPrograms)) {
      return Optional.empty();
    }
    try {
      return Optional.of(execute(program.get()).map(Batch::held));
    } catch (PermanentException nothingHappened) {
      // Of a limit that only programs have, such as how much is read; or a transaction says it,
      // too.
      return Optional.empty();
    }
  }

  // --- the connection ---

  /// The store's time, as far as it is known here: late by the way that its last answer took.
  public Timestamp now() {
    return driver.tell(Session::now);
  }

  /// Whether the server that has answered the last read had next to no commits or strict reads to
  /// serve. Work in the background need not hold back then. False if that is not known.
  public boolean isServerQuiet() {
    return driver.tell(Session::isServerQuiet);
  }

  /// The largest timestamp that was read or committed in this session.
  public Timestamp seen() {
    return driver.tell(session -> memory.seen());
  }

  /// Makes every transaction of this session from now on come after what another has seen.
  ///
  /// @throws PermanentException if that lies in the future: it is of another store, or clocks are
  ///   wrong
  public void saw(Timestamp ts) {
    driver.enter(
        session -> {
          if (!session.isPlausible(ts)) {
            throw new PermanentException(
                "the token's time " + ts + " lies in the future: is it of another store?");
          }
          memory.saw(ts);
        });
  }

  /// What this session has seen, as one word. Given to `resume` of another, in any region and
  /// through any coordinator, that one sees what was written here, and nothing older than what was
  /// read here.
  public String sessionToken() {
    return Tokens.format(seen());
  }

  /// Takes up where the session that gave out a token has left off.
  ///
  /// @throws PermanentException if the text is no such token, or of another store
  public void resume(String sessionToken) {
    Timestamp ts;
    try {
      ts = Tokens.parseSession(sessionToken);
    } catch (IllegalArgumentException notAToken) {
      throw new PermanentException(String.valueOf(notAToken.getMessage()));
    }
    saw(ts);
  }

  /// Ends the connection, for everyone who uses it. What is under way ends by its deadline. Has no
  /// effect on what `with` returned. With a recorder it first waits, for the time-out at most,
  /// until the cluster has told what programs of unknown outcome wrote.
  @Override
  public void close() {
    if (!isView) {
      try (driver) {
        recording.ifPresent(history -> history.unknownPrograms().finish(options.timeout()));
      }
    }
  }

  private <T extends @org.jspecify.annotations.Nullable Object, X extends Exception> Result<T> run(
      TxnOptions how, Work<T, X> work) throws X {
    return runner(how).run(work);
  }

  private Runner runner(TxnOptions how) {
    return new Runner(driver, memory, how, recording).start();
  }

  private TxnOptions within(Duration timeout) {
    try {
      return TxnOptions.within(micros(timeout)).atMost(options.attemptsMax());
    } catch (InvalidRequest wrong) {
      throw Driver.translated(wrong);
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
