package meridian.shard;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Predicate;
import meridian.log.Electorate;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.paxos.Expectation;
import meridian.paxos.FastPath;

/// Where the leader of a group had better be, and which electorate it had better have: where what
/// its load has to wait for is least, by distance. It matters to nobody's safety.
///
/// Load that shifts to and fro, or comes from everywhere alike, must not have leaders run after it,
/// since nothing commits while one hands over: a move has to save enough, and to wait until the
/// last one is long ago. An operator's pin overrules all that.
///
/// Whoever has too little room on its disk hands over at once, whatever load or a pin says (rule
/// F1). Where those have no say, a shard's first replica leads again after it was away, or had no
/// room: otherwise all leaders would be piled on one node after each had been restarted in turn.
final class LeaderPlacement {
  /// What the leader should do.
  sealed interface Move {
    /// Hand over to another replica.
    record To(NodeId successor) implements Move {}

    /// Lead on, with another electorate.
    record Elect(Electorate electorate) implements Move {}
  }

  /// With fewer requests lately than this nobody can tell where load comes from.
  static final int LOAD_MIN = 20;

  /// A handover to a pinned replica, or to one that has room, is tried again after so long.
  static final long PIN_MICROS = 2_000_000;

  /// Replicas with a longer round trip between them are in different regions.
  private static final long REGION_MICROS = 10_000;

  private static final double PERCENT = 100;

  /// A place to lead from and the electorate that suits the load best from there.
  ///
  /// @param farMicros how far the leader is from its load: of two places as good, the nearer
  private record Choice(NodeId leader, Electorate electorate, double micros, double farMicros) {
    boolean isBetterThan(Choice other) {
      return micros < other.micros || (micros == other.micros && farMicros < other.farMicros);
    }
  }

  private final ShardId shard;
  private final PlacementPolicy policy;
  private final FastPath fastPath;
  private final List<NodeId> replicas;

  /// By the distances between replicas as configured, or as they have measured them since.
  private Expectation expected;

  private final Load load = new Load();

  /// What an operator said last, over the cluster file's word. NONE: no pin.
  private Optional<NodeId> ordered = Optional.empty();

  /// Since when nothing has moved; at first since this replica began to lead.
  private long restSinceMicros;

  private boolean led;
  private boolean followsByDefault;

  /// When this replica last gave the lead away for want of room, and how often it has.
  private long relievedMicros = -PIN_MICROS;

  private int reliefs;

  /// Whether the first replica was down, far behind or without room while this one led.
  private boolean firstWasAway;

  /// Whether gathering has found this leader near the first replica since the last decision.
  private boolean isNearFirst;

  LeaderPlacement(ShardId shard, PlacementPolicy policy, FastPath fastPath, List<NodeId> replicas) {
    this.shard = shard;
    this.policy = policy;
    this.fastPath = fastPath;
    this.replicas = List.copyOf(replicas);
    this.expected = new Expectation(replicas, policy.distances());
  }

  /// Whether these are the replicas that it places a leader among.
  boolean isAmong(List<NodeId> members) {
    return replicas.equals(members);
  }

  boolean follows(PlacementPolicy present) {
    return policy.equals(present);
  }

  /// A coordinator tells what it has asked this shard for, perhaps nothing, and how far it is from
  /// each replica; if it stands beside one, that one is as far from the others.
  void reported(
      NodeId coordinator, long requests, SortedMap<NodeId, Long> roundTrips, long nowMicros) {
    if (!roundTrips.keySet().containsAll(replicas)) {
      return;
    }
    if (requests > 0) {
      load.add(coordinator, requests, roundTrips, nowMicros);
    }
    if (replicas.contains(coordinator)) {
      expected = new Expectation(replicas, expected.distances().with(coordinator, roundTrips));
    }
  }

  /// An operator wants a replica to lead, or, with NONE, that load decides. Forgotten when this
  /// process ends; the cluster file's pins are not.
  void pin(NodeId node) {
    if (node.equals(NodeId.NONE) || replicas.contains(node)) {
      ordered = Optional.of(node);
    }
  }

  /// What an operator has said; he may have said that nobody is pinned.
  Optional<NodeId> ordered() {
    return ordered;
  }

  /// Who is to lead whatever the load.
  Optional<NodeId> pinned() {
    return ordered.or(() -> policy.pin(shard)).filter(replicas::contains);
  }

  void followLoadByDefault(boolean isDefault) {
    followsByDefault = isDefault;
  }

  /// The default spares nearby replicas, which gain more from gathering (rule B13).
  private boolean followsLoad() {
    return policy.on() || (followsByDefault && spansRegions());
  }

  private boolean spansRegions() {
    return replicas.stream()
        .map(expected.distances()::from)
        .anyMatch(
            from -> replicas.stream().anyMatch(to -> from.getOrDefault(to, 0L) > REGION_MICROS));
  }

  /// Whether neither a pin nor the origin of the load decides who leads.
  boolean isUnconstrained() {
    return !followsLoad() && pinned().isEmpty();
  }

  /// Whether the shard is to go back to a distant first replica. A successor would not know that.
  boolean awaitsDistantFirst() {
    return firstWasAway && !isNearFirst;
  }

  long requests(long nowMicros) {
    return Math.round(load.weight(nowMicros));
  }

