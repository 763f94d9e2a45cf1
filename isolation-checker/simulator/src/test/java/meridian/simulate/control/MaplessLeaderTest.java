package meridian.simulate.control;

import static meridian.simulate.control.SimOperator.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import meridian.client.ReadOptions;
import meridian.commit.ParticipantMessage;
import meridian.directory.Automation;
import meridian.identity.NodeRejectedException;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.node.Input;
import meridian.paxos.PaxosMessage;
import meridian.shard.Tuning;
import meridian.simulate.cluster.ClusterMapOracle;
import meridian.simulate.cluster.SimDataDirectory;
import meridian.simulate.kernel.SimNetwork;
import meridian.simulate.kernel.Trace;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A server joins after an operator has set a clock bound, and leads a shard before it reaches any
/// replica of the directory (rules K7, S13).
class MaplessLeaderTest {
  private static final ShardId S2 = new ShardId(2);
  private static final NodeId N4 = new NodeId(4);
  private static final NodeId N5 = new NodeId(5);
  private static final NodeId N6 = new NodeId(6);
  private static final Key FIRST = Key.utf8("z");
  private static final Key SECOND = Key.utf8("a");
  private static final Value ONE = Value.number(1);

  private final ControlCluster cluster =
      new ControlCluster(1, ControlPlan.of(5, 3, Tuning.DEFAULT, 1_000), Trace.silent());
  private final SimOperator operator = new SimOperator(cluster, 25 * SECONDS);

  @AfterEach
  void close() {
    cluster.close();
  }

  /// The schedule of [meridian.simulate.fixed.ClockOrderTest].
  @Test
  void itsStrictReadsAgreeWithReadsByTheClock() {
    makeNewServerLead();
    var slow = new ScriptedClient(cluster, N5);
    var quick = new ScriptedClient(cluster, N4);
    var reader = new ScriptedClient(cluster, ControlCluster.COORDINATOR);
    slow.call(operator, db -> db.get(FIRST));
    quick.call(operator, db -> db.get(FIRST));
    for (ScriptedClient client : List.of(slow, quick, reader)) {
      client.call(operator, db -> db.get(SECOND));
    }
    cluster
        .world()
        .network()
        .tamper(
            (from, to, message) ->
                from.equals(N5) && message instanceof ParticipantMessage.PrepareTxn
                    ? List.of(200_000L)
                    : List.of(0L));

    var delayed = slow.start(db -> db.put(FIRST, ONE));
    operator.pause(80_000);
    var byClock =
        reader.start(
            db ->
                db.read(
                    ReadOptions.NOW,
                    tx -> List.of(tx.get(SECOND).isPresent(), tx.get(FIRST).isPresent())));
    var strict =
        quick.start(
            db -> {
              db.put(SECOND, ONE);
              return db.get(FIRST);
            });
    operator.await("the answers", () -> delayed.isDone() && byClock.isDone() && strict.isDone());

    assertFalse(cluster.process(N6).orElseThrow().local().listsSelf());
    assertTrue(strict.join().isEmpty(), "the first write is ordered after the second");
    assertEquals(List.of(false, false), byClock.join());
    assertTrue(
        StalledChangeTest.replicas(cluster, S2)
            .allMatch(replica -> replica.shardState().barrier().leader().equals(N6)),
        "the new server has not led throughout");
  }

  /// This refusal keeps a server from participating after it has forgotten a clock bound that it
  /// confirmed (rules K8, N8).
  @Test
  void aFounderThatLosesItsDiskAfterABoundIsSetCannotReturn() {
    beginReadsByTheClock();
    cluster.world().machine(N4).loseDisk();
    cluster.world().machine(N4).boot();

    SimDataDirectory empty = cluster.machine(N4).volume();
    operator.await("the dismissal", () -> empty.dismissal().isPresent());
    assertEquals(NodeRejectedException.Reason.EMPTY_DISK, empty.dismissal().orElseThrow().reason());
  }

  private void beginReadsByTheClock() {
    operator.awaitSetup();
    operator.stopClients();
    operator.change("no automation", map -> map.with(Automation.NONE));
    operator.setClockBound(10);
    operator.await(
        "reads by the clock", () -> ClusterMapOracle.rule(operator.map()).readsByClock());
  }

  private void makeNewServerLead() {
    beginReadsByTheClock();
    handOver(N4);
    var partition = SimNetwork.Rule.apart(List.of(N6), operator.map().directory(), 0);
    cluster.world().network().add(partition);
    assertEquals(N6, operator.joinThrough(List.of(N4), new RegionId("r9")));
    StalledChangeTest.move(operator, S2, List.of(N4, N5, N6));
    handOver(N6);
    operator.pause(SECONDS / 10); // It soon hands over, since it reaches few servers (rule C22).
  }

  private void handOver(NodeId to) {
    var order = new Input.Deliver(N4, Timestamp.ZERO, new PaxosMessage.TransferLeader(S2, to));
    operator.await(
        "the handover to " + to,
        () -> {
          cluster.servers().forEach(id -> cluster.world().machine(id).arrive(order));
          return StalledChangeTest.replicas(cluster, S2)
              .anyMatch(replica -> replica.shardState().barrier().leader().equals(to));
        });
  }
}
