package meridian.shard;

import static meridian.shard.TransferFixture.A;
import static meridian.shard.TransferFixture.B;
import static meridian.shard.TransferFixture.C;
import static meridian.shard.TransferFixture.SHARD;
import static meridian.shard.TransferFixture.among;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Random;
import meridian.entry.Ballot;
import meridian.model.Key;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.node.Input;
import meridian.paxos.PaxosMessage;
import meridian.state.StateMessage;
import org.junit.jupiter.api.Test;

/// B fails while C needs the state. A leads and gets no entry chosen before that transfer ends, so
/// the transfer must not wait for one (rule M15).
class LastSenderTest {
  private final TransferFixture fixture = new TransferFixture(TransferFixture.FORGETFUL);

  LastSenderTest() {
    fixture.run(1_000_000, A, B, C);
    for (String key : new String[] {"a", "b", "c", "z"}) {
      fixture.write(A, key, 100, A, B, C);
    }
    fixture.run(200_000, A, B, C);
    fixture.write(A, "z", 2, A, B);
    fixture.run(4_000_000, A, B);
  }

  @Test
  void aLeaderAppliesTheSlotsThatARepairHasShown() {
    putBAhead();
    fixture.repair(A, B, Key.utf8("a"));
    fixture.lost = letter -> letter.message() instanceof StateMessage;
    fixture.run(200_000, A, C);
    assertEquals(fixture.slot(B), fixture.slot(A));
    fixture.lost = _ -> false;

    assertCommitsWithoutB();
  }

  /// A has collected the damaged version. C accepts that only from a state at least as new as its
  /// own chunks.
  @Test
  void aLeaderAppliesTheSlotsThatADamagedReceiverHasSeen() {
    putBAhead();
    assertTrue(fixture.machines.get(C).disk.corruptVersion(SHARD, Key.utf8("z"), new Random(1)));
    var tables = fixture.machines.get(B).state.tables(SHARD).orElseThrow();
    tell(B, C, new StateMessage.SnapshotOffer(SHARD, replica(A).replica().ballot(), tables));
    fixture.deliver(among(B, C).and(_ -> replica(C).shardState().isComplete()));
    fixture.letters.clear();
    fixture.restart(C);
    assertEquals(fixture.slot(B), replica(C).shardState().wholeFromSlot());

    assertCommitsWithoutB();
  }

  @Test
  void aDeposedLeaderDoesNotApplyItsOwnEntriesInTheirPlace() {
    long applied = fixture.slot(A);
    for (int i = 0; i < 50; i++) {
      fixture.write(A, "unchosen" + i, 1, A);
    }
    fixture.letters.clear();
    long pausedMicros = fixture.micros;
    fixture.run(3_000_000, B, C);
    fixture.micros = pausedMicros; // A's clock stood still, so it has not missed its followers yet.
    fixture.repair(A, B, Key.utf8("a"));

    fixture.run(200_000, A);

    assertTrue(fixture.leads(A));
    assertEquals(applied, fixture.slot(A));
  }

  /// A request of another ballot may name a slot from before a rebuild, which belongs to a
  /// different history (rule N13).
  @Test
  void aRequestOfAnotherBallotShowsNoChosenSlot() {
    long applied = fixture.slot(A);
    fixture.write(A, "unchosen", 1, A);
    fixture.lost = letter -> letter.message() instanceof StateMessage;
    var start = new StateMessage.Cursor.Keys(Key.EMPTY);
    tell(C, A, new StateMessage.SnapshotFetch(SHARD, Ballot.ZERO, applied + 1, start, 0));

    fixture.run(500_000, A, C);

    assertEquals(applied, fixture.slot(A));
  }

  /// Whichever history the reported slot belongs to, entries that the leader appends later still
  /// need a majority.
  @Test
  void aSlotBeyondTheLogChoosesNothing() {
    long applied = fixture.slot(A);
    fixture.lost = letter -> letter.message() instanceof StateMessage;
    replica(A).replica().leader().orElseThrow().shown(applied + 100);
    fixture.write(A, "unchosen", 1, A);

    fixture.run(500_000, A, C);

    assertEquals(applied, fixture.slot(A));
  }

  /// B knows that an entry is chosen (rule P6) and flushes it, but its votes do not reach A.
  private void putBAhead() {
    fixture.lost = l -> l.message() instanceof PaxosMessage.Accepted && !l.from().equals(l.to());
    fixture.write(A, "a", 3, A, B);
    fixture.run(200_000, A, B);
    fixture.step(B, new Input.Tick());
    fixture.lost = _ -> false;
    assertTrue(fixture.slot(B) > fixture.slot(A));
  }

  private void assertCommitsWithoutB() {
    fixture.run(6_000_000, A, C);
    fixture.write(A, "new", 1, A, C);
    assertTrue(
        replica(A).shardState().latest(Key.utf8("new")).isPresent(), "the shard has stalled");
    fixture.catchUp(A);
  }

  private void tell(NodeId from, NodeId to, Message message) {
    fixture.step(to, new Input.Deliver(from, Timestamp.ZERO, message));
  }

  private ShardReplica replica(NodeId node) {
    return fixture.machines.get(node).replica();
  }
}
