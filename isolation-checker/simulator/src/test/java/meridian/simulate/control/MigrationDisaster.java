package meridian.simulate.control;

import static meridian.simulate.control.SimOperator.SECONDS;
import static meridian.simulate.control.StalledChangeTest.join;
import static meridian.simulate.control.StalledChangeTest.move;
import static meridian.simulate.control.StalledChangeTest.replicas;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.directory.ChangeRefusedException;
import meridian.directory.ClusterMap;
import meridian.directory.MapRecovery;
import meridian.directory.ReplicaPlanner;
import meridian.directory.SplitPlanner;
import meridian.entry.Command;
import meridian.model.Key;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.node.Input;
import meridian.paxos.PaxosMessage;
import meridian.simulate.cluster.SimProcess;
import meridian.simulate.kernel.SeededRandom;

/// A scenario that loses a majority of the initial servers at one step of a split or merge of s1,
/// after which the operator rebuilds.
final class MigrationDisaster {
  static final ShardId S1 = new ShardId(1);
  static final ShardId S2 = new ShardId(2);

  private static final Set<Twist> RARE =
      Set.of(Twist.CANCELLATION, Twist.IRREVOCABLE, Twist.SECOND_MIGRATION);

  /// The steps of a migration, in order.
  enum Step {
    START,
    PLAN_PROPOSED,
    PIECE_SENT,
    END_PROPOSED,
    END_SENT,
    END_PROPOSED_BY_TARGET,
    END_RECORDED
  }

  /// The groups in which the survivor is cut off.
  enum Lag {
    SOURCE,
    TARGET,
    BOTH,
    /// The survivor exchanges no messages at all.
    ALL,
    /// No remaining node exchanges messages with the doomed servers.
    ALL_NODES
  }

  enum Twist {
    MERGE,
    SURVIVOR_LEADS,
    /// The operator cancels the plan when the survivor is cut off.
    CANCELLATION,
    /// Clients hear no outcome from the doomed servers, and retry after the rebuild.
    LOST_OUTCOMES,
    /// The doomed servers run for two more seconds, but reach no target.
    LINGERING,
    /// The doomed servers' messages to the target and to coordinators arrive after the rebuild.
    LATE_MESSAGES,
    TARGET_FIRST,
    RESTART_BEFORE,
    RESTART_AFTER,
    /// A split follows the recovery.
    NEXT_SPLIT,
    /// The plan began before the upgrade had finished, so it cannot be withdrawn.
    IRREVOCABLE,
    /// Other clients run transactions over several shards.
    WORKLOAD,
    /// The survivor restarts when it has applied the end of the plan.
    RESTART_AT_END,
    /// The shards move to another server right after their rebuild.
    MOVE,
    /// A second split follows the migration before the loss.
    SECOND_MIGRATION,
    /// No copied chunk arrives before the cancellation has taken effect.
    STALLED_COPY,
    /// The cluster starts with five servers instead of three.
    FIVE_REPLICAS,
    /// Two of the five initial servers survive.
    TWO_SURVIVORS,
    /// The second survivor is cut off together with the first.
    BOTH_LAG,
    /// The second survivor is lost after the rebuilds, and the operator rebuilds again.
    SECOND_DISASTER,
    /// The second survivor is lost as soon as the target answers.
    SECOND_DISASTER_EARLY,
    /// A merge that no survivor knows is planned again. Late messages precede its first copied
    /// chunk.
    SAME_MERGE
  }

