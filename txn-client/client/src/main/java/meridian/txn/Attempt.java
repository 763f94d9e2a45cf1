package meridian.txn;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import meridian.model.AbortReason;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Lifetime;
import meridian.model.Limits;
import meridian.model.Loops;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;

/// One attempt at a transaction, as the code that runs in it sees it. What has to be waited for
/// calls back, at once where it is known already; with InvalidRequest where it can never be done,
/// and with AttemptOver where there is no time left for it. It belongs to its session and is called
/// only where that may be called. Every method throws InvalidRequest once the attempt has ended.
public final class Attempt {
  private final Run run;
  private final Reading.Mode mode;

  /// As of when it reads; zero for the newest that is there. Of the present, the first answer says
  /// when that is.
  private Timestamp at;

  private final TxnBuffer buffer = new TxnBuffer();
  private final TreeSet<ShardId> shards = new TreeSet<>();
  private TxnId txn;

  /// Reads that have not come back yet.
  private final List<Fetch> fetching = new ArrayList<>();

  /// Reads that wait until it is known as of when this attempt reads.
  private List<Runnable> undated = new ArrayList<>();

  private final Expected expected;

  /// Answers to reads so far, and whether all of what they said needs no validation.
  private int reads;

  private boolean isStrong = true;

  private Optional<Key> lastShardEnd = Optional.empty();

  /// Set when nothing can come of it any more.
  private Optional<AbortReason> doom = Optional.empty();

  private boolean isOver;

  /// Why it may not commit, even if its code has caught that error.
  private Optional<RuntimeException> veto = Optional.empty();

  private boolean mayLackLifetimes;

  /// What its rows count against the [ReadBudget].
  private long heldBytes;

  private final boolean isOnLearner;
  private boolean hasReadFromLearner;

  Attempt(Run run, TxnId txn, Reading.Mode mode, Timestamp at, Expected expected) {
    this.expected = expected;
    this.run = run;
    this.txn = txn;
    this.mode = mode;
    this.at = at;
    this.isOnLearner = run.isOnLearner();
  }

  /// Whether it reads a learner's snapshot, which may be stale at any isolation level.
  public boolean isOnLearner() {
    return isOnLearner;
  }

  /// As of when it reads; zero if it reads no snapshot.
  public Timestamp snapshot() {
    return at;
  }

  /// The id that it commits under. It changes only where a coordinator refuses it unseen, because
  /// its clock says otherwise.
  public TxnId txn() {
    return txn;
  }

  /// What was read and written so far.
  public TxnBuffer buffer() {
    return buffer;
  }

  /// Where the range of the last page ends within its shard. Empty at the end of all keys.
  public Optional<Key> lastShardEnd() {
    return lastShardEnd;
  }

  /// Reads a key.
  public void get(Key key, Consumer<Answer<Optional<Entry>>> then) {
    getAll(List.of(key), found -> then.accept(map(found, List::getFirst)));
  }

  /// Reads keys; the answers come in the order of the keys.
  public void getAll(List<Key> keys, Consumer<Answer<List<Optional<Entry>>>> then) {
    requireRunning();
    need(() -> missing(keys), () -> Loops.map(keys, buffer::get), then);
  }

  /// Reads keys until all are known, or the attempt has read more than `bytesMax`. Answers whether
  /// all are known.
  void readWithin(List<Key> keys, long bytesMax, Consumer<Answer<Boolean>> then) {
    requireRunning();
    need(
        () -> buffer.bytesRead() > bytesMax ? List.of() : missing(keys),
        () -> missing(keys).isEmpty(),
        then);
  }

  private List<Reading.Range> missing(List<Key> keys) {
    List<Reading.Range> ranges = new ArrayList<>(keys.size());
    for (Key key : keys.size() == 1 ? keys : new LinkedHashSet<>(keys)) {
      buffer.missing(key).ifPresent(ranges::add);
    }
    return ranges;
  }

  /// Starts a walk over a range, whose rows `rows` and `page` bring; see `TxnBuffer.scan`.
  public Scan scan(KeyRange range, int limit, boolean reverse) {
    requireRunning();
    return buffer.scan(range, limit, reverse);
  }

  /// All rows of a walk that were not taken yet.
  public void rows(Scan scan, Consumer<Answer<List<Entry>>> then) {
    requireRunning();
    need(() -> scan.advance().stream().toList(), scan::take, then);
  }

  /// Some more rows of a walk, at least one unless it is at its end.
  public void page(Scan scan, Consumer<Answer<List<Entry>>> then) {
    requireRunning();
    need(
        () -> {
          Optional<Reading.Range> missing = scan.advance();
          return scan.hasFound() ? List.of() : missing.stream().toList();
        },
        scan::take,
        then);
  }

