package meridian.gateway.etcd.port;

import com.google.protobuf.Message;
import dev.meridian.etcd.RangeResponse;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.http.HttpServerRequest;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import meridian.client.Database;
import meridian.gateway.access.CallerConnectionPool.Lease;
import meridian.gateway.etcd.call.Call;
import meridian.gateway.etcd.call.EtcdError;
import meridian.gateway.etcd.call.EtcdException;
import meridian.gateway.etcd.call.Responses;
import meridian.gateway.etcd.cluster.SpaceAlarm;
import meridian.gateway.http.CallMemoryBudget;
import meridian.gateway.http.PortLoop;
import meridian.txn.ClientMessage.EtcdReply;
import meridian.txn.ClientMessage.EtcdRequest;

/// A call over the network. It holds the caller's connection and memory until the status has left
/// and no handler runs any longer.
final class PortCall implements Call, Responses<Message> {
  /// The heap that a row takes beyond its encoded bytes.
  private static final long ROW_OBJECT_BYTES = 160;

  private final PortLoop loop;
  private final WireFormat format;
  private final Caller caller;
  private final Logins logins;
  private final HeaderStamp stamp;
  private final CallMemoryBudget memory;
  private final ResponseQueue queue;
  private final Promise<Boolean> released = Promise.promise();
  private final SpaceAlarm alarm;
  private volatile boolean isTicketOutdated;

  // Confined to the event loop.
  private int runningHandlers;
  private Optional<Boolean> outcome = Optional.empty();

  // Guarded by this object, under whose lock no foreign code runs.
  private Optional<Lease> lease = Optional.empty();
  private Optional<Database> database = Optional.empty();
  private final List<Runnable> endActions = new ArrayList<>();
  private final List<Runnable> drainActions = new ArrayList<>();
  private long queuedBytes;
  private boolean hasEnded;
  private boolean isReleased;

  /// Must be called on the request's event loop.
  PortCall(HttpServerRequest request, WireFormat format, PortLoop loop, EtcdPort.Shared shared) {
    this.loop = loop;
    this.format = format;
    this.caller = Caller.of(request);
    this.logins = shared.logins();
    this.stamp = shared.stamp();
    this.alarm = shared.alarm();
    this.memory = new CallMemoryBudget(shared.options().budget());
    this.queue = new ResponseQueue(request, loop, format, this::onLeft, this::onFinished);
  }

  Caller caller() {
    return caller;
  }

  WireFormat format() {
    return format;
  }

  /// Only for reading the request, and for running handlers.
  CallMemoryBudget memory() {
    return memory;
  }

  /// Reports whether the call has succeeded, once it holds nothing.
  Future<Boolean> released() {
    return released.future();
  }

  /// Keeps the call's resources until the work has ended, and fails the call if the work does. Must
  /// be called on the event loop.
  Future<?> during(Future<?> work) {
    runningHandlers++;
    return work.andThen(
        result -> {
          if (result.failed()) {
            fail(result.cause());
          }
          runningHandlers--;
          releaseIfDone();
        });
  }

  /// Whether [#database] will not block.
  boolean isLoggedIn() {
    if (!stamp.knowsCluster()) {
      return false;
    }
    logins.leaseIfLoggedIn(caller).ifPresent(this::adopt);
    return session().isPresent();
  }

  @Override
  public Database database() {
    if (session().isEmpty()) {
      adopt(logins.lease(caller));
      session().ifPresent(stamp::learnCluster);
    }
    return session().orElseThrow(EtcdError.STOPPED::exception);
  }

  @Override
  public EtcdReply renew(EtcdRequest renewal) {
    return hasOutdatedTicket()
        ? logins.renewForFormerHolder(caller, renewal)
        : Call.super.renew(renewal);
  }

  /// Logs in, unless the caller's ticket is no longer accepted.
  boolean hasOutdatedTicket() {
    try {
      if (!isTicketOutdated) {
        var _ = database();
      }
    } catch (RuntimeException failure) {
      EtcdException why = EtcdException.of(failure);
      if (!why.is(EtcdError.INVALID_AUTH_TOKEN) || !caller.hasTicket()) {
        throw why;
      }
      isTicketOutdated = true;
    }
    return isTicketOutdated;
  }

  private synchronized Optional<Database> session() {
    return database;
  }

  private void adopt(Lease taken) {
    synchronized (this) {
      if (lease.isEmpty() && !isReleased) {
        lease = Optional.of(taken);
        database = Optional.of(taken.database().newSession(this::holdRows));
        return;
      }
    }
    taken.close();
  }

  private synchronized void holdRows(long bytes) {
    if (!isReleased) {
      memory.hold(bytes);
    }
  }

  @Override
  public Optional<String> user() {
    return caller.credentials().user();
  }

