package meridian.gateway.pg;

import java.time.Duration;
import java.util.Optional;
import meridian.gateway.access.HeapWatchdog;
import meridian.gateway.activity.SessionActivity;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.session.Session;
import meridian.sql.engine.session.StatementMemory;
import meridian.sql.engine.types.SqlState;
import meridian.sql.protocol.Observer;
import meridian.sql.syntax.SqlError;

/// Reports the statements of one connection to its [SessionActivity], and registers each with the
/// [HeapWatchdog].
final class StatementWatch implements Observer, HeapWatchdog.Usage {
  private static final Duration GRACE = Duration.ofSeconds(10);

  private final SessionActivity activity;
  private final HeapWatchdog heap;
  private final Deadline grace = new Deadline();
  private volatile Optional<Session> session = Optional.empty();
  private volatile Optional<HeapWatchdog.Running> running = Optional.empty();

  private volatile Optional<Memory> memory = Optional.empty();

  StatementWatch(SessionActivity activity, HeapWatchdog heap) {
    this.activity = activity;
    this.heap = heap;
  }

  /// Returns the memory for a run of the present statement.
  Memory newMemory() {
    Memory next = StatementMemory.standard().get();
    memory = Optional.of(next);
    return next;
  }

  @Override
  public void begin(Phase phase, String sql) {
    activity.begin(phase, sql);
    running = Optional.of(heap.register(this::stop, this));
  }

  @Override
  public void accept(String sql) {
    activity.accept(sql);
  }

  @Override
  public void count(long rows) {
    activity.count(rows);
  }

  @Override
  public void end(Optional<SqlError> failure) {
    running.ifPresent(HeapWatchdog.Running::close);
    running = Optional.empty();
    memory = Optional.empty();
    grace.clear();
    activity.end(failure.map(SqlError::state));
  }

  @Override
  public void ready(Session ready) {
    if (session.isEmpty()) {
      session = Optional.of(ready);
    }
    activity.ready(ready.status(), ready.setting("application_name").orElseThrow());
  }

  // --- for other threads ---

  @Override
  public long heldBytes() {
    return memory.map(Memory::heldBytes).orElse(0L);
  }

  @Override
  public boolean hasSpilled() {
    return memory.filter(Memory::hasSpilled).isPresent();
  }

  void cancel() {
    running.ifPresent(HeapWatchdog.Running::cancel);
  }

  /// Tells the watchdog of a statement that has timed out.
  void poll() {
    running
        .filter(_ -> session.filter(Session::isCanceled).isPresent())
        .ifPresent(HeapWatchdog.Running::cancel);
  }

  /// Whether a statement is still running long after its cancellation.
  boolean isIgnored() {
    return grace.hasPassed();
  }

  private void stop() {
    if (!grace.isSet()) {
      grace.start(GRACE);
    }
    if (running.filter(HeapWatchdog.Running::isOutOfMemory).isPresent()) {
      session.ifPresent(target -> target.cancel(StatementWatch::outOfMemory));
    } else {
      session.ifPresent(Session::cancel);
    }
  }

  private static SqlError outOfMemory() {
    return SqlState.OUT_OF_MEMORY.error(
        "out of memory: select fewer or smaller values, or increase the gateway's heap");
  }
}