  /// While leaders gather, any server near the first replica may lead in its place (rule B9). So a
  /// nearby leader does not return the shard, and a distant one also does if such a server has
  /// failed or run out of disk space.
  void yieldToGathering(Predicate<NodeId> isNear, Predicate<NodeId> isUp, long nearMicros) {
    NodeId first = replicas.getFirst();
    isNearFirst = isNear.test(first);
    SortedMap<NodeId, Long> fromFirst = expected.distances().from(first);
    for (NodeId node : replicas) {
      firstWasAway |=
          !isNearFirst
              && !isUp.test(node)
              && fromFirst.getOrDefault(node, Long.MAX_VALUE) <= nearMicros;
    }
  }

  /// This replica does not lead.
  void follow() {
    led = false;
    firstWasAway = false;
    load.clear();
  }

  /// What this leader should do now.
  ///
  /// @param present the electorate of its ballot
  /// @param isUp which other replicas are up and hold nearly all of the log
  /// @param hasRoom whose disk has room enough to lead, as far as is known
  /// @param isSettled false while data is being copied, which only a pin or a full disk interrupts
  Optional<Move> due(
      NodeId self,
      Electorate present,
      Predicate<NodeId> isUp,
      Predicate<NodeId> hasRoom,
      boolean isSettled,
      long nowMicros) {
    if (!led) {
      led = true;
      restSinceMicros = nowMicros;
    }
    Predicate<NodeId> isReady = isUp.and(hasRoom);
    NodeId first = replicas.getFirst();
    firstWasAway |= !first.equals(self) && !isReady.test(first);
    boolean returns = awaitsDistantFirst();
    isNearFirst = false;
    if (!hasRoom.test(self)) {
      return relief(isReady, nowMicros);
    }
    long rested = nowMicros - restSinceMicros;
    Optional<NodeId> pin = pinned();
    Optional<Move> move = Optional.empty();
    if (pin.isPresent() && !pin.get().equals(self)) {
      if (rested >= PIN_MICROS && isReady.test(pin.get())) {
        move = Optional.of(new Move.To(pin.get()));
      }
    } else if (!isSettled) {
      return Optional.empty();
    } else if (returns
        && pin.isEmpty()
        && !policy.on()
        && !(followsLoad() && load.weight(nowMicros) >= LOAD_MIN)
        && rested >= policy.restMicros()
        && isReady.test(first)) {
      move = Optional.of(new Move.To(first));
    } else if ((followsLoad() || fastPath.on()) && rested >= policy.restMicros()) {
      boolean stays = pin.isPresent() || !followsLoad();
      move = byLoad(self, present, stays, isReady, nowMicros);
    }
    if (move.isPresent()) {
      restSinceMicros = nowMicros;
    }
    return move;
  }

  /// Whoever can take over, in turn: one that does not may have reasons that are not known here.
  private Optional<Move> relief(Predicate<NodeId> isReady, long nowMicros) {
    List<NodeId> able = replicas.stream().filter(isReady).toList();
    if (able.isEmpty() || nowMicros - relievedMicros < PIN_MICROS) {
      return Optional.empty();
    }
    relievedMicros = nowMicros;
    return Optional.of(new Move.To(able.get(reliefs++ % able.size())));
  }

  private Optional<Move> byLoad(
      NodeId self, Electorate present, boolean stays, Predicate<NodeId> isReady, long nowMicros) {
    if (load.weight(nowMicros) < LOAD_MIN || !expected.distances().cover(replicas)) {
      return Optional.empty();
    }
    // One member that is down keeps all votes from being a quorum, if the electorate is small.
    boolean votes = present.members().stream().allMatch(n -> n.equals(self) || isReady.test(n));
    Choice now = choice(self, votes ? present : Electorate.EMPTY);
    Choice best = now;
    for (NodeId leader : replicas) {
      boolean mayLead = leader.equals(self) || (!stays && isReady.test(leader));
      if (mayLead) {
        for (Electorate electorate : electorates(leader, self, isReady)) {
          Choice choice = choice(leader, electorate);
          best = choice.isBetterThan(best) ? choice : best;
        }
      }
    }
    double gain = now.micros() - best.micros();
    if (gain < policy.gainMicrosMin() || gain * PERCENT < now.micros() * policy.gainPercentMin()) {
      return Optional.empty();
    }
    return Optional.of(
        best.leader().equals(self)
            ? new Move.Elect(best.electorate())
            : new Move.To(best.leader()));
  }

  /// The electorates that a leader could have; just none where there is no fast path.
  private List<Electorate> electorates(NodeId leader, NodeId self, Predicate<NodeId> isReady) {
    if (!fastPath.on()) {
      return List.of(Electorate.EMPTY);
    }
    List<NodeId> order = new ArrayList<>(List.of(leader));
    for (NodeId node : replicas) {
      if (!node.equals(leader) && (node.equals(self) || isReady.test(node))) {
        order.add(node);
      }
    }
    int wanted = fastPath.membersOf(replicas.size());
    return order.size() < wanted ? List.of(Electorate.EMPTY) : FastPath.electorates(order, wanted);
  }

  private Choice choice(NodeId leader, Electorate electorate) {
    return new Choice(
        leader,
        electorate,
        load.average(roundTrips -> expected.voteMicros(roundTrips, leader, electorate)),
        load.average(roundTrips -> roundTrips.getOrDefault(leader, 0L)));
  }
}
