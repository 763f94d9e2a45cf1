package meridian.directory;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import meridian.model.KeyRange;
import meridian.model.Migrations;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.SqlSpace;
import meridian.model.Timestamp;
import meridian.state.StateMessage.Inspection;

/// What a recovery does with each shard, and what that loses (rule N26). It is a pure function of
/// the servers' answers, so an interrupted recovery continues from a new plan.
///
/// @param shards in the order of their rebuilds: the directory first, since it records the others
public record RecoveryPlan(ClusterMap map, List<Shard> shards) {
  public enum Fate {
    /// The shard can elect a leader, and loses nothing.
    INTACT,
    /// It continues from its survivors, without the commits that they lack.
    REBUILD,
    /// Like `REBUILD`, but the survivors have not finished copying keys that another shard has
    /// handed off. Any of those may be lost, however old.
    INCOMPLETE,
    /// It has keys, but no usable replica.
    LOST,
    /// It has neither keys nor a usable replica.
    EMPTY,

    /// It has lost its majority, but this recovery is restricted to another shard.
    DEFERRED;

    public boolean isRebuilt() {
      return this == REBUILD || this == INCOMPLETE;
    }

    public boolean losesKeys() {
      return this == INCOMPLETE || this == LOST;
    }
  }

  /// The plan for one shard.
  ///
  /// @param size how many members it has
  /// @param best the replica with the best log
  /// @param second the other replica that a rebuild would keep
  /// @param completeThrough the best replica has all commits up to this timestamp
  public record Shard(
      ShardId id,
      Fate fate,
      int size,
      Optional<NodeId> best,
      Optional<NodeId> second,
      Optional<NodeId> leader,
      Timestamp completeThrough) {}

  /// @param inspections the answer of each shard's best replica, if it has a usable one
  public static RecoveryPlan of(
      ClusterMap map,
      SortedMap<ShardId, SurvivingReplicas> replicas,
      Map<ShardId, Inspection> inspections) {
    List<Shard> shards = new ArrayList<>();
    replicas.forEach(
        (id, left) ->
            shards.add(
                new Shard(
                    id,
                    left.canElect() ? Fate.INTACT : fate(map, id, inspections),
                    left.newest().members().size(),
                    left.best(),
                    left.second(),
                    left.leader(),
                    Optional.ofNullable(inspections.get(id))
                        .map(Inspection::completeThrough)
                        .orElse(Timestamp.ZERO))));
    return new RecoveryPlan(map, List.copyOf(shards));
  }

  private static Fate fate(ClusterMap map, ShardId id, Map<ShardId, Inspection> inspections) {
    Inspection own = inspections.get(id);
    if (id.equals(ShardId.DIRECTORY)) {
      return own == null ? Fate.LOST : Fate.REBUILD;
    }
    KeyRange recorded = map.shard(id).orElseThrow().shard().range();
    Optional<KeyRange> incoming = handedOff(map, id, inspections);
    if (own == null) {
      return recorded.isEmpty() && incoming.isEmpty() ? Fate.EMPTY : Fate.LOST;
    }
    boolean lacksRecorded =
        own.migrations() < map.cuts().migrations().count()
            && !recorded.isEmpty()
            && !own.keys().covers(recorded);
    boolean lacksIncoming = incoming.filter(keys -> !own.keys().covers(keys)).isPresent();
    return lacksRecorded || lacksIncoming ? Fate.INCOMPLETE : Fate.REBUILD;
  }

  /// The keys that a source's log has given to `target`, although the map shows only the plan.
  private static Optional<KeyRange> handedOff(
      ClusterMap map, ShardId target, Map<ShardId, Inspection> inspections) {
    Migrations migrations = map.cuts().migrations();
    return migrations
        .plan()
        .filter(
            plan -> {
              Inspection source = inspections.get(plan.from());
              return plan.target().equals(target)
                  && source != null
                  && source.migrations() > migrations.count()
                  && !source.keys().overlaps(plan.keys());
            })
        .map(Migrations.Plan::keys);
  }

  /// Returns the plan of a recovery that rebuilds no shard but `id` and the directory.
  public RecoveryPlan restrictedTo(ShardId id) {
    UnaryOperator<Shard> restricted =
        one ->
            one.id().equals(id)
                    || one.equals(directory())
                    || one.fate() == Fate.INTACT
                    || one.fate() == Fate.EMPTY
                ? one
                : new Shard(
                    one.id(),
                    Fate.DEFERRED,
                    one.size(),
                    one.best(),
                    one.second(),
                    one.leader(),
                    one.completeThrough());
    return new RecoveryPlan(map, shards.stream().map(restricted).toList());
  }

  /// The key ranges of the shards with a fate.
  public List<KeyRange> keys(Fate fate) {
    return with(fate::equals).stream()
        .map(shard -> map.shard(shard.id()).orElseThrow().shard().range())
        .toList();
  }

  /// The deferred shards without which the caches of SQL connections cannot be invalidated.
  public List<ShardId> deferredSqlShards() {
    return with(Fate.DEFERRED::equals).stream()
        .map(Shard::id)
        .filter(id -> RebuildHistory.mayHold(map, id, KeyRange.prefix(SqlSpace.ROOT)))
        .toList();
  }

  public Shard directory() {
    return shards.getFirst();
  }

  public List<Shard> with(Predicate<Fate> fate) {
    return shards.stream().filter(shard -> fate.test(shard.fate())).toList();
  }

  /// Whether a split waits for a target that cannot answer, which keeps its source from serving.
  public boolean mustCancelSplit() {
    return map.cuts()
        .migrations()
        .plan()
        .filter(
            plan ->
                !plan.isMerge()
                    && plan.withdrawal() != Migrations.Withdrawal.REQUESTED
                    && plan.withdrawal() != Migrations.Withdrawal.NEVER)
        .filter(
            plan ->
                with(fate -> fate == Fate.EMPTY || fate == Fate.LOST).stream()
                    .anyMatch(shard -> shard.id().equals(plan.target())))
        .isPresent();
  }

  /// The shards that have yet to elect a leader, or to report their keys to a rebuilt directory. A
  /// report may reveal another shard to rebuild. It is not awaited if it may depend on a lost or
  /// deferred shard.
  public List<ShardId> unsettled() {
    List<String> awaited =
        with(fate -> fate == Fate.LOST || fate == Fate.DEFERRED).isEmpty()
            ? MapRecovery.awaited(map)
            : List.of();
    return with(Fate.INTACT::equals).stream()
        .filter(shard -> shard.leader().isEmpty() || awaited.contains(shard.id().toString()))
        .map(Shard::id)
        .toList();
  }
}
