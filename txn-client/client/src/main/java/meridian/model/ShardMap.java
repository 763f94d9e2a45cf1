package meridian.model;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Internal: the assignment of key ranges to shards and of shards to nodes. Shards are in key order
/// and cover every key without a gap or an overlap; each epoch of the map replaces the one before.
///
/// @param keyless shards that are about to get their first keys, or have ceded their last
public record ShardMap(long epoch, List<Shard> shards, List<Shard> keyless, Migrations migrations) {
  /// One range of keys and its group.
  ///
  /// @param generation reads name it; it never changes, since ceded keys go to another shard
  /// @param replicas the group's members; the first leads the first ballot (rule B5)
  public record Shard(ShardId id, KeyRange range, int generation, List<NodeId> replicas) {
    public Shard {
      replicas = List.copyOf(replicas);
    }

    /// One that the cluster did not begin with, before it has keys.
    public static Shard target(ShardId id, List<NodeId> replicas) {
      return new Shard(id, KeyRange.NONE, 1, replicas);
    }

    /// Whether all keys of a range are this shard's.
    public boolean owns(KeyRange keys) {
      return range.covers(keys);
    }

    /// The same with other keys.
    public Shard with(KeyRange keys) {
      return new Shard(id, keys, generation, replicas);
    }

    /// The same with other members.
    public Shard with(List<NodeId> members) {
      return new Shard(id, range, generation, members);
    }

    /// How many replicas make a majority.
    public int majority() {
      return replicas.size() / 2 + 1;
    }
  }

  public ShardMap {
    shards = List.copyOf(shards);
    keyless = List.copyOf(keyless);
    Optional<Key> expected = Optional.of(Key.EMPTY);
    for (Shard shard : shards) {
      if (expected.isEmpty()
          || !shard.range().start().equals(expected.get())
          || shard.range().isEmpty()) {
        throw new IllegalArgumentException(
            "shards must cover all keys in order: " + shard + " starts after " + expected);
      }
      expected = shard.range().end();
    }
    if (expected.isPresent()) {
      throw new IllegalArgumentException("no shard owns the keys from " + expected.get());
    }
  }

  /// Of a cluster whose shards are those that it began with.
  public ShardMap(long epoch, List<Shard> shards) {
    this(epoch, shards, List.of(), Migrations.NONE);
  }

  /// Of shards in any order, with keys or without.
  public static ShardMap of(long epoch, List<Shard> all, Migrations migrations) {
    return new ShardMap(
        epoch,
        all.stream()
            .filter(shard -> !shard.range().isEmpty())
            .sorted(Comparator.comparing(shard -> shard.range().start()))
            .toList(),
        all.stream()
            .filter(shard -> shard.range().isEmpty())
            .sorted(Comparator.comparing(Shard::id))
            .toList(),
        migrations);
  }

  /// The shards with keys, then those without.
  public List<Shard> all() {
    return keyless.isEmpty() ? shards : Stream.concat(shards.stream(), keyless.stream()).toList();
  }

  /// The shard that owns a key.
  public Shard owner(Key key) {
    int low = 0;
    int high = shards.size() - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (shards.get(middle).range().start().compareTo(key) <= 0) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return shards.get(low);
  }

  /// The shard with this number, if the map has it.
  public Optional<Shard> find(ShardId id) {
    for (Shard shard : shards) {
      if (shard.id().equals(id)) {
        return Optional.of(shard);
      }
    }
    return keyless.stream().filter(shard -> shard.id().equals(id)).findFirst();
  }

  /// The shards that share a key with a range, in key order.
  public List<Shard> overlapping(KeyRange range) {
    if (range.isPoint()) {
      return List.of(owner(range.start()));
    }
    return shards.stream().filter(shard -> shard.range().overlaps(range)).toList();
  }

  /// The shard that owned a key when a transaction began; nothing if that is too long ago to tell.
  public Optional<ShardId> ownerAt(Key key, Timestamp begin) {
    ShardId owner = owner(key).id();
    for (Migrations.Made made : migrations.recent().reversed()) {
      if (made.cutoff().isBefore(begin)) {
        break;
      }
      owner = made.keys().contains(key) ? made.from() : owner;
    }
    return migrations.reachBackTo(begin) ? Optional.of(owner) : Optional.empty();
  }