  /// @param spared the shards that are on another server
  /// @param cut the step from which the survivor is cut off
  /// @param loss the step at which the other founders are lost
  record Schedule(List<ShardId> spared, Lag lag, Step cut, Step loss, Set<Twist> twists) {
    static Schedule draw(long seed) {
      SeededRandom chance = new SeededRandom(seed).split("schedule");
      Set<Twist> twists = EnumSet.range(Twist.MERGE, Twist.STALLED_COPY);
      twists.removeIf(twist -> chance.percent(RARE.contains(twist) ? 75 : 50));
      List<ShardId> spared = new ArrayList<>();
      if (chance.flip()) {
        spared.add(ShardId.DIRECTORY);
      }
      if (chance.flip()) {
        spared.add(twists.contains(Twist.MERGE) && chance.flip() ? S1 : S2);
      }
      List<Step> all = List.of(Step.values());
      List<Step> two = List.of(chance.pick(all), chance.pick(all));
      Lag lag = chance.pick(List.of(Lag.values()));
      // Drawn last, so that a seed keeps the rest of its schedule.
      EnumSet.range(Twist.FIVE_REPLICAS, Twist.SAME_MERGE).stream()
          .filter(any -> chance.flip())
          .forEach(twists::add);
      return new Schedule(spared, lag, Collections.min(two), Collections.max(two), twists);
    }

    void play() {
      playAndCheck(any -> {});
    }

    void playAndCheck(Consumer<MigrationDisaster> check) {
      try {
        StalledChangeTest.play(
            twists.contains(Twist.FIVE_REPLICAS) ? 5 : 3,
            (cluster, operator) -> {
              var disaster = new MigrationDisaster(cluster, operator, this);
              disaster.play();
              check.accept(disaster);
            });
      } catch (NeedsBackup documented) {
        assertTrue(
            lag != Lag.SOURCE || twists.contains(Twist.SECOND_MIGRATION),
            "the survivor has erased a shard");
      }
    }
  }

  /// The survivor has missed a whole split, and has no replica of the new shard.
  private static final class NeedsBackup extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  private final ControlCluster cluster;
  private final SimOperator operator;
  private final Schedule schedule;
  private final ShardId target;
  private final NodeId other;
  private final NodeId survivor;
  private final Optional<NodeId> secondSurvivor;
  private final List<NodeId> lost;
  private final List<Message> late = new ArrayList<>();
  private final List<Message> lateMaps = new ArrayList<>();
  private Step reached = Step.START;
  private boolean hasTargetAnswered;

  private MigrationDisaster(ControlCluster cluster, SimOperator operator, Schedule schedule) {
    this.cluster = cluster;
    this.operator = operator;
    this.schedule = schedule;
    this.target = schedule.twists().contains(Twist.MERGE) ? S2 : new ShardId(3);
    List<NodeId> founders = cluster.servers();
    List<NodeId> joined = join(operator, 1);
    schedule.spared().forEach(id -> move(operator, id, joined));
    operator.pause(2 * SECONDS);
    boolean leads = schedule.twists().contains(Twist.SURVIVOR_LEADS);
    NodeId kept =
        replicas(cluster, schedule.spared().contains(S1) ? S2 : S1)
            .filter(one -> one.group().barrierChosen() == leads)
            .map(one -> one.group().self())
            .findFirst()
            .orElseThrow();
    this.other = joined.getFirst();
    this.survivor = kept;
    this.lost = new ArrayList<>(founders);
    lost.remove(kept);
    this.secondSurvivor =
        has(Twist.FIVE_REPLICAS) && has(Twist.TWO_SURVIVORS)
            ? Optional.of(lost.removeLast())
            : Optional.empty();
  }

  private boolean has(Twist twist) {
    return schedule.twists().contains(twist);
  }

  private boolean isPast(Step step) {
    return reached.compareTo(step) >= 0;
  }

  private void play() {
    var increments = new Increments(cluster, operator, List.of(other, survivor));
    operator.pause(SECONDS);
    // A target that loses its copy may lose keys of any age.
    if (schedule.lag() == Lag.SOURCE || schedule.spared().contains(target)) {
      increments.requireAcknowledged();
    }
    if (has(Twist.WORKLOAD)) {
      operator.startClients();
    }
    operator.pause(SECONDS / 2);
    cedeUntilTheLoss();
    increments.requireFromNowOn();
    recover();
    if (has(Twist.SAME_MERGE)
        && has(Twist.MERGE)
        && operator.map().cuts().migrations().count() == 0) {
      mergeAgain();
    }
    // After a lost split, two targets can have the same shard number, and the checks cannot
    // distinguish them.
    if (has(Twist.NEXT_SPLIT)
        && !operator.map().shardMap().nextId().equals(target)
        && !has(Twist.SECOND_MIGRATION)) {
      splitAgain();
    }
    increments.check();
  }

