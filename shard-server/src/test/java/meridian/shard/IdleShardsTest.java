package meridian.shard;

import static meridian.shard.TransferFixture.A;
import static meridian.shard.TransferFixture.B;
import static meridian.shard.TransferFixture.C;
import static meridian.shard.TransferFixture.SHARD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import meridian.entry.Ballot;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.node.DiskSpaceLevel;
import meridian.node.Input;
import meridian.participant.group.Settings;
import meridian.paxos.PaxosMessage;
import meridian.paxos.ServerMessage.Heartbeat;
import meridian.paxos.Timing;
import org.junit.jupiter.api.Test;

class IdleShardsTest {
  private static final IdleShards.Policy EAGER = new IdleShards.Policy(1, 500_000);

  @Test
  void idleShardsSendFewerMessagesAndCloseTheSameTimestamps() {
    TransferFixture idle = start(Tuning.DEFAULT, EAGER);
    TransferFixture usual = start(Tuning.DEFAULT, IdleShards.Policy.DEFAULT);
    for (int i = 0; i < 60; i++) {
      idle.run(50_000, A, B, C);
      usual.run(50_000, A, B, C);
      assertEquals(
          replica(usual, C).shardState().closedTimestamp(),
          replica(idle, C).shardState().closedTimestamp());
    }
    assertEquals(2 * 30, count(idle, Heartbeat.class));
    // Two messages per follower and closed timestamp: the entry, and the notice that it is chosen.
    assertEquals(2 * 10 * 2, count(idle, PaxosMessage.Accept.class));
    assertEquals(2 * 10 * 4, count(usual, PaxosMessage.Accept.class));
  }

  @Test
  void failoverTakesNoLongerDespiteHeartbeatsOfAnotherBallot() {
    TransferFixture fixture = start(Tuning.DEFAULT, EAGER);
    var stale = new Heartbeat(List.of(new Heartbeat.Led(SHARD, new Ballot(0, A))), List.of());
    for (long micros = 0; micros < Timing.WIDE_AREA.suspectMicros() * 3 / 2; micros += 50_000) {
      fixture.step(B, new Input.Deliver(A, Timestamp.ZERO, stale));
      fixture.run(50_000, B, C);
    }
    assertTrue(
        replica(fixture, B).replica().mayPropose() || replica(fixture, C).replica().mayPropose());
  }

  @Test
  void aLeaderThatRarelyClosesTimestampsKeepsItsQuorum() {
    TransferFixture fixture =
        start(
            Tuning.DEFAULT.with(Settings.DEFAULT.withClosedTimestamps(300, 5_000_000, 90_000)),
            EAGER);
    fixture.run(10_000_000, A, B, C);
    assertEquals(0, count(fixture, PaxosMessage.PreVote.class));
  }

  @Test
  void aLeaderThatSendsButCannotReceiveIsReplaced() {
    TransferFixture fixture = start(Tuning.DEFAULT, EAGER);
    fixture.lost = letter -> letter.to().equals(A) && !letter.from().equals(A);
    fixture.run(2_500_000, A, B, C);
    assertTrue(fixture.leads(B) || fixture.leads(C));
  }

  @Test
  void aLeaderWithAFullDiskIsReplaced() {
    TransferFixture fixture = start(Tuning.DEFAULT, EAGER);
    fixture.step(A, new Input.RoomLeft(DiskSpaceLevel.LAST));
    fixture.run(200_000, A, B, C);
    assertTrue(fixture.leads(B) || fixture.leads(C));
  }

  @Test
  void aFollowerThatLostItsDiskCatchesUp() {
    TransferFixture fixture = start(Tuning.DEFAULT, EAGER);
    long slot = fixture.slot(A);
    fixture.loseDisk(C);
    fixture.run(3_000_000, A, B, C);
    assertTrue(fixture.slot(C) > slot);
  }

  @Test
  void aWriteWakesEveryReplica() {
    TransferFixture fixture = start(Tuning.DEFAULT, EAGER);
    assertTrue(fixture.machines.values().stream().allMatch(machine -> machine.replica().isIdle()));
    fixture.write(A, "key", 1, A, B, C);
    assertTrue(fixture.machines.values().stream().noneMatch(machine -> machine.replica().isIdle()));
  }

  private static TransferFixture start(Tuning tuning, IdleShards.Policy policy) {
    var fixture = new TransferFixture(tuning);
    fixture.machines.values().forEach(machine -> machine.host.idlePolicy = policy);
    fixture.run(3_000_000, A, B, C);
    fixture.delivered.clear();
    return fixture;
  }

  private static ShardReplica replica(TransferFixture fixture, NodeId node) {
    return fixture.machines.get(node).replica();
  }

  private static long count(TransferFixture fixture, Class<?> type) {
    return fixture.delivered.stream().filter(letter -> type.isInstance(letter.message())).count();
  }
}
