package meridian.simulate.kernel;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.commit.ParticipantMessage;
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
import meridian.storage.LogStore;
import meridian.storage.LogWrite;
import meridian.storage.StateFlush;
import meridian.txn.ClientMessage;

/// Drives a node from process start to crash as the production driver does, but in virtual time.
///
/// It passes queued inputs to the node, calls `finish` once, makes the writes durable in one sync,
/// and then sends the messages. Steps continue during a sync; their writes and messages wait for
/// the next one. State is flushed independently: a flush may become visible in the middle of a
/// step, long before the node is notified.
final class SimNodeDriver {
  /// Writes that become durable together.
  ///
  /// @param last the number that the [DurabilityGate] has given the last batch in this sync
  private record Sync(List<LogWrite> writes, long last) {}

  private static final long TICK_MICROS = 10_000;
  private static final long STEP_MICROS_MIN = 5;
  private static final long STEP_MICROS_MAX = 60;
  private static final long INPUTS_MAX = 64;
  private static final int RACE_PERCENT = 15;
  private static final long RETRY_FULL_MICROS = 100_000;
  private static final long SPACE_REPORT_MICROS = 1_000_000;

  private final World world;
  private final Machine machine;
  private final Node node;
  private final SeededRandom chance;
  private final SeededRandom races;
  private final long startedMicros;

  private final ArrayDeque<Input> inbox = new ArrayDeque<>();
  private final ArrayDeque<StateFlush> flushes = new ArrayDeque<>();

  /// Events that occurred during a pause; they run when the process resumes.
  private final ArrayDeque<Runnable> stalled = new ArrayDeque<>();

  private final DurabilityGate gate = new DurabilityGate();

  /// The writes issued since the last sync began.
  private List<LogWrite> written = new ArrayList<>();

  private Optional<Sync> syncing = Optional.empty();

  private long wakeDueMicros = Long.MAX_VALUE;
  private boolean draining;
  private boolean stepping;
  private boolean flushing;

  /// Whether the flush under way is already in the store.
  private boolean isStored;

  private boolean tickPending;

  /// Whether the last sync ran out of space, and the disk level last reported to the node.
  private boolean refused;

  private DiskSpaceLevel reportedSpace = DiskSpaceLevel.ENOUGH;
  private long reportedMicros;
  private boolean paused;
  private boolean ended;
  private Optional<CrashPoint> pendingCrash = Optional.empty();

  SimNodeDriver(World world, Machine machine, Node node, SeededRandom chance) {
    this.world = world;
    this.machine = machine;
    this.node = node;
    this.chance = chance;
    this.races = chance.split("races");
    this.startedMicros = world.nowMicros();
  }

  Node node() {
    return node;
  }

  boolean isPaused() {
    return paused;
  }

  void begin() {
    later(chance.between(0, TICK_MICROS), this::tick);
  }

  /// Crashes the process. A sync or flush in progress either completes or is lost, at random.
  void end() {
    ended = true;
    if (syncing.isPresent() && chance.flip()) {
      commit(syncing.get().writes());
    } else {
      syncing.ifPresent(sync -> machine.disk().stores().tearLog(sync.writes()));
    }
    if (flushing && chance.flip()) {
      store();
    }
  }

  void crashAt(CrashPoint point) {
    pendingCrash = Optional.of(point);
  }

  void pause() {
    paused = true;
  }

  void resume() {
    paused = false;
    while (!stalled.isEmpty() && !paused && !ended) {
      stalled.remove().run();
    }
  }

  void arrive(Input input) {
    long period = machine.bunchMicros();
    if (period > 0 && input instanceof Input.Deliver deliver && mayJoinGroup(deliver.message())) {
      later(period - world.nowMicros() % period, () -> enqueue(input));
    } else {
      enqueue(input);
    }
  }

  private static boolean mayJoinGroup(Message message) {
    return message instanceof ParticipantMessage.PrepareTxn
        || message instanceof ParticipantMessage.Decided
        || message instanceof ClientMessage.Read;
  }

  private void enqueue(Input input) {
    inbox.add(input);
    wake();
  }

  private Now now() {
    return machine.clock().read(world.nowMicros(), startedMicros);
  }

  private void later(long micros, Runnable action) {
    world.after(micros, () -> whenRunning(action));
  }

  private void whenRunning(Runnable action) {
    if (ended) {
      return;
    }
    if (paused) {
      stalled.add(action);
    } else {
      action.run();
    }
  }

  private void tick() {
    reportDiskSpace();
    if (!tickPending) {
      tickPending = true;
      arrive(new Input.Tick());
    }
    later(machine.clock().trueWait(TICK_MICROS), this::tick);
  }

  private void wake() {
    if (!draining) {
      draining = true;
      later(chance.between(STEP_MICROS_MIN, STEP_MICROS_MAX) * machine.slowness(), this::drain);
    }
  }

  private void wakeAfter(long micros) {
    long waitMicros = machine.clock().trueWait(micros);
    if (world.nowMicros() + waitMicros < wakeDueMicros) {
      wakeDueMicros = world.nowMicros() + waitMicros;
      world.tally().count("requested wake-ups");
      later(
          waitMicros,
          () -> {
            wakeDueMicros = Long.MAX_VALUE;
            wake();
          });
    }
  }

  private void drain() {
    draining = false;
    Effects out = new Effects();
    Now now = now();
    long most = chance.between(1, INPUTS_MAX);
    stepping = true;
    for (long i = 0; i < most && !inbox.isEmpty(); i++) {
      Input input = inbox.remove();
      tickPending &= !(input instanceof Input.Tick);
      trace(input);
      node.step(input, now, out);
    }
    node.finish(now, out);
    stepping = false;
    world.observers().forEach(observer -> observer.stepped(machine.id(), node));
    out.wakeMicros().ifPresent(this::wakeAfter);
    emit(out);
    if (!ended && !inbox.isEmpty()) {
      wake();
    }
  }

