package meridian.runtime;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import meridian.identity.NodeRejectedException;
import meridian.model.Invariant;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.node.ClockStamp;
import meridian.node.DiskSpaceLevel;
import meridian.node.DurabilityGate;
import meridian.node.Effects;
import meridian.node.Input;
import meridian.node.Node;
import meridian.node.Now;
import meridian.storage.StateFlush;
import meridian.storage.StoreUnusable;
import meridian.vertx.EventLoops;
import meridian.wire.Traced;

/// Runs one node: passes it all queued inputs, makes its writes durable, and then sends its
/// messages (see `package-info`). Everything but construction, `start` and `close` runs on the
/// given event loop.
///
/// A node whose state or disk is in doubt must not keep sending. Any exception from a step, and any
/// failed commit, stops the driver permanently.
public final class NodeDriver {
  private static final System.Logger LOG = System.getLogger("meridian.node");

  /// Handles a node's fatal error. Called once, on any thread; nothing is sent afterwards.
  public interface Fatal {
    void stopped(Throwable why);
  }

  /// The driver's intervals and limits.
  ///
  /// @param tickMillis the interval between ticks, unless the node allows a longer one
  /// @param inboxMax with more queued inputs, reading from clients pauses and messages from nodes
  ///   are dropped
  /// @param inboxBytesMax the corresponding limit on their encoded size
  /// @param retryMillis the delay before a write to a full disk is retried
  public record Settings(long tickMillis, int inboxMax, long inboxBytesMax, long retryMillis) {
    public static final Settings DEFAULT = new Settings(5, 20_000, 64L * 1024 * 1024, 100);
  }

  /// The exit code after a fatal error.
  public static final int FATAL_EXIT = 70;

  /// The exit code if the data directory is unusable, or the cluster does not admit the node.
  public static final int UNUSABLE_EXIT = 73;

  /// The production handler: prints the reason, and halts the process without cleanup.
  public static final Fatal HALT =
      why -> {
        if (why instanceof StoreUnusable || why instanceof NodeRejectedException) {
          // Not a bug, so no stack trace: the message gives the remedy.
          ProcessHalter.after(
              () -> System.err.println("meridian: " + why.getMessage()), UNUSABLE_EXIT);
        }
        ProcessHalter.after(
            () -> {
              System.err.println("meridian: this node cannot go on: " + why);
              why.printStackTrace();
            },
            FATAL_EXIT);
      };

  private static final long DISK_POLL_MILLIS = 1_000;

  private final NodeId self;
  private final Node node;
  private final Outbox outbox;
  private final NodeClock clock;
  private final Meters meters;
  private final Settings settings;
  private final Context loop;
  private final Optional<DiskMonitor> diskWatch;
  private final Optional<LogThread> log;
  private final Optional<StateFlushThread> state;
  private final Fatal fatal;
  private final AtomicBoolean fatalReported = new AtomicBoolean();

  /// Whether the driver has stopped. Any thread may set it, and it is checked before each step or
  /// send.
  private volatile boolean stopped;

  // The inputs that await processing. Confined to the event loop.

  private final ArrayDeque<Input> inbox = new ArrayDeque<>();

  /// The encoded size of the inputs in `inbox`.
  private long inboxBytes;

  /// Whether a tick is pending. It follows all queued inputs, or a process starved of CPU would
  /// suspect its peers before reading their messages. Pending ticks are coalesced.
  private boolean tickDue;

  /// When the earliest turn that the node has requested is due.
  private long wakeDueMicros = Long.MAX_VALUE;

  private boolean isWoken;
  private boolean turnDue;
  private boolean framesDue;
  private boolean paused;
  private boolean inboxFull;
  private Consumer<Boolean> backpressureListener = crowdedNow -> {};

  private final DurabilityGate gate = new DurabilityGate();
  private MessageObserver probe = MessageObserver.NONE;
  private long tickTimer;

  /// The period of `tickTimer`; zero before the start.
  private long tickMillis;

  private long diskTimer;

