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
import meridian.ledger.format.Hash;
import meridian.model.ErrorReason;
import meridian.model.PeerKeys;
import meridian.model.ShardId;

/// Refuses a peer if its name belongs to another federation (rule Z29), or if keys that were
/// written under earlier rules would pass for its messages (rules Z20, Z33).
///
/// @param approved the last approved configuration, whose rules reserve those keys
/// @param member the member that approves
record NewPeerCheck(Configuration approved, Member member, NewPeerCheck.Access servers) {
  /// Reaches the servers of that member.
  interface Access {
    Database database();

    /// Returns the status of the server that the operator has named.
    FederationStatus status() throws AdminException, InterruptedException;

    FederationStatus statusOf(Server other) throws AdminException, InterruptedException;
  }

  /// @param id the hash of the peer's first configuration
  void run(String name, Hash id) throws AdminException, InterruptedException {
    Hash known = approved.peers().ids().get(name);
    if (id.equals(known)) {
      return;
    }
    FederationStatus owner = statusAfterSwitch(Roster.of(approved).shardOf(name));
    if (known == null) {
      requireUnusedKeys(name);
    }
    for (FederationStatus.Peer peer : owner.peers().orElse(List.of())) {
      if (peer.name().equals(name) && peer.answered() && !peer.federation().equals(id.toString())) {
        throw new IllegalArgumentException(
            "the name %s belongs to the federation %s: use that peer's original cluster file"
                .formatted(name, peer.federation()));
      }
    }
  }

  /// Returns the status of the member's server of a shard. If the shard still had earlier rules, it
  /// could accept any key after the check.
  private FederationStatus statusAfterSwitch(ShardId shard)
      throws AdminException, InterruptedException {
    Server owner = member.serverOf(shard);
    FederationStatus status = servers.status();
    if (configurationOf(shard, status).isEmpty()) {
      status = servers.statusOf(owner);
    }
    if (configurationOf(shard, status).orElse(-1) < approved.number()) {
      throw new AdminException(
          ErrorReason.UNAVAILABLE,
          "%s, which would keep the new peer's messages, has not switched to configuration %d: retry when `meridian federation status` reports no trouble on %s"
              .formatted(shard, approved.number(), owner.id()));
    }
    return status;
  }

  private static Optional<Integer> configurationOf(ShardId shard, FederationStatus status) {
    return status.shards().stream()
        .filter(one -> one.shard() == shard.number())
        .findFirst()
        .flatMap(FederationStatus.Shard::configuration);
  }

  private void requireUnusedKeys(String name) {
    try (Database database = servers.database()) {
      var found = database.scan(PeerKeys.of(name)).take(1).list();
      if (!found.isEmpty()) {
        throw new IllegalArgumentException(
            "the key %s would pass for a message of %s: delete all keys under %s first"
                .formatted(found.getFirst().key(), name, PeerKeys.of(name).start()));
      }
    }
  }
}
