package meridian.coordinate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.util.List;
import java.util.Optional;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.coordinate.read.HolderAlias;
import meridian.model.AbortReason;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.Outcome;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.txn.ClientMessage;
import meridian.txn.Reading;
import meridian.txn.Turns;
import org.junit.jupiter.api.Test;

/// Rule L19.
class HolderAliasTest {
  private static final Key KEY = CoordinatorFixture.key("z");
  private static final TxnId HOLDER =
      new TxnId(Timestamp.ofMillis(5), 0x1234_5678_9abc_def0L, 7, 0);
  private static final TxnId ALIAS = new TxnId(HOLDER.begin(), 0x1234_0000_0000_0000L, 7, 0);

  private final CoordinatorFixture fixture = new CoordinatorFixture();

  @Test
  void anAbortShowsAUserOnlyTheHoldersAlias() {
    fixture.logins.put(CoordinatorFixture.CLIENT, "ada");
    TxnId txn = fixture.commit(CoordinatorFixture.put("z"));
    var no = new CoordinatorMessage.Choice.No(AbortReason.heldBy(KEY, HOLDER));
    fixture.chosen(CoordinatorFixture.HIGH, new CoordinatorMessage.Vote(1, txn, 0, no));

    assertEquals(List.of(new Outcome.Aborted(AbortReason.heldBy(KEY, ALIAS))), fixture.outcomes());
  }

  @Test
  void aWaiterSeesAliasesAndFindsItselfAmongThem() {
    fixture.logins.put(CoordinatorFixture.CLIENT, "ada");
    var own = new TxnId(fixture.clock(), 0x4321_0000_0000_0001L, 1, 0);

    var seenByHolder = HolderAlias.of(/* other= */ own, /* own= */ HOLDER);
    assertEquals(List.of(ALIAS, own), shownTo(own, HOLDER, seenByHolder));
  }

  @Test
  void bothSidesOfADeadlockAgreeOnTheYoungest() {
    for (long incarnation :
        List.of(1L << 60, -1L, HOLDER.incarnation() + 1, HOLDER.incarnation())) {
      var other = new TxnId(HOLDER.begin(), incarnation, 8, 0);
      assertNotEquals(
          HolderAlias.of(other, HOLDER).isOlderThan(HOLDER),
          HolderAlias.of(HOLDER, other).isOlderThan(other));
    }
  }

  private List<TxnId> shownTo(TxnId own, TxnId... blockers) {
    var claim = new Turns.Claim(own, 1, List.of(KEY), Turns.Terms.FIRM, true);
    fixture.from(
        CoordinatorFixture.CLIENT,
        new ClientMessage.Read(
            1,
            List.of(Reading.Range.point(KEY)),
            Reading.Mode.LEADER,
            1_000_000,
            Timestamp.ZERO,
            false,
            Optional.of(claim)));
    NodeId leader = fixture.receivers(ParticipantMessage.ReadRequest.class).getFirst();
    var read = fixture.takeOne(ParticipantMessage.ReadRequest.class);
    fixture.from(
        leader,
        new CoordinatorMessage.ReadQueued(
            read.shard(), read.id(), new Turns.Wait(KEY, List.of(blockers))));
    return fixture.takeOne(ClientMessage.Queued.class).waiting().blockers();
  }
}