  /// Fails unless a lost leader has handed off the keys, and the target has logged a withdrawal
  /// instead. Clients would notice a violation only if they wrote before the source shard learned
  /// of it.
  void checkLateMigrationIsRefused() {
    assertTrue(
        late.stream().anyMatch(ParticipantMessage.KeysMigrated.class::isInstance),
        "no migration was late");
    var logged =
        replicas(cluster, target).findFirst().orElseThrow().shardState().ownership().migrations();
    assertTrue(logged.last().orElseThrow().isWithdrawal(), "the target has taken the keys");
  }

  private void cedeUntilTheLoss() {
    cluster
        .world()
        .network()
        .tamper((from, to, m) -> isDelivered(from, to, m) ? List.of(0L) : List.of());
    operator.ask(lost.getFirst(), this::plan);
    runUntil(
        isCopyStalled()
            ? Step.PIECE_SENT
            : Collections.max(List.of(schedule.cut(), Step.PLAN_PROPOSED)));
    if (has(Twist.CANCELLATION)) {
      operator.ask(lost.getFirst(), server -> server.admin().cancelSplit(false));
    }
    if (has(Twist.SECOND_MIGRATION) && schedule.loss() == Step.END_RECORDED) {
      runUntil(Step.END_RECORDED);
      operator.ask(lost.getFirst(), MigrationDisaster::planNextSplit);
    }
    runUntil(schedule.loss());
    operator.pause(has(Twist.LINGERING) ? 2 * SECONDS : 0);
    lost.forEach(cluster::remove);
    operator.pause(SECONDS);
  }

  private ClusterMap plan(SimProcess server) throws ChangeRefusedException {
    return has(Twist.IRREVOCABLE)
        ? server.local().change(map -> planned(server.admin().splitPlanner(map)))
        : server.changeMap("a test", map -> planned(server.admin().splitPlanner(map)));
  }

  private ClusterMap planned(SplitPlanner splitPlanner) throws ChangeRefusedException {
    return has(Twist.MERGE) ? splitPlanner.merge(S1, S2) : splitPlanner.split(S1, Key.utf8("c"));
  }

  private static ClusterMap planNextSplit(SimProcess server) throws ChangeRefusedException {
    Key at = Key.utf8("d");
    return server.changeMap(
        "a test", map -> server.admin().splitPlanner(map).split(map.shardMap().owner(at).id(), at));
  }

  /// Runs until the migration reaches a step. The wait is limited, since a withdrawn plan skips
  /// some steps.
  private void runUntil(Step step) {
    long due = cluster.world().nowMicros() + 8 * SECONDS;
    while (!isPast(step) && cluster.world().nowMicros() < due) {
      operator.pause(2_000);
      if (operator.map().cuts().migrations().count() > 0) {
        reached = Step.END_RECORDED;
      }
    }
  }

  private boolean isDelivered(NodeId from, NodeId to, Message message) {
    reached = Collections.max(List.of(reached, stepOf(message)));
    if (lost.contains(from) && message instanceof ParticipantMessage.ToTarget) {
      late.add(message);
      if (message instanceof ParticipantMessage.KeysMigrated ceded) {
        lateMaps.add(new CoordinatorMessage.MapReply(ShardId.DIRECTORY, 0, ceded.map()));
      }
      if (stepOf(message).compareTo(schedule.loss()) >= 0) {
        return false;
      }
    }
    if (message instanceof ParticipantMessage.CopyKeys && isCopyStalled()) {
      return false;
    }
    boolean isOutcome =
        (message instanceof CoordinatorMessage.Voted v && !v.shard().equals(ShardId.DIRECTORY))
            || (message instanceof CoordinatorMessage.Status s
                && !s.shard().equals(ShardId.DIRECTORY));
    boolean isDropped =
        (has(Twist.LOST_OUTCOMES) && isOutcome && lost.contains(from))
            || (isOnSurvivorsSide(from) != isOnSurvivorsSide(to) && isCutOff(message));
    return cluster.admits(from, to) && !(isPast(schedule.cut()) && isDropped);
  }

