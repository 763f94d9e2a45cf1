package meridian.coordinate.commit;

import static meridian.coordinate.CoordinatorFixture.A;
import static meridian.coordinate.CoordinatorFixture.B;
import static meridian.coordinate.CoordinatorFixture.CLIENT;
import static meridian.coordinate.CoordinatorFixture.GENERATION;
import static meridian.coordinate.CoordinatorFixture.LOW;
import static meridian.coordinate.CoordinatorFixture.key;
import static meridian.coordinate.CoordinatorFixture.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.coordinate.CoordinatorFixture;
import meridian.entry.Ballot;
import meridian.model.Isolation;
import meridian.model.KeyRange;
import meridian.model.Observed;
import meridian.model.Timestamp;
import meridian.txn.ClientMessage;
import org.junit.jupiter.api.Test;

/// When reads are marked, and when their commits are resent (rule N39).
class EpochMarkTest {
  private final CoordinatorFixture fixture = new CoordinatorFixture();

  @Test
  void marksAwaitARebuild() {
    assertEquals(0, EpochMark.of(0).bits());
    assertTrue(EpochMark.of(-7).bits() > 0);
  }

  @Test
  void aRedirectDoesNotCarryReadsIntoAnotherEpoch() {
    var read =
        new ClientMessage.ShardRead(LOW, GENERATION, new Observed(KeyRange.point(key("a")), 1));
    assertOnlyQueriedAfterARebuild(
        new ClientMessage.Commit(
            1, fixture.txn(), List.of(read), List.of(put("a")), Timestamp.ZERO, 9_000_000));
  }

  @Test
  void aRedirectDoesNotCarryASnapshotIntoAnotherEpoch() {
    assertOnlyQueriedAfterARebuild(
        new ClientMessage.Commit(
            1,
            fixture.txn(),
            List.of(),
            List.of(put("a")),
            Timestamp.ZERO,
            9_000_000,
            Isolation.SNAPSHOT,
            fixture.clock()));
  }

  @Test
  void aRedirectDoesNotCarryALaneIntoAnotherEpoch() {
    assertOnlyQueriedAfterARebuild(fixture.plainPut());
  }

  private void assertOnlyQueriedAfterARebuild(ClientMessage.Commit commit) {
    fixture.from(CLIENT, commit);
    assertFalse(fixture.take(ParticipantMessage.PrepareTxn.class).isEmpty());

    fixture.epochId = 7;
    fixture.pass(1);
    fixture.from(
        A, new CoordinatorMessage.NotLeader(LOW, new Ballot(9, B), Optional.of(commit.txn()), 0));
    fixture.pass(2_000_000);

    assertEquals(List.of(), fixture.take(ParticipantMessage.PrepareTxn.class));
    assertFalse(fixture.take(ParticipantMessage.QueryOrFence.class).isEmpty());
  }
}
