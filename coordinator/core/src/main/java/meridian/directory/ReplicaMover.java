package meridian.directory;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import meridian.directory.ClusterMap.Shard;
import meridian.directory.ClusterMap.State;
import meridian.directory.Rebalancer.Cause;
import meridian.directory.Rebalancer.Step;
import meridian.directory.ReplicaPlanner.MembershipOrder;
import meridian.model.Loops;
import meridian.model.NodeId;
import meridian.model.ShardId;

/// Executes the steps of a [Rebalancer], concurrently for different shards, and within a limit for
/// each server (rule N31). It continues a step while that makes progress: loads change constantly,
/// and a copy that restarts at each change never ends. It withdraws a step that stalls or delays
/// the replacement of a dead server, so that one step cannot block all others (rule N10).
public final class ReplicaMover {
  /// A membership request to send now.
  ///
  /// @param news a line for the event log, unless the request is a repetition
  public record Action(MembershipOrder order, Optional<String> news) {}

  /// The most concurrent moves to one server, and of the shards that one server holds.
  public record Limits(int incoming, int outgoing) {
    public static final Limits DEFAULT = new Limits(2, 4);
  }

  /// How long a move may go without log progress, in addition to the time needed to copy the
  /// shard's state. The total doubles with each failure.
  static final long STALL_TIMEOUT_MILLIS = 30_000;

  private static final long COPIED_BYTES_PER_MILLI = 1_000;
  private static final int DOUBLINGS_MAX = 6;
  private static final String STALLED = "the copy makes no progress";

  /// A round ends once this many moves have to wait. After the loss of a region, thousands do.
  private static final int BLOCKED_STEPS_MAX = 50;

  /// The number of stalls after which a shard yields to others. A single stall may be the target's
  /// fault.
  private static final int FAILURES_TO_YIELD = 2;

  /// How long a server gets no new replica of a shard after a copy of that shard to it has stalled.
  static final long COOLDOWN_MILLIS = 30_000;

  /// A move in progress.
  ///
  /// @param lagMin the smallest lag that the new replicas have reached, in log slots
  /// @param progressMillis when they reached that lag
  private record Attempt(Step step, long lagMin, long progressMillis) {}

  private record Failure(Cause cause, MembershipOrder order, List<NodeId> targets, long atMillis) {}

  /// What the choice of new moves depends on, apart from failures.
  private record Inputs(
      ClusterMap map,
      ClusterMeasurements reports,
      List<NodeId> up,
      List<NodeId> lost,
      Set<ShardId> moving,
      Map<ShardId, ForeignCopies.Copy> foreign) {}

  private final Limits limits;
  private final Function<ClusterMap, Map<ShardId, NodeId>> pins;
  private final Rebalancer rebalancer = new Rebalancer();
  private final ForeignCopies foreignCopies = new ForeignCopies();
  private final Map<ShardId, List<Failure>> failures = new TreeMap<>();
  private final Map<ShardId, Attempt> attempts = new TreeMap<>();
  private Optional<Inputs> lastPlanned = Optional.empty();

  public ReplicaMover(Limits limits) {
    this(limits, _ -> Map.of());
  }

  /// @param pins finds the pinned leaders, whose replicas balancing leaves in place
  public ReplicaMover(Limits limits, Function<ClusterMap, Map<ShardId, NodeId>> pins) {
    this.pins = pins;
    this.limits = limits;
  }

