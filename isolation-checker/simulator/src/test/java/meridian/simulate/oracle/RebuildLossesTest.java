package meridian.simulate.oracle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.LogEntry;
import meridian.model.AbortReason;
import meridian.model.Invariant;
import meridian.model.Isolation;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.txn.TxnBuffer.Seen;
import org.junit.jupiter.api.Test;

/// Tests that the simulator's oracles tolerate exactly the data that a rebuild has lost.
class RebuildLossesTest {
  private static final Key A = Key.utf8("a");
  private static final Key B = Key.utf8("b");
  private static final ShardId S1 = new ShardId(1);

  private final RebuildLosses losses = new RebuildLosses();

  private static TxnId txn(long number) {
    return new TxnId(Timestamp.ofMicros(1_000_000), number, 0, 0);
  }

  private static ClientHistory.Attempt committed(long number, ClientHistory.Op op) {
    return new ClientHistory.Attempt(
        txn(number),
        true,
        number,
        10 * number,
        List.of(op),
        ClientHistory.End.COMMITTED,
        10 * number + 1,
        Optional.empty());
  }

  @Test
  void aCommittedWriteMayBeMissingOnlyOnATornKey() {
    ClientHistory history = new ClientHistory(losses);
    history.add(committed(1, new ClientHistory.Op.Write(A, "1")));
    history.add(committed(2, new ClientHistory.Op.Read(A, Optional.empty())));
    losses.tear(KeyRange.point(B));
    assertTrue(history.violation().isPresent());
    losses.tear(KeyRange.point(A));
    assertEquals(Optional.empty(), history.violation());
  }

  @Test
  void readsOfATornKeyAreCheckedAgainAfterTheRebuild() {
    losses.tear(KeyRange.point(A));
    losses.rebuiltAt(100);
    assertTrue(losses.mayHaveSeenLost(99, A));
    assertFalse(losses.mayHaveSeenLost(99, B));
    assertFalse(losses.mayHaveSeenLost(101, A));
  }

  @Test
  void aWriteAfterTheRebuildMustBeReadEvenIfItsKeyWasMoving() {
    VersionOracle versions = new VersionOracle(losses);
    write(versions, 10, new Write.Put(A, Value.number(1)));
    losses.forget(KeyRange.point(A));
    losses.rebuiltAt(100);
    versions.rebuilt();
    write(versions, 20, new Write.Add(A, 1));
    write(versions, 30, new Write.Put(A, Value.number(7)));
    assertTrue(mayBeAbsent(versions, 25), "the sum depends on a version that may be lost");
    assertFalse(mayBeAbsent(versions, 35));
    versions.rebuilt();
    assertTrue(mayBeAbsent(versions, 35), "a second rebuild may lose it");
  }

  private static void write(VersionOracle versions, long at, Write write) {
    Timestamp ts = new Timestamp(at);
    TxnPart part =
        TxnPart.of(
            txn(at), S1, ts, Timestamp.MAX, new NodeId(1), List.of(S1), List.of(), List.of(write));
    versions.chosen(S1, new LogEntry(at, Ballot.ZERO, new Command.OnePhase(part, ts)));
  }

  /// Whether a snapshot that begins after the rebuild may find no value of `A`.
  private boolean mayBeAbsent(VersionOracle versions, long at) {
    IsolationOracle promises = new IsolationOracle(versions, losses);
    List<Seen> nothing = List.of(new Seen(KeyRange.point(A), List.of()));
    promises.add(
        new IsolationOracle.Attempt(
            txn(at),
            101,
            Isolation.SNAPSHOT,
            false,
            new Timestamp(at),
            Optional.empty(),
            nothing,
            List.of(),
            List.of()));
    return promises.violation().isEmpty();
  }

  @Test
  void onlyATransactionWithALostEntryMayHaveASecondOutcome() {
    OutcomeOracle outcomes = new OutcomeOracle((shard, ballot) -> List.of(), losses);
    AbortReason reason = AbortReason.of(AbortReason.Kind.RECOVERED, "no vote");
    Command kept = new Command.Fence(txn(1), List.of(S1), NodeId.NONE, reason);
    Command lost = new Command.Fence(txn(2), List.of(S1), NodeId.NONE, reason);
    outcomes.chosen(S1, new LogEntry(1, Ballot.ZERO, kept));
    outcomes.chosen(S1, new LogEntry(2, Ballot.ZERO, lost));
    assertEquals(List.of(), outcomes.rebuilt(S1, List.of(kept), List.of(lost)));

    outcomes.checkClient(txn(2), true);
    assertThrows(Invariant.Broken.class, () -> outcomes.checkClient(txn(1), true));
  }
}
