package meridian.directory;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import meridian.directory.ClusterMap.Shard;
import meridian.directory.ClusterMap.State;
import meridian.directory.Rebalancer.Cause;
import meridian.directory.Rebalancer.Step;
import meridian.directory.ReplicaPlanner.MembershipOrder;
import meridian.model.NodeId;
import meridian.model.ShardId;

/// Executes the steps of a [Rebalancer], one at a time. It continues a step while that makes
/// progress: loads change constantly, and a copy that restarts at each change never ends. It
/// withdraws a step that stalls or delays the replacement of a dead server, so that one step cannot
/// block all others (rule N10).
public final class ReplicaMover {
  /// A membership request to send now.
  ///
  /// @param news a line for the event log, unless the request is a repetition
  public record Action(MembershipOrder order, Optional<String> news) {}

  /// How long a move may go without log progress, in addition to the time needed to copy the
  /// shard's state. The total doubles with each failure.
  static final long STALL_TIMEOUT_MILLIS = 30_000;

  private static final long COPIED_BYTES_PER_MILLI = 1_000;
  private static final int DOUBLINGS_MAX = 6;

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

  private final Rebalancer rebalancer = new Rebalancer();
  private final List<Failure> failures = new ArrayList<>();
  private Optional<Attempt> attempt = Optional.empty();

  /// @param nowMillis a monotonic clock reading
  public Optional<Action> next(
      ClusterMap map, Predicate<NodeId> isUp, ClusterMeasurements reports, long nowMillis) {
    failures.removeIf(failure -> !isOpen(failure.order(), map));
    Optional<Step> planned =
        plan(allowingBalance(map, isUp, reports), isUp, reports, nowMillis)
            .map(step -> withUntriedTarget(step, map, isUp, reports, nowMillis));
    Optional<Attempt> open = attempt.filter(last -> isOpen(last.step().order(), map));
    if (open.isEmpty()) {
      attempt = planned.map(step -> new Attempt(step, Long.MAX_VALUE, nowMillis));
      return planned.map(ReplicaMover::begin);
    }
    Step step = open.get().step();
    Shard shard = map.shard(step.order().shard()).orElseThrow();
    Attempt present = progressed(open.get(), reports.of(shard.shard()), nowMillis);
    Optional<String> obstacle = obstacle(step, map, isUp, planned);
    if (obstacle.isEmpty()
        && nowMillis - present.progressMillis() > stallTimeoutMillis(shard, reports)) {
      failures.add(
          new Failure(step.cause(), step.order(), stalled(step, shard, reports), nowMillis));
      obstacle = Optional.of("the copy makes no progress");
    }
    attempt = obstacle.isEmpty() ? Optional.of(present) : Optional.empty();
    return Optional.of(
        obstacle
            .map(why -> withdraw(shard, why))
            .orElse(new Action(step.order(), Optional.empty())));
  }

  /// Chooses the next move. A shard whose moves keep stalling yields to equally urgent shards with
  /// fewer stalls; with several possible targets it would otherwise always come first.
  private Optional<Step> plan(
      ClusterMap map, Predicate<NodeId> isUp, ClusterMeasurements reports, long nowMillis) {
    Rebalancer.Avoided resting =
        (cause, shard, target) -> isCoolingDown(cause, shard, target, nowMillis);
    Optional<Step> first = rebalancer.next(map, isUp, reports, nowMillis, resting);
    long failed = first.map(step -> failuresOf(step.order().shard())).orElse(0L);
    if (failed < FAILURES_TO_YIELD) {
      return first;
    }
    Rebalancer.Avoided yielding =
        (cause, shard, target) ->
            failuresOf(shard) >= failed || resting.contains(cause, shard, target);
    return rebalancer
        .next(map, isUp, reports, nowMillis, yielding)
        .filter(other -> other.cause() == first.orElseThrow().cause())
        .or(() -> first);
  }

  /// Prefers a target that has not stalled on this shard. Otherwise two stalling targets would
  /// alternate forever.
  private Step withUntriedTarget(
      Step step,
      ClusterMap map,
      Predicate<NodeId> isUp,
      ClusterMeasurements reports,
      long nowMillis) {
    ShardId id = step.order().shard();
    if (failuresOf(id) == 0) {
      return step;
    }
    Rebalancer.Avoided tried =
        (cause, shard, target) ->
            cause != step.cause() || !shard.equals(id) || hasStalled(shard, target);
    return rebalancer.next(map, isUp, reports, nowMillis, tried).orElse(step);
  }

  private boolean hasStalled(ShardId shard, NodeId target) {
    return failures.stream()
        .anyMatch(any -> any.order().shard().equals(shard) && any.targets().contains(target));
  }

  private long failuresOf(ShardId shard) {
    return failures.stream().filter(any -> any.order().shard().equals(shard)).count();
  }

  /// Returns the map with balancing disabled while replicas are being copied, or while the cluster
  /// still has its initial layout. A copy to a server that is down does not count: if the request
  /// to cancel it were lost, it would block balancing forever.
  private static ClusterMap allowingBalance(
      ClusterMap map, Predicate<NodeId> isUp, ClusterMeasurements reports) {
    boolean isCopying =
        reports.shards().values().stream()
            .flatMap(shard -> shard.copies().keySet().stream())
            .anyMatch(isUp);
    return map.changes() > 0 && !isCopying
        ? map
        : map.with(new Automation(map.automation().replaceAfter(), false));
  }

  private static boolean isOpen(MembershipOrder order, ClusterMap map) {
    return map.shard(order.shard())
        .filter(now -> now.configuration() == order.present())
        .isPresent();
  }

  private boolean isCoolingDown(Cause cause, ShardId shard, NodeId target, long nowMillis) {
    return failures.stream()
        .filter(failure -> failure.cause() == cause && failure.order().shard().equals(shard))
        .anyMatch(
            failure ->
                failure.targets().contains(target)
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
    long failed = failuresOf(shard.shard().id());
    return (STALL_TIMEOUT_MILLIS + bytes / COPIED_BYTES_PER_MILLI)
        << Math.min(failed, DOUBLINGS_MAX);
  }

  /// Returns a reason to withdraw a step, other than a stall.
  private static Optional<String> obstacle(
      Step step, ClusterMap map, Predicate<NodeId> isUp, Optional<Step> planned) {
    Shard shard = map.shard(step.order().shard()).orElseThrow();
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
    return planned
        .filter(next -> next.cause() == Cause.REPLACEMENT && step.cause() != Cause.REPLACEMENT)
        .map(Step::why);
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
