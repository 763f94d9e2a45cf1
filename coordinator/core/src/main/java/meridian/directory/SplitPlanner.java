package meridian.directory;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Migrations;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;

/// Plans the migrations that split and merge shards, or refuses with a reason.
public final class SplitPlanner {
  /// The maximum length of a split key. It is small because every copy of the map stores all of
  /// them.
  public static final int SPLIT_KEY_BYTES_MAX = 240;

  private final ClusterMap map;
  private final ShardMap shards;
  private final ReplicaPlanner planner;

  public SplitPlanner(ClusterMap map, ReplicaPlanner planner) {
    this.map = map;
    this.shards = map.shardMap();
    this.planner = planner;
  }

  ShardMap shards() {
    return shards;
  }

  /// Plans the migration of a shard's keys from `at` onward to a new shard. Plans nothing if that
  /// split is already planned or done.
  public ClusterMap split(ShardId id, Key at) throws ChangeRefusedException {
    KeyRange keys = keysOf(id);
    checkLength(at);
    KeyRange ceded = new KeyRange(at, keys.end());
    boolean isPlanned =
        shards
            .migrations()
            .plan()
            .filter(plan -> plan.from().equals(id) && plan.keys().equals(ceded))
            .isPresent();
    if (map.cuts().merging().isEmpty() && (isPlanned || keys.end().equals(Optional.of(at)))) {
      return map.with(map.cuts().with(at, false));
    }
    checkIdle();
    if (!keys.contains(at)) {
      throw new ChangeRefusedException(
          "%s is not a key of %s, but of %s: split that".formatted(at, id, shards.owner(at).id()));
    }
    if (keys.start().equals(at)) {
      throw new ChangeRefusedException(
          "%s is the first key of %s: name a later one".formatted(at, id));
    }
    return toNewShard(id, ceded, planner.bytesFrom(planner.shard(id).shard(), at));
  }

  /// Plans the merge of two adjacent shards. Returns the same map if it is already planned or done.
  public ClusterMap merge(ShardId one, ShardId other) throws ChangeRefusedException {
    if (areMerged(one, other)) {
      return map;
    }
    KeyRange first = keysOf(one);
    KeyRange second = keysOf(other);
    Key cut =
        first
            .end()
            .filter(second.start()::equals)
            .or(() -> second.end().filter(first.start()::equals))
            .orElseThrow(
                () ->
                    new ChangeRefusedException(
                        "%s and %s are not neighbours: `meridian admin shards` shows their keys"
                            .formatted(one, other)));
    if (map.cuts().merging().equals(Optional.of(cut))) {
      return map;
    }
    checkIdle();
    for (Policy policy : map.wishes().policies().values()) {
      if (policy.boundaries().anyMatch(cut::equals)) {
        throw new ChangeRefusedException(
            "the policy for %s needs a shard to begin at %s: remove it first"
                .formatted(policy.prefix(), cut));
      }
    }
    return mergeAt(cut);
  }

  /// Whether one shard has recently handed off all its keys, and the keys of both now share a shard
  /// or are about to.
  private boolean areMerged(ShardId one, ShardId other) {
    List<Key> starts =
        Stream.of(one, other).flatMap(id -> lastKeysOf(id).stream()).map(KeyRange::start).toList();
    if (starts.size() < 2 || one.equals(other)) {
      return false;
    }
    ShardMap.Shard left = shards.owner(Collections.min(starts));
    Optional<Key> cut = Optional.of(Collections.max(starts));
    return left.range().contains(cut.get())
        || (left.range().end().equals(cut) && map.cuts().merging().equals(cut));
  }

  private Optional<KeyRange> lastKeysOf(ShardId id) {
    return shards
        .find(id)
        .map(ShardMap.Shard::range)
        .filter(keys -> !keys.isEmpty())
        .or(
            () ->
                shards.migrations().recent().reversed().stream()
                    .filter(made -> made.from().equals(id))
                    .map(Migrations.Made::keys)
                    .findFirst());
  }

