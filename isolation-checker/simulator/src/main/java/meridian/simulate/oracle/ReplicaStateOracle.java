package meridian.simulate.oracle;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.assembly.ServerNode;
import meridian.model.Invariant;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.node.ForwardingNode;
import meridian.node.Node;
import meridian.shard.ShardNode;
import meridian.shard.ShardReplica;
import meridian.simulate.kernel.Machine;
import meridian.simulate.kernel.Observer;
import meridian.simulate.kernel.World;
import meridian.state.ShardState;
import meridian.storage.CorruptRecord;

/// Checks that replicas which have applied the same slot have the same state, and that each matches
/// the chosen logs at every readable timestamp.
public final class ReplicaStateOracle implements Observer {
  /// The number of slots between checks of a replica, since hashing is slower than a simulation
  /// step.
  private static final long SLOTS_BETWEEN = 128;

  private final World world;

  /// The first state hash seen, by shard, slot and start timestamp. A hash covers only the versions
  /// that are readable from its start timestamp on. Replicas may have collected different versions,
  /// so two replicas are compared only from a timestamp at or after both their horizons.
  private final SortedMap<ShardId, SortedMap<Long, SortedMap<Timestamp, Long>>> digests =
      new TreeMap<>();

  /// The slot that each machine's state was last hashed at.
  private final SortedMap<NodeId, SortedMap<ShardId, Long>> compared = new TreeMap<>();

  /// The machines observed at each slot of each shard since the first call of [#compareCurrent].
  private final SortedMap<ShardId, SortedMap<Long, SortedSet<NodeId>>> seen = new TreeMap<>();

  private final VersionOracle versions;

  /// A replica's progress when it was last checked against the logs. A restart or a transfer
  /// replaces its shard state object.
  private record Audit(ShardState shardState, long wholeFromSlot, long repairs, long stretch) {}

  private final SortedMap<NodeId, SortedMap<ShardId, Audit>> audits = new TreeMap<>();

  ReplicaStateOracle(World world, VersionOracle versions) {
    this.world = world;
    this.versions = versions;
  }

  @Override
  public void stepped(NodeId machine, Node node) {
    shards(node)
        .forEach(
            replica -> {
              long slot = replica.shardState().slot();
              if (slot % SLOTS_BETWEEN == 0 && isNewSlot(machine, replica.shard().id(), slot)) {
                compare(machine, replica);
              }
              audit(machine, replica);
            });
  }

  /// Checks a replica against the chosen logs periodically, and as soon as it is readable after a
  /// restart, state transfer or repair. A later check could miss a corrupted version that has
  /// fallen behind the horizon.
  private void audit(NodeId machine, ShardReplica replica) {
    ShardState shardState = replica.shardState();
    // Skip the directory shard: it has its own key space, whose keys may equal client keys.
    if (!shardState.isComplete() || shardState.shard().equals(ShardId.DIRECTORY)) {
      return;
    }
    Audit audit =
        new Audit(
            shardState,
            shardState.wholeFromSlot(),
            replica.damage().repairsStored(),
            shardState.slot() / SLOTS_BETWEEN);
    if (!audit.equals(
        audits.computeIfAbsent(machine, m -> new TreeMap<>()).put(shardState.shard(), audit))) {
      versions.checkShownBy(machine, shardState, replica.shard().range());
    }
  }

  /// Discards a shard's state hashes, since after a rebuild it may choose different entries in its
  /// last slots.
  void forget(ShardId shard) {
    digests.remove(shard);
  }

  private boolean isNewSlot(NodeId machine, ShardId shard, long slot) {
    Long before = compared.computeIfAbsent(machine, m -> new TreeMap<>()).put(shard, slot);
    return before == null || before != slot;
  }

  /// Compares a replica's state hash with that of other replicas at the same slot.
  ///
  /// @return false if the state could not be hashed
  private boolean compare(NodeId machine, ShardReplica replica) {
    ShardState shardState = replica.shardState();
    SortedMap<Timestamp, Long> known =
        digests
            .computeIfAbsent(replica.shard().id(), s -> new TreeMap<>())
            .computeIfAbsent(shardState.slot(), s -> new TreeMap<>());
    SortedSet<Timestamp> from = new TreeSet<>(known.tailMap(shardState.horizon()).keySet());
    from.add(shardState.horizon());
    from.add(Timestamp.MAX);
    OptionalLong digest = OptionalLong.empty();
    for (Timestamp ts :
        from) { // The final hash, at `Timestamp.MAX`, covers only the newest values.
      digest = digest(shardState, ts);
      if (digest.isPresent()) {
        Long first = known.putIfAbsent(ts, digest.getAsLong());
        Invariant.check(
            first == null || first == digest.getAsLong(),
            "%s has another state of %s at slot %s than others, from %s on",
            machine,
            replica.shard().id(),
            shardState.slot(),
            ts);
      }
    }
    return digest.isPresent();
  }