  private boolean isCopyStalled() {
    return has(Twist.CANCELLATION) && has(Twist.STALLED_COPY) && !isPast(Step.END_PROPOSED);
  }

  private boolean isOnSurvivorsSide(NodeId node) {
    return schedule.lag() == Lag.ALL_NODES
        ? !lost.contains(node)
        : node.equals(survivor)
            || (has(Twist.BOTH_LAG) && secondSurvivor.equals(Optional.of(node)));
  }

  private boolean isCutOff(Message message) {
    return switch (schedule.lag()) {
      case SOURCE -> message instanceof PaxosMessage m && m.shard().equals(S1);
      case TARGET -> message instanceof PaxosMessage m && m.shard().equals(target);
      case BOTH -> message instanceof PaxosMessage m && !m.shard().equals(ShardId.DIRECTORY);
      case ALL, ALL_NODES -> true;
    };
  }

  private static Step stepOf(Message message) {
    return switch (message) {
      case ParticipantMessage.CopyKeys _ -> Step.PIECE_SENT;
      case ParticipantMessage.KeysMigrated _ -> Step.END_SENT;
      case PaxosMessage.Accept m ->
          m.entries().stream()
              .map(entry -> stepOf(m.shard(), entry.command()))
              .max(Comparator.naturalOrder())
              .orElse(Step.START);
      default -> Step.START;
    };
  }

  private static Step stepOf(ShardId shard, Command command) {
    if (!(command instanceof Command.Remap remap)) {
      return Step.START;
    }
    if (remap.map().migrations().plan().isPresent()) {
      return Step.PLAN_PROPOSED;
    }
    return shard.equals(S1) ? Step.END_PROPOSED : Step.END_PROPOSED_BY_TARGET;
  }

  private void recover() {
    // The delay lets clients write between a withdrawal and its arrival at the target.
    cluster
        .world()
        .network()
        .tamper(
            (from, to, m) -> {
              if (m instanceof ParticipantMessage.TargetReply r
                  && r.isDone()
                  && !hasTargetAnswered) {
                hasTargetAnswered = true;
                cluster.world().after(1_000, () -> deliverLate(late));
                if (has(Twist.SECOND_DISASTER_EARLY)) {
                  cluster.world().after(30_000, this::loseSecondSurvivor);
                }
              }
              if (m instanceof ParticipantMessage.KeysMigrated) {
                return List.of(has(Twist.LATE_MESSAGES) ? 6 * SECONDS / 5 : 0);
              }
              return cluster.admits(from, to) ? List.of(0L) : List.of();
            });
    restartIf(Twist.RESTART_BEFORE);
    if (has(Twist.RESTART_AT_END)) {
      restartAtEnd();
    }
    rebuild(ShardId.DIRECTORY);
    operator.await("all reports", this::rebuildAll);
    loseSecondSurvivor();
    operator.await("all reports", this::rebuildAll);
    restartIf(Twist.RESTART_AFTER);
    if (has(Twist.MOVE)) {
      moveAll();
    }
    operator.await(
        "the end of the plan", () -> rebuildAll() && !operator.map().cuts().isChanging());
    operator.pause(2 * SECONDS);
    deliverLate(late);
    // Delivered any earlier, these maps would route clients away from the source shard.
    deliverLate(lateMaps);
    operator.pause(2 * SECONDS);
    lost.forEach(id -> operator.set(id, ClusterMap.State.RETIRED));
  }

  private void loseSecondSurvivor() {
    if (has(Twist.SECOND_DISASTER) && secondSurvivor.filter(id -> !lost.contains(id)).isPresent()) {
      lost.add(secondSurvivor.orElseThrow());
      cluster.remove(lost.getLast());
    }
  }

  private boolean rebuildAll() {
    List<ShardId> all = List.copyOf(operator.map().shards().keySet());
    (has(Twist.TARGET_FIRST) ? all.reversed() : all).forEach(this::rebuild);
    ClusterMap map = operator.map();
    return MapRecovery.awaited(map).isEmpty() && !hasLostMember(map, ShardId.DIRECTORY);
  }