  /// Creates a driver, which [#start] then starts.
  ///
  /// @param loop an event-loop context, which the node's sockets should share
  /// @param disk the node's stores; empty for a node that never writes
  public NodeDriver(
      NodeId self,
      Node node,
      Outbox outbox,
      Context loop,
      NodeClock clock,
      Meters meters,
      Settings settings,
      Optional<Disk> disk,
      Fatal fatal) {
    this.self = self;
    this.node = node;
    this.outbox = outbox;
    this.loop = loop;
    this.clock = clock;
    this.meters = meters;
    this.settings = settings;
    this.fatal = fatal;
    this.log = disk.map(d -> logThread(d));
    this.state = disk.map(d -> stateThread(d));
    this.diskWatch =
        disk.map(d -> new DiskMonitor(self, d, loop, this::isLogStalled, this::reportDiskSpace));
  }

  /// Starts the I/O threads and the timers.
  public void start() {
    log.ifPresent(LogThread::start);
    state.ifPresent(StateFlushThread::start);
    loop.runOnContext(
        go -> {
          Vertx vertx = loop.owner();
          tickEvery(settings.tickMillis);
          diskWatch.ifPresent(
              watch -> diskTimer = vertx.setPeriodic(1, DISK_POLL_MILLIS, id -> watch.poll()));
        });
  }

  /// Stops as a crash would: what is not durable by then is lost, and nothing is sent any more. The
  /// stores may be closed when the future completes.
  public Future<Void> close() {
    stopped = true;
    log.ifPresent(LogThread::stop);
    state.ifPresent(StateFlushThread::stop);
    loop.runOnContext(
        go -> {
          loop.owner().cancelTimer(tickTimer);
          loop.owner().cancelTimer(diskTimer);
          inbox.clear();
          gate.clear();
        });
    return loop.owner()
        .executeBlocking(
            () -> {
              if (log.isPresent()) {
                log.get().join();
              }
              if (state.isPresent()) {
                state.get().join();
              }
              return null;
            },
            false);
  }

  /// Queues a message from another node, or drops it if the inbox is full: the protocol
  /// retransmits.
  ///
  /// @param sizeBytes its approximate encoded size
  public void deliverFromNode(NodeId from, ClockStamp sent, Message message, int sizeBytes) {
    if (isInboxFull()) {
      meters.add(Meter.DROPPED_INBOX_FULL, 1);
    } else {
      deliver(from, sent, message, sizeBytes);
    }
  }

  /// Queues a message from a client. The caller must stop reading from clients while the inbox is
  /// full.
  public void deliverFromClient(NodeId from, Message message, int sizeBytes) {
    deliver(from, ClockStamp.NONE, message, sizeBytes);
  }

  private void deliver(NodeId from, ClockStamp sent, Message message, int sizeBytes) {
    var delivery = new Input.Deliver(from, sent, Traced.unwrap(message));
    probe.arrived(delivery, Traced.notesOf(message));
    arrive(delivery, sizeBytes);
  }

  /// Replaces the message observer. Thread-safe.
  public void observe(MessageObserver observer) {
    loop.runOnContext(go -> probe = observer);
  }

  public Meters meters() {
    return meters;
  }

  /// Returns the number of log writes that are not durable yet. Thread-safe.
  public int queuedWrites() {
    return log.map(LogThread::queued).orElse(0);
  }

  /// Returns the number of flushes that have not started yet. Thread-safe.
  public int queuedFlushes() {
    return state.map(StateFlushThread::queued).orElse(0);
  }

  /// Reports the measured round-trip time to a peer.
  public void measured(NodeId node, long roundTripMicros) {
    arrive(new Input.Measured(node, roundTripMicros), 0);
  }

  /// Notifies the node that a large message from a peer is arriving.
  public void receiving(NodeId from) {
    arrive(new Input.Receiving(from), 0);
  }

  /// Notifies the node that a server's process has ended.
  public void down(NodeId server) {
    arrive(new Input.Down(server), 0);
  }

  /// Delivers a new shard map to the node.
  public void mapped(Input.Mapped map) {
    arrive(map, 0);
  }

  /// Sets the backpressure listener. It receives true when the inbox fills, and false when it has
  /// space again.
  public void onBackpressure(Consumer<Boolean> listener) {
    backpressureListener = listener;
  }

