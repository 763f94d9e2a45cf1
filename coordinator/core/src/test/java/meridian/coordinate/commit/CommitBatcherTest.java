package meridian.coordinate.commit;

import static meridian.coordinate.CoordinatorFixture.CLIENT;
import static meridian.coordinate.CoordinatorFixture.GENERATION;
import static meridian.coordinate.CoordinatorFixture.LOW;
import static meridian.coordinate.CoordinatorFixture.key;
import static meridian.coordinate.CoordinatorFixture.put;
import static meridian.coordinate.CoordinatorFixture.yes;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.OptionalLong;
import meridian.commit.ParticipantMessage;
import meridian.coordinate.CoordinatorFixture;
import meridian.model.KeyRange;
import meridian.model.Observed;
import meridian.model.Timestamp;
import meridian.model.TxnPart;
import meridian.txn.ClientMessage;
import org.junit.jupiter.api.Test;

/// A coordinator starts concurrent commits together (rule C26).
class CommitBatcherTest {
  private static final long ROUND_MICROS = 500;

  private final CoordinatorFixture fixture = new CoordinatorFixture();
  private long slot;

  private List<TxnPart> started() {
    return fixture.take(ParticipantMessage.PrepareTxn.class).stream()
        .map(ParticipantMessage.PrepareTxn::part)
        .distinct()
        .toList();
  }

  /// Sends commits, each in a turn of its own, and returns those that have started.
  private List<TxnPart> send(int commits) {
    for (int i = 0; i < commits; i++) {
      fixture.commit(put("a"));
    }
    return started();
  }

  private void answer(List<TxnPart> parts, long afterMicros) {
    fixture.pass(afterMicros);
    parts.forEach(part -> fixture.chosen(LOW, yes(part, ++slot, part.ts().packed())));
    assertEquals(parts.size(), fixture.outcomes().size());
  }

  /// Leaves one commit in flight, after another has shown that commits are quick.
  private List<TxnPart> startOne() {
    answer(send(1), ROUND_MICROS);
    return send(1);
  }

  @Test
  void aLoneClientNeverWaits() {
    for (int i = 0; i < 10; i++) {
      List<TxnPart> parts = send(1);
      assertEquals(1, parts.size());
      answer(parts, ROUND_MICROS);
    }
  }

  @Test
  void commitsBesideAnotherStartTogetherAfterTheInterval() {
    startOne();
    assertEquals(List.of(), send(3));
    assertEquals(OptionalLong.of(CommitBatcher.INTERVAL_MICROS), fixture.wakeMicros);
    fixture.pass(CommitBatcher.INTERVAL_MICROS - 1);
    assertEquals(List.of(), started());
    fixture.pass(1);
    assertEquals(3, started().size());
    assertEquals(OptionalLong.empty(), fixture.wakeMicros);
  }

  @Test
  void clientsInAClosedLoopWaitOnlyForEachOther() {
    List<TxnPart> batch = startOne();
    assertEquals(List.of(), send(3));
    for (int round = 0; round < 10; round++) {
      answer(batch, ROUND_MICROS);
      batch = send(batch.size());
      assertEquals(4, batch.size());
    }
  }

  @Test
  void aFullBatchStartsAtOnce() {
    startOne();
    assertEquals(List.of(), send(CommitBatcher.SIZE_MAX - 1));
    assertEquals(CommitBatcher.SIZE_MAX, send(1).size());
  }

  @Test
  void aStuckCommitDelaysALoneClientOnlyOnce() {
    startOne();
    assertEquals(List.of(), send(1));
    fixture.pass(CommitBatcher.INTERVAL_MICROS);
    answer(started(), ROUND_MICROS);
    assertEquals(1, send(1).size());
  }

  @Test
  void commitsAcrossRegionsNeverWait() {
    answer(send(1), CommitBatcher.QUICK_MICROS + 1);
    assertEquals(3, send(3).size());
  }

  @Test
  void batchingEndsWhenCommitsBecomeSlow() {
    startOne();
    fixture.pass(CommitBatcher.QUICK_MICROS + 1);
    assertEquals(3, send(3).size());
  }

  @Test
  void aCommitWithReadsStartsAtOnceWithThoseThatWait() {
    startOne();
    assertEquals(List.of(), send(1));
    var read =
        new ClientMessage.ShardRead(LOW, GENERATION, new Observed(KeyRange.point(key("b")), 1));
    fixture.from(
        CLIENT,
        new ClientMessage.Commit(
            99, fixture.txn(), List.of(read), List.of(put("b")), Timestamp.ZERO, 1_000_000));
    assertEquals(2, started().size());
  }

  @Test
  void aCoordinatorWithWaitingCommitsIsNotIdle() {
    List<TxnPart> first = startOne();
    int before = fixture.coordinator.inFlight();
    assertEquals(List.of(), send(1));
    assertEquals(before + first.size(), fixture.coordinator.inFlight());
  }
}
