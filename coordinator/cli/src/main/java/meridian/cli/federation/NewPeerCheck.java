package meridian.cli.federation;

import java.util.List;
import java.util.Optional;
import meridian.admin.AdminException;
import meridian.admin.FederationStatus;
import meridian.client.Database;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.Member;
import meridian.federation.membership.Roster;
import meridian.federation.membership.Server;
import meridian.model.ErrorReason;
import meridian.model.PeerKeys;
import meridian.model.ShardId;

/// Refuses a new peer if keys that were written under earlier rules would pass for its messages
/// (rules Z20, Z33).
///
/// @param approved the last approved configuration, whose rules reserve those keys
/// @param member the member that approves
record NewPeerCheck(Configuration approved, Member member, NewPeerCheck.Access servers) {
  /// Reaches the servers of that member.
  interface Access {
    Database database();

    /// Returns the shards of the server that the operator has named.
    List<FederationStatus.Shard> shards() throws AdminException, InterruptedException;

    List<FederationStatus.Shard> shardsOf(Server other) throws AdminException, InterruptedException;
  }

  void run(String peer) throws AdminException, InterruptedException {
    requireSwitch(Roster.of(approved).shardOf(peer));
    try (Database database = servers.database()) {
      var found = database.scan(PeerKeys.of(peer)).take(1).list();
      if (!found.isEmpty()) {
        throw new IllegalArgumentException(
            "the key %s would pass for a message of %s: delete all keys under %s first"
                .formatted(found.getFirst().key(), peer, PeerKeys.of(peer).start()));
      }
    }
  }

  /// A shard that still has earlier rules could accept such a key after the scan.
  private void requireSwitch(ShardId shard) throws AdminException, InterruptedException {
    Optional<FederationStatus.Shard> status = find(shard, servers.shards());
    if (status.isEmpty()) {
      status = find(shard, servers.shardsOf(member.serverOf(shard)));
    }
    if (status.flatMap(FederationStatus.Shard::configuration).orElse(-1) < approved.number()) {
      throw new AdminException(
          ErrorReason.UNAVAILABLE,
          "%s, which would keep the new peer's messages, has not switched to configuration %d: retry when `meridian federation status` reports no trouble on %s"
              .formatted(shard, approved.number(), member.serverOf(shard).id()));
    }
  }

  private static Optional<FederationStatus.Shard> find(
      ShardId shard, List<FederationStatus.Shard> shards) {
    return shards.stream().filter(one -> one.shard() == shard.number()).findFirst();
  }
}