  /// Injects a delay into each log sync, like an overloaded disk.
  public void delaySyncs(Duration delay) {
    log.ifPresent(thread -> thread.delay = delay);
  }

  public Duration syncDelay() {
    return log.map(thread -> thread.delay).orElse(Duration.ZERO);
  }

  /// Injects a pause until `resume`, as if the process were suspended; the inbox fills up.
  public void pause() {
    loop.runOnContext(go -> paused = true);
  }

  public void resume() {
    loop.runOnContext(
        go -> {
          paused = false;
          scheduleTurn();
        });
  }

  /// Schedules a tick without waiting for the timer. Thread-safe.
  public void wakeUp() {
    loop.runOnContext(go -> tick());
  }

  private void tickEvery(long millis) {
    tickMillis = millis;
    tickTimer = loop.owner().setPeriodic(millis, id -> tick());
  }

  /// Follows the node's need for ticks. Ticks slow down only right after one, since restarting the
  /// timer at every change could postpone them forever.
  private void adjustTicks(boolean hasTicked, Now now) {
    if (hasTicked ? tickMillis > 0 : tickMillis > settings.tickMillis) {
      long wanted = Math.max(settings.tickMillis, node.tickIntervalMicrosMax(now) / 1_000);
      if (wanted < tickMillis || (hasTicked && wanted > tickMillis)) {
        loop.owner().cancelTimer(tickTimer);
        tickEvery(wanted);
      }
    }
  }

  /// Uses Netty's timers, since those of Vert.x count whole milliseconds.
  private void wakeAfter(long micros, Now now) {
    if (now.monotonicMicros() + micros < wakeDueMicros) {
      wakeDueMicros = now.monotonicMicros() + micros;
      var _ = EventLoops.of(loop).schedule(this::wake, micros, TimeUnit.MICROSECONDS);
    }
  }

  private void wake() {
    wakeDueMicros = Long.MAX_VALUE;
    isWoken = true;
    scheduleTurn();
  }

  private void tick() {
    tickDue = true;
    scheduleTurn();
  }

  private void arrive(Input input, int sizeBytes) {
    if (stopped) {
      return;
    }
    inbox.add(input);
    inboxBytes += sizeBytes;
    reportBackpressure();
    scheduleTurn();
  }

  private boolean isInboxFull() {
    return inbox.size() > settings.inboxMax || inboxBytes > settings.inboxBytesMax;
  }

  private void reportBackpressure() {
    if (inboxFull != isInboxFull()) {
      inboxFull = !inboxFull;
      backpressureListener.accept(inboxFull);
    }
  }

  private void scheduleTurn() {
    if (!turnDue) {
      turnDue = true;
      loop.runOnContext(
          go -> {
            turnDue = false;
            turn();
          });
    }
  }

  private void turn() {
    // While the log is behind, leave inputs in the bounded inbox; their effects would queue without
    // bound.
    boolean idle = inbox.isEmpty() && !tickDue && !isWoken;
    if (stopped || paused || idle || log.map(LogThread::isBehind).orElse(false)) {
      return;
    }
    try {
      Now now = clock.now();
      Effects out = new Effects();
      meters.add(Meter.TURNS, 1);
      int inputs = inbox.size();
      meters.add(Meter.INPUTS, inputs);
      for (Input input = inbox.poll(); input != null; input = inbox.poll()) {
        int first = out.sendsAhead().size();
        node.step(input, now, out);
        probe.stepped(input, out.sendsAhead(), first);
      }
      inboxBytes = 0;
      boolean hasTicked = tickDue;
      if (tickDue) {
        tickDue = false;
        node.step(new Input.Tick(), now, out);
      }
      isWoken = false;
      node.finish(now, out);
      out.wakeMicros().ifPresent(micros -> wakeAfter(micros, now));
      probe.turnEnded(inputs, now, out);
      carryOut(out, now);
      adjustTicks(hasTicked, now);
      reportBackpressure();
    } catch (Throwable broken) {
      fail(broken);
    }
  }

