package meridian.shard;

import static meridian.shard.TransferFixture.A;
import static meridian.shard.TransferFixture.B;
import static meridian.shard.TransferFixture.C;
import static meridian.shard.TransferFixture.SHARD;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.commit.ParticipantMessage;
import meridian.entry.Ballot;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.node.DiskSpaceLevel;
import meridian.node.Input;
import meridian.paxos.PaxosMessage;
import meridian.paxos.RoundTripMatrix;
import meridian.shard.placement.GatheringHost;
import meridian.shard.placement.PlacementPolicy;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests how nearby servers move their leaders to one server. A and B are near each other, and C is
/// far from both. Initially A leads s1, B leads s2 and s3, and C leads s4.
class LeaderGatheringTest {
  private static final RoundTripMatrix DISTANCES =
      RoundTripMatrix.between(
          List.of(A, B, C), (from, to) -> from.equals(C) == to.equals(C) ? 500 : 80_000);
  private static final ShardLayout LAYOUT =
      new ShardLayout(
          new ShardMap(
              1,
              List.of(
                  shard(1, KeyRange.of(Key.EMPTY, Key.utf8("b")), A, B, C),
                  shard(2, KeyRange.of(Key.utf8("b"), Key.utf8("c")), B, C, A),
                  shard(3, KeyRange.of(Key.utf8("c"), Key.utf8("d")), B, C, A),
                  shard(4, KeyRange.from(Key.utf8("d")), C, A, B))),
          List.of(A));

  private final TransferFixture fixture =
      new TransferFixture(
          Tuning.DEFAULT.withPlacement(
              new PlacementPolicy(false, DISTANCES, new TreeMap<>(), 1, 1, 3_000_000)),
          LAYOUT);
  private final Map<NodeId, GatheringHost.Mode> modes = new TreeMap<>();

  @BeforeEach
  void start() {
    fixture.machines.forEach(
        (id, machine) -> {
          machine.host.gathering =
              new GatheringHost() {
                @Override
                public Mode mode() {
                  return modes.getOrDefault(id, Mode.GATHER);
                }

                @Override
                public Usage usage() {
                  return new Usage(5, 100);
                }
              };
          fixture.restart(id);
          DISTANCES
              .from(id)
              .forEach(
                  (to, micros) -> {
                    if (!to.equals(id)) {
                      fixture.step(id, new Input.Measured(to, micros));
                    }
                  });
        });
  }

  @Test
  void nearbyLeadersGatherUntilTheSettingIsTurnedOff() {
    assertEquals(List.of(B, B, B, C), leadersAfter(3));
    modes.put(A, GatheringHost.Mode.SPREAD);
    modes.put(B, GatheringHost.Mode.SPREAD);
    assertEquals(List.of(A, B, B, C), leadersAfter(2));
  }

  @Test
  void aPinWins() {
    fixture.step(
        A, new Input.Deliver(A, Timestamp.ZERO, new ParticipantMessage.PinLeader(SHARD, A)));
    assertEquals(List.of(A, B, B, C), leadersAfter(4));
  }

  @Test
  void aDrainingServerGetsNoLeader() {
    modes.put(B, GatheringHost.Mode.ABSTAIN);
    assertEquals(List.of(A, B, B, C), leadersAfter(4));
  }

  @Test
  void aFirstReplicaThatReturnsTakesNothingBack() {
    leadersAfter(3);
    Ballot gathered = ballot(1);
    fixture.run(2_000_000, B, C);
    leadersAfter(6);
    assertEquals(gathered, ballot(1));
  }

  @Test
  void aDistantSuccessorOfTheGatheringServerReturnsTheShard() {
    leadersAfter(3);
    fixture.lost =
        letter -> letter.from().equals(A) && letter.message() instanceof PaxosMessage.PreVote;
    fixture.run(2_000_000, A, C);
    assertEquals(C, ballot(1).leader());
    fixture.run(5_000_000, A, C);
    assertEquals(A, ballot(1).leader());
  }

  /// As after a restart of A, which forgets the pins that it was sent.
  @Test
  void aPinThatThePinnedServerDoesNotKnowMovesNoLeader() {
    fixture.step(
        B, new Input.Deliver(B, Timestamp.ZERO, new ParticipantMessage.PinLeader(SHARD, A)));
    assertEquals(List.of(A, B, B, C), leadersAfter(1));
    leadersAfter(12);
    assertEquals(0, handovers());
  }

  @Test
  void aSuccessorThatCannotWinIsNotTriedAgainAtOnce() {
    leadersAfter(1);
    fixture.lost =
        letter ->
            (letter.to().equals(B) && letter.message() instanceof PaxosMessage.Promise)
                || (!letter.from().equals(A) && letter.message() instanceof PaxosMessage.PreVote);
    leadersAfter(15);
    assertEquals(1, handovers());
  }

  @Test
  void aShardThatAFullDiskSentFarAwayReturns() {
    leadersAfter(3);
    fixture.run(700_000, B, C);
    fixture.step(B, new Input.RoomLeft(DiskSpaceLevel.LAST));
    assertEquals(C, leadersAfter(1).getFirst());
    assertEquals(A, leadersAfter(6).getFirst());
  }

  @Test
  void aShardReturnsToItsDistantFirstReplicaInsteadOfGathering() {
    leadersAfter(3);
    fixture.lost =
        letter -> !letter.from().equals(A) && letter.message() instanceof PaxosMessage.PreVote;
    fixture.run(1_400_000, A, B);
    assertEquals(List.of(B, B, B, C), leadersAfter(8));
  }

  private long handovers() {
    return fixture.delivered.stream()
        .filter(letter -> letter.message() instanceof PaxosMessage.TakeOver)
        .count();
  }

  private List<NodeId> leadersAfter(int seconds) {
    fixture.run(seconds * 1_000_000L, A, B, C);
    return Stream.of(1, 2, 3, 4).map(shard -> ballot(shard).leader()).toList();
  }

  private Ballot ballot(int shard) {
    return fixture
        .machines
        .get(C)
        .node
        .replica(new ShardId(shard))
        .orElseThrow()
        .replica()
        .ballot();
  }

  private static ShardMap.Shard shard(int number, KeyRange keys, NodeId... replicas) {
    return new ShardMap.Shard(new ShardId(number), keys, 0, List.of(replicas));
  }
}
