package meridian.shard.placement;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Predicate;
import meridian.entry.Electorate;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.paxos.FastPathSettings;
import meridian.paxos.VoteLatencyModel;

/// Selects the leader and electorate that minimize the expected network latency of a group's load.
/// Safety does not depend on it.
///
/// Nothing commits during a handover, so leaders must not chase load that oscillates or is evenly
/// spread: a move needs a minimum gain and a minimum interval since the last one. An operator's pin
/// overrides this.
///
/// A leader that is low on disk space hands over immediately, regardless of load or pins, so that
/// one full disk does not stop the shard (rule F1). If neither load nor a pin decides, leadership
/// returns to the shard's first replica once that has recovered from an outage or a full disk.
/// Otherwise a rolling restart would leave all leaders on one node.
public final class LeaderPlacement {
  /// An action for the leader to take.
  public sealed interface Move {
    /// Hand over to another replica.
    record To(NodeId successor) implements Move {}

    /// Remain leader, with another electorate.
    record Elect(Electorate electorate) implements Move {}
  }

  /// The minimum number of recent requests needed to locate the load.
  static final int LOAD_MIN = 20;

  /// The retry interval for a handover to a pinned replica, or to one with free disk space.
  static final long PIN_MICROS = 2_000_000;

  /// Replicas with a longer round trip between them are in different regions.
  private static final long REGION_MICROS = 10_000;

  private static final double PERCENT = 100;

  /// A candidate leader and electorate, with their expected latency.
  ///
  /// @param farMicros the leader's average round trip to its load, which breaks ties
  private record Choice(NodeId leader, Electorate electorate, double micros, double farMicros) {
    boolean isBetterThan(Choice other) {
      return micros < other.micros || (micros == other.micros && farMicros < other.farMicros);
    }
  }

  private final ShardId shard;
  private final PlacementPolicy policy;
  private final FastPathSettings fastPath;
  private final List<NodeId> replicas;

  /// Estimates latency from the configured distances between replicas, updated by measurements.
  private VoteLatencyModel expected;

  private final LoadTracker load = new LoadTracker();

  /// The operator's last pin, which overrides the cluster file. `NONE` means explicitly unpinned.
  private Optional<NodeId> operatorPin = Optional.empty();

  /// The time of the last move, or initially the time at which this replica became leader.
  private long restSinceMicros;

  private boolean led;
  private boolean followsByDefault;

  /// The members in the leader region of the shard's policy; empty if all may lead.
  private List<NodeId> preferred = List.of();

  /// The time of the last handover for lack of disk space, and the number of such handovers.
  private long lowSpaceHandoverMicros = -PIN_MICROS;

  private int lowSpaceHandovers;

  /// Whether the shard's preferred leader (its first replica) was down, far behind or low on disk
  /// space while this replica led.
  private boolean firstWasAway;

  /// Whether [#yieldToGathering] has found this leader near the shard's first replica since the
  /// last placement decision.
  private boolean isNearFirst;

  public LeaderPlacement(
      ShardId shard, PlacementPolicy policy, FastPathSettings fastPath, List<NodeId> replicas) {
    this.shard = shard;
    this.policy = policy;
    this.fastPath = fastPath;
    this.replicas = List.copyOf(replicas);
    this.expected = new VoteLatencyModel(replicas, policy.distances());
  }

  /// Whether this placement was created for exactly these members.
  public boolean hasMembers(List<NodeId> members) {
    return replicas.equals(members);
  }

  public boolean follows(PlacementPolicy present) {
    return policy.equals(present);
  }

  /// Records a coordinator's request count, which may be zero, and its round trips to the replicas.
  /// If its node holds a replica, they also update that replica's distances.
  public void reported(
      NodeId coordinator, long requests, SortedMap<NodeId, Long> roundTrips, long nowMicros) {
    if (!roundTrips.keySet().containsAll(replicas)) {
      return;
    }
    if (requests > 0) {
      load.add(coordinator, requests, roundTrips, nowMicros);
    }
    if (replicas.contains(coordinator)) {
      expected = new VoteLatencyModel(replicas, expected.distances().with(coordinator, roundTrips));
    }
  }

  /// Pins the leader to a replica, or unpins it if `node` is `NONE`. Unlike the cluster file's
  /// pins, this does not survive a restart.
  public void pin(NodeId node) {
    if (node.equals(NodeId.NONE) || replicas.contains(node)) {
      operatorPin = Optional.of(node);
    }
  }

  /// Returns the operator's last pin, which is `NONE` after an explicit unpin.
  public Optional<NodeId> operatorPin() {
    return operatorPin;
  }

