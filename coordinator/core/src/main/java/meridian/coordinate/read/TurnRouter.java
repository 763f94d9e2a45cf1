package meridian.coordinate.read;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import meridian.commit.ParticipantMessage;
import meridian.coordinate.routing.Router;
import meridian.model.Key;
import meridian.model.Loops;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.node.Effects;
import meridian.txn.ClientMessage;
import meridian.txn.Reading;
import meridian.txn.Turns;

/// Passes clients' claims and renewals of turns on to the shards. It keeps no state.
public final class TurnRouter {
  private final Router router;
  private final boolean shardsHaveTurns;

  public TurnRouter(Router router, boolean shardsHaveTurns) {
    this.router = router;
    this.shardsHaveTurns = shardsHaveTurns;
  }

  /// Directs a read with a claim to the leaders, or removes a claim that cannot be served.
  public ClientMessage.Read route(ClientMessage.Read read, NodeId client) {
    if (read.claim().isEmpty()) {
      return read;
    }
    Turns.Claim claim = read.claim().get();
    ShardMap map = router.map(client);
    boolean isOfLatest =
        read.at().equals(Timestamp.ZERO)
            && (read.mode() == Reading.Mode.NEAREST || read.mode() == Reading.Mode.LEADER);
    boolean isTooFar =
        claim.terms().isOnlyIfNear()
            && Loops.any(claim.keys(), key -> router.isFar(router.leader(map.owner(key).id())));
    return isOfLatest && !isTooFar && isAllowed(claim.keys())
        ? read.atLeaders()
        : read.in(read.mode(), read.at());
  }

  /// Sends each shard its part of a renewal.
  public void renew(Turns.Renewal renewal, NodeId client, Effects out) {
    if (!isAllowed(renewal.held()) || renewal.blockers().size() > Turns.CHAIN_MAX) {
      return;
    }
    ShardMap map = router.map(client);
    Map<ShardId, List<Key>> held = new TreeMap<>();
    renewal
        .held()
        .forEach(key -> held.computeIfAbsent(map.owner(key).id(), _ -> new ArrayList<>()).add(key));
    renewal.others().forEach(key -> held.putIfAbsent(map.owner(key).id(), List.of()));
    var shared = new TreeSet<>(renewal.shared());
    held.forEach(
        (shard, keys) -> {
          var part =
              new Turns.Renewal(
                  renewal.txn(),
                  renewal.step(),
                  keys,
                  List.of(),
                  renewal.isFirm(),
                  renewal.blockers(),
                  keys.stream().filter(shared::contains).toList());
          // A new member can lead before the map lists it.
          Stream.concat(router.replicas(shard).stream(), Stream.of(router.leader(shard)))
              .distinct()
              .forEach(
                  replica -> out.send(replica, new ParticipantMessage.RenewTurns(shard, part)));
        });
  }

  private boolean isAllowed(List<Key> keys) {
    return shardsHaveTurns && Loops.sum(keys, Turns::sizeBytes) <= Turns.TXN_BYTES_MAX;
  }
}