  /// The rows of the next stretch of a walk. There may be none before its end, where keys are
  /// deleted.
  public void step(Scan scan, Consumer<Answer<List<Entry>>> then) {
    requireRunning();
    KeyRange before = scan.left();
    need(
        () -> scan.advance().filter(missing -> scan.left().equals(before)).stream().toList(),
        scan::take,
        then);
  }

  /// Reads all that several walks still miss, together: in one round, as far as limits allow.
  public void readAhead(List<Scan> scans, Consumer<Answer<Boolean>> then) {
    requireRunning();
    need(() -> scans.stream().flatMap(scan -> scan.advance().stream()).toList(), () -> true, then);
  }

  /// Sets a value.
  ///
  /// @throws InvalidRequest if key, value or the whole transaction are too large
  public void put(Key key, Value value) {
    requireRunning();
    buffer.put(key, value);
  }

  /// Sets a value with a lifetime.
  ///
  /// @throws InvalidRequest if something is beyond its limit
  public void put(Key key, Value value, Lifetime lifetime) {
    requireRunning();
    if (!lifetime.isNone() && run.lacksExpiry()) {
      throw new InvalidRequest(Endpoints.NO_EXPIRY);
    }
    buffer.put(key, value, lifetime);
  }

  /// The lifetime of a key that was read or written.
  public Lifetime lifetime(Key key) {
    refuseLifetimesOfLearner();
    return buffer.lifetime(key);
  }

  /// Makes the commit validate what another attempt has read. The rows are not copied, so this
  /// attempt must do nothing else.
  public void adoptReads(Attempt other) {
    requireRunning();
    for (ClientMessage.ShardRead read : other.buffer.reads()) {
      reads++;
      learn(
          new Reading.Page(
              read.shard(),
              read.generation(),
              read.observed().slot(),
              read.observed().range(),
              List.of(),
              Optional.empty()));
    }
  }

  /// Makes the commit fail with an error.
  public void veto(RuntimeException why) {
    veto = Optional.of(why);
  }

  /// Whether a coordinator of an earlier release, which drops lifetimes, has answered a read.
  public boolean mayLackLifetimes() {
    return mayLackLifetimes;
  }

  /// Refuses to go on if the reads [may lack lifetimes][#mayLackLifetimes()].
  public void requireLifetimes() {
    refuseLifetimesOfLearner();
    if (mayLackLifetimes) {
      throw new InvalidRequest(Endpoints.NO_EXPIRY);
    }
  }

  /// Refuses an operation that relies on a read which the commit would not validate (rule X10).
  void requireValidatedReads(String operation) {
    if (!run.isolation().validatesReads()) {
      throw new InvalidRequest(
          "%s cannot run at the level %s: use serializable or strict-serializable"
              .formatted(operation, run.isolation().label()));
    }
  }

  /// Takes a key away.
  ///
  /// @throws InvalidRequest if there can be no such key, or the transaction becomes too large
  public void delete(Key key) {
    requireRunning();
    buffer.delete(key);
  }

  /// Deletes all keys of a range; see `TxnBuffer.deleteRange`.
  public void deleteRange(KeyRange range) {
    requireRunning();
    buffer.deleteRange(range);
  }

  /// Adds to a counter and says what it comes to: a read and a put (rule S2).
  public void add(Key key, long delta, Consumer<Answer<Long>> then) {
    requireRunning();
    need(
        () -> buffer.missing(key).stream().toList(),
        () -> {
          buffer.add(key, delta);
          return buffer.get(key).orElseThrow().value().asNumber().orElseThrow();
        },
        then);
  }

  /// Adds to a counter without knowing what it comes to, and so without conflict with other
  /// additions.
  ///
  /// @throws InvalidRequest if its value is known and is not a number, or the sum overflows
  public void addBlind(Key key, long delta) {
    requireRunning();
    buffer.add(key, delta);
  }

  /// Ends the attempt: all of it is to happen. Run again if it cannot and another attempt might.
  public void commit() {
    end();
    veto.ifPresentOrElse(why -> run.onFail(this, why), () -> run.onCommit(this));
  }

  /// Ends the attempt with an error, and writes nothing. If what was read does not hold, the code
  /// ran into the error by mistake, and is run again (rule S3).
  public void fail(Throwable error) {
    end();
    run.onFail(this, error);
  }

  /// Ends the transaction; nothing of it happens.
  public void rollback() {
    end();
    run.onRollback(this);
  }

  void remint(TxnId other) {
    txn = other;
  }

  Optional<AbortReason> whyDoomed() {
    return doom;
  }

  Set<ShardId> shards() {
    return shards;
  }

  /// Whether what it read needs no validation: nothing, or one strong answer (rule S5).
  boolean isStrong() {
    return reads == 0 || (reads == 1 && isStrong);
  }

  /// Whether it has read something from the store.
  boolean hasRead() {
    return reads > 0;
  }

