package meridian.client;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.logging.Level;
import java.util.logging.Logger;
import meridian.model.Span;
import meridian.txn.ClientMessage;
import meridian.txn.ClientMessage.Reply;
import meridian.txn.Session;
import meridian.txn.SessionOutput;

/// Hosts a session over real streams. One lock serializes application threads, stream events and
/// timers, and is never held while waiting.
final class StreamHost implements SessionHost, Transport.Events {
  private static final Logger LOG = Logger.getLogger(StreamHost.class.getName());

  private final Session session;
  private final Transport transport;
  private final LongSupplier nanoClock;
  private final TracedRequests traces = new TracedRequests();
  private final ReentrantLock lock = new ReentrantLock();

  /// Signalled when the timer thread must wake earlier than scheduled.
  private final Condition sooner = lock.newCondition();

  /// The threads to unpark at the end of the current step.
  private List<Thread> waiters = new ArrayList<>();

  /// The scheduled wake-up time of the timer thread.
  private long wakeAtMicros = Long.MAX_VALUE;

  /// The last error of each endpoint that has not replied since, oldest first. Guarded by itself.
  private final SequencedMap<Integer, String> connectionErrors = new LinkedHashMap<>();

  /// The reason that the login was rejected, if it was, and the listener to notify.
  private volatile Optional<String> notLetIn = Optional.empty();

  private volatile Runnable whenNotLetIn = () -> {};

  /// Whether the connection is closed. It is set once, under the lock, so that the timer thread
  /// outlives every operation accepted before the close.
  private boolean isClosed;

  StreamHost(Session session, Transport transport) {
    this(session, transport, System::nanoTime);
  }

  StreamHost(Session session, Transport transport, LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    this.session = session;
    this.transport = transport;
  }

  void start(long incarnation) {
    transport.start(incarnation, this);
    Thread.ofPlatform().daemon().name("meridian-client-timer").start(this::runTimerThread);
  }

  @Override
  public boolean isClosed() {
    return isClosed;
  }

  @Override
  public String lastTrouble() {
    synchronized (connectionErrors) {
      return connectionErrors.isEmpty() ? "" : connectionErrors.lastEntry().getValue();
    }
  }

  private void recordConnectionError(int endpoint, String why) {
    synchronized (connectionErrors) {
      connectionErrors.putLast(endpoint, why);
    }
  }

  @Override
  public void onUp(int endpoint) {

    step(any -> any.onUp(endpoint));
  }

  @Override
  public void onDown(int endpoint, String why) {
    recordConnectionError(endpoint, why);
    step(any -> any.onDown(endpoint));
  }

  @Override
  public void onNotLetIn(int endpoint, String why) {
    notLetIn = Optional.of(why);
    recordConnectionError(endpoint, why);
    step(any -> any.onLoginRejected(endpoint, why));
    whenNotLetIn.run();
  }

  void whenNotLetIn(Runnable listener) {
    whenNotLetIn = listener;
  }

  /// Returns the server's reason for rejecting the login, if it did.
  Optional<String> notLetIn() {
    return notLetIn;
  }

  @Override
  public void onHeldUp(int endpoint, boolean isHeldUp) {
    step(any -> any.onHeldUp(endpoint, isHeldUp));
  }

  @Override
  public void onReplies(int endpoint, List<Reply> replies) {
    synchronized (connectionErrors) {
      connectionErrors.remove(endpoint);
    }
    step(any -> replies.forEach(reply -> onReply(endpoint, reply)));
  }

  private void onReply(int endpoint, Reply reply) {
    Optional<ClientTrace> trace = traces.of(reply.id());
    if (trace.isEmpty() || reply instanceof ClientMessage.Queued) {
      session.onReply(endpoint, reply);
    } else {
      trace.get().answered(reply.id());
      runTraced(trace.get(), any -> any.onReply(endpoint, reply));
    }
  }