  /// Returns the state's hash; empty if the state is partial or a stored version is damaged.
  private static OptionalLong digest(ShardState shardState, Timestamp from) {
    if (!shardState.isComplete()) {
      return OptionalLong.empty();
    }
    try {
      return OptionalLong.of(shardState.digest(from));
    } catch (CorruptRecord damaged) {
      return OptionalLong.empty();
    }
  }

  /// Compares all replicas at their current slots. Even idle leaders keep logging closed
  /// timestamps, so a lagging replica is compared in a later call, when it reaches the same slot.
  ///
  /// @return whether all replicas of each shard have been seen with the same complete state at one
  ///   slot
  public boolean compareCurrent() {
    for (Machine machine : world.machines()) {
      machine
          .node()
          .ifPresent(
              node -> shards(node).forEach(replica -> compareCurrent(machine.id(), replica)));
    }
    return all().stream().allMatch(this::hasConverged);
  }

  private void compareCurrent(NodeId machine, ShardReplica replica) {
    SortedSet<NodeId> there =
        seen.computeIfAbsent(replica.shard().id(), s -> new TreeMap<>())
            .computeIfAbsent(replica.shardState().slot(), s -> new TreeSet<>());
    if (!there.contains(machine) && compare(machine, replica)) {
      there.add(machine);
    }
  }

  /// Whether no replica is in the middle of a state transfer.
  public boolean areWhole() {
    return all().stream().allMatch(replica -> replica.shardState().isComplete());
  }

  /// Describes the replicas of shards that have not been seen to converge.
  public String describeUnconverged() {
    return all().stream()
        .filter(replica -> !hasConverged(replica))
        .map(
            replica ->
                "%s on %s of %s at slot %d%s%s"
                    .formatted(
                        replica.shard().id(),
                        replica.group().self(),
                        replica.replica().membership().newest().members(),
                        replica.shardState().slot(),
                        replica.shardState().isComplete() ? "" : ", not whole",
                        replica.replica().isDamaged() ? ", damaged" : ""))
        .collect(Collectors.joining("; "));
  }

  private boolean hasConverged(ShardReplica replica) {
    return seen.getOrDefault(replica.shard().id(), new TreeMap<>()).values().stream()
        .anyMatch(there -> there.containsAll(replica.replica().membership().newest().members()));
  }

  /// Returns a check that reports a non-empty shard whose horizon has not advanced since this call.
  public Supplier<Optional<String>> stuckHorizon() {
    SortedMap<ShardId, Long> before = new TreeMap<>();
    all().forEach(one -> before.merge(one.shard().id(), one.shardState().horizonSlot(), Math::max));
    return () ->
        all().stream()
            .filter(one -> one.replica().leader().isPresent() && !one.shard().range().isEmpty())
            .filter(
                one -> one.shardState().horizonSlot() <= before.getOrDefault(one.shard().id(), -1L))
            .findFirst()
            .map(one -> one.shard().id() + " collects no versions");
  }

  /// Whether a replica has a damaged version or outcome.
  public boolean areDamaged() {
    return all().stream().anyMatch(one -> digest(one.shardState(), Timestamp.ZERO).isEmpty());
  }

  /// Describes a replica with prepared or waiting transactions, or with leaderless votes or claims.
  public Optional<String> undecided() {
    return all().stream()
        .filter(replica -> replica.participant().undecided() > 0)
        .map(replica -> replica.participant().undecided() + " in " + replica.shard().id())
        .findFirst()
        .or(() -> all().stream().flatMap(replica -> leaderlessLocks(replica).stream()).findFirst());
  }

  /// Describes a stage that a leader has neither dropped nor installed.
  public Optional<String> openStage() {
    return all().stream()
        .filter(one -> one.replica().leader().isPresent())
        .flatMap(ReplicaStateOracle::stages)
        .findFirst();
  }

  private static Stream<String> stages(ShardReplica replica) {
    return replica.shardState().stages().all().stream()
        .map(
            stage ->
                "%s in %s on %s".formatted(stage, replica.shard().id(), replica.group().self()));
  }

  private static Optional<String> leaderlessLocks(ShardReplica replica) {
    int votes = replica.participant().leaderless().voteCount();
    int claims = replica.shardState().leaderless().map(state -> state.claims().size()).orElse(0);
    return votes + claims == 0
        ? Optional.empty()
        : Optional.of(
            "%d leaderless votes and %d claims in %s on %s"
                .formatted(votes, claims, replica.shard().id(), replica.group().self()));
  }

  private List<ShardReplica> all() {
    List<ShardReplica> all = new ArrayList<>();
    for (Machine machine : world.machines()) {
      machine.node().ifPresent(node -> all.addAll(shards(node)));
    }
    return all;
  }

  /// The replicas that run in a node.
  public static List<ShardReplica> shards(Node node) {
    return shardNode(node).map(shards -> List.copyOf(shards.replicas())).orElse(List.of());
  }

  public static Optional<ShardNode> shardNode(Node node) {
    return switch (node) {
      case ShardNode shards -> Optional.of(shards);
      case ServerNode server -> Optional.of(server.shards());
      case ForwardingNode wrapper -> shardNode(wrapper.node());
      default -> Optional.empty();
    };
  }
}