  /// Returns the requests to send now: withdrawals first, then the others in the order of their
  /// shards.
  ///
  /// @param nowMillis a monotonic clock reading
  public List<Action> next(
      ClusterMap map, Predicate<NodeId> isUp, ClusterMeasurements reports, long nowMillis) {
    failures.values().removeIf(ofShard -> !isOpen(ofShard.getFirst().order(), map));
    attempts.values().removeIf(attempt -> !isOpen(attempt.step().order(), map));
    List<NodeId> lost = rebalancer.lost(map, isUp, nowMillis);
    ForeignCopies.Survey foreign =
        foreignCopies.survey(
            map,
            isUp,
            reports,
            attempts.keySet(),
            shard -> stallTimeoutMillis(shard, reports),
            nowMillis);
    List<Action> actions =
        withdrawIf(
            map,
            attempt ->
                obstacle(attempt.step(), map, isUp)
                    .or(() -> checkProgress(attempt, map, reports, nowMillis)));
    foreign.toWithdraw().forEach(shard -> actions.add(withdraw(shard, STALLED)));
    Set<ShardId> moving = Set.copyOf(attempts.keySet());
    var inputs =
        Optional.of(
            new Inputs(
                map,
                reports,
                map.nodes().keySet().stream().filter(isUp).toList(),
                lost,
                moving,
                foreign.running()));
    if (actions.isEmpty() && !(failures.isEmpty() && inputs.equals(lastPlanned))) {
      lastPlanned = inputs;
      var round =
          new PlanningRound(
              allowingBalance(map, isUp, reports), isUp, reports, lost, pins.apply(map));
      actions.addAll(plan(round, foreign, map, isUp, nowMillis));
    }
    if (!actions.isEmpty()) {
      lastPlanned = Optional.empty();
    }
    attempts.forEach(
        (id, attempt) ->
            actions.add(
                moving.contains(id)
                    ? new Action(attempt.step().order(), Optional.empty())
                    : begin(attempt.step())));
    return actions;
  }

  private List<Action> withdrawIf(ClusterMap map, Function<Attempt, Optional<String>> reason) {
    List<Action> withdrawals = new ArrayList<>();
    for (Attempt attempt : List.copyOf(attempts.values())) {
      reason
          .apply(attempt)
          .ifPresent(
              why -> {
                attempts.remove(attempt.step().order().shard());
                withdrawals.add(withdraw(shardOf(attempt.step(), map), why));
              });
    }
    return withdrawals;
  }

  /// Records a move's progress or its stall, and returns the reason to withdraw a stalled one.
  private Optional<String> checkProgress(
      Attempt last, ClusterMap map, ClusterMeasurements reports, long nowMillis) {
    Step step = last.step();
    Shard shard = shardOf(step, map);
    Attempt present = progressed(last, reports.of(shard.shard()), nowMillis);
    attempts.put(step.order().shard(), present);
    if (nowMillis - present.progressMillis() > stallTimeoutMillis(shard, reports)) {
      failures
          .computeIfAbsent(step.order().shard(), _ -> new ArrayList<>())
          .add(new Failure(step.cause(), step.order(), stalled(step, shard, reports), nowMillis));
      return Optional.of(STALLED);
    }
    return Optional.empty();
  }

  /// Starts moves of the most urgent cause that has any, or returns the withdrawals that must come
  /// first.
  private List<Action> plan(
      PlanningRound round,
      ForeignCopies.Survey foreign,
      ClusterMap map,
      Predicate<NodeId> isUp,
      long nowMillis) {
    var slots = new CopySlots(map, isUp, limits);
    attempts.values().forEach(attempt -> count(attempt.step(), round, slots, map));
    for (Cause cause : Cause.values()) {
      Optional<Step> first =
          round.steps(cause, _ -> true, resting(cause, nowMillis), _ -> false).findFirst();
      if (first.isPresent()) {
        List<Action> withdrawals =
            withdrawIf(
                map,
                attempt -> first.filter(next -> displaces(next, attempt.step())).map(Step::why));
        if (withdrawals.isEmpty()) {
          // The replacement of a dead server waits only for other repairs (rule N10).
          foreign.running().values().stream()
              .filter(
                  copy ->
                      cause != Cause.REPLACEMENT || !copy.shard().members().stream().allMatch(isUp))
              .forEach(copy -> count(copy, round, slots));
          start(cause, round, slots, map, nowMillis);
        }
        return withdrawals;
      }
    }
    return List.of();
  }

