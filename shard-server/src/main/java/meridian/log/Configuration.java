package meridian.log;

import java.util.List;
import meridian.model.NodeId;

/// The members of a group while its ballots are of one number: a group changes its members by going
/// on from one configuration to the next.
///
/// @param number counted from 0, which are the members that the cluster began with
/// @param members the preferred leader first; any two majorities of them share one
/// @param before the members of the configuration before; nobody where there is none
public record Configuration(int number, List<NodeId> members, List<NodeId> before) {
  /// Of a shard that has gone: later than any other.
  public static final Configuration DISSOLVED =
      new Configuration((1 << 23) - 1, List.of(), List.of());

  /// A rebuild raises the number by at least this. A lost majority may have gone through some
  /// configurations that no survivor knows, but not so many.
  public static final int REBUILD_STEP = 1_000;

  /// A rebuild of the directory raises its counters, and so the map's epoch, by this. It exceeds
  /// the number of changes between two rebuilds.
  public static final long REBUILD_COUNTER_STEP = 1L << 32;

  public Configuration {
    members = List.copyOf(members);
    before = List.copyOf(before);
  }

  /// What a group begins with.
  public static Configuration first(List<NodeId> members) {
    return new Configuration(0, members, List.of());
  }

  /// What a target begins with. Number 0 is for groups whose members all know from the cluster
  /// file.
  public static Configuration founding(List<NodeId> members) {
    return new Configuration(1, members, List.of());
  }

  /// The count of rebuilds in a configuration's number. Each rebuild raises it by at least one.
  public static int rebuilds(int number) {
    return number / REBUILD_STEP;
  }

  /// A number above the configurations before the last rebuild, and not above any since (rule N23).
  public static int rebuildFence(int number) {
    return rebuilds(number) * REBUILD_STEP;
  }

  /// The one that follows this.
  public Configuration next(List<NodeId> nextMembers) {
    return new Configuration(number + 1, nextMembers, members);
  }

  /// Whether this or an earlier configuration began with a rebuild (rule N9).
  public boolean isAfterRebuild() {
    return rebuilds(number) > 0;
  }

  /// Whether this one was made by a rebuild, and not chosen in a log.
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

  /// How many of some nodes make a majority of them.
  public static int majority(List<NodeId> nodes) {
    return nodes.size() / 2 + 1;
  }
}
