package meridian.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import meridian.model.Digest;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.node.Input;
import meridian.node.Stamp;
import meridian.txn.ClientMessage;

/// A network that keeps no promise: it may lose a message, deliver it late, twice, or after one
/// that was sent later. How much of that it does is a matter of the rules in force.
public final class SimNetwork {
  /// How long light takes between two machines.
  public interface Delays {
    long oneWayMicros(NodeId from, NodeId to);
  }

  /// Decides about single messages between two machines, beside the rules.
  public interface Tampering {
    /// How much later than otherwise each copy of a message arrives, in microseconds. With no copy
    /// the message is lost.
    List<Long> delays(NodeId from, NodeId to, Message message);
  }

  /// What happens to messages from some machines to others; several rules add up.
  ///
  /// @param lossPpm how many of a million are lost; all of them is a cut
  /// @param duplicatePpm how many of a million come twice
  /// @param delayMicrosMax each is later by up to this much, which also changes their order
  /// @param flapMicros if not 0, the rule takes turns of this length with no rule
  /// @param bothWays whether it also holds from `to` to `from`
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

    /// Nothing passes in one direction.
    public static Rule oneWay(List<NodeId> from, List<NodeId> to, long flapMicros) {
      return new Rule(from, to, ALL, 0, 0, flapMicros, false);
    }

    /// Nothing passes in either direction.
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

  /// Jitter grows with distance: up to an eighth of the way more.
  private static final long JITTER_FRACTION = 8;

  private final World world;
  private final Wire wire;
  private final Delays delays;
  private final Chance chance;
  private final List<Rule> rules = new ArrayList<>();

  /// When the last message from one machine to another arrives, where order is kept.
  private Optional<SortedMap<NodeId, SortedMap<NodeId, Long>>> lastArrivals = Optional.empty();

  /// Of each link, in each direction.
  private OptionalLong bytesPerSecond = OptionalLong.empty();

  /// When each link will have transmitted all that it was given.
  private final SortedMap<NodeId, SortedMap<NodeId, Long>> busyUntil = new TreeMap<>();

  private Tampering tampering = (from, to, message) -> List.of(0L);

  SimNetwork(World world, Wire wire, Delays delays) {
    this.world = world;
    this.wire = wire;
    this.delays = delays;
    this.chance = world.chance("network");
  }

  /// From here on messages from one machine to another arrive in the order in which they were sent,
  /// as they do on the streams of production while nothing breaks: what is late holds up what
  /// follows it. For measurements; a network that keeps order hides faults.
  public void keepOrder() {
    lastArrivals = Optional.of(new TreeMap<>());
  }

  /// From here on every message between two machines passes through it.
  public void tamper(Tampering with) {
    tampering = with;
  }

  /// From here on a message waits until its link has transmitted it and all earlier ones.
  public void limitBandwidth(long bytesPerSecondMax) {
    bytesPerSecond = OptionalLong.of(bytesPerSecondMax);
  }

  /// Puts a rule in force.
  public void add(Rule rule) {
    rules.add(rule);
  }

  /// Takes a rule out of force, once.
  public void remove(Rule rule) {
    rules.remove(rule);
  }

  /// The rules in force.
  public List<Rule> rules() {
    return List.copyOf(rules);
  }

  /// Sends a message on its way, whatever becomes of it.
  ///
  /// @param stamp the sender's clocks
  void send(NodeId from, NodeId to, Stamp stamp, Message message) {
    byte[] bytes = wire.encode(message);
    world.observers().forEach(observer -> observer.sent(from, to, stamp.clock(), message));
    world.tally().count("messages");
    world.tally().count("bytes", bytes.length);
    note(from, to, stamp.clock(), bytes, message);
    if (from.equals(to)) {
      deliverAfter(LOOPBACK_MICROS, from, to, stamp, bytes);
      return;
    }
    // Loops, since streams here took a twentieth of a whole simulation.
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
      // A client's stream delivers a request at most once, and refusals rely on that (rule C6).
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

  /// Tells a machine that a server is down, unless the network loses a packet. That takes three
  /// trips: the close, a connection request and its refusal.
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

  private void deliverAfter(long micros, NodeId from, NodeId to, Stamp stamp, byte[] bytes) {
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