  /// Plans the next migration of the merge at a boundary. Normally the left shard hands its keys to
  /// the right one, which must meet two conditions. It must have the higher number; otherwise two
  /// maps could partition a transaction differently but yield the same participant list, and votes
  /// on the two could not be told apart (rule H1). It must also hold no stale copies from a
  /// withdrawn merge, which would bring back deleted values (rule H11). If either condition fails,
  /// the right shard first hands all its keys to a new shard.
  ClusterMap mergeAt(Key cut) throws ChangeRefusedException {
    ShardMap.Shard right = shards.owner(cut);
    if (!right.range().start().equals(cut)) {
      return map.with(map.cuts().with(cut, false).merging(Optional.empty()));
    }
    ShardMap.Shard left = shards.shards().get(shards.shards().indexOf(right) - 1);
    planner.checkMajority(left.id(), left.replicas());
    planner.checkMajority(right.id(), right.replicas());
    long leftBytes = planner.bytesFrom(left, left.range().start());
    ClusterMap planned;
    if (right.id().compareTo(left.id()) > 0 && !shards.mayHoldStaleCopies(right.id())) {
      planner.checkSpace(right.replicas(), leftBytes);
      planned =
          map.with(
              shards.planning(new Migrations.Plan(left.id(), right.id(), left.range(), List.of())));
    } else {
      planned = toNewShard(right.id(), right.range(), leftBytes + planner.bytesFrom(right, cut));
    }
    return planned.with(planned.cuts().merging(Optional.of(cut)));
  }

  /// @param bytes the amount of data that the new shard will receive
  private ClusterMap toNewShard(ShardId from, KeyRange keys, long bytes)
      throws ChangeRefusedException {
    List<NodeId> founders = planner.founders(planner.shard(from), keys, bytes);
    planner.checkSpace(founders, bytes);
    return map.with(shards.planning(new Migrations.Plan(from, shards.nextId(), keys, founders)));
  }

  /// Lets the source withdraw the planned migration if the copy stalls, which would otherwise block
  /// garbage collection forever (rule H10).
  public static ClusterMap withdrawable(ClusterMap map) {
    return with(map, map.cuts().migrations().with(Migrations.Withdrawal.IF_STALLED));
  }

  /// Lets the source withdraw a stalled merge into an existing shard, so that it cannot run forever
  /// (rule H11).
  public static ClusterMap withdrawableMerge(ClusterMap map) {
    return with(map, map.cuts().migrations().withdrawableMerge());
  }

  /// Returns a map that asks the source shard to withdraw the migration. The source may already
  /// have handed off the keys.
  public static ClusterMap cancelled(ClusterMap map) throws ChangeRefusedException {
    Migrations.Plan plan =
        map.cuts()
            .migrations()
            .plan()
            .orElseThrow(() -> new ChangeRefusedException("no split or merge is in progress"));
    if (plan.withdrawal() == Migrations.Withdrawal.NEVER) {
      throw new ChangeRefusedException(
          MapText.readable(MapText.migration(plan))
              + ": it began before `meridian admin upgrade finish`, and cannot be cancelled. It ends"
              + " once a majority of "
              + plan.target()
              + " is up and has disk space for the copy");
    }
    return with(map, map.cuts().migrations().with(Migrations.Withdrawal.REQUESTED));
  }

  /// Returns the map without any request that shard `from` cancel its migration. The request may
  /// have come too late, and a rebuilt shard would obey it although the target has committed writes
  /// (rule N11).
  public static ClusterMap withoutCancellation(ClusterMap map, ShardId from) {
    Optional<Migrations.Plan> requested =
        map.cuts()
            .migrations()
            .plan()
            .filter(p -> p.withdrawal() == Migrations.Withdrawal.REQUESTED);
    return requested.filter(p -> p.from().equals(from)).isPresent() ? withdrawable(map) : map;
  }

  private static ClusterMap with(ClusterMap map, Migrations migrations) {
    ShardBoundaries cuts = map.cuts();
    return map.with(new ShardBoundaries(migrations, cuts.automatic(), cuts.merging()));
  }

  private KeyRange keysOf(ShardId id) throws ChangeRefusedException {
    if (id.equals(ShardId.DIRECTORY)) {
      throw new ChangeRefusedException("s0 is the directory, which stays one shard: name another");
    }
    if (shards.isDissolved(id) || planner.shard(id).shard().range().isEmpty()) {
      throw new ChangeRefusedException(
          "%s has no keys: `meridian admin shards` shows which shards do".formatted(id));
    }
    return planner.shard(id).shard().range();
  }

  private void checkIdle() throws ChangeRefusedException {
    if (map.cuts().isChanging()) {
      throw ChangeRefusedException.temporary(
          "another split or merge is in progress: try again"
              + " when `meridian admin shards` shows it done");
    }
  }

  static void checkLength(Key cut) throws ChangeRefusedException {
    if (cut.size() > SPLIT_KEY_BYTES_MAX) {
      throw new ChangeRefusedException(
          "the key has %d bytes, the limit for a split key is %d: use a prefix of it"
              .formatted(cut.size(), SPLIT_KEY_BYTES_MAX));
    }
  }
}
