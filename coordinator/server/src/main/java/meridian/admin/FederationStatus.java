package meridian.admin;

import java.util.List;
import java.util.Optional;

/// A federation as one of its servers sees it.
///
/// @param federation the hash of the first configuration
/// @param configuration the number of the newest configuration
/// @param trouble why the server is unhealthy
/// @param warnings what needs attention although the server may be healthy
public record FederationStatus(
    String cluster,
    String federation,
    int configuration,
    String node,
    Optional<String> trouble,
    List<Server> servers,
    List<Shard> shards,
    List<String> warnings,
    List<Quota> quotas,
    Optional<List<Peer>> peers) {
  public FederationStatus(
      String cluster,
      String federation,
      int configuration,
      String node,
      Optional<String> trouble,
      List<Server> servers,
      List<Shard> shards) {
    this(
        cluster,
        federation,
        configuration,
        node,
        trouble,
        servers,
        shards,
        List.of(),
        List.of(),
        Optional.empty());
  }

  /// A server of the federation, as the reporting server sees it.
  ///
  /// @param state `self`, `connected`, or the reason why there is no connection
  /// @param accused whether the reporting server has evidence that it signed conflicting blocks
  /// @param key its current public key, in cluster file syntax
  public record Server(
      String node,
      String member,
      String address,
      String state,
      boolean accused,
      Optional<String> key) {
    public Server(String node, String member, String address, String state, boolean accused) {
      this(node, member, address, state, accused, Optional.empty());
    }
  }

  /// The status of the reporting server's replica of a shard.
  ///
  /// @param lag the number of blocks that peers have applied and this replica has not
  /// @param firstHeight the first block that is not pruned
  /// @param prunableBelow the first block that this replica still needs
  /// @param configuration the number of the configuration that this replica has switched to
  public record Shard(
      int shard,
      long view,
      String leader,
      long height,
      long lag,
      boolean voting,
      Optional<Long> firstHeight,
      Optional<Long> prunableBelow,
      Optional<Integer> configuration) {
    public Shard(int shard, long view, String leader, long height, long lag, boolean voting) {
      this(
          shard,
          view,
          leader,
          height,
          lag,
          voting,
          Optional.empty(),
          Optional.empty(),
          Optional.empty());
    }
  }

  /// A member's bytes of the current day, in the reporting server's shard where it has added most.
  public record Quota(String member, int shard, long usedBytes, Optional<Long> quotaBytes) {}

  /// A peer federation whose messages are in one of the reporting server's shards.
  ///
  /// @param configuration the number of the peer's newest configuration that this federation knows
  /// @param backlog how many messages the peer has not acknowledged
  /// @param sent how many messages it has acknowledged
  /// @param usedBytes what the peer has added to the chain today
  /// @param state `removed`, or how many of its servers the reporting server reaches
  /// @param answered whether it has ever answered, after which no other federation can take its
  ///   name
  public record Peer(
      String name,
      String federation,
      int configuration,
      int backlog,
      long sent,
      long received,
      long usedBytes,
      Optional<Long> quotaBytes,
      String state,
      boolean answered) {}

  /// Proof that a server has signed two blocks for one height.
  ///
  /// @param file the evidence file, in Base64
  public record Evidence(String node, int shard, String view, long height, String file) {}
}