  private static boolean displaces(Step next, Step step) {
    return next.cause() == Cause.REPLACEMENT && step.cause() != Cause.REPLACEMENT;
  }

  private void start(
      Cause cause, PlanningRound round, CopySlots slots, ClusterMap map, long nowMillis) {
    SortedSet<Integer> ranks = new TreeSet<>(Set.of(0));
    failures.keySet().forEach(shard -> ranks.add(rank(shard)));
    for (int rank : ranks) {
      Predicate<Shard> mayMove = shard -> slots.maySend(shard) && rank(shard.shard().id()) == rank;

      Iterator<Step> steps =
          round.steps(cause, mayMove, resting(cause, nowMillis), slots::isBusy).iterator();
      int blocked = 0;
      while (blocked < BLOCKED_STEPS_MAX && steps.hasNext()) {
        Step step = withUntriedTarget(steps.next(), round, slots);
        Shard shard = shardOf(step, map);
        if (mayMove.test(shard) && targets(step, shard).stream().noneMatch(slots::isBusy)) {
          attempts.put(step.order().shard(), new Attempt(step, Long.MAX_VALUE, nowMillis));
          count(step, round, slots, map);
        } else {
          blocked++;
        }
      }
    }
  }

  private static void count(Step step, PlanningRound round, CopySlots slots, ClusterMap map) {
    Shard shard = shardOf(step, map);
    round.assume(step.order());
    slots.take(shard, targets(step, shard));
  }

  /// A report does not say which member leaves, so all are assumed to stay.
  private static void count(ForeignCopies.Copy copy, PlanningRound round, CopySlots slots) {
    Shard shard = copy.shard();
    List<NodeId> holders =
        Stream.concat(shard.members().stream(), copy.targets().stream()).toList();
    round.assume(new MembershipOrder(shard.shard().id(), shard.configuration(), holders));
    slots.take(shard, copy.targets());
  }

  /// Lower ranks move first. A shard whose moves keep stalling yields to equally urgent shards with
  /// fewer stalls; with several possible targets it would otherwise always come first.
  private int rank(ShardId shard) {
    int failed = failuresOf(shard).size();
    return failed < FAILURES_TO_YIELD ? 0 : failed;
  }

  /// Prefers a target that has not stalled on this shard. Otherwise two stalling targets would
  /// alternate forever.
  private Step withUntriedTarget(Step step, PlanningRound round, CopySlots slots) {
    ShardId id = step.order().shard();
    return failuresOf(id).isEmpty()
        ? step
        : round
            .steps(
                step.cause(),
                shard -> shard.shard().id().equals(id),
                this::hasStalled,
                slots::isBusy)
            .findFirst()
            .orElse(step);
  }

  private static Shard shardOf(Step step, ClusterMap map) {
    return map.shard(step.order().shard()).orElseThrow();
  }

  private boolean hasStalled(ShardId shard, NodeId target) {
    return failuresOf(shard).stream().anyMatch(any -> any.targets().contains(target));
  }

  private List<Failure> failuresOf(ShardId shard) {
    return failures.getOrDefault(shard, List.of());
  }

  /// Returns the map with balancing disabled while others are moving replicas, or while the cluster
  /// still has its initial layout. A copy to a server that is down does not count: if the request
  /// to cancel it were lost, it would block balancing forever.
  private ClusterMap allowingBalance(
      ClusterMap map, Predicate<NodeId> isUp, ClusterMeasurements reports) {
    boolean isCopying =
        reports.shards().entrySet().stream()
            .filter(report -> !attempts.containsKey(report.getKey()))
            .flatMap(
                report ->
                    report.getValue().copies().keySet().stream()
                        .filter(node -> !isMember(node, report.getKey(), map)))
            .anyMatch(isUp);
    return map.changes() > 0 && !isCopying
        ? map
        : map.with(new Automation(map.automation().replaceAfter(), false));
  }

