package meridian.simulate.kernel;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import meridian.model.Digest;
import meridian.model.Loops;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.node.ClockStamp;
import meridian.node.Input;
import meridian.txn.ClientMessage;

/// A simulated network that may lose, delay, duplicate or reorder messages, as its active rules
/// specify.
public final class SimNetwork {
  /// The propagation delay between two machines.
  public interface Delays {
    long oneWayMicros(NodeId from, NodeId to);
  }

  /// Drops, delays or duplicates individual messages, in addition to the rules.
  public interface Tampering {
    /// Returns the extra delay of each copy of a message, in microseconds. An empty list drops the
    /// message.
    List<Long> delays(NodeId from, NodeId to, Message message);
  }

  /// Faults for the messages from some machines to others. Rules are cumulative.
  ///
  /// @param lossPpm the messages lost per million; `ALL` is a partition
  /// @param duplicatePpm the messages duplicated per million
  /// @param delayMicrosMax the maximum extra delay, which also reorders messages
  /// @param flapMicros if not 0, the rule switches on and off at this interval
  /// @param bothWays whether it also applies from `to` to `from`
  public record Rule(
      List<NodeId> from,
      List<NodeId> to,
      long lossPpm,
      long duplicatePpm,
      long delayMicrosMax,
      long flapMicros,
      boolean bothWays) {
    public static final long ALL = 1_000_000;

    public Rule {
      from = List.copyOf(from);
      to = List.copyOf(to);
    }

    /// Returns a one-way partition.
    public static Rule oneWay(List<NodeId> from, List<NodeId> to, long flapMicros) {
      return new Rule(from, to, ALL, 0, 0, flapMicros, false);
    }

    /// Returns a two-way partition.
    public static Rule apart(List<NodeId> side, List<NodeId> others, long flapMicros) {
      return new Rule(side, others, ALL, 0, 0, flapMicros, true);
    }

    boolean applies(NodeId sender, NodeId receiver, long nowMicros) {
      return (flapMicros == 0 || nowMicros / flapMicros % 2 == 0)
          && (connects(sender, receiver) || (bothWays && connects(receiver, sender)));
    }

    private boolean connects(NodeId sender, NodeId receiver) {
      return from.contains(sender) && to.contains(receiver);
    }
  }

  private static final long LOOPBACK_MICROS = 20;
  private static final long JITTER_MICROS = 200;

  /// Jitter grows with distance, by up to an eighth of the propagation delay.
  private static final long JITTER_FRACTION = 8;

  private final World world;
  private final SimCodec wire;
  private final Delays delays;
  private final SeededRandom chance;
  private final List<Rule> rules = new ArrayList<>();

  /// The arrival time of each link's last message, if order is preserved.
  private Optional<SortedMap<NodeId, SortedMap<NodeId, Long>>> lastArrivals = Optional.empty();

  /// The bandwidth of each link, in each direction.
  private OptionalLong bytesPerSecond = OptionalLong.empty();

  /// When each link will finish transmitting its queued messages.
  private final SortedMap<NodeId, SortedMap<NodeId, Long>> busyUntil = new TreeMap<>();

  private Tampering tampering = (from, to, message) -> List.of(0L);

  SimNetwork(World world, SimCodec wire, Delays delays) {
    this.world = world;
    this.wire = wire;
    this.delays = delays;
    this.chance = world.chance("network");
  }

  /// Makes each link deliver in order, like an unbroken production stream: a late message delays
  /// those behind it. Use it only for measurements, since ordering hides bugs.
  public void keepOrder() {
    lastArrivals = Optional.of(new TreeMap<>());
  }

  /// Installs a filter for all further messages between different machines.
  public void tamper(Tampering with) {
    tampering = with;
  }

  /// Limits each link's bandwidth. A message then waits until its link has transmitted it and all
  /// earlier ones.
  public void limitBandwidth(long bytesPerSecondMax) {
    bytesPerSecond = OptionalLong.of(bytesPerSecondMax);
  }

  /// Puts a rule in force.
  public void add(Rule rule) {
    rules.add(rule);
  }

  /// Removes one occurrence of a rule.
  public void remove(Rule rule) {
    rules.remove(rule);
  }

  /// Whether no partition separates two machines now, in either direction.
  public boolean connects(NodeId one, NodeId other) {
    long now = world.nowMicros();
    return !Loops.any(
        rules,
        rule ->
            rule.lossPpm() == Rule.ALL
                && (rule.applies(one, other, now) || rule.applies(other, one, now)));
  }