  @Override
  public synchronized void charge(long bytes) {
    try {
      if (!isReleased) {
        memory.charge(bytes);
      }
    } catch (RuntimeException exhausted) {
      throw EtcdException.of(exhausted);
    }
  }

  @Override
  public synchronized boolean hasEnded() {
    return hasEnded;
  }

  @Override
  public void whenEnded(Runnable action) {
    synchronized (this) {
      if (!hasEnded) {
        endActions.add(action);
        return;
      }
    }
    action.run();
  }

  @Override
  public void send(Message response) {
    try {
      byte[] bytes = encode(response);
      onLoop(() -> queue.add(bytes));
    } catch (EtcdException exhausted) {
      fail(exhausted);
    }
  }

  /// Encodes a response, which counts as queued from now on.
  byte[] encode(Message response) {
    Message stamped = stamp.apply(response);
    long estimate = format.encodingBytes(stamped);
    charge(estimate);
    byte[] bytes = format.encode(stamped);
    charge(bytes.length - estimate);
    synchronized (this) {
      queuedBytes += bytes.length;
    }
    return bytes;
  }

  /// A call's only response, whose rest is encoded while it is sent.
  record Encoded(ByteBuffer start, Iterator<byte[]> rest) {}

  /// Like [#encode], for a call's only response.
  Encoded encodeOnly(Message response) {
    if (!(format instanceof GrpcFormat
        && response instanceof RangeResponse range
        && range.getSerializedSize() > RangePieces.PIECE_BYTES)) {
      return new Encoded(ByteBuffer.wrap(encode(response)), Collections.emptyIterator());
    }
    var pieces = new RangePieces((RangeResponse) stamp.apply(range));
    charge(pieces.frameBytes() + ROW_OBJECT_BYTES * range.getKvsCount());
    synchronized (this) {
      queuedBytes += pieces.frameBytes();
    }
    return new Encoded(ByteBuffer.wrap(pieces.start()), pieces);
  }

  /// Writes the only response. Must be called on the event loop.
  void finish(Encoded response) {
    queue.add(response.start().array(), response.rest());
    queue.end(Optional.empty());
  }

  @Override
  public synchronized long queuedBytes() {
    return hasEnded ? 0 : queuedBytes;
  }

  @Override
  public void whenDrained(Runnable action) {
    synchronized (this) {
      if (queuedBytes() > 0) {
        drainActions.add(action);
        return;
      }
    }
    action.run();
  }

  @Override
  public void complete() {
    end(Optional.empty());
  }

  @Override
  public void fail(Throwable failure) {
    if (!hasEnded()) {
      end(Optional.of(EtcdException.of(failure)));
    }
  }

  private void end(Optional<EtcdException> failure) {
    failure.filter(why -> why.is(EtcdError.NO_SPACE)).ifPresent(_ -> alarm.raise());
    boolean isLoggedOut = failure.filter(why -> why.is(EtcdError.INVALID_AUTH_TOKEN)).isPresent();
    boolean lacksName = isLoggedOut && caller.credentials().login().isEmpty();
    onLoop(
        () -> {
          if (isLoggedOut) {
            currentLease().ifPresent(Lease::invalidate);
          }
          markEnded();
          queue.end(lacksName ? Optional.of(EtcdError.USER_EMPTY.exception()) : failure);
        });
  }

  private synchronized Optional<Lease> currentLease() {
    return lease;
  }

  /// Queues an action. May be called on any thread.
  void onLoop(Runnable action) {
    try {
      loop.context().runOnContext(_ -> action.run());
    } catch (RejectedExecutionException stopped) {
      // The gateway has shut down, and has closed the caller's connection.
    }
  }

  private void onLeft(int bytes) {
    List<Runnable> actions;
    synchronized (this) {
      charge(-bytes);
      queuedBytes -= bytes;
      actions = queuedBytes == 0 ? take(drainActions) : List.of();
    }
    actions.forEach(Runnable::run);
  }

  private void onFinished(boolean isOk) {
    outcome = Optional.of(isOk);
    try {
      markEnded();
    } finally {
      releaseIfDone();
    }
  }

  private void markEnded() {
    List<Runnable> actions;
    synchronized (this) {
      hasEnded = true;
      endActions.addAll(take(drainActions));
      actions = take(endActions);
    }
    actions.forEach(Runnable::run);
  }

  private static List<Runnable> take(List<Runnable> actions) {
    List<Runnable> taken = List.copyOf(actions);
    actions.clear();
    return taken;
  }

  private void releaseIfDone() {
    if (outcome.isEmpty() || runningHandlers > 0) {
      return;
    }
    synchronized (this) {
      isReleased = true;
      memory.close();
    }
    currentLease().ifPresent(Lease::close);
    released.tryComplete(outcome.get());
  }
}