  /// Whether some of these keys have gone to another shard since a transaction began.
  public boolean hasMovedSince(KeyRange keys, Timestamp begin) {
    return !migrations.reachBackTo(begin)
        || migrations.recent().reversed().stream()
            .takeWhile(made -> !made.cutoff().isBefore(begin))
            .anyMatch(made -> made.keys().overlaps(keys));
  }

  /// The number of the next new shard. Keys pass only to higher numbers, so the highest is in the
  /// map, unless its plan was withdrawn.
  public ShardId nextId() {
    int highest = all().stream().mapToInt(shard -> shard.id().number()).max().orElse(0);
    return new ShardId(Math.max(highest, migrations.withdrawnTarget()) + 1);
  }

  /// Whether a shard has ceded all its keys, and has gone since (rule H9).
  public boolean isDissolved(ShardId id) {
    return migrations.count() > 0
        && id.number() > 0
        && find(id).isEmpty()
        && id.compareTo(nextId()) < 0;
  }

  /// The same with the next migration planned (rule H1): of a shard's last keys to a new shard, or
  /// of all its keys to the shard after it, if that has a higher number.
  public ShardMap planning(Migrations.Plan plan) {
    KeyRange had = find(plan.from()).orElseThrow().range();
    boolean isNew = !plan.founders().isEmpty();
    boolean mayInherit =
        isNew
            ? plan.target().equals(nextId())
            : plan.target().compareTo(plan.from()) > 0
                && plan.keys().equals(had)
                && had.end().map(end -> owner(end).id()).equals(Optional.of(plan.target()));
    boolean areLast =
        !plan.keys().isEmpty() && had.covers(plan.keys()) && had.end().equals(plan.keys().end());
    Invariant.check(
        migrations.plan().isEmpty() && mayInherit && areLast, "%s does not fit %s", plan, this);
    List<Shard> all = new ArrayList<>(all());
    if (isNew) {
      all.add(Shard.target(plan.target(), plan.founders()));
    }
    return of(epoch, all, migrations.planning(plan));
  }

  /// The same once the planned migration is made.
  public ShardMap ceded(Timestamp cutoff) {
    Migrations.Plan plan = migrations.plan().orElseThrow();
    return of(
        epoch,
        all().stream().map(shard -> shard.with(keysAfter(plan, shard))).toList(),
        migrations.made(cutoff));
  }

  /// The same once the planned migration is withdrawn. A new target is dissolved.
  public ShardMap withdrawn() {
    return of(epoch, withoutPlan().all(), migrations.withdrawn(nextId()));
  }

  /// Whether a shard may hold copies from a withdrawn merge, which a later merge would take for
  /// current (rule H11). The map does not say which shard that was, only that it existed then.
  public boolean mayHoldStaleCopies(ShardId id) {
    return id.number() <= migrations.withdrawnTarget();
  }

  /// The same as it was before the next migration was planned.
  public ShardMap withoutPlan() {
    Optional<ShardId> newTarget =
        migrations.plan().filter(plan -> !plan.founders().isEmpty()).map(Migrations.Plan::target);
    return of(
        epoch,
        all().stream().filter(shard -> !newTarget.equals(Optional.of(shard.id()))).toList(),
        new Migrations(
            migrations.count(),
            migrations.recent(),
            Optional.empty(),
            migrations.withdrawnTarget()));
  }

  private static KeyRange keysAfter(Migrations.Plan plan, Shard shard) {
    KeyRange had = shard.range();
    if (shard.id().equals(plan.from())) {
      return had.equals(plan.keys())
          ? KeyRange.NONE
          : KeyRange.of(had.start(), plan.keys().start());
    }
    if (shard.id().equals(plan.target())) {
      return had.isEmpty() ? plan.keys() : new KeyRange(plan.keys().start(), had.end());
    }
    return had;
  }

  /// What two maps know together. Shards tell of migrations before the directory does, and the
  /// directory alone tells of members.
  public ShardMap and(ShardMap other) {
    ShardMap ofKeys = other.migrations.stage() > migrations.stage() ? other : this;
    ShardMap ofMembers = other.epoch > epoch ? other : this;
    if (ofMembers.migrations.stage() == ofKeys.migrations.stage()) {
      return ofMembers;
    }
    List<Shard> all =
        ofKeys.all().stream()
            .filter(shard -> !ofMembers.isDissolved(shard.id()))
            .map(shard -> shard.with(ofMembers.find(shard.id()).orElse(shard).replicas()))
            .toList();
    return of(ofMembers.epoch, all, ofKeys.migrations);
  }
}
