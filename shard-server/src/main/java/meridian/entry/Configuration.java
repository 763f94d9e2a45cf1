package meridian.entry;

import java.util.Collection;
import java.util.List;
import meridian.model.NodeId;

/// A numbered set of a group's members. Each ballot belongs to one configuration, and a membership
/// change moves the group to the next one.
///
/// @param number counted from 0, which is the cluster's initial membership
/// @param members the voting replicas, the preferred leader first; any two majorities of them
///   intersect
/// @param before the members of the previous configuration; empty if there is none
public record Configuration(int number, List<NodeId> members, List<NodeId> before) {
  /// The configuration of a dissolved shard. It is later than any other.
  public static final Configuration DISSOLVED =
      new Configuration((1 << 23) - 1, List.of(), List.of());

  /// The minimum amount by which a rebuild raises the configuration number. It must exceed the
  /// number of configurations that the lost majority may have passed through unknown to the
  /// survivors.
  public static final int REBUILD_STEP = 1_000;

  /// The amount by which a rebuild of the directory raises its counters, including the map's epoch.
  /// It exceeds the number of changes between two rebuilds.
  public static final long REBUILD_COUNTER_STEP = 1L << 32;

  public Configuration {
    members = List.copyOf(members);
    before = List.copyOf(before);
  }

  /// Returns the first configuration of one of the cluster's initial shards.
  public static Configuration first(List<NodeId> members) {
    return new Configuration(0, members, List.of());
  }

  /// Returns the first configuration of a shard that a split creates. Number 0 is reserved for
  /// groups that the cluster file defines.
  public static Configuration firstOfNewShard(List<NodeId> members) {
    return new Configuration(1, members, List.of());
  }

  /// Returns the rebuild count encoded in a configuration number. Each rebuild raises the count by
  /// at least one.
  public static int rebuilds(int number) {
    return number / REBUILD_STEP;
  }

  /// Returns the lowest configuration number with the same rebuild count as `number`. A leader with
  /// a lower number predates the last rebuild, and is rejected so that it cannot complete a
  /// migration that the rebuilt shard has withdrawn (rule N23).
  public static int rebuildFence(int number) {
    return rebuilds(number) * REBUILD_STEP;
  }

  /// Returns the next configuration, with the given members.
  public Configuration next(List<NodeId> nextMembers) {
    return new Configuration(number + 1, nextMembers, members);
  }

  /// Whether this or an earlier configuration began with a rebuild (rule N9).
  public boolean isAfterRebuild() {
    return rebuilds(number) > 0;
  }

  /// Returns whether a rebuild created this configuration, rather than a chosen log entry.
  public boolean isRebuilt() {
    return isAfterRebuild() && before.isEmpty();
  }

  /// Whether a rebuild lies between an earlier configuration and this one.
  public boolean isRebuiltSince(Configuration earlier) {
    return rebuilds(number) > rebuilds(earlier.number);
  }

  public boolean isMember(NodeId node) {
    return members.contains(node);
  }

  /// How many members make a majority.
  public int majority() {
    return majority(members);
  }

  /// Returns the size of a majority of the given nodes.
  public static int majority(List<NodeId> nodes) {
    return nodes.size() / 2 + 1;
  }

  /// Returns whether some nodes include a majority of the members.
  public static boolean hasMajority(List<NodeId> members, Collection<NodeId> nodes) {
    return members.stream().filter(nodes::contains).count() >= majority(members);
  }
}
