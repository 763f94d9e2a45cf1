package meridian.coordinate;

import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import meridian.commit.ParticipantMessage;
import meridian.coordinate.clock.CommitWait;
import meridian.coordinate.routing.Router;
import meridian.coordinate.routing.UnreachableShards;
import meridian.model.Complaint;
import meridian.model.Hlc;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.rights.RequestAuthorizer;
import meridian.txn.ClientMessage;
import meridian.watch.coordinator.WatchHost;

/// Gives watches access to their coordinator's router, clock, authorization and commit wait.
record WatchServices(
    Router router,
    UnreachableShards shards,
    Hlc hlc,
    RequestAuthorizer gate,
    CommitWait commitWait,
    LongSupplier identity)
    implements WatchHost {
  @Override
  public ShardMap map() {
    return router.map();
  }

  @Override
  public List<NodeId> nearest(ShardId shard, Now now) {
    return router.nearest(shard, now.monotonicMicros());
  }

  @Override
  public Timestamp clock(Now now) {
    return hlc.peek(now.wallMicros());
  }

  @Override
  public void retain(Timestamp from, Effects out) {
    var claim = new ParticipantMessage.KeepPast(ShardId.DIRECTORY, from);
    router.servers().forEach(server -> out.send(server, claim));
  }

  @Override
  public Optional<Complaint> unreachable(KeyRange keys) {
    return shards.refusal(keys);
  }

  @Override
  public boolean isUnreachable(NodeId server) {
    return router.unreachable().contains(server);
  }

  @Override
  public long cluster() {
    return identity.getAsLong();
  }

  @Override
  public Optional<Complaint> refusal(NodeId client, ClientMessage.Request request) {
    return gate.refusal(client, request);
  }

  @Override
  public void answer(
      NodeId client, ClientMessage.Reply reply, Timestamp revealed, Now now, Effects out) {
    commitWait.answer(client, reply, revealed, now, out);
  }
}
