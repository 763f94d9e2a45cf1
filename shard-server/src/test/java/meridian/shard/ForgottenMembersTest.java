package meridian.shard;

import static java.util.Objects.requireNonNull;
import static meridian.shard.TransferFixture.A;
import static meridian.shard.TransferFixture.B;
import static meridian.shard.TransferFixture.C;
import static meridian.shard.TransferFixture.SHARD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import meridian.entry.Ballot;
import meridian.entry.Configuration;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.node.Input;
import meridian.paxos.PaxosMessage;
import meridian.paxos.Replica;
import meridian.state.ShardState;
import meridian.storage.LogWrite;
import meridian.storage.RecoveredLog;
import meridian.storage.StateFlush;
import org.junit.jupiter.api.Test;

/// The members change without the knowledge of a replica (rules N1, N7, N8).
class ForgottenMembersTest {
  private final TransferFixture fixture = new TransferFixture();

  private void changeWithoutC(NodeId... members) {
    fixture.run(1_000_000, A, B, C);
    fixture.write(A, "k", 1, A, B);
    var order = new PaxosMessage.ChangeMembers(SHARD, 0, List.of(members));
    fixture.step(A, new Input.Deliver(A, Timestamp.ZERO, order));
    fixture.run(5_000_000, A, B);
    assertEquals(1, fixture.machines.get(A).replica().replica().ballot().configuration());
  }

  private boolean hasReplica(NodeId node) {
    return fixture.machines.get(node).node.replica(SHARD).isPresent();
  }

  private Replica replicaOfC() {
    return fixture.machines.get(C).replica().replica();
  }

  @Test
  void aNewcomerJoinsTheLaterConfiguration() {
    changeWithoutC(A, C, B);
    fixture.loseDisk(C);
    fixture.run(2_000_000, A, C);
    fixture.restart(C);
    fixture.run(500_000, A, C);
    assertTrue(replicaOfC().isNewcomer(), "B has not answered");

    fixture.run(8_000_000, A, B, C);
    fixture.restart(C);
    assertEquals(1, replicaOfC().membership().newest().number());
    fixture.run(5_000_000, B, C);
    fixture.write(fixture.leads(B) ? B : C, "next", 1, B, C);
    fixture.run(500_000, B, C);
    ShardState shardState = fixture.machines.get(C).replica().shardState();
    assertTrue(shardState.latest(Key.utf8("k")).isPresent());
    assertTrue(shardState.latest(Key.utf8("next")).isPresent());
  }

  /// The previous members may hold ballots that the lost disk has promised.
  @Test
  void aNewcomerJoinsNoBallotOfAnEarlierConfiguration() {
    fixture.run(1_000_000, A, B, C);
    fixture.loseDisk(C);
    var next = new Configuration(1, List.of(A, C), List.of(A, B, C));
    var told = new PaxosMessage.Members(SHARD, KeyRange.ALL, 0, next, PaxosMessage.Wish.KEEP);
    fixture.step(C, new Input.Deliver(B, Timestamp.ZERO, told));
    fixture.run(500_000, A, C);
    assertTrue(replicaOfC().isNewcomer());
  }

  @Test
  void aNewcomerThatIsNoMemberAnyMoreLeavesForGood() {
    changeWithoutC(A, B);
    fixture.loseDisk(C);
    fixture.run(3_000_000, A, B, C);
    assertFalse(hasReplica(C));
    fixture.restart(C);
    assertFalse(hasReplica(C));
    // A promise without its configuration would pass for that of a member that may still vote (N6).
    RecoveredLog stored = requireNonNull(fixture.machines.get(C).log.recovered().get(SHARD));
    assertFalse(stored.isPromiseAhead());
    assertFalse(stored.configuration().orElseThrow().isMember(C));
  }

  /// C never hears that it is to leave, and its empty disk is no part of the present majority.
  @Test
  void aNewcomerThatIsNoMemberAnyMoreIsAddedAgain() {
    changeWithoutC(A);
    fixture.loseDisk(C);
    var order = new PaxosMessage.ChangeMembers(SHARD, 1, List.of(A, B, C));
    fixture.step(A, new Input.Deliver(A, Timestamp.ZERO, order));
    fixture.run(8_000_000, A, B, C);
    assertEquals(2, replicaOfC().ballot().configuration());
  }

  @Test
  void aDamagedReplicaThatIsNoMemberAnyMoreLeaves() {
    changeWithoutC(A, B);
    fixture.machines.get(C).log.commit(List.of(new LogWrite.Lost(SHARD)));
    fixture.restart(C);
    fixture.run(3_000_000, A, B, C);
    assertFalse(hasReplica(C));
  }

  /// N1: A runs for leader of the next configuration and fails. Its `Members` messages are lost.
  @Test
  void aBallotOfAnUnknownConfigurationStopsNoElection() {
    fixture.run(1_000_000, A, B, C);
    var question = new PaxosMessage.PreVote(SHARD, new Ballot(Ballot.before(1).round() + 1, A));
    fixture.step(B, new Input.Deliver(A, Timestamp.ZERO, question));
    fixture.step(C, new Input.Deliver(A, Timestamp.ZERO, question));
    fixture.run(5_000_000, B, C);
    assertTrue(fixture.leads(B) || fixture.leads(C));
  }

  /// M5: B has the best log, but is no longer a member. C needs B's state, which stays partial
  /// until B learns that the end of its log is chosen.
  @Test
  void aMemberBeforeWhoseStateIsInPiecesLetsTheNextMembersBegin() {
    fixture.leaveBehind();
    TransferFixture.Machine before = fixture.machines.get(B);
    fixture.write(A, "last", 1, A, B);
    before.state.flush(
        new StateFlush(
            SHARD,
            List.of(),
            List.of(),
            List.of(),
            before
                .state
                .tables(SHARD)
                .orElseThrow()
                .withWholeFrom(before.replica().group().log().slotLast())));
    fixture.restart(B);
    fixture.letters.clear();
    assertFalse(before.replica().shardState().isComplete());

    var next = new Configuration(1, List.of(C), List.of(A, B, C));
    var told = new PaxosMessage.Members(SHARD, KeyRange.ALL, 0, next, PaxosMessage.Wish.KEEP);
    fixture.step(C, new Input.Deliver(A, Timestamp.ZERO, told));
    fixture.run(15_000_000, B, C);
    assertTrue(fixture.leads(C));
    assertTrue(fixture.machines.get(C).replica().shardState().latest(Key.utf8("last")).isPresent());
  }

  /// N10: C has acknowledged the log with its lost disk, and the next configuration needs its
  /// promise. Only a leader can repair it.
  @Test
  void aChangeWaitsForAMemberThatIsBeingRepaired() {
    fixture.run(1_000_000, A, B, C);
    fixture.write(A, "k", 1, A, B, C);
    fixture.run(500_000, A, B, C);
    fixture.loseDisk(C);
    var order = new PaxosMessage.ChangeMembers(SHARD, 0, List.of(A, C));
    for (int tick = 0; tick < 60; tick++) {
      fixture.micros += 50_000;
      List.of(A, B, C).forEach(node -> fixture.step(node, new Input.Tick()));
      // The leader hears C's questions, but not yet which entries C lacks.
      fixture.deliver(letter -> !(letter.message() instanceof PaxosMessage.Behind));
      fixture.letters.clear();
      if (tick == 1) {
        fixture.step(A, new Input.Deliver(A, Timestamp.ZERO, order));
      }
    }
    fixture.run(8_000_000, A, B, C);
    assertTrue(fixture.leads(A) || fixture.leads(C));
    assertFalse(hasReplica(B));
  }
}