  private void emit(Effects out) {
    for (Effects.Contradiction found : out.contradictions()) {
      boolean isLost = world.observers().stream().anyMatch(one -> one.hasSeenLossOf(found.txn()));
      Invariant.check(isLost, "%s", found.what());
    }
    written.addAll(out.writes());
    dispatch(gate.pass(out));
    startSync();
  }

  private void dispatch(DurabilityGate.ReleasedOutputs open) {
    send(open.sends());
    flushes.addAll(open.flushes());
    startFlush();
  }

  private void startSync() {
    if (ended || syncing.isPresent() || written.isEmpty()) {
      return;
    }
    Sync sync = new Sync(written, gate.next() - 1);
    written = new ArrayList<>();
    syncing = Optional.of(sync);
    if (pendingCrash.filter(CrashPoint.SYNC_LOST::equals).isPresent()) {
      syncing = Optional.empty();
      machine.disk().stores().tearLog(sync.writes());
      machine.crash();
      return;
    }
    later(machine.disk().syncMicros(chance), () -> synced(sync));
  }

  private void synced(Sync sync) {
    if (!commit(sync.writes())) {
      refused = true;
      reportDiskSpace();
      later(RETRY_FULL_MICROS, () -> synced(sync));
      return;
    }
    refused = false;
    reportDiskSpace();
    syncing = Optional.empty();
    if (pendingCrash.filter(CrashPoint.SYNC_DONE::equals).isPresent()) {
      machine.crash();
      return;
    }
    DurabilityGate.ReleasedOutputs open = gate.durable(sync.last());
    open.bounds().forEach(node::clockBounded);
    dispatch(open);
    startSync();
  }

  /// Commits writes to the log. Returns false if the disk is full.
  private boolean commit(List<LogWrite> writes) {
    try {
      machine.disk().log().commit(writes);
    } catch (LogStore.NoSpace noSpace) {
      return false;
    }
    world.tally().count("syncs");
    world.observers().forEach(observer -> observer.durable(machine.id(), writes));
    return true;
  }

  private void reportDiskSpace() {
    DiskSpaceLevel room = refused ? DiskSpaceLevel.NONE : machine.disk().room();
    // Repeat a low-space report, as production does, for replicas opened after the last one.
    boolean isDue =
        room != DiskSpaceLevel.ENOUGH && world.nowMicros() - reportedMicros >= SPACE_REPORT_MICROS;
    if (reportedSpace != room || isDue) {
      reportedSpace = room;
      reportedMicros = world.nowMicros();
      arrive(new Input.RoomLeft(room));
    }
  }

  private void send(List<Effects.Send> sends) {
    if (ended || sends.isEmpty()) {
      return;
    }
    boolean dies = pendingCrash.filter(CrashPoint.BETWEEN_SENDS::equals).isPresent();
    long leaving = dies ? chance.between(0, sends.size()) : sends.size();
    Now now = now();
    ClockStamp stamp = ClockStamp.of(node, now);
    for (Effects.Send send : sends.subList(0, (int) leaving)) {
      world.network().send(machine.id(), send.to(), stamp, send.message());
    }
    if (dies) {
      machine.crash();
    }
  }

  private void startFlush() {
    if (!flushing && !flushes.isEmpty()) {
      flushing = true;
      later(machine.disk().flushMicros(chance), this::flushed);
    }
  }

  private void flushed() {
    if (!store()) {
      later(RETRY_FULL_MICROS, this::flushed);
      return;
    }
    machine.disk().flushEnded();
    StateFlush done = flushes.remove();
    flushing = false;
    isStored = false;
    arrive(new Input.Flushed(done.shard(), done.tables().slot()));
    startFlush();
  }

  /// Called before each read of the state. Within a step, it may complete the pending flush first.
  void race() {
    if (stepping && flushing && !isStored && races.percent(RACE_PERCENT) && store()) {
      world.tally().count("flushes within a step");
    }
  }

  /// Writes the pending flush to the store, once.
  ///
  /// @return false if the disk is full
  private boolean store() {
    if (isStored) {
      return true;
    }
    StateFlush flush = flushes.element();
    try {
      machine.disk().state().flush(flush);
    } catch (LogStore.NoSpace noSpace) {
      return false;
    }
    isStored = true;
    world.tally().count("flushes");
    world.observers().forEach(observer -> observer.flushed(machine.id(), flush));
    return true;
  }

  private void trace(Input input) {
    NodeId id = machine.id();
    Trace trace = world.trace();
    long nowMicros = world.nowMicros();
    switch (input) {
      case Input.Deliver deliver ->
          trace.event(
              nowMicros,
              "deliver",
              id,
              deliver.from().number(),
              () -> "<- " + deliver.from() + "  " + deliver.message());
      case Input.Tick tick -> trace.event(nowMicros, "tick", id, 0, () -> "");
      case Input.Flushed flushed ->
          trace.event(nowMicros, "flushed", id, flushed.slot(), flushed::toString);
      case Input.Mapped mapped ->
          trace.event(nowMicros, "mapped", id, mapped.map().epoch(), mapped::toString);
      case Input.Measured measured ->
          trace.event(nowMicros, "measured", id, measured.roundTripMicros(), measured::toString);
      case Input.Receiving receiving ->
          trace.event(nowMicros, "receiving", id, receiving.from().number(), receiving::toString);
      case Input.Down down ->
          trace.event(nowMicros, "down", id, down.server().number(), down::toString);
      case Input.RoomLeft left ->
          trace.event(nowMicros, "disk", id, left.room().name().hashCode(), left::toString);
    }
  }
}
