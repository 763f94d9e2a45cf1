package meridian.coordinate.routing;

import static meridian.coordinate.CoordinatorFixture.A;
import static meridian.coordinate.CoordinatorFixture.B;
import static meridian.coordinate.CoordinatorFixture.C;
import static meridian.coordinate.CoordinatorFixture.CLIENT;
import static meridian.coordinate.CoordinatorFixture.key;
import static meridian.coordinate.CoordinatorFixture.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import meridian.commit.ParticipantMessage;
import meridian.coordinate.CoordinatorFixture;
import meridian.model.ChangeCursor;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.WatchSpec;
import meridian.shard.ShardLayout;
import meridian.txn.ClientMessage;
import meridian.txn.Reading;
import org.junit.jupiter.api.Test;

/// Tests what a coordinator serves while servers are unreachable (rule C22).
class UnreachableShardsTest {
  private final CoordinatorFixture fixture = new CoordinatorFixture();

  private void lose(NodeId... servers) {
    fixture.coordinator.router().setUnreachable(new TreeSet<>(List.of(servers)));
  }

  private static ClientMessage.Read read(String key, Reading.Mode mode) {
    return new ClientMessage.Read(7, List.of(Reading.Range.point(key(key))), mode, 1_000_000);
  }

  private boolean isCutOff() {
    fixture.from(CLIENT, new ClientMessage.Hello(1));
    return fixture.takeOne(ClientMessage.Welcome.class).isCutOff();
  }

  @Test
  void aCutOffNodeSaysSoAndRefusesCommitsAtOnce() {
    lose(B);
    assertFalse(isCutOff());

    lose(B, C);
    assertTrue(isCutOff());
    fixture.commit(put("a"));
    assertEquals(
        ClientMessage.Code.UNAVAILABLE, fixture.takeOne(ClientMessage.Refused.class).code());
    assertEquals(List.of(), fixture.take(ParticipantMessage.PrepareTxn.class));
  }

  @Test
  void aCutOffNodeStillReadsAtTheNearestReplica() {
    lose(B, C);
    fixture.from(CLIENT, read("a", Reading.Mode.NEAREST));

    assertEquals(List.of(A), fixture.receivers(ParticipantMessage.ReadRequest.class));
  }

  @Test
  void aStalledPollIsRefusedInsteadOfGettingAnEmptyPage() {
    lose(B, C);
    var spec = new WatchSpec(KeyRange.ALL, false, true);
    fixture.from(
        CLIENT,
        new ClientMessage.Poll(
            7,
            spec,
            ClientMessage.Poll.Stage.CONTINUE,
            ChangeCursor.after(fixture.clock()),
            0,
            5_000_000));
    fixture.pass(300_000);

    assertEquals(
        ClientMessage.Code.UNAVAILABLE, fixture.takeOne(ClientMessage.Refused.class).code());
  }

  @Test
  void aShardWithAReachableMajorityAndTheDirectoryAreStillServed() {
    var local = new ShardMap.Shard(new ShardId(1), KeyRange.of(Key.EMPTY, key("m")), 1, List.of(A));
    var spread = new ShardMap.Shard(new ShardId(2), KeyRange.from(key("m")), 1, List.of(A, B, C));
    var router =
        new Router(
            new ShardLayout(new ShardMap(1, List.of(local, spread)), List.of(A, B, C)), Map.of());
    router.setUnreachable(Set.of(B, C));
    var shards = new UnreachableShards(A, router);

    assertTrue(shards.whyCutOff().isEmpty());
    assertTrue(shards.refusal(read("a", Reading.Mode.STRICT), CLIENT).isEmpty());
    assertTrue(shards.refusal(read("x", Reading.Mode.STRICT), CLIENT).isPresent());
    assertTrue(shards.refusal(read("x", Reading.Mode.STRICT), NodeId.DIRECTORY_CLIENT).isEmpty());
  }
}
