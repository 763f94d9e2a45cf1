package meridian.shard;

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
import meridian.storage.LogWrite;
import meridian.storage.RecoveredLog;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// C is replaced before it has any log, promises to a candidate, and restarts. A is lost before the
/// next configuration has a leader, so the election needs C's promise again (rule N6).
class MemberWithoutLogTest {
  private static final NodeId D = new NodeId(4);
  private static final Configuration NEXT =
      new Configuration(1, List.of(A, B, D), List.of(A, B, C));

  private final TransferFixture fixture = new TransferFixture();

  @BeforeEach
  void interruptTheChange() {
    fixture.machines.put(D, fixture.new Machine(D, fixture.now()));
    fixture.run(50_000, A, B, C);
    fixture.run(1_000_000, A, B);
    fixture.write(A, "k", 1, A, B);
    fixture.lost = letter -> letter.message() instanceof PaxosMessage.Prepare;
    var order = new PaxosMessage.ChangeMembers(SHARD, 0, NEXT.members());
    fixture.step(A, new Input.Deliver(A, Timestamp.ZERO, order));
    fixture.run(2_000_000, A, B, D);
    promiseAndRestart(1);
    fixture.lost = _ -> false;
  }

  private void promiseAndRestart(long round) {
    var ballot = new Ballot(Ballot.before(NEXT.number()).round() + round, A);
    tellC(A, KeyRange.ALL);
    fixture.step(C, new Input.Deliver(A, Timestamp.ZERO, new PaxosMessage.Prepare(SHARD, ballot)));
    assertEquals(ballot, fixture.machines.get(C).replica().replica().ballot());
    fixture.restart(C);
  }

  private void tellC(NodeId from, KeyRange range) {
    var told = new PaxosMessage.Members(SHARD, range, 0, NEXT, PaxosMessage.Wish.KNOW);
    fixture.step(C, new Input.Deliver(from, Timestamp.ZERO, told));
  }

  @Test
  void itPromisesAndThenLeavesForGood() {
    fixture.run(8_000_000, B, C, D);
    assertTrue(fixture.leads(B) || fixture.leads(D));
    assertTrue(fixture.machines.get(D).replica().shardState().latest(Key.utf8("k")).isPresent());

    tellC(B, KeyRange.ALL);
    assertFalse(fixture.machines.get(C).node.replica(SHARD).isPresent());
    fixture.restart(C);
    tellC(B, KeyRange.ALL);
    assertFalse(fixture.machines.get(C).node.replica(SHARD).isPresent());
  }

  @Test
  void itPromisesAfterEveryRestart() {
    promiseAndRestart(2);
    promiseAndRestart(3);
    fixture.run(8_000_000, B, C, D);
    assertTrue(fixture.leads(B) || fixture.leads(D));
  }

  @Test
  void itStoresTheConfigurationWithItsFirstLog() {
    fixture.lost =
        letter ->
            letter.message() instanceof PaxosMessage.Members told
                && told.wish() == PaxosMessage.Wish.LEAVE;
    fixture.run(8_000_000, B, C, D);
    fixture.restart(C);
    assertEquals(NEXT, fixture.machines.get(C).replica().group().configuration());
    assertFalse(recovered().isPromiseAhead());
  }

  /// Release 0.5.0 stores the configuration as soon as it hears of it.
  @Test
  void itPromisesIfItHasStoredOnlyTheConfiguration() {
    fixture.loseDisk(C);
    fixture.machines.get(C).log.commit(List.of(new LogWrite.Configured(SHARD, NEXT)));
    fixture.restart(C);
    fixture.run(8_000_000, B, C, D);
    assertTrue(fixture.leads(B) || fixture.leads(D));
  }

  private RecoveredLog recovered() {
    TransferFixture.Machine machine = fixture.machines.get(C);
    return RecoveredStores.of(machine.openLog(), machine.state)
        .logs()
        .getOrDefault(SHARD, RecoveredLog.EMPTY);
  }

  @Test
  void anAnswerOfAServerThatHasLeftOpensNoReplica() {
    tellC(new NodeId(5), KeyRange.NONE);
    assertFalse(fixture.machines.get(C).node.replica(SHARD).isPresent());
  }
}
