package meridian.runtime;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.internal.ContextInternal;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import meridian.identity.Dismissal;
import meridian.model.Invariant;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.node.Effects;
import meridian.node.Gate;
import meridian.node.Input;
import meridian.node.Node;
import meridian.node.Now;
import meridian.node.Room;
import meridian.node.Stamp;
import meridian.storage.StateFlush;
import meridian.storage.StoreUnusable;
import meridian.wire.Traced;

/// Owns one node: steps it with all that has arrived, makes its writes durable, and then lets its
/// sends out (see `package-info`). Everything but construction, `start` and `close` happens on the
/// event loop that it was given.
///
/// A node that is wrong about itself, or about its disk, must not go on talking: whatever a step
/// throws, and any failed commit, stops the driver for good, and nothing is sent any more.
public final class NodeDriver {
  private static final System.Logger LOG = System.getLogger("meridian.node");

  /// What is done when a node cannot go on. Called once, on any thread; nothing is sent after it.
  public interface Fatal {
    void stopped(Throwable why);
  }

  /// How the driver works.
  ///
  /// @param tickMillis how often the node is told that time has passed
  /// @param inboxMax with more inputs than this waiting, clients are held up and messages of nodes
  ///   dropped
  /// @param inboxBytesMax the same for the bytes that they came in
  /// @param retryMillis how long to wait before a disk without space is tried again
  public record Settings(long tickMillis, int inboxMax, long inboxBytesMax, long retryMillis) {
    public static final Settings DEFAULT = new Settings(5, 20_000, 64L * 1024 * 1024, 100);
  }

  /// The code with which a process ends that cannot go on.
  public static final int FATAL_EXIT = 70;

  /// The code with which a process ends whose disk is not the one that it should have.
  public static final int UNUSABLE_EXIT = 73;

  /// What production does: says why, and ends the process, at once and without cleaning up.
  public static final Fatal HALT =
      why -> {
        if (why instanceof StoreUnusable || why instanceof Dismissal) {
          // Nothing is wrong in here: the message says what to do.
          Halt.after(() -> System.err.println("meridian: " + why.getMessage()), UNUSABLE_EXIT);
        }
        Halt.after(
            () -> {
              System.err.println("meridian: this node cannot go on: " + why);
              why.printStackTrace();
            },
            FATAL_EXIT);
      };

  private static final long LOOK_AT_DISK_MILLIS = 1_000;

  private final NodeId self;
  private final Node node;
  private final Outbox outbox;
  private final NodeClock clock;
  private final Meters meters;
  private final Settings settings;
  private final ContextInternal loop;
  private final Optional<DiskWatch> diskWatch;
  private final Optional<LogThread> log;
  private final Optional<StateThread> state;
  private final Fatal fatal;
  private final AtomicBoolean fatalReported = new AtomicBoolean();

  /// Set on any thread; read before anything is stepped or sent.
  private volatile boolean stopped;

  // Only touched on the event loop.

  private final ArrayDeque<Input> inbox = new ArrayDeque<>();

  /// How many bytes the inputs in `inbox` came in.
  private long inboxBytes;

  /// Whether the node is to be told that time has passed, once it knows of everything that has
  /// arrived: a process that got no processor for a while would take its peers for silent before it
  /// has read what they said. One tick is as good as many.
  private boolean tickDue;

  private boolean turnDue;
  private boolean framesDue;
  private boolean paused;
  private boolean crowded;
  private Consumer<Boolean> crowdListener = crowdedNow -> {};

  private final Gate gate = new Gate();
  private Probe probe = Probe.NONE;
  private long tickTimer;
  private long diskTimer;

  /// @param loop a context on an event loop; the node's sockets should be on the same
  /// @param disk nothing for a node that never writes
  public NodeDriver(
      NodeId self,
      Node node,
      Outbox outbox,
      ContextInternal loop,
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
    this.diskWatch = disk.map(d -> new DiskWatch(self, d, loop, this::isLogStill, this::tellRoom));
  }

  /// Begins to tick and to step.
  public void start() {
    log.ifPresent(LogThread::start);
    state.ifPresent(StateThread::start);
    loop.runOnContext(
        go -> {
          Vertx vertx = loop.owner();
          tickTimer = vertx.setPeriodic(settings.tickMillis, id -> tick());
          diskWatch.ifPresent(
              watch -> diskTimer = vertx.setPeriodic(1, LOOK_AT_DISK_MILLIS, id -> watch.look()));
        });
  }

