package meridian.simulate.kernel;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.model.Invariant;
import meridian.model.NodeId;

/// Simulates a distributed system on one thread, in virtual time: machines with processes, clocks
/// and disks, and the network between them. The seed determines the run: all randomness derives
/// from it, and events run in (time, sequence) order.
///
/// Confined to one thread. `runUntil` wraps any exception from a process or an observer in a
/// [Failure].
public final class World {
  private record Event(long micros, long sequence, Runnable action) implements Comparable<Event> {
    @Override
    public int compareTo(Event other) {
      int byTime = Long.compare(micros, other.micros);
      return byTime != 0 ? byTime : Long.compare(sequence, other.sequence);
    }
  }

  private final long seed;
  private final SeededRandom chance;
  private final Trace trace;
  private final SimNetwork network;
  private final PriorityQueue<Event> events = new PriorityQueue<>();
  private final SortedMap<NodeId, Machine> machines = new TreeMap<>();
  private final List<Observer> observers = new ArrayList<>();
  private final EventCounters tally = new EventCounters();
  private long nowMicros;
  private long sequence;

  public World(long seed, SimCodec wire, SimNetwork.Delays delays, Trace trace) {
    this.seed = seed;
    this.chance = new SeededRandom(seed);
    this.trace = trace;
    this.network = new SimNetwork(this, wire, delays);
  }

  /// Returns an independent random generator for one purpose.
  public SeededRandom chance(String purpose) {
    return chance.split(purpose);
  }

  public long seed() {
    return seed;
  }

  /// The true time, in microseconds since the run began. No process knows it.
  public long nowMicros() {
    return nowMicros;
  }

  public Trace trace() {
    return trace;
  }

  public SimNetwork network() {
    return network;
  }

  /// Returns the event counters.
  public EventCounters tally() {
    return tally;
  }

  public void observe(Observer observer) {
    observers.add(observer);
  }

  List<Observer> observers() {
    return observers;
  }

  /// Adds a machine; nothing runs on it before `boot`.
  public Machine add(NodeId id, SimClock clock, SimDisk disk, Machine.Program program) {
    Machine machine = new Machine(this, id, clock, disk, program);
    Invariant.check(machines.putIfAbsent(id, machine) == null, "two machines are called %s", id);
    return machine;
  }

  public Machine machine(NodeId id) {
    Machine machine = machines.get(id);
    if (machine == null) {
      throw new IllegalArgumentException("no machine is called " + id);
    }
    return machine;
  }

  boolean has(NodeId id) {
    return machines.containsKey(id);
  }

  /// All machines, in the order of their ids.
  public Collection<Machine> machines() {
    return machines.values();
  }

  /// Schedules an action after a delay. Actions due at the same time run in scheduling order.
  public void after(long micros, Runnable action) {
    Invariant.check(micros >= 0, "%s us from now is the past", micros);
    events.add(new Event(nowMicros + micros, sequence++, action));
  }

  /// Schedules an action at a time, which must not be in the past.
  public void at(long micros, Runnable action) {
    after(micros - nowMicros, action);
  }

  /// Advances virtual time to `micros`, running all events that are due.
  ///
  /// @throws Failure if an event throws
  public void runUntil(long micros) {
    while (!events.isEmpty() && events.peek().micros() <= micros) {
      Event event = events.remove();
      nowMicros = event.micros();
      try {
        event.action().run();
      } catch (RuntimeException | Error cause) {
        throw new Failure(nowMicros, cause);
      }
    }
    nowMicros = Math.max(nowMicros, micros);
  }

  /// The run has failed: a process broke an invariant, or an observer saw one broken.
  public static final class Failure extends RuntimeException {
    private static final long serialVersionUID = 1;
    private static final double MICROS_PER_SECOND = 1e6;

    Failure(long micros, Throwable cause) {
      super(String.format("at %.6f s: %s", micros / MICROS_PER_SECOND, cause), cause);
    }
  }
}
