package meridian.admin;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Optional;
import meridian.model.NodeId;
import meridian.model.ShardId;

/// Requests about shards and servers. Their names are like `s1` and `n2`, and keys are hexadecimal.
public sealed interface ClusterRequest extends Request {
  /// Whether to validate and plan only.
  default boolean dry() {
    return false;
  }

  @Override
  default boolean isReadOnly() {
    return dry();
  }

  /// Pins a shard's leader.
  ///
  /// @param pin the server that should lead, or `none` to remove the pin
  record PinLeader(String shard, String pin) implements ClusterRequest {}

  /// Asks which membership changes an action needs.
  record Plan(
      @JsonProperty("do") String action,
      Optional<String> shard,
      Optional<String> from,
      Optional<String> to,
      Optional<String> region,
      Optional<Integer> count)
      implements ClusterRequest {
    private static final Optional<String> NONE = Optional.empty();

    public static Plan move(ShardId shard, NodeId from, NodeId to) {
      return new Plan("move", name(shard), name(from), name(to), NONE, Optional.empty());
    }

    public static Plan replace(NodeId from, NodeId to) {
      return new Plan("replace", NONE, name(from), name(to), NONE, Optional.empty());
    }

    public static Plan drain(NodeId from) {
      return new Plan("drain", NONE, name(from), NONE, NONE, Optional.empty());
    }

    public static Plan drainRegion(String region) {
      return new Plan("drain-region", NONE, NONE, NONE, Optional.of(region), Optional.empty());
    }

    public static Plan replicas(ShardId shard, int count) {
      return new Plan("replicas", name(shard), NONE, NONE, NONE, Optional.of(count));
    }

    private static Optional<String> name(Object id) {
      return Optional.of(id.toString());
    }
  }

  /// Requests the membership change in a [MemberOrder]. The caller repeats the request until the
  /// map shows the result.
  ///
  /// @param members the new members, separated by commas
  /// @param first whether this is the first request, which records an event
  /// @param limit whether only to keep a rebuilt shard from regaining more replicas than these
  record Members(
      String shard,
      int present,
      String members,
      @QueryParameters.Flag boolean first,
      @QueryParameters.Flag boolean limit)
      implements ClusterRequest {
    public Members(String shard, int present, String members, boolean first) {
      this(shard, present, members, first, false);
    }
  }

  /// Changes a node's lifecycle state.
  ///
  /// @param state `IN`, `DRAINING` or `RETIRED`
  /// @param forced whether to retire a stopped server even if ledger blocks may be lost
  record NodeState(String node, String state, @QueryParameters.Flag boolean forced)
      implements ClusterRequest {}

  /// Recovers one shard.
  ///
  /// @param forced has no effect, but the command of release 0.5.0 sends it
  record Rebuild(
      String shard, @QueryParameters.Flag boolean dry, @QueryParameters.Flag boolean forced)
      implements ClusterRequest {}

  /// Plans a recovery, or takes its next step.
  ///
  /// @param absent the servers to fence, as the plan has listed them
  /// @param acceptRepeats whether to admit request ids without an epoch, instead of taking a step
  record Recover(
      List<String> absent,
      @QueryParameters.Flag boolean acceptLostKeys,
      @QueryParameters.Flag boolean resume,
      @QueryParameters.Flag boolean acceptRepeats,
      @QueryParameters.Flag boolean dry)
      implements ClusterRequest {}

  /// Creates the cluster.
  ///
  /// @param awaitEmpty the addresses of further servers, which must first ask to join
  record Init(@QueryParameters.Flag boolean ignoreUnreachable, List<String> awaitEmpty)
      implements ClusterRequest {
    public Init(boolean ignoreUnreachable) {
      this(ignoreUnreachable, List.of());
    }
  }

  /// Splits a shard.
  ///
  /// @param at the first key of the new shard
  record Split(String shard, String at, @QueryParameters.Flag boolean dry)
      implements ClusterRequest {}

  /// Starts to compact a node's copies of a key range.
  ///
  /// @param node another node to forward the request to
  /// @param to the first key after the range
  record Compact(Optional<String> node, Optional<String> from, Optional<String> to)
      implements ClusterRequest {}

  /// Asks for the progress of a node's compactions.
  ///
  /// @param node another node to forward the request to
  record CompactionOf(Optional<String> node) implements ClusterRequest {}

  /// Creates a change feed that begins now.
  record CreateFeed(String name, String prefix, long keepMillis) implements ClusterRequest {}

  /// Drops a change feed.
  record DropFeed(String name) implements ClusterRequest {}

  /// Merges two adjacent shards.
  record Merge(String shard, String other, @QueryParameters.Flag boolean dry)
      implements ClusterRequest {}

  /// Cancels the current split or merge.
  record CancelSplit(@QueryParameters.Flag boolean dry) implements ClusterRequest {}

  /// Sets or removes a prefix's policy. Requires either `remove`, or one or both of `commit` and a
  /// placement. A placement requires `replicas` and `survivesRegion`.
  ///
  /// @param commit the commit mode: `leader` or `leaderless`
  /// @param leaderRegion the region whose replica leads; part of the placement
  record SetPolicy(
      String prefix,
      @JsonProperty("region") List<String> regions,
      Optional<Integer> replicas,
      Optional<Boolean> survivesRegion,
      Optional<String> commit,
      Optional<String> leaderRegion,
      @QueryParameters.Flag boolean remove,
      @QueryParameters.Flag boolean dry)
      implements ClusterRequest {
    /// Creates a request without a leader region.
    public SetPolicy(
        String prefix,
        List<String> regions,
        Optional<Integer> replicas,
        Optional<Boolean> survivesRegion,
        Optional<String> commit,
        boolean remove,
        boolean dry) {
      this(prefix, regions, replicas, survivesRegion, commit, Optional.empty(), remove, dry);
    }

    /// Creates a request that leaves the commit mode unchanged.
    public SetPolicy(
        String prefix,
        List<String> regions,
        Optional<Integer> replicas,
        Optional<Boolean> survivesRegion,
        boolean remove,
        boolean dry) {
      this(prefix, regions, replicas, survivesRegion, Optional.empty(), remove, dry);
    }
  }

  /// Changes or reads the cluster's settings.
  ///
  /// @param set assignments of the form `NAME=VALUE`; empty to only read the settings
  record Settings(List<String> set, @QueryParameters.Flag boolean dry) implements ClusterRequest {
    @Override
    public boolean isReadOnly() {
      return dry || set.isEmpty();
    }
  }
}