  private void refuseLifetimesOfLearner() {
    if (hasReadFromLearner) {
      throw new InvalidRequest(
          "a learner does not know the lifetimes of keys: connect to the cluster");
    }
  }

  private void end() {
    requireRunning();
    isOver = true;
    List.copyOf(fetching).forEach(Fetch::abandon);
    goOnUndated();
  }

  private void requireRunning() {
    if (isOver) {
      throw new InvalidRequest("the transaction has ended: begin another");
    }
  }

  /// Reads until nothing is missing, and answers then.
  private <T> void need(
      Supplier<List<Reading.Range>> missing, Supplier<T> found, Consumer<Answer<T>> then) {
    Answer<T> answer;
    if (isOver) {
      then.accept(failed(new InvalidRequest(TOO_LATE)));
      return;
    }
    try {
      List<Reading.Range> ranges = unexpected(missing);
      boolean isUndated = mode == Reading.Mode.NOW && reads == 0 && !fetching.isEmpty();
      if (!ranges.isEmpty() && doom.isEmpty() && isUndated) {
        undated.add(() -> need(missing, found, then));
        return;
      }
      if (!ranges.isEmpty() && doom.isEmpty()) {
        new Fetch(ranges, () -> need(missing, found, then), why -> then.accept(failed(why)))
            .start();
        return;
      }
      answer =
          ranges.isEmpty() ? new Answer.Ok<>(found.get()) : failed(new AttemptOver(doom.get()));
    } catch (InvalidRequest wrong) {
      answer = failed(wrong);
    }
    then.accept(answer);
  }

  /// What is missing, once all that was expected and has come is taken in.
  private List<Reading.Range> unexpected(Supplier<List<Reading.Range>> missing) {
    List<Reading.Range> ranges = missing.get();
    while (takeExpected(ranges)) {
      ranges = missing.get();
    }
    return ranges;
  }

  private boolean takeExpected(List<Reading.Range> ranges) {
    List<Reading.Page> pages = new ArrayList<>();
    for (Reading.Range range : ranges) {
      expected.at(range, run.nowMicros()).ifPresent(pages::add);
    }
    pages.forEach(this::learn);
    return !pages.isEmpty();
  }

  private static final String TOO_LATE = "the transaction ended before this read completed";

  private void goOnUndated() {
    List<Runnable> waiting = undated;
    undated = new ArrayList<>();
    waiting.forEach(Runnable::run);
  }

  /// How to read next. Only a first answer can be strong by itself, and only a first one can say
  /// what the present is.
  private Reading.Mode nextMode() {
    return switch (mode) {
      case NEAREST, LEADER -> mode;
      case STRICT -> reads > 0 ? Reading.Mode.LEADER : mode;
      case NOW -> {
        Reading.Mode later =
            at.isAfter(Timestamp.ZERO) ? Reading.Mode.NEAREST : Reading.Mode.LEADER;
        yield reads > 0 ? later : mode;
      }
    };
  }

  /// One request to read what is missing.
  private final class Fetch implements Exchange.Asker {
    /// What is missing, and what will probably be, after that.
    private final List<Reading.Range> ranges = new ArrayList<>();

    private final int missing;
    private final long askedMicros = run.nowMicros();
    private final Reading.Mode how;
    private final Runnable whenDone;
    private final Consumer<RuntimeException> whenFailed;
    private Optional<Exchange> exchange = Optional.empty();

    /// How often it was asked again because the replica lacked what this session has written.
    private int catchingUp;

    Fetch(List<Reading.Range> missing, Runnable whenDone, Consumer<RuntimeException> whenFailed) {
      this.missing = Math.min(missing.size(), Limits.PAGE_ROWS_MAX);
      this.ranges.addAll(missing.subList(0, this.missing));
      this.ranges.addAll(expected.takeRangesBeside(missing));
      this.how = nextMode();
      this.whenDone = whenDone;
      this.whenFailed = whenFailed;
    }

    void start() {
      fetching.add(this);
      exchange = Optional.of(run.ask(this));
    }

    void abandon() {
      exchange.ifPresent(Exchange::close);
      fail(new InvalidRequest(TOO_LATE));
    }

    @Override
    public ClientMessage.Request request(long number, long timeoutMicros) {
      Timestamp asOf = how == Reading.Mode.NOW ? run.seen() : at;
      return new ClientMessage.Read(number, ranges, how, timeoutMicros, asOf, isOnLearner);
    }

