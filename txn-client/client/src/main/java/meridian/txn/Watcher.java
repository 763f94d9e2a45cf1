package meridian.txn;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import meridian.model.AbortReason;
import meridian.model.Change;
import meridian.model.ChangeCursor;
import meridian.model.ChangePage;
import meridian.model.Complaint;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.WatchSpec;
import meridian.txn.ClientMessage.Changes;
import meridian.txn.ClientMessage.Poll;

/// The client side of a watch. It has at most one request in flight, and sends one only when its
/// reader has taken all events and wants more, so that a slow reader cannot fill the heap (rule
/// W10). Once started, it survives any outage.
public final class Watcher implements OperationHandle {
  /// The poll timeout per open watch. The timeout detects a silent coordinator, and grows with the
  /// number of watches so that all idle watches together send about 1,000 polls per second.
  private static final long WAIT_MICROS_PER_WATCH = 1_000;

  private static final long WAIT_MICROS_MIN = 1_200_000;
  private static final long WAIT_MICROS_MAX = 9_000_000;
  private static final long ATTEMPT_MICROS = 30_000_000;
  private static final long RETRY_MICROS = 100_000;

  /// The lag below which a watch counts as caught up, and stops asking servers to retain its
  /// snapshot.
  private static final long CAUGHT_UP_MILLIS = 20_000;

  private final Session session;
  private final Timers timers;
  private final CausalContext memory;
  private final WatchSpec spec;

  private Poll.Stage stage;
  private ChangeCursor cursor;
  private long cluster;

  /// The position before the first event. Its cursor is final once the watch has started.
  private WatchToken start;

  private long startDeadlineMicros;
  private Optional<Consumer<CallbackResult<Watcher>>> starting = Optional.empty();

  /// The keys of the snapshot that remain to be read, until it is complete.
  private Optional<KeyRange> unread = Optional.empty();

  private Optional<Timestamp> kept = Optional.empty();
  private Optional<WatchEventAssembler> events = Optional.empty();
  private List<WatchEvent> ready = new ArrayList<>();
  private Optional<RuntimeException> failure = Optional.empty();

  /// The timestamp up to which the reader has asked for progress, until an event has reached it.
  private Optional<Timestamp> wanted = Optional.empty();

  private boolean isFetching;
  private Optional<RetryingRequest> exchange = Optional.empty();
  private Runnable reader = () -> {};
  private Timers.Timer readerTimeout = Timers.Timer.NONE;

  Watcher(Session session, CausalContext memory, WatchSpec spec, WatchStart from) {
    this.session = session;
    this.timers = session.requests().timers();
    this.memory = memory;
    this.spec = spec;
    this.stage = from instanceof WatchStart.Present ? Poll.Stage.START : Poll.Stage.RESUME;
    this.start =
        switch (from) {
          case WatchStart.Present(boolean hasSnapshot) ->
              new WatchToken(0, spec.range(), ChangeCursor.after(memory.seen()), hasSnapshot);
          case WatchStart.After(WatchToken token) -> token;
        };
    this.cluster = start.cluster();
    this.cursor =
        start.isInSnapshot() ? ChangeCursor.after(start.cursor().timestamp()) : start.cursor();
  }

  void begin(long deadlineMicros, Consumer<CallbackResult<Watcher>> started) {
    Optional<Complaint> complaint = Complaint.about(spec.range());
    if (complaint.isPresent()) {
      throw new InvalidRequest(complaint.get().reason(), complaint.get().message());
    }
    if (!start.range().covers(spec.range())) {
      throw new InvalidRequest(
          "the watch token is for the keys %s, not %s: watch those keys, or start from a snapshot"
              .formatted(start.range(), spec.range()));
    }
    startDeadlineMicros = deadlineMicros;
    starting = Optional.of(started);
    session.watchers().add(this);
    session.connect(deadlineMicros, this::fetch, () -> retry("no coordinator could be reached"));
  }

  /// The position before the first event.
  public WatchToken start() {
    return start;
  }

  /// Removes the events that have arrived. If there are none, it requests more.
  public CallbackResult<List<WatchEvent>> take() {
    fetchIfIdle();
    if (ready.isEmpty() && failure.isPresent()) {
      return new CallbackResult.Failed<>(failure.get());
    }
    List<WatchEvent> taken = ready;
    ready = new ArrayList<>();
    return new CallbackResult.Ok<>(taken);
  }

