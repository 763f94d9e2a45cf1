package meridian.simulate.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.meridian.v1.CommitRequest;
import dev.meridian.v1.DeleteRequest;
import dev.meridian.v1.EmptyResponse;
import dev.meridian.v1.GetRequest;
import dev.meridian.v1.GetResponse;
import dev.meridian.v1.HeldLock;
import dev.meridian.v1.KeepAliveRequest;
import dev.meridian.v1.LeaderRequest;
import dev.meridian.v1.LeaderResponse;
import dev.meridian.v1.PutRequest;
import dev.meridian.v1.ReleaseRequest;
import dev.meridian.v1.ScanRequest;
import dev.meridian.v1.ScanResponse;
import dev.meridian.v1.StatusRequest;
import dev.meridian.v1.StatusResponse;
import dev.meridian.v1.WriteResponse;
import java.time.Duration;
import java.util.List;
import meridian.client.Tokens;
import meridian.gateway.kv.SimulatedGateway;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.shard.Tuning;
import meridian.simulate.kernel.Trace;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Sends the calls of one caller to different gateways (rules X10, X18, L16 and C41).
@Tag("slow")
class StatelessGatewayTest {
  private final ControlCluster cluster =
      new ControlCluster(1, ControlPlan.of(3, 3, Tuning.DEFAULT, 1_000), Trace.silent());
  private final SimOperator operator = new SimOperator(cluster, 25 * SimOperator.SECONDS);
  private ScriptedGateway one;
  private ScriptedGateway two;