  private void carryOut(Effects out, Now now) {
    if (!out.writes().isEmpty()) {
      Invariant.check(log.isPresent(), "%s has no disk and writes %s", self, out.writes());
      log.get().add(out.writes(), gate.next());
    }
    for (Effects.Contradiction found : out.contradictions()) {
      LOG.log(
          System.Logger.Level.ERROR,
          found.what()
              + ". The transaction may be half applied. This can follow `meridian admin rebuild`;"
              + " report it as a bug if no shard was rebuilt");
    }
    dispatch(gate.pass(out), now);
  }

  /// Releases the messages and flushes that waited for the batches up to this one to become
  /// durable.
  private void durable(long batch) {
    if (stopped) {
      return;
    }
    try {
      DurabilityGate.ReleasedOutputs open = gate.durable(batch);
      open.bounds().forEach(node::clockBounded);
      dispatch(open, clock.now());
      scheduleTurn(); // the log's backlog may have blocked input processing
    } catch (Throwable broken) {
      fail(broken);
    }
  }

  private void dispatch(DurabilityGate.ReleasedOutputs open, Now now) {
    release(open.sends(), now);
    flush(open.flushes());
    scheduleFrames();
  }

  /// Defers sending by one turn of the driver, and no longer. A node's messages to itself trigger
  /// another turn at once, whose messages can share the same frames; each frame costs a system call
  /// at both ends.
  private void scheduleFrames() {
    if (!framesDue) {
      framesDue = true;
      loop.runOnContext(go -> sendFrames());
    }
  }

  private void sendFrames() {
    framesDue = false;
    try {
      if (!stopped) {
        outbox.flush();
      }
    } catch (Throwable broken) {
      fail(broken);
    }
  }

  private void release(List<Effects.Send> sends, Now now) {
    if (sends.isEmpty()) {
      return;
    }
    ClockStamp stamp = ClockStamp.of(node, now);
    for (Effects.Send send : sends) {
      Message message = Traced.of(send.message(), probe.sending(send));
      if (send.to().equals(self)) {
        meters.add(Meter.MESSAGES_TO_SELF, 1);
        deliver(self, stamp, message, 0);
      } else {
        outbox.send(send.to(), stamp, message);
      }
    }
  }

  private void flush(List<StateFlush> flushes) {
    for (StateFlush flush : flushes) {
      Invariant.check(state.isPresent(), "%s has no disk and flushes %s", self, flush.shard());
      state.get().add(flush);
    }
  }

  private LogThread logThread(Disk d) {
    var listener =
        new LogThread.Listener() {
          @Override
          public void durable(long through) {
            loop.runOnContext(go -> NodeDriver.this.durable(through));
          }

          @Override
          public void outOfSpace(boolean isFull) {
            loop.runOnContext(go -> refuses(DiskMonitor.Refusal.LOG, isFull));
          }

          @Override
          public void failed(Throwable why) {
            fail(why);
          }
        };
    return new LogThread(self + "-log", d.log(), meters, settings.retryMillis, listener);
  }

  private StateFlushThread stateThread(Disk d) {
    var listener =
        new StateFlushThread.Listener() {
          @Override
          public void flushed(StateFlush flush) {
            var input = new Input.Flushed(flush.shard(), flush.tables().slot());
            loop.runOnContext(go -> arrive(input, 0));
          }

          @Override
          public void outOfSpace(boolean isFull) {
            loop.runOnContext(go -> refuses(DiskMonitor.Refusal.STATE, isFull));
          }

          @Override
          public void failed(Throwable why) {
            fail(why);
          }
        };
    return new StateFlushThread(self + "-state", d.state(), meters, settings.retryMillis, listener);
  }

  private void refuses(DiskMonitor.Refusal why, boolean does) {
    diskWatch.ifPresent(watch -> watch.setRefusal(why, does));
  }

  private boolean isLogStalled() {
    return log.filter(LogThread::isStalled).isPresent();
  }

  private void reportDiskSpace(DiskSpaceLevel room) {
    arrive(new Input.RoomLeft(room), 0);
  }

  /// Returns the latest disk status, or empty if the node has no disk. Thread-safe.
  public Optional<DiskStatus> diskStatus() {
    return diskWatch.map(DiskMonitor::status);
  }

  private void fail(Throwable why) {
    stopped = true;
    if (fatalReported.compareAndSet(false, true)) {
      fatal.stopped(why);
    }
  }
}
