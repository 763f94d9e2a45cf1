package meridian.model;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Internal: the assignment of key ranges to shards and of shards to nodes. Shards are in key order
/// and cover every key without a gap or an overlap; each epoch of the map replaces the one before.
///
/// @param keyless shards that are about to receive their first keys, or have handed off all their
///   keys
public record ShardMap(long epoch, List<Shard> shards, List<Shard> keyless, Migrations migrations) {
  /// A key range and its replication group.
  ///
  /// @param generation a number that each read carries and that must match the shard's. It never
  ///   changes, even in a migration, since the migrated keys go to a shard with another ID
  /// @param replicas the group's members. The first in the list is the shard's initial leader,
  ///   which lets a new cluster spread its leaders over the servers (rule B5)
  public record Shard(ShardId id, KeyRange range, int generation, List<NodeId> replicas) {
    public Shard {
      replicas = List.copyOf(replicas);
    }

    /// Returns a new migration target, which has no keys yet.
    public static Shard target(ShardId id, List<NodeId> replicas) {
      return new Shard(id, KeyRange.NONE, 1, replicas);
    }

    /// Whether all keys of a range are this shard's.
    public boolean owns(KeyRange keys) {
      return range.covers(keys);
    }

    /// Returns a copy with the given key range.
    public Shard with(KeyRange keys) {
      return new Shard(id, keys, generation, replicas);
    }

    /// Returns a copy with the given members.
    public Shard with(List<NodeId> members) {
      return new Shard(id, range, generation, members);
    }

    /// How many replicas make a majority.
    public int majority() {
      return replicas.size() / 2 + 1;
    }
  }

  public ShardMap {
    shards = indexed(shards);
    keyless = indexed(keyless);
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

  /// Creates the map of a cluster that has had no migration.
  public ShardMap(long epoch, List<Shard> shards) {
    this(epoch, shards, List.of(), Migrations.NONE);
  }

  /// Creates a map from shards in any order, including keyless ones.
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
    return shards.get(positionOf(key));
  }

  private int positionOf(Key key) {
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
    return low;
  }

  /// The shard with this number, if the map has it.
  public Optional<Shard> find(ShardId id) {
    Optional<Shard> withKeys = indexed(shards).find(id);
    return withKeys.isPresent() ? withKeys : indexed(keyless).find(id);
  }

  private static IndexedShards indexed(List<Shard> list) {
    return list instanceof IndexedShards indexed ? indexed : new IndexedShards(list);
  }

  /// The shards that share a key with a range, in key order.
  public List<Shard> overlapping(KeyRange range) {
    if (range.isPoint()) {
      return List.of(owner(range.start()));
    }
    int first = positionOf(range.start());
    int last = Math.max(first, range.end().map(this::positionOf).orElse(shards.size() - 1));
    return shards.subList(first, last + 1).stream()
        .filter(shard -> shard.range().overlaps(range))
        .toList();
  }

  /// Returns the shard that owned a key at `begin`, or empty if the retained migrations do not
  /// reach back that far.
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

  /// Whether any of these keys may have migrated since `begin`.
  public boolean hasMovedSince(KeyRange keys, Timestamp begin) {
    return !migrations.reachBackTo(begin)
        || migrations.recent().reversed().stream()
            .takeWhile(made -> !made.cutoff().isBefore(begin))
            .anyMatch(made -> made.keys().overlaps(keys));
  }

  /// Returns the ID of the next new shard, which exceeds every ID used so far. Keys migrate only to
  /// higher-numbered shards, so a merge never removes the highest-numbered shard from the map. A
  /// number retired by a withdrawn migration is not in the map, and is checked separately.
  public ShardId nextId() {
    int highest = Math.max(indexed(shards).highestNumber(), indexed(keyless).highestNumber());
    return new ShardId(Math.max(highest, migrations.withdrawnTarget()) + 1);
  }

  /// Whether a shard has handed off all its keys and has since been removed. Removal waits until no
  /// participant can still need its outcomes (rule H9).
  public boolean isDissolved(ShardId id) {
    return migrations.count() > 0
        && id.number() > 0
        && find(id).isEmpty()
        && id.compareTo(nextId()) < 0;
  }

  /// Returns a copy with the next migration planned: a shard's last keys move to a new shard, or
  /// all its keys move to the following shard. The target must have a higher number than the
  /// source. This ensures that if two versions of the map assign a transaction's keys to shards
  /// differently, their participant lists differ too, which is how shards detect the mismatch (rule
  /// H1).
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

  /// Returns the map after the handoff of the planned migration.
  public ShardMap ceded(Timestamp cutoff) {
    Migrations.Plan plan = migrations.plan().orElseThrow();
    return of(
        epoch,
        all().stream().map(shard -> shard.with(keysAfter(plan, shard))).toList(),
        migrations.made(cutoff));
  }

  /// Returns the map after the planned migration is withdrawn. A target shard that was created for
  /// it is removed.
  public ShardMap withdrawn() {
    return of(epoch, withoutPlan().all(), migrations.withdrawn(nextId()));
  }

  /// Whether a shard may hold copies from a withdrawn merge, which a later merge would mistake for
  /// current data (rule H11). The map does not record which shard was the merge's target, so this
  /// returns true for every shard that existed at the last withdrawal.
  public boolean mayHoldStaleCopies(ShardId id) {
    return id.number() <= migrations.withdrawnTarget();
  }

  /// Returns the map as it was before the next migration was planned.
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

  /// Merges two shard maps: takes the key ranges from the map with the later migrations, and the
  /// replica lists from the map with the higher epoch. The two can differ, because shards report
  /// migrations before the directory does, and only the directory reports replicas.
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
