package meridian.shard;

import static meridian.shard.TransferFixture.A;
import static meridian.shard.TransferFixture.B;
import static meridian.shard.TransferFixture.C;
import static meridian.shard.TransferFixture.SHARD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Migrations;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.node.Input;
import meridian.paxos.PaxosMessage;
import meridian.paxos.ServerMessage;
import meridian.txn.Reading;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Rule B14.
class DormantShardsTest {
  private static final NodeId READER = new NodeId(70_000);

  private final TransferFixture fixture = new TransferFixture(Tuning.DEFAULT);

  @BeforeEach
  void becomeDormant() {
    fixture.machines.values().forEach(machine -> machine.host.allowsDormancy = true);
    fixture
        .machines
        .values()
        .forEach(machine -> machine.host.idlePolicy = new IdleShards.Policy(1, 100_000));
    fixture.run(4_000_000, A, B, C);
    assertTrue(leader().isDormant());
    fixture.delivered.clear();
  }

  @Test
  void aDormantShardClosesATimestampEveryThreeSecondsAndKeepsItsLeader() {
    long slot = fixture.slot(C);
    fixture.run(3_000_000, A, B, C);
    assertEquals(slot + 1, fixture.slot(C));
    assertEquals(4, count(PaxosMessage.Accept.class));
    assertEquals(0, count(PaxosMessage.PreVote.class));
  }

  @Test
  void withoutTheSettingAnUnusedFollowerServesReadsWithoutItsLeader() {
    fixture.machines.values().forEach(machine -> machine.host.allowsDormancy = false);
    fixture.run(4_000_000, A, B, C);
    assertFalse(leader().isDormant());
    fixture.lost = letter -> letter.from().equals(A);
    readAtFollower(900);
    fixture.run(100_000, A, B, C);
    assertEquals(1, count(CoordinatorMessage.ReadReply.class));
  }

  @Test
  void aReadAtAFollowerWakesTheLeader() {
    readAtFollower();
    fixture.run(100_000, A, B, C);
    assertEquals(1, count(CoordinatorMessage.ReadReply.class));
  }

  @Test
  void aFollowerWithReadersKeepsTheShardAwakeEvenIfItsRequestIsLost() {
    fixture.lost = letter -> letter.message() instanceof ServerMessage.Wake;
    for (int reads = 1; reads <= 5; reads++) {
      readAtFollower();
      fixture.run(1_000_000, A, B, C);
      assertEquals(reads, count(CoordinatorMessage.ReadReply.class));
      assertFalse(leader().isDormant());
    }
  }

  @Test
  void aDeadLeaderIsReplacedAsSoonAsEver() {
    fixture.run(850_000, B, C);
    assertTrue(fixture.leads(B) || fixture.leads(C));
  }

  @Test
  void aLeaderThatCannotSendStepsDown() {
    fixture.lost =
        letter -> letter.from().equals(A) || letter.message() instanceof PaxosMessage.PreVote;
    fixture.run(1_500_000, A, B, C);
    assertFalse(fixture.leads(A));
  }

  @Test
  void aMigrationOfOtherShardsDoesNotWakeIt() {
    var other =
        new ShardMap.Shard(new ShardId(2), KeyRange.from(Key.utf8("m")), 0, List.of(new NodeId(9)));
    var map =
        new ShardMap(
            2, List.of(leader().shard().with(KeyRange.of(Key.EMPTY, Key.utf8("m"))), other));
    var planned =
        map.planning(
            new Migrations.Plan(other.id(), map.nextId(), other.range(), other.replicas()));
    fixture.step(
        A,
        new Input.Mapped(
            planned, List.of(A), Optional.empty(), Optional.empty(), Map.of(), List.of()));
    fixture.run(1_000_000, A, B, C);
    assertTrue(leader().isDormant());
  }

  @Test
  void aNodeNeedsFewTicksUntilItHasWork() {
    ShardNode node = fixture.machines.get(B).node;
    assertEquals(25_000, node.tickIntervalMicrosMax(fixture.now()));
    fixture.write(A, "key", 1, A, B, C);
    assertEquals(0, node.tickIntervalMicrosMax(fixture.now()));
  }

  private void readAtFollower() {
    readAtFollower(600);
  }

  private void readAtFollower(long ageMillis) {
    Timestamp at = Timestamp.ofMicros(fixture.now().wallMicros()).minusMillis(ageMillis);
    var read =
        new ParticipantMessage.ReadRequest(
            SHARD,
            0,
            fixture.micros,
            List.of(new Reading.Range(KeyRange.ALL, 1, false)),
            Reading.Mode.NEAREST,
            at,
            false);
    fixture.step(C, new Input.Deliver(READER, Timestamp.ZERO, read));
    fixture.deliver(TransferFixture.among(A, B, C));
  }

  private ShardReplica leader() {
    return fixture.machines.get(A).replica();
  }

  private long count(Class<?> type) {
    return fixture.delivered.stream().filter(letter -> type.isInstance(letter.message())).count();
  }
}