    @Override
    public void onReply(int endpoint, ClientMessage.Reply reply) {
      if (!(reply instanceof ClientMessage.ReadDone done)) {
        doom(AbortReason.of(AbortReason.Kind.INVALID, "unexpected reply to a read: " + reply));
        return;
      }
      if (reads == 0 && run.isMisdated(done.clock())) {
        if (doom.isEmpty()) {
          run.onMisdated();
        }
        String why = "this client's clock was behind the cluster's: run the transaction again";
        doom(AbortReason.of(AbortReason.Kind.CLOCK_SKEW, why));
        return;
      }
      List<Reading.Page> pages = pages(done, 0, done.results().size());
      if (pages.isEmpty()) {
        exchange = Optional.of(run.askLater(this)); // it had nothing to say; ask again, not at once
        return;
      }
      boolean isNewest = how == Reading.Mode.NEAREST && at.equals(Timestamp.ZERO);
      if (isNewest && catchingUp < Recent.ASKS_MAX && run.isBehind(pages)) {
        catchingUp++;
        exchange = Optional.of(run.askLater(this));
        return;
      }
      if (!admit(pages)) {
        return;
      }
      at = how == Reading.Mode.NOW ? done.at() : at;
      reads++;
      isStrong &= done.strong();
      mayLackLifetimes |= !run.knowsExpiry(endpoint);
      hasReadFromLearner |= run.isLearner(endpoint);
      run.onRead(endpoint, done);
      try {
        pages(done, 0, missing).forEach(Attempt.this::learn);
        pages(done, missing, done.results().size())
            .forEach(page -> expected.add(page, askedMicros, run.nowMicros()));
      } catch (InvalidRequest tooLarge) {
        fail(tooLarge);
        return;
      }
      fetching.remove(this);
      whenDone.run();
      goOnUndated();
    }

    @Override
    public void onRefused(ClientMessage.Refused refused, boolean inDoubt) {
      switch (refused.code()) {
        case INVALID_ARGUMENT -> {
          // The session's estimate may still be ahead after a slow request (rule C16).
          boolean isFuture =
              refused.clock().isAfter(Timestamp.ZERO)
                  && at.isAfter(refused.clock().plusMillis(Limits.AHEAD_MILLIS_MAX));
          if (run.canReadLater() && isFuture) {
            doom(AbortReason.of(AbortReason.Kind.CLOCK_SKEW, refused.message()));
          } else if (refused.reason() == ErrorReason.LIMIT_EXCEEDED) {
            // The buffer has checked each key, so the read as a whole is too large.
            fail(InvalidRequest.transactionTooLarge(refused.message()));
          } else {
            fail(new InvalidRequest(refused.reason(), refused.message()));
          }
        }
        case RESOURCE_EXHAUSTED ->
            doom(AbortReason.of(AbortReason.Kind.OVERLOADED, refused.message()));
        case UNAVAILABLE, DEADLINE_EXCEEDED, CLOCK_SKEW ->
            doom(AbortReason.of(AbortReason.Kind.DEADLINE, refused.message()));
        case TOO_OLD -> {
          if (run.canReadLater()) {
            doom(AbortReason.of(AbortReason.Kind.TOO_OLD, refused.message()));
          } else {
            fail(new InvalidRequest(refused.reason(), refused.message()));
          }
        }
      }
    }

    @Override
    public void onExpired(boolean inDoubt) {
      doom(AbortReason.of(AbortReason.Kind.DEADLINE, "no coordinator answered a read in time"));
    }

    /// Fails the read if the budget has no room. The attempt is then as if no answer had come.
    private boolean admit(List<Reading.Page> pages) {
      long total = heldBytes;
      for (Reading.Page page : pages) {
        total += page.heapBytes();
      }
      try {
        run.budget().hold(total);
        heldBytes = total;
        return true;
      } catch (InvalidRequest exhausted) {
        fail(exhausted);
        return false;
      }
    }

    private void doom(AbortReason reason) {
      doom = Optional.of(doom.orElse(reason));
      fail(new AttemptOver(doom.get()));
    }

    private void fail(RuntimeException why) {
      fetching.remove(this);
      whenFailed.accept(why);
      goOnUndated();
    }
  }

  /// What was answered to some of the ranges that were asked for.
  private static List<Reading.Page> pages(ClientMessage.ReadDone done, int from, int to) {
    List<Reading.Page> pages = new ArrayList<>();
    for (int i = from; i < Math.min(to, done.results().size()); i++) {
      pages.addAll(done.results().get(i).pages());
    }
    return pages;
  }

  private void learn(Reading.Page page) {
    shards.add(page.shard());
    lastShardEnd = page.rest().orElse(page.covered()).end();
    buffer.learn(page);
  }

  private static <T> Answer<T> failed(RuntimeException why) {
    return new Answer.Failed<>(why);
  }

  private static <A, B> Answer<B> map(Answer<A> answer, Function<A, B> to) {
    return switch (answer) {
      case Answer.Ok<A>(A value) -> new Answer.Ok<>(to.apply(value));
      case Answer.Failed<A>(RuntimeException why) -> new Answer.Failed<>(why);
    };
  }
}
