package meridian.simulate.fault;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.commit.CoordinatorMessage;
import meridian.commit.LeaderlessMessage;
import meridian.commit.SequencerMessage;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.Outcome;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.node.Input;
import meridian.paxos.PaxosMessage;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.kernel.SimNetwork;
import meridian.simulate.kernel.World;
import meridian.txn.ClientMessage;

/// Injects faults into individual messages: delays, late duplicates, withheld maps, and client
/// streams that break just after a commit is sent.
public final class MessageFaults implements SimNetwork.Tampering {
  private static final long MILLIS = 1_000;
  private static final long SECONDS = 1_000_000;
  private static final long PROGRESS_MICROS = 200 * MILLIS;
  private static final List<Long> ON_TIME = List.of(0L);

  /// Delays the messages from one set of machines to another until a given time.
  private record Hold(List<NodeId> from, List<NodeId> to, long untilMicros) {}

  private record RequestId(NodeId client, long number) {}

  private final World world;
  private final FaultTargets plan;
  private final SeededRandom chance;
  private final TurnFaults turns;
  private final List<Hold> holds = new ArrayList<>();
  private final long requestCopyPpm;
  private final long copyPpm;
  private final int breakPercent;

  /// The time until which new maps are withheld from each node.
  private final SortedMap<NodeId, Long> staleUntilMicros = new TreeMap<>();

  /// The last request for each program that a coordinator has received and not answered.
  private final SortedMap<NodeId, SortedMap<TxnId, ClientMessage.Execute>> unanswered =
      new TreeMap<>();

  /// Requests that a coordinator has received again without their client's knowledge.
  private final Set<RequestId> repeated = new HashSet<>();

  private final Set<ShardId> stalled = new HashSet<>();
  private Optional<Runnable> atNextWrite = Optional.empty();
  private boolean isActive;

  private boolean isStriking;
  private long lastArrivalMicros;
  private long ordersLostUntilMicros;

  public MessageFaults(World world, FaultTargets plan) {
    this.world = world;
    this.plan = plan;
    this.turns = new TurnFaults(world);
    this.chance = world.chance("interference");
    boolean isLate = plan.has(DisruptionKind.LATE_MESSAGES);
    this.requestCopyPpm = isLate ? chance.pick(List.of(20_000L, 300_000L)) : 0;
    this.copyPpm = isLate ? chance.pick(List.of(0L, 2_000L, 20_000L)) : 0;
    this.breakPercent =
        plan.has(DisruptionKind.BROKEN_STREAMS) ? chance.pick(List.of(5, 20, 50)) : 0;
  }

  public void begin() {
    isActive = true;
    if (!isStriking) {
      strike();
    }
  }

  /// Stops injecting faults. Messages that are already delayed still arrive late.
  public void end() {
    isActive = false;
  }

  public boolean isActive() {
    return isActive;
  }

  /// Whether a message that was held back or copied has yet to arrive.
  public boolean hasLateMessages() {
    return world.nowMicros() < lastArrivalMicros;
  }

  private void strike() {
    isStriking = isActive;
    if (!isActive) {
      return;
    }
    if (plan.has(DisruptionKind.LATE_MESSAGES) && chance.percent(30)) {
      List<NodeId> one = List.of(chance.pick(plan.everyone()));
      boolean isOutbound = chance.flip();
      hold(
          isOutbound ? one : plan.everyone(),
          isOutbound ? plan.everyone() : one,
          100 * MILLIS + chance.skewed(8 * SECONDS));
    }
    if (plan.has(DisruptionKind.BUSY_LINKS) && chance.percent(30)) {
      occupyLinks(chance.pick(plan.servers()), 100 * MILLIS + chance.skewed(5 * SECONDS));
    }
    if (plan.has(DisruptionKind.STALE_MAPS) && chance.percent(60)) {
      withholdMapsAtLeast(chance.pick(plan.coordinators()), chance.between(0, 5 * SECONDS));
    }
    if (plan.has(DisruptionKind.LOST_ORDERS) && chance.percent(15)) {
      loseOrders();
    }
    world.after(chance.between(0, 2 * SECONDS), this::strike);
  }

  /// Drops all membership change requests for a random time.
  public void loseOrders() {
    ordersLostUntilMicros = world.nowMicros() + chance.between(0, 15 * SECONDS);
  }

  /// Whether membership change requests are currently dropped.
  public boolean losesOrders() {
    return isActive && world.nowMicros() < ordersLostUntilMicros;
  }

  /// Holds back the messages from one set of machines to another for `micros`.
  public void hold(List<NodeId> from, List<NodeId> to, long micros) {
    world.tally().count("fault: held messages");
    holds.removeIf(hold -> hold.untilMicros() <= world.nowMicros());
    holds.add(new Hold(from, to, world.nowMicros() + micros));
  }

  /// Delays a server's messages to other servers, as a large message on a slow link does.
  private void occupyLinks(NodeId from, long micros) {
    world.tally().count("fault: busy link");
    List<NodeId> to =
        plan.servers().stream().filter(other -> !other.equals(from) && chance.percent(75)).toList();
    hold(List.of(from), to, micros);
    for (long after = PROGRESS_MICROS; after < micros; after += PROGRESS_MICROS) {
      world.after(
          after, () -> to.forEach(other -> world.machine(other).arrive(new Input.Receiving(from))));
    }
  }