  @BeforeEach
  void start() {
    operator.awaitSetup();
    operator.stopClients();
    one = new ScriptedGateway(cluster, operator, new NodeId(1));
    two = new ScriptedGateway(cluster, operator, new NodeId(2));
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void aClaimKeepsItsTokenItsPlaceAndItsEnd() {
    var holder = one.claim("lock");
    var first = holder.clone().setClaim("first").setWait("1ms");
    var second = one.claim("lock").setWait("1ms");
    var refused = holder.clone().setClaim("refused");
    long token = one.lock(holder).getToken();
    assertEquals(token, two.lock(holder).getToken());
    for (var claim : List.of(first, second, refused)) {
      assertFalse(one.lock(claim).getAcquired());
    }
    two.unlock(holder);
    assertFalse(two.lock(second).getAcquired());
    assertTrue(two.lock(first).getToken() > token);
    one.unlock(second);
    one.unlock(first);

    assertEquals("LOCK_LOST", one.failure(holder));
    assertFalse(two.lock(refused).getAcquired());
    assertTrue(two.lock(holder.setClaim("new")).getAcquired());
  }

  @Test
  void aPutWithoutAReceiptIsAppliedOnceAlthoughItsKeyMoves() {
    var clock = PutRequest.newBuilder().setKey("c").setValue("");
    var early = clock.clone().setKey("c/early").setValue("first").setRequestId("early");
    var late = clock.clone().setKey("c/late").setValue("first").setRequestId("late");
    WriteResponse recent = one.call(clock, WriteResponse.class);
    long earlyVersion =
        one.call(early.setRecentVersion(recent.getVersion()), WriteResponse.class).getVersion();

    Key at = Key.utf8("c");
    ShardId source = operator.map().shardMap().overlapping(KeyRange.point(at)).getFirst().id();
    operator.retryUntilDone(
        "a split",
        server ->
            server.changeMap("a test", map -> server.admin().splitPlanner(map).split(source, at)));
    operator.await("its end", () -> !operator.map().cuts().isChanging());
    long lateVersion =
        one.call(late.setRecentVersion(recent.getVersion()), WriteResponse.class).getVersion();

    for (var put : List.of(early, late)) {
      two.call(clock.clone().setKey(put.getKey()).setValue("later"), WriteResponse.class);
      for (var copy : List.of(put, put.clone().setFirstEpoch(recent.getEpoch()))) {
        assertEquals(
            put.getKey().equals(early.getKey()) ? earlyVersion : lateVersion,
            two.call(copy, WriteResponse.class).getVersion());
      }
      GetResponse read = one.call(GetRequest.newBuilder().addKeys(put.getKey()), GetResponse.class);
      assertEquals("later", read.getRows(0).getValue());
    }
  }

  @Test
  void aPutWithoutAReceiptIsAppliedOnceAlthoughItsShardIsMerged() {
    PutRequest.Builder put = overwrittenPut();
    ShardId source = operator.map().shardMap().owner(Key.utf8(put.getKey())).id();
    ShardId target = operator.map().shardMap().owner(Key.utf8("z")).id();
    operator.retryUntilDone(
        "a merge",
        server ->
            server.changeMap(
                "a test", map -> server.admin().splitPlanner(map).merge(source, target)));
    operator.await("its end", () -> !operator.map().cuts().isChanging());
    two.call(put, WriteResponse.class);
    assertStillOverwritten(put);

    advanceClocks(11 * 60);
    // The other coordinators have cached the outcome.
    var third = new ScriptedGateway(cluster, operator, new NodeId(3));
    assertEquals("UNAVAILABLE", third.failure(put.setTimeout("2s")));
    assertStillOverwritten(put);
  }

  @Test
  void aPutWithoutAReceiptIsNotAppliedAgainOnceItsOutcomeIsForgotten() {
    PutRequest.Builder put = overwrittenPut().setTimeout("2s");
    String epoch = one.call(StatusRequest.newBuilder(), StatusResponse.class).getEpoch();
    advanceClocks(11 * 60);

    assertEquals("UNAVAILABLE", two.failure(put));
    assertEquals("OUTCOME_UNKNOWN", two.failure(put.setFirstEpoch(epoch)));
    assertStillOverwritten(put);
  }

  /// An ordinary transaction with such a timeout would replace an id that is a minute old.
  @Test
  void aPutWithoutAReceiptKeepsItsIdDespiteALongTimeout() {
    PutRequest.Builder put = overwrittenPut();
    advanceClocks(70);
    assertStillOverwritten(put); // which also tells the gateway the time

    two.client()
        .call(
            operator,
            db -> SimulatedGateway.call(db.withTimeout(Duration.ofMinutes(5)), put.build()));
    assertStillOverwritten(put);
  }

  /// The coordinator refuses the gateway's own resend, since the id precedes the split.
  @Test
  void aPutWithoutAReceiptFindsItsOutcomeAfterASplitAndARestart() {
    var later = PutRequest.newBuilder().setKey("c").setValue("later");
    long recent = two.call(later, WriteResponse.class).getVersion();
    var put = later.clone().setValue("first").setRequestId("id").setRecentVersion(recent);
    one.client().dropOutcomes(true);
    var response =
        one.client()
            .start(db -> SimulatedGateway.call(db.withTimeout(Duration.ofMinutes(1)), put.build()));
    operator.pause(SimOperator.SECONDS);
    long overwritten = two.call(later, WriteResponse.class).getVersion();

    Key at = Key.utf8("c");
    ShardId source = operator.map().shardMap().owner(at).id();
    operator.retryUntilDone(
        "a split",
        server ->
            server.changeMap("a test", map -> server.admin().splitPlanner(map).split(source, at)));
    operator.await("its end", () -> !operator.map().cuts().isChanging());
    operator.restart(List.copyOf(cluster.servers()));
    one.client().moveTo(new NodeId(3));
    one.client().dropOutcomes(false);
    operator.await("the response", response::isDone);

    assertTrue(assertInstanceOf(WriteResponse.class, response.join()).getVersion() < overwritten);
    assertStillOverwritten(put);
  }

  /// Commits a put without a receipt, overwrites its value, and returns its request.
  private PutRequest.Builder overwrittenPut() {
    var later = PutRequest.newBuilder().setKey("c").setValue("later");
    long recent = one.call(later, WriteResponse.class).getVersion();
    var put = later.clone().setValue("first").setRequestId("id").setRecentVersion(recent);
    one.call(put, WriteResponse.class);
    one.call(later, WriteResponse.class);
    return put;
  }

  private void assertStillOverwritten(PutRequest.Builder put) {
    GetResponse read = two.call(GetRequest.newBuilder().addKeys(put.getKey()), GetResponse.class);
    assertEquals("later", read.getRows(0).getValue());
  }

  private void advanceClocks(int seconds) {
    for (NodeId server : cluster.servers()) {
      cluster.world().machine(server).clock().step(seconds * SimOperator.SECONDS);
    }
    operator.pause(20 * SimOperator.SECONDS); // for a collection
  }

  @Test
  void aFormerHolderCanDoNothing() {
    var former = one.claim("lock");
    var held = HeldLock.newBuilder().setKey("lock").setToken(one.lock(former).getToken());
    var commit = CommitRequest.newBuilder().addLocks(held);
    commit.addPutBuilder().setKey("z").setValue("1");
    two.call(commit, WriteResponse.class);
    two.call(DeleteRequest.newBuilder().setKey("lock"), WriteResponse.class);
    long token = two.lock(two.claim("lock")).getToken();

    assertEquals("LOCK_LOST", one.failure(commit));
    assertEquals("LOCK_LOST", one.failure(former));
    assertEquals(
        "LOCK_LOST",
        one.failure(KeepAliveRequest.newBuilder().setLease(former.getLease()).addLocks(held)));
    one.unlock(former);
    assertEquals(
        token,
        one.call(LeaderRequest.newBuilder().setKey("lock"), LeaderResponse.class)
            .getLeader()
            .getToken());
  }

  @Test
  void aHoldMovesBetweenGateways() {
    var third = new ScriptedClient(cluster, new NodeId(3));
    var get = GetRequest.newBuilder().addKeys("hot").setForUpdate(true);
    GetResponse read = one.call(get, GetResponse.class);
    var waiter = third.start(db -> (GetResponse) SimulatedGateway.call(db, get.build()));
    for (int i = 0; i < 3; i++) {
      operator.pause(SimOperator.SECONDS);
      two.call(GetRequest.newBuilder().setHold(read.getHold()), GetResponse.class);
    }
    assertFalse(waiter.isDone());

    var commit =
        CommitRequest.newBuilder()
            .addAllUnchanged(read.getSeenList())
            .setHold(read.getHold())
            .setTimeout("500ms");
    commit.addPutBuilder().setKey("hot").setValue("1");
    two.call(commit, WriteResponse.class);
    operator.pause(SimOperator.SECONDS / 4);
    assertTrue(waiter.isDone());
    assertEquals("1", waiter.join().getRows(0).getValue());
    assertEquals("CONDITION_FAILED", one.failure(commit));

    two.call(ReleaseRequest.newBuilder().setHold(waiter.join().getHold()), EmptyResponse.class);
    assertTrue(one.call(get.setTimeout("300ms"), GetResponse.class).hasHold());
  }

  @Test
  void aSnapshotHasAWriteWhoseTimestampIsAheadOfTheGateway() {
    String ahead = one.client().call(operator, db -> Tokens.format(db.now().plusMillis(900)));
    one.call(
        PutRequest.newBuilder().setKey("fresh").setValue("1").setSession(ahead),
        WriteResponse.class);
    var scan = ScanRequest.newBuilder().setPrefix("fresh").setReads("snapshot");
    assertEquals(1, two.call(scan, ScanResponse.class).getRowsCount());
  }
}