  /// Calls back once: when [#take] has events or a failure, when the timeout expires, or when this
  /// method is called again.
  public void await(long timeoutMicros, Runnable whenReady) {
    wakeReader();
    reader = whenReady;
    if (!ready.isEmpty() || failure.isPresent()) {
      wakeReader();
      return;
    }
    if (timeoutMicros < Session.FOREVER_MICROS) {
      readerTimeout = timers.after(timeoutMicros, this::wakeReader);
    }
    fetchIfIdle();
  }

  /// Asks for an event at or after a timestamp, as soon as all changes up to it are known (rule
  /// W21). It does nothing if such an event has been delivered.
  public void requestProgress(Timestamp until) {
    if (failure.isPresent()) {
      return;
    }
    boolean isPollIdle = wanted.isEmpty();
    wanted = Optional.of(Timestamp.max(until, wanted.orElse(until)));
    if (unread.isPresent()) {
      return; // The poll that completes the snapshot asks for it.
    }
    reportWantedProgress();
    if (!ready.isEmpty()) {
      wakeReader();
    }
    if (wanted.isPresent() && isPollIdle && isFetching) {
      exchange.ifPresent(RetryingRequest::send);
    }
  }

  private void reportWantedProgress() {
    if (wanted.isPresent()) {
      events.orElseThrow().reportProgress(cursor);
      wanted = wanted.filter(until -> cursor.key().isPresent() || !cursor.covers(until));
    }
  }

  @Override
  public void abandon() {
    ready.clear();
    fail(new InvalidRequest("the watch or its connection is closed: start another watch"));
  }

  private void fetchIfIdle() {
    if (!isFetching && ready.isEmpty() && admit(0)) {
      fetch();
    }
  }

  /// Checks that the arriving rows and the changes still being assembled fit in the session's
  /// memory budget. Events that the reader has taken no longer count. Ends the watch and returns
  /// false if the budget is exceeded.
  private boolean admit(long arrivingBytes) {
    try {
      memory.budget().hold(events.map(WatchEventAssembler::heldBytes).orElse(0L) + arrivingBytes);
      return true;
    } catch (InvalidRequest exhausted) {
      fail(exhausted);
      return false;
    }
  }

  private void fetch() {
    if (failure.isPresent()) {
      return;
    }
    isFetching = true;
    long deadlineMicros =
        starting.isPresent() ? startDeadlineMicros : timers.nowMicros() + ATTEMPT_MICROS;
    Call call =
        unread.filter(keys -> !keys.isEmpty()).isPresent() ? new SnapshotRead() : new Polling();
    exchange = Optional.of(session.requests().ask(call, deadlineMicros, deadlineMicros));
  }

  private void onChanges(Changes reply) {
    ChangePage page = reply.page();
    if (!admit(page.changes().stream().mapToLong(Change::sizeBytes).sum())) {
      return;
    }
    cluster = reply.cluster();
    if (starting.isPresent()) {
      onOpened(page);
      return;
    }
    if (unread.isPresent()) {
      // Complete the snapshot only now, after a poll that followed its last read. The poll has
      // verified the cluster's identity, which shows that none of the rows came from a cluster that
      // was restored in the meantime (rule W17).
      unread = Optional.empty();
      events.orElseThrow().completeSnapshot();
      events.orElseThrow().add(page);
    } else {
      events.orElseThrow().addWithProgress(page);
    }
    advanceTo(page.through());
    reportWantedProgress();
    proceed();
  }

  private void onOpened(ChangePage page) {
    stage = Poll.Stage.RESUME;
    cursor = page.after();
    // Keep polling until the whole range has advanced past the start timestamp. Until then, a later
    // write could still commit below it and be missed (rule W9).
    if (!page.advances()) {
      fetch();
      return;
    }
    start =
        new WatchToken(
            cluster,
            spec.range(),
            new ChangeCursor(cursor.timestamp(), start.cursor().key()),
            start.isInSnapshot());
    events = Optional.of(new WatchEventAssembler(start, this::deliver));
    if (start.isInSnapshot()) {
      Key first = start.cursor().key().map(Key::next).orElse(Key.EMPTY);
      unread = Optional.of(spec.range().intersect(KeyRange.from(first)));
      kept = Optional.of(cursor.timestamp());
      session.keep(cursor.timestamp());
    } else {
      events.get().add(page);
      advanceTo(page.through());
    }
    isFetching = false;
    endStart(new CallbackResult.Ok<>(this));
  }