  private static boolean isMember(NodeId node, ShardId id, ClusterMap map) {
    return map.shard(id).filter(shard -> shard.members().contains(node)).isPresent();
  }

  private static boolean isOpen(MembershipOrder order, ClusterMap map) {
    return map.shard(order.shard())
        .filter(now -> now.configuration() == order.present())
        .isPresent();
  }

  /// Tests whether a copy of a shard to a node has stalled recently.
  private BiPredicate<ShardId, NodeId> resting(Cause cause, long nowMillis) {
    return (shard, target) ->
        Loops.any(
            failuresOf(shard),
            failure ->
                failure.cause() == cause
                    && failure.targets().contains(target)
                    && nowMillis - failure.atMillis() < COOLDOWN_MILLIS);
  }

  private static Attempt progressed(
      Attempt last, Optional<ClusterMeasurements.Shard> report, long nowMillis) {
    long lag =
        report.stream()
            .flatMap(one -> one.copies().values().stream())
            .max(Long::compare)
            .orElse(Long.MAX_VALUE);
    return lag < last.lagMin() ? new Attempt(last.step(), lag, nowMillis) : last;
  }

  private long stallTimeoutMillis(Shard shard, ClusterMeasurements reports) {
    long bytes =
        reports.of(shard.shard()).map(one -> one.bytes().total() + one.uncountedBytes()).orElse(0L);
    long failed = failuresOf(shard.shard().id()).size();
    return (STALL_TIMEOUT_MILLIS + bytes / COPIED_BYTES_PER_MILLI)
        << Math.min(failed, DOUBLINGS_MAX);
  }

  /// Returns a reason to withdraw a step, other than a stall.
  private static Optional<String> obstacle(Step step, ClusterMap map, Predicate<NodeId> isUp) {
    Shard shard = shardOf(step, map);
    for (NodeId target : targets(step, shard)) {
      if (!isUp.test(target) || !isIn(target, map)) {
        return Optional.of(target + " cannot take a replica now");
      }
    }
    if (step.cause() == Cause.DRAIN
        && shard.members().stream()
            .allMatch(member -> step.order().members().contains(member) || isIn(member, map))) {
      return Optional.of("the drain was undone");
    }
    return Optional.empty();
  }

  private static boolean isIn(NodeId id, ClusterMap map) {
    return map.node(id).filter(node -> node.state() == State.IN).isPresent();
  }

  private static List<NodeId> targets(Step step, Shard shard) {
    return step.order().members().stream().filter(any -> !shard.members().contains(any)).toList();
  }

  /// Returns the step's target servers that lag the most. Only these are blamed for the stall and
  /// avoided for a while. The other targets stay eligible, since the next attempt may need them to
  /// meet a placement policy.
  private static List<NodeId> stalled(Step step, Shard shard, ClusterMeasurements reports) {
    Map<NodeId, Long> lags =
        reports
            .of(shard.shard())
            .<Map<NodeId, Long>>map(ClusterMeasurements.Shard::copies)
            .orElse(Map.of());
    List<NodeId> targets = targets(step, shard);
    long lagMax =
        targets.stream().mapToLong(any -> lags.getOrDefault(any, Long.MAX_VALUE)).max().orElse(0);
    return targets.stream()
        .filter(any -> lags.getOrDefault(any, Long.MAX_VALUE) == lagMax)
        .toList();
  }

  private static Action begin(Step step) {
    MembershipOrder order = step.order();
    String news =
        "%s: moving the replicas of %s to %s"
            .formatted(step.why(), order.shard(), MapText.names(order.members()));
    return new Action(order, Optional.of(news));
  }

  private static Action withdraw(Shard shard, String why) {
    ShardId id = shard.shard().id();
    return new Action(
        new MembershipOrder(id, shard.configuration(), shard.members()),
        Optional.of("%s: %s stays on %s".formatted(why, id, MapText.names(shard.members()))));
  }
}