  /// Makes a shard unavailable until [#resume]: it drops its Paxos messages, and the votes by which
  /// the fast path or leaderless commits would do without them.
  public void stall(ShardId shard) {
    world.tally().count("fault: stalled shard");
    stalled.add(shard);
  }

  /// Runs an action when a client next sends a commit with writes, unless the faults end first.
  public void atNextWrite(Runnable action) {
    atNextWrite = Optional.of(action);
  }

  public void resume(ShardId shard) {
    stalled.remove(shard);
  }

  /// Keeps new maps from a node for some time.
  public void withholdMaps(NodeId node, long micros) {
    world.tally().count("fault: stale map");
    staleUntilMicros.put(node, world.nowMicros() + micros);
  }

  /// Withholds new maps from a node, without shortening a period that is already in effect.
  public void withholdMapsAtLeast(NodeId node, long micros) {
    long left = staleUntilMicros.getOrDefault(node, 0L) - world.nowMicros();
    withholdMaps(node, Math.max(left, micros));
  }

  /// Whether new maps are kept from a node.
  public boolean withholdsMapsFrom(NodeId node) {
    return isActive && staleUntilMicros.getOrDefault(node, 0L) > world.nowMicros();
  }

  @Override
  public List<Long> delays(NodeId from, NodeId to, Message message) {
    // Drop the refusal of an injected duplicate. The client does not know of the duplicate, so it
    // would take the refusal as the answer to its only request. It would then report an abort,
    // although the original request may still commit (rule C6).
    if (message instanceof ClientMessage.Refused m
        && repeated.contains(new RequestId(to, m.id()))) {
      return List.of();
    }
    if (isOfStalledShard(message)) {
      return List.of();
    }
    List<Long> delays = isActive ? drawDelays(from, to, message) : ON_TIME;
    for (long micros : delays) {
      lastArrivalMicros = Math.max(lastArrivalMicros, world.nowMicros() + micros);
    }
    return delays;
  }

  private boolean isOfStalledShard(Message message) {
    return (message instanceof PaxosMessage paxos && stalled.contains(paxos.shard()))
        || (message instanceof CoordinatorMessage.Voted voted && stalled.contains(voted.shard()))
        || (message instanceof LeaderlessMessage other && stalled.contains(other.shard()));
  }

  private List<Long> drawDelays(NodeId from, NodeId to, Message message) {
    if (message instanceof CoordinatorMessage.MapReply && withholdsMapsFrom(to)) {
      return List.of();
    }
    if (plan.has(DisruptionKind.WRONG_TURNS) && turns.replaces(from, to, message)) {
      return List.of();
    }
    if (plan.has(DisruptionKind.LATE_MESSAGES)) {
      repeatExpiredProgram(from, to, message);
    }
    if (message instanceof ClientMessage.Commit m && !m.writes().isEmpty()) {
      atNextWrite.ifPresent(Runnable::run);
      atNextWrite = Optional.empty();
    }
    boolean isCommit =
        message instanceof ClientMessage.Commit || message instanceof ClientMessage.Execute;
    long held = heldMicros(from, to);
    if (isCommit && chance.perMillion(requestCopyPpm)) {
      // The client resends the request, while the first copy arrives late on the abandoned stream.
      breakStream(from, to);
      return List.of(held + chance.skewed(10 * SECONDS));
    }
    if (isCommit && chance.percent(breakPercent)) {
      breakStream(from, to);
    }
    long ppm = message instanceof SequencerMessage.HandOn ? requestCopyPpm : copyPpm;
    if (!(message instanceof ClientMessage.Request) && chance.perMillion(ppm)) {
      world.tally().count("fault: late copy");
      return List.of(held, held + chance.skewed(10 * SECONDS));
    }
    return held == 0 ? ON_TIME : List.of(held);
  }

  /// Redelivers a program as soon as its coordinator reports an unknown outcome, when its batch may
  /// still be undecided.
  private void repeatExpiredProgram(NodeId from, NodeId to, Message message) {
    switch (message) {
      case ClientMessage.Execute m -> unanswered(to).put(m.txn(), m);
      case ClientMessage.Ended m -> {
        ClientMessage.Execute request = unanswered(from).remove(m.txn());
        if (request != null && m.outcome() instanceof Outcome.Unknown) {
          world.tally().count("fault: late copy");
          repeated.add(new RequestId(to, request.id()));
          Input copy = new Input.Deliver(to, Timestamp.ZERO, request);
          world.after(chance.skewed(20 * MILLIS), () -> world.machine(from).arrive(copy));
        }
      }
      default -> {}
    }
  }

  private SortedMap<TxnId, ClientMessage.Execute> unanswered(NodeId coordinator) {
    return unanswered.computeIfAbsent(coordinator, any -> new TreeMap<>());
  }

  private long heldMicros(NodeId from, NodeId to) {
    long micros = 0;
    for (Hold hold : holds) {
      if (hold.untilMicros() > world.nowMicros() + micros
          && hold.from().contains(from)
          && hold.to().contains(to)) {
        micros = hold.untilMicros() - world.nowMicros();
      }
    }
    return micros;
  }

  /// Notifies a client, after a short delay, that its stream to a coordinator is lost.
  public void breakStream(NodeId client, NodeId coordinator) {
    world.tally().count("fault: broken stream");
    Input lost = new Input.Deliver(coordinator, Timestamp.ZERO, new StreamLost());
    world.after(chance.skewed(100 * MILLIS), () -> world.machine(client).arrive(lost));
  }
}