  /// The rules in force.
  public List<Rule> rules() {
    return List.copyOf(rules);
  }

  /// Sends a message, subject to the active faults.
  ///
  /// @param stamp the sender's clocks
  void send(NodeId from, NodeId to, ClockStamp stamp, Message message) {
    byte[] bytes = wire.encode(message);
    world.observers().forEach(observer -> observer.sent(from, to, stamp.clock(), message));
    world.tally().count("messages");
    world.tally().count("bytes", bytes.length);
    note(from, to, stamp.clock(), bytes, message);
    if (from.equals(to)) {
      deliverAfter(LOOPBACK_MICROS, from, to, stamp, bytes);
      return;
    }
    // Plain loops: streams here took 5% of a simulation's run time.
    List<Rule> inForce = new ArrayList<>();
    for (Rule rule : rules) {
      if (rule.applies(from, to, world.nowMicros())) {
        inForce.add(rule);
      }
    }
    if (happens(inForce, Rule::lossPpm)) {
      world.tally().count("lost");
      return;
    }
    long queued = transmit(from, to, bytes.length);
    for (long tampered : tampering.delays(from, to, message)) {
      long late = queued + tampered;
      deliverAfter(late + delay(from, to, inForce), from, to, stamp, bytes);
      // A client's stream delivers a request at most once. Otherwise a duplicate could commit after
      // the client was refused (rule C6).
      if (happens(inForce, Rule::duplicatePpm) && !(message instanceof ClientMessage.Request)) {
        world.tally().count("duplicated");
        deliverAfter(late + delay(from, to, inForce), from, to, stamp, bytes);
      }
    }
  }

  /// Occupies a link, and returns the microseconds until the last byte has left.
  private long transmit(NodeId from, NodeId to, int bytes) {
    if (bytesPerSecond.isEmpty()) {
      return 0;
    }
    SortedMap<NodeId, Long> links = busyUntil.computeIfAbsent(from, _ -> new TreeMap<>());
    long end =
        Math.max(world.nowMicros(), links.getOrDefault(to, 0L))
            + Math.ceilDiv(bytes * 1_000_000L, bytesPerSecond.getAsLong());
    links.put(to, end);
    return end - world.nowMicros();
  }

  /// Notifies a machine that a server is down, unless the network loses a packet. This takes three
  /// one-way delays: the close, a connection request and its refusal.
  void refuse(NodeId server, NodeId caller) {
    long now = world.nowMicros();
    List<Rule> inForce =
        rules.stream()
            .filter(rule -> rule.applies(server, caller, now) || rule.applies(caller, server, now))
            .toList();
    if (!happens(inForce, Rule::lossPpm)) {
      long micros = 2 * delays.oneWayMicros(caller, server) + delay(server, caller, inForce);
      world.after(micros, () -> world.machine(caller).arrive(new Input.Down(server)));
    }
  }

  private boolean happens(List<Rule> inForce, ToLongFunction<Rule> ppm) {
    for (Rule rule : inForce) {
      if (chance.perMillion(ppm.applyAsLong(rule))) {
        return true;
      }
    }
    return false;
  }

  private long delay(NodeId from, NodeId to, List<Rule> inForce) {
    long way = delays.oneWayMicros(from, to);
    long late = 0;
    for (Rule rule : inForce) {
      late += chance.skewed(rule.delayMicrosMax());
    }
    return way + chance.skewed(JITTER_MICROS + way / JITTER_FRACTION) + late;
  }

  private long inOrder(long micros, NodeId from, NodeId to) {
    if (lastArrivals.isEmpty()) {
      return micros;
    }
    long arrival =
        lastArrivals
            .get()
            .computeIfAbsent(from, sender -> new TreeMap<>())
            .merge(to, world.nowMicros() + micros, Math::max);
    return arrival - world.nowMicros();
  }

  private void deliverAfter(long micros, NodeId from, NodeId to, ClockStamp stamp, byte[] bytes) {
    world.after(
        inOrder(micros, from, to),
        () -> {
          if (world.has(to)) {
            world.machine(to).arrive(new Input.Deliver(from, stamp, wire.decode(bytes)));
          }
        });
  }

  private void note(NodeId from, NodeId to, Timestamp stamp, byte[] bytes, Message message) {
    long content = new Digest().add(to.number()).add(bytes).value();
    world
        .trace()
        .event(
            world.nowMicros(),
            "send",
            from,
            content,
            () -> "-> " + to + "  " + message + " @" + stamp);
  }
}