  /// Stops as a crash would: what is not durable by then is lost, and nothing is sent any more. The
  /// stores may be closed when the future completes.
  public Future<Void> close() {
    stopped = true;
    log.ifPresent(LogThread::stop);
    state.ifPresent(StateThread::stop);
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

  /// Takes a message from another node, or drops it if too much is waiting: the protocol sends
  /// again what matters.
  ///
  /// @param sizeBytes about how many bytes it came in
  public void deliverFromNode(NodeId from, Stamp sent, Message message, int sizeBytes) {
    if (isCrowded()) {
      meters.add(Meter.DROPPED_INBOX_FULL, 1);
    } else {
      deliver(from, sent, message, sizeBytes);
    }
  }

  /// Takes a message from a client. Whoever calls stops reading from clients while it is crowded
  /// here.
  public void deliverFromClient(NodeId from, Message message, int sizeBytes) {
    deliver(from, Stamp.NONE, message, sizeBytes);
  }

  private void deliver(NodeId from, Stamp sent, Message message, int sizeBytes) {
    var delivery = new Input.Deliver(from, sent, Traced.unwrap(message));
    probe.arrived(delivery, Traced.notesOf(message));
    arrive(delivery, sizeBytes);
  }

  /// Replaces the probe. Any thread.
  public void observe(Probe observer) {
    loop.runOnContext(go -> probe = observer);
  }

  public Meters meters() {
    return meters;
  }

  /// The log writes that are not durable yet. Any thread.
  public int queuedWrites() {
    return log.map(LogThread::queued).orElse(0);
  }

  /// The flushes that have not started yet. Any thread.
  public int queuedFlushes() {
    return state.map(StateThread::queued).orElse(0);
  }

  /// Tells the node how long an answer from another took.
  public void measured(NodeId node, long roundTripMicros) {
    arrive(new Input.Measured(node, roundTripMicros), 0);
  }

  /// Tells the node that a large message from another is arriving.
  public void receiving(NodeId from) {
    arrive(new Input.Receiving(from), 0);
  }

  /// Tells the node that a server's process has ended.
  public void down(NodeId server) {
    arrive(new Input.Down(server), 0);
  }

  /// Tells the node where the shards are now.
  public void mapped(Input.Mapped map) {
    arrive(map, 0);
  }

  /// Who is told when it gets crowded, so that clients must be held up, and when there is room
  /// again.
  public void onCrowded(Consumer<Boolean> listener) {
    crowdListener = listener;
  }

  /// A fault: makes each log sync slower, as an overloaded disk does.
  public void delaySyncs(Duration delay) {
    log.ifPresent(thread -> thread.delay = delay);
  }

  public Duration syncDelay() {
    return log.map(thread -> thread.delay).orElse(Duration.ZERO);
  }

  /// A fault: steps nothing until `resume`, as if the process had been stopped; its inbox fills up.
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

  /// Gives the node a turn soon. Any thread.
  public void wakeUp() {
    loop.runOnContext(go -> tick());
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
    reportCrowd();
    scheduleTurn();
  }

  private boolean isCrowded() {
    return inbox.size() > settings.inboxMax || inboxBytes > settings.inboxBytesMax;
  }

  private void reportCrowd() {
    if (crowded != isCrowded()) {
      crowded = !crowded;
      crowdListener.accept(crowded);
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
    // While the disk does not keep up, inputs wait here, and not as effects without bound.
    boolean idle = inbox.isEmpty() && !tickDue;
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
      if (tickDue) {
        tickDue = false;
        node.step(new Input.Tick(), now, out);
      }
      node.finish(now, out);
      probe.turnEnded(inputs, now, out);
      carryOut(out, now);
      reportCrowd();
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
    letOut(gate.pass(out), now);
  }

  /// Everything up to a batch is on the disk, and may be seen.
  private void durable(long batch) {
    if (stopped) {
      return;
    }
    try {
      Gate.Open open = gate.durable(batch);
      open.bounds().forEach(node::clockBounded);
      letOut(open, clock.now());
      scheduleTurn(); // which may have been held up
    } catch (Throwable broken) {
      fail(broken);
    }
  }

  private void letOut(Gate.Open open, Now now) {
    release(open.sends(), now);
    flush(open.flushes());
    scheduleFrames();
  }

  /// What a node sends to itself brings on a turn at once, which sends more to the same peers.
  /// Frames leave after that turn, and wait for no later one: each costs a system call at both
  /// ends.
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
    Stamp stamp = Stamp.of(node, now);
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
            loop.runOnContext(go -> refuses(DiskWatch.Refusal.LOG, isFull));
          }

          @Override
          public void failed(Throwable why) {
            fail(why);
          }
        };
    return new LogThread(self + "-log", d.log(), meters, settings.retryMillis, listener);
  }

  private StateThread stateThread(Disk d) {
    var listener =
        new StateThread.Listener() {
          @Override
          public void flushed(StateFlush flush) {
            var input = new Input.Flushed(flush.shard(), flush.tables().slot());
            loop.runOnContext(go -> arrive(input, 0));
          }

          @Override
          public void outOfSpace(boolean isFull) {
            loop.runOnContext(go -> refuses(DiskWatch.Refusal.STATE, isFull));
          }

          @Override
          public void failed(Throwable why) {
            fail(why);
          }
        };
    return new StateThread(self + "-state", d.state(), meters, settings.retryMillis, listener);
  }

  private void refuses(DiskWatch.Refusal why, boolean does) {
    diskWatch.ifPresent(watch -> watch.refuses(why, does));
  }

  private boolean isLogStill() {
    return log.filter(LogThread::isStill).isPresent();
  }

  private void tellRoom(Room room) {
    arrive(new Input.RoomLeft(room), 0);
  }

  /// How the disk was lately, if there is one. Any thread.
  public Optional<DiskStatus> diskStatus() {
    return diskWatch.map(DiskWatch::status);
  }

  private void fail(Throwable why) {
    stopped = true;
    if (fatalReported.compareAndSet(false, true)) {
      fatal.stopped(why);
    }
  }
}