  private void rebuild(ShardId id) {
    // An initial member of a planned target opens its replica once it has read the map.
    if (lacksReplica(id)) {
      operator.pause(6 * SECONDS);
    }
    if (lacksReplica(id)) {
      if (operator.map().cuts().migrations().plan().filter(p -> p.target().equals(id)).isEmpty()) {
        throw new NeedsBackup();
      }
      // Only a withdrawal from before the loss may have erased the target.
      if (has(Twist.CANCELLATION)) {
        operator.ask(other, server -> server.admin().cancelSplit(false));
      }
      return;
    }
    operator.repeat(
        "the rebuild of " + id,
        // A second disaster may have stopped the directory again.
        server ->
            server
                .admin()
                .rebuild(hasLostMember(operator.map(), ShardId.DIRECTORY) ? ShardId.DIRECTORY : id),
        map -> !hasLostMember(map, id) || !toReplace().isEmpty());
    toReplace().forEach(operator::joinInPlaceOf);
  }

  /// The second rebuild of the directory awaits the servers that the first has given up.
  private List<NodeId> toReplace() {
    ClusterMap map = operator.map();
    return MapRecovery.awaitedServers(map).stream()
        .filter(
            id -> lost.contains(id) && map.node(id).orElseThrow().state() == ClusterMap.State.IN)
        .toList();
  }

  private boolean hasLostMember(ClusterMap map, ShardId id) {
    return map.shard(id).filter(one -> !Collections.disjoint(one.members(), lost)).isPresent();
  }

  private boolean lacksReplica(ShardId id) {
    return operator.map().shard(id).isPresent() && replicas(cluster, id).findAny().isEmpty();
  }

  private void moveAll() {
    for (ShardId id : operator.map().shards().keySet()) {
      operator
          .map()
          .shard(id)
          .filter(
              shard -> shard.members().equals(List.of(survivor)) && !id.equals(ShardId.DIRECTORY))
          .map(
              shard ->
                  List.of(
                      new ReplicaPlanner.MembershipOrder(
                          id, shard.configuration(), List.of(other))))
          .ifPresent(orders -> operator.ask(other, SimOperator.ordering(planner -> orders)));
    }
  }

  private void restartAtEnd() {
    boolean hasEnded =
        replicas(cluster, S1)
            .filter(one -> one.group().configuration().isRebuilt())
            .anyMatch(one -> one.shardState().ownership().migrations().count() > 0);
    cluster.world().after(20_000, hasEnded ? this::restart : this::restartAtEnd);
  }

  private void restart() {
    if (cluster.process(survivor).isPresent()) {
      cluster.world().machine(survivor).crash();
      cluster.world().machine(survivor).boot();
    }
  }

  private void restartIf(Twist twist) {
    if (has(twist)) {
      operator.restart(List.of(survivor));
      // Waits for the restarted survivor to connect. Until then, a rebuild would treat it as lost
      // and keep only the second survivor.
      secondSurvivor.ifPresent(any -> operator.pause(2 * SECONDS));
    }
  }

  private void deliverLate(List<Message> messages) {
    if (has(Twist.LATE_MESSAGES)) {
      for (Message message : messages.reversed()) {
        // Nodes no longer admit the real sender.
        var input = new Input.Deliver(other, Timestamp.ZERO, message);
        cluster.servers().forEach(to -> cluster.world().machine(to).arrive(input));
      }
    }
  }

  private void mergeAgain() {
    // Moves the target to another server, since only chunks between two servers can be delayed.
    move(operator, S2, List.of(other));
    cluster
        .world()
        .network()
        .tamper(
            (from, to, m) -> List.of(m instanceof ParticipantMessage.CopyKeys ? SECONDS / 2 : 0));
    operator.retryUntilDone("the same merge", this::plan);
    operator.await(
        "the end of that merge",
        () -> {
          deliverLate(late);
          return !operator.map().cuts().isChanging();
        });
  }

  private void splitAgain() {
    operator.retryUntilDone("another split", MigrationDisaster::planNextSplit);
    operator.await("the end of that split", () -> !operator.map().cuts().isChanging());
  }
}
