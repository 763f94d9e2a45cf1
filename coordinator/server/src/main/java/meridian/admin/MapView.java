package meridian.admin;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The cluster map as one node knows it.
///
/// @param cuts the encoded shard boundaries; absent until they first change
/// @param migrations how many migrations have ended
/// @param withdrawals the numbers of cancelled migrations
/// @param unmetPolicies the hexadecimal prefixes of the policies that are not met
public record MapView(
    long changes,
    List<Node> nodes,
    List<Shard> shards,
    AutomationSettings automation,
    List<Placement> policies,
    SortedMap<String, String> settings,
    Optional<JsonObject> cuts,
    @JsonProperty("cessions") int migrations,
    List<Integer> withdrawals,
    boolean isMerging,
    List<String> unmetPolicies) {
  /// A node.
  ///
  /// @param server for an additional (sibling) node of a server, the server that runs it
  public record Node(
      Optional<Long> replaces,
      String node,
      String region,
      String host,
      int port,
      long disk,
      String state,
      long replicas,
      boolean up,
      Optional<String> server) {
    public boolean isInService() {
      return state.equals("in");
    }
  }

  /// A shard. Leader, bytes, load and copies are absent until its leader reports. The directory
  /// never has bytes or load.
  ///
  /// @param copies for each future member, the log entries that it still lacks
  /// @param isLed whether this configuration has a leader
  public record Shard(
      String shard,
      String keys,
      int configuration,
      List<String> members,
      Optional<String> leader,
      Optional<Long> bytes,
      Optional<Long> load,
      Optional<SortedMap<String, Long>> copies,
      boolean isLed,
      Optional<String> unmet,
      @JsonProperty("cession") Optional<String> migration) {
    public SortedMap<String, Long> copying() {
      return copies.orElseGet(TreeMap::new);
    }
  }

  /// The placement policy of a hexadecimal prefix.
  ///
  /// @param commit `leader` or `leaderless`; absent if the server predates commit modes
  public record Placement(
      String prefix,
      List<String> regions,
      int replicas,
      boolean survivesRegion,
      Optional<String> commit,
      Optional<String> leaderRegion) {
    public Placement(
        String prefix,
        List<String> regions,
        int replicas,
        boolean survivesRegion,
        Optional<String> commit) {
      this(prefix, regions, replicas, survivesRegion, commit, Optional.empty());
    }

    public Placement(String prefix, List<String> regions, int replicas, boolean survivesRegion) {
      this(prefix, regions, replicas, survivesRegion, Optional.empty());
    }
  }

  public Optional<Shard> shard(String name) {
    return shards.stream().filter(any -> any.shard().equals(name)).findFirst();
  }
}