  @Override
  public void onTimeline(long request, List<Span> spans) {
    traces.of(request).ifPresent(trace -> trace.described(request, spans));
  }

  /// Attributes the requests that an action causes to a trace. Must be called within [#step].
  void runTraced(ClientTrace trace, Consumer<Session> action) {
    performOutputs();
    action.accept(session);
    performOutputs(Optional.of(trace));
  }

  /// Rejects new operations. Those in progress end by their deadlines.
  @Override
  public void close() {
    step(
        session -> {
          isClosed = true;
          session.letGoOfAll();
        });
    transport.close();
  }

  @Override
  public void step(Consumer<Session> action) {
    lock.lock();
    try {
      stepAndSend(action);
    } finally {
      if (session.nextTickMicros().orElse(Long.MAX_VALUE) < wakeAtMicros || isClosed) {
        sooner.signal();
      }
      List<Thread> due = takeWaiters();
      lock.unlock();
      due.forEach(LockSupport::unpark);
    }
  }

  @Override
  public void wakeAfterStep(Thread waiter) {
    waiters.add(waiter);
  }

  private List<Thread> takeWaiters() {
    if (waiters.isEmpty()) {
      return List.of();
    }
    List<Thread> due = waiters;
    waiters = new ArrayList<>();
    return due;
  }

  private void stepAndSend(Consumer<Session> action) {
    try {
      runTimers();
      action.accept(session);
    } finally {
      performOutputs();
    }
  }

  /// Runs the session's due timers. If one fails, the timer thread runs the remaining ones later.
  private void runTimers() {
    isolated("a timer action", () -> session.tick(nowMicros()));
  }

  private void performOutputs() {
    performOutputs(Optional.empty());
  }

  private void performOutputs(Optional<ClientTrace> cause) {
    List<SessionOutput> outputs = session.takeOutputs();
    if (outputs.isEmpty() || isClosed) {
      return; // the transport of a closed host is closed or closing too
    }
    for (SessionOutput output : outputs) {
      isolated("a call of the transport", () -> performOutputs(output, cause));
    }
  }

  private void performOutputs(SessionOutput output, Optional<ClientTrace> cause) {
    switch (output) {
      case SessionOutput.Open(int endpoint) -> transport.open(endpoint);
      case SessionOutput.Send(int endpoint, var request) ->
          traces
              .sending(request, cause)
              .ifPresentOrElse(
                  trace -> transport.sendTraced(endpoint, request, trace.traceparent()),
                  () -> transport.send(endpoint, request));
    }
  }

  /// Runs timer or transport work, which may be on behalf of any caller, and only logs a failure. A
  /// failure, such as a lack of memory, must neither end the timer thread nor reach an unrelated
  /// caller (rule C15). If it prevents a request from being sent, the session handles the request
  /// as if the network had lost it.
  private static void isolated(String what, Runnable work) {
    try {
      work.run();
    } catch (RuntimeException | Error failure) {
      LOG.log(Level.SEVERE, what + " failed in the Meridian client", failure);
    }
  }

  /// Runs timers until the connection is closed and no timer is pending.
  private void runTimerThread() {
    lock.lock();
    try {
      while (true) {
        runTimers();
        performOutputs();
        takeWaiters().forEach(LockSupport::unpark);
        Optional<Long> next = session.nextTickMicros().stream().boxed().findFirst();
        if (next.isEmpty() && isClosed) {
          return;
        }
        wakeAtMicros = next.orElse(Long.MAX_VALUE);
        long waitMicros = wakeAtMicros - nowMicros();
        if (waitMicros > 0) {
          var ignored = sooner.await(waitMicros, TimeUnit.MICROSECONDS);
        }
      }
    } catch (InterruptedException nobodyInterruptsThisThread) {
      Thread.currentThread().interrupt();
    } finally {
      lock.unlock();
    }
  }

  private long nowMicros() {
    return nanoClock.getAsLong() / 1_000;
  }
}