  private void advanceTo(ChangeCursor through) {
    stage = Poll.Stage.CONTINUE;
    cursor = through;
    if (cursor.covers(session.now().minusMillis(CAUGHT_UP_MILLIS))) {
      releaseSnapshot();
    }
  }

  private void onRows(ClientMessage.RangeResult result) {
    if (!admit(result.pages().stream().mapToLong(Reading.Page::heapBytes).sum())) {
      return;
    }
    unread = Optional.of(result.rest().orElse(KeyRange.NONE));
    events.orElseThrow().addSnapshot(result);
    proceed();
  }

  private void deliver(WatchEvent event) {
    if (event.isSnapshot() || !event.changes().isEmpty()) {
      memory.saw(event.timestamp()); // later snapshot reads must see this change (rule S10)
    }
    ready.add(event);
  }

  private void proceed() {
    isFetching = false;
    if (ready.isEmpty()) {
      fetch();
    } else {
      wakeReader();
    }
  }

  private void retry(String why) {
    if (starting.isPresent()) {
      fail(
          new AttemptAbortedException(
              AbortReason.of(
                  AbortReason.Kind.DEADLINE, "the watch did not start in time: " + why)));
    } else {
      timers.after(RETRY_MICROS, this::fetch);
    }
  }

  private void fail(RuntimeException why) {
    failure = Optional.of(why);
    exchange.ifPresent(RetryingRequest::close);
    session.watchers().remove(this);
    releaseSnapshot();
    endStart(new CallbackResult.Failed<>(why));
    wakeReader();
  }

  private void endStart(CallbackResult<Watcher> answer) {
    var waiting = starting;
    starting = Optional.empty();
    waiting.ifPresent(caller -> caller.accept(answer));
  }

  private void releaseSnapshot() {
    kept.ifPresent(session::letGo);
    kept = Optional.empty();
  }

  private void wakeReader() {
    Runnable waiting = reader;
    reader = () -> {};
    timers.cancel(readerTimeout);
    waiting.run();
  }

  private abstract class Call implements RetryingRequest.RequestCallbacks {
    @Override
    public void onReply(int endpoint, ClientMessage.Reply reply) {
      if (reply instanceof Changes changes) {
        onChanges(changes);
      } else if (reply instanceof ClientMessage.ReadDone done && done.results().size() == 1) {
        onRows(done.results().getFirst());
      } else {
        fail(new InvalidRequest("unexpected reply: " + reply));
      }
    }

    @Override
    public void onRefused(ClientMessage.Refused refused, boolean inDoubt) {
      switch (refused.code()) {
        case INVALID_ARGUMENT, TOO_OLD -> fail(new InvalidRequest(refused));
        case RESOURCE_EXHAUSTED, UNAVAILABLE, DEADLINE_EXCEEDED, CLOCK_SKEW ->
            retry(refused.message());
      }
    }

    @Override
    public void onExpired(boolean inDoubt) {
      retry("the coordinator or a shard of the range is unavailable");
    }
  }

  private final class Polling extends Call {
    /// The same in every copy, so that the coordinator recognizes the poll that one replaces.
    private final long waitMicros =
        Math.clamp(
            WAIT_MICROS_PER_WATCH * session.watchers().size(), WAIT_MICROS_MIN, WAIT_MICROS_MAX);

    @Override
    public ClientMessage.Request request(long number, long timeoutMicros) {
      // Within a revision, the next event is at the cursor's timestamp.
      Optional<Timestamp> until = wanted.map(ts -> Timestamp.max(ts, cursor.timestamp()));
      return new Poll(number, spec, stage, cursor, cluster, waitMicros, until);
    }

    @Override
    public long waitMicros() {
      return waitMicros;
    }
  }

  private final class SnapshotRead extends Call {
    @Override
    public ClientMessage.Request request(long number, long timeoutMicros) {
      var range = new Reading.Range(unread.orElseThrow(), 0, false);
      return new ClientMessage.Read(
          number, List.of(range), Reading.Mode.NEAREST, timeoutMicros, cursor.timestamp());
    }
  }
}