  /// Returns the replica that should lead regardless of load, if any.
  public Optional<NodeId> pinned() {
    return operatorPin.or(() -> policy.pin(shard)).filter(replicas::contains);
  }

  /// Keeps the leader among some members while one of them is ready (rule B16).
  public void prefer(List<NodeId> members) {
    preferred = members.stream().filter(replicas::contains).toList();
  }

  private Optional<NodeId> preferredLeader(NodeId self, Predicate<NodeId> isReady) {
    return preferred.contains(self)
        ? Optional.of(self)
        : preferred.stream().filter(isReady).findFirst();
  }

  public void followLoadByDefault(boolean isDefault) {
    followsByDefault = isDefault;
  }

  /// Returns whether this shard's leader moves towards its load. By default only shards that span
  /// regions do so; others gain more from concentrating their leaders on one server (rule B13).
  private boolean followsLoad() {
    return policy.on() || (followsByDefault && spansRegions());
  }

  private boolean spansRegions() {
    return replicas.stream()
        .map(expected.distances()::from)
        .anyMatch(
            from -> replicas.stream().anyMatch(to -> from.getOrDefault(to, 0L) > REGION_MICROS));
  }

  /// Whether neither a pin, a leader region nor the origin of the load decides who leads.
  public boolean isUnconstrained() {
    return !followsLoad() && pinned().isEmpty() && preferred.isEmpty();
  }

  /// Returns whether leadership should return to the shard's preferred leader (its first replica),
  /// which is distant and was unavailable. Only the current leader remembers that outage. It must
  /// not hand over to a nearby server meanwhile, because that server would not know to hand the
  /// shard back.
  public boolean awaitsDistantFirst() {
    return firstWasAway && !isNearFirst;
  }

  public long requests(long nowMicros) {
    return Math.round(load.weight(nowMicros));
  }

  /// Adapts the placement to leader gathering, under which any server near the shard's first
  /// replica may lead in place of that replica (rule B9). If this leader is near the first replica,
  /// it keeps the shard. If it is distant, and any replica near the first one is down or low on
  /// disk space, it records that leadership should later return to the first replica.
  public void yieldToGathering(Predicate<NodeId> isNear, Predicate<NodeId> isUp, long nearMicros) {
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

  /// Resets the leader's state. Called while this replica does not lead.
  public void follow() {
    led = false;
    firstWasAway = false;
    load.clear();
  }

  /// Returns the move that this leader should make now, if any.
  ///
  /// @param present the electorate of its ballot
  /// @param isUp whether another replica is up and holds nearly all of the log
  /// @param hasRoom whether a replica has enough disk space to lead, as far as is known
  /// @param isSettled false while data is being copied, which only a pin or a full disk interrupts
  public Optional<Move> nextMove(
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
      return lowSpaceHandover(isReady, nowMicros);
    }
    long rested = nowMicros - restSinceMicros;
    Optional<NodeId> pin = pinned().or(() -> preferredLeader(self, isReady));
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

  /// Selects a successor for a leader that is low on disk space. Ready replicas are tried in
  /// rotation, since one may decline for reasons unknown here.
  private Optional<Move> lowSpaceHandover(Predicate<NodeId> isReady, long nowMicros) {
    List<NodeId> able = replicas.stream().filter(isReady).toList();
    if (able.isEmpty() || nowMicros - lowSpaceHandoverMicros < PIN_MICROS) {
      return Optional.empty();
    }
    lowSpaceHandoverMicros = nowMicros;
    return Optional.of(new Move.To(able.get(lowSpaceHandovers++ % able.size())));
  }

  private Optional<Move> byLoad(
      NodeId self, Electorate present, boolean stays, Predicate<NodeId> isReady, long nowMicros) {
    if (load.weight(nowMicros) < LOAD_MIN || !expected.distances().cover(replicas)) {
      return Optional.empty();
    }
    // If a member of the current electorate is unavailable, estimate the current latency without
    // the fast path: in a small electorate, one missing vote prevents a fast-path quorum.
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

  /// Returns a leader's possible electorates; only the empty one if the fast path is unavailable.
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
    return order.size() < wanted
        ? List.of(Electorate.EMPTY)
        : FastPathSettings.electorates(order, wanted);
  }

  private Choice choice(NodeId leader, Electorate electorate) {
    return new Choice(
        leader,
        electorate,
        load.average(roundTrips -> expected.voteMicros(roundTrips, leader, electorate)),
        load.average(roundTrips -> roundTrips.getOrDefault(leader, 0L)));
  }
}
