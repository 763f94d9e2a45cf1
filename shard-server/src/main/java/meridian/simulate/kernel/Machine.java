package meridian.simulate.kernel;

import java.util.Optional;
import meridian.model.Invariant;
import meridian.model.NodeId;
import meridian.node.Input;
import meridian.node.Node;
import meridian.node.Now;
import meridian.storage.LogStore;
import meridian.storage.StateStore;

/// A simulated machine with an id, a clock and a disk, which runs one process. The disk's contents
/// and the clock's error survive restarts.
public final class Machine {
  /// Creates the machine's node from the contents of its disk alone.
  public interface Program {
    Node start(Boot boot);
  }

  /// The environment of a starting process.
  ///
  /// @param chance a random generator for this start of the process only
  /// @param life counts the starts on this machine, from 1
  public record Boot(
      NodeId id, LogStore log, StateStore state, SeededRandom chance, Now now, long life) {}

  private final World world;
  private final NodeId id;
  private final SimClock clock;
  private final SimDisk disk;
  private final Program program;

  /// The process, if one is up.
  private Optional<SimNodeDriver> driver = Optional.empty();

  private long lives;

  /// Whether some of the log was damaged since the last start.
  private boolean isLogDamaged;

  private boolean isDestroyed;

  /// The factor by which steps are slowed down.
  private long slowness = 1;

  private long bunchMicros;

  Machine(World world, NodeId id, SimClock clock, SimDisk disk, Program program) {
    this.world = world;
    this.id = id;
    this.clock = clock;
    this.disk = disk;
    this.program = program;
  }

  public NodeId id() {
    return id;
  }

  public SimClock clock() {
    return clock;
  }

  public SimDisk disk() {
    return disk;
  }

  public boolean isUp() {
    return driver.isPresent();
  }

  /// Whether the process is up and not paused.
  public boolean isRunning() {
    return driver.isPresent() && !driver.get().isPaused();
  }

  /// Returns the running node, if any. Callers may inspect it, but must not step it.
  public Optional<Node> node() {
    return driver.map(SimNodeDriver::node);
  }

  /// Starts the process; does nothing if one is up, or if the machine is destroyed.
  public void boot() {
    if (isUp() || isDestroyed) {
      return;
    }
    lives++;
    long nowMicros = world.nowMicros();
    SeededRandom chance = world.chance("machine " + id.number() + " life " + lives);
    Now now = clock.read(nowMicros, nowMicros);
    disk.open();
    if (isLogDamaged) {
      isLogDamaged = false;
      world.observers().forEach(observer -> observer.logDamaged(id, disk.log().recovered()));
    }
    StateStore state =
        new FlushRacingStateStore(disk.state(), () -> driver.ifPresent(SimNodeDriver::race));
    Node node = program.start(new Boot(id, disk.log(), state, chance, now, lives));
    note("boot", lives);
    driver =
        Optional.of(
            new SimNodeDriver(world, this, node, world.chance("driver " + id + " " + lives)));
    driver.get().begin();
    world.observers().forEach(observer -> observer.booted(id, node));
  }

  /// Crashes the process, losing all state that is not on disk. Does nothing if none is up.
  public void crash() {
    driver.ifPresent(
        life -> {
          life.end();
          driver = Optional.empty();
          disk.crash();
          note("crash", lives);
          world.observers().forEach(observer -> observer.crashed(id));
        });
  }

  /// Crashes the process permanently: the machine never starts again.
  public void destroy() {
    crash();
    isDestroyed = true;
    note("destroyed", lives);
  }

  public boolean isDestroyed() {
    return isDestroyed;
  }

  /// Crashes the process, and wipes its disk.
  public void loseDisk() {
    crash();
    disk.stores().wipe();
    note("lost disk", lives);
    world.observers().forEach(observer -> observer.diskLost(id));
  }

  /// Ends the process, and damages some of its log.
  public void damageLog() {
    crash();
    disk.stores().damageLog(world.chance("log of " + id + " after " + lives));
    isLogDamaged = true;
    note("damaged log", lives);
  }

  /// Crashes the process at a crash point, or after `microsMax` if it does not reach one.
  public void crashAt(CrashPoint point, long microsMax) {
    if (point == CrashPoint.NOW) {
      crash();
      return;
    }
    driver.ifPresent(life -> life.crashAt(point));
    long doomed = lives;
    world.after(
        microsMax,
        () -> {
          if (lives == doomed) {
            crash();
          }
        });
  }

  /// Stops the process where it is, as a long garbage collection or SIGSTOP would.
  public void pause() {
    driver.ifPresent(SimNodeDriver::pause);
    note("pause", lives);
  }

  /// Resumes a paused process, which then handles the inputs that have queued up.
  public void resume() {
    driver.ifPresent(SimNodeDriver::resume);
    note("resume", lives);
  }

  /// Multiplies the duration of each step by `factor`; 1 is normal speed.
  public void slow(long factor) {
    Invariant.check(factor >= 1, "slower by a factor of %s", factor);
    slowness = factor;
  }

  /// Delays the requests that can form groups until the next multiple of a period, so that they
  /// reach the process in one turn.
  public void bunchRequests(long periodMicros) {
    bunchMicros = periodMicros;
  }

  long bunchMicros() {
    return bunchMicros;
  }

  long slowness() {
    return slowness;
  }

  /// Delivers an input to the process, or drops it if none is up.
  public void arrive(Input input) {
    driver.ifPresent(life -> life.arrive(input));
  }

  private void note(String kind, long content) {
    world.trace().event(world.nowMicros(), kind, id, content, () -> "life " + lives);
  }
}
