package meridian.coordinate.commit;

import static meridian.coordinate.CoordinatorFixture.A;
import static meridian.coordinate.CoordinatorFixture.CLIENT;
import static meridian.coordinate.CoordinatorFixture.HIGH;
import static meridian.coordinate.CoordinatorFixture.LOW;
import static meridian.coordinate.CoordinatorFixture.key;
import static meridian.coordinate.CoordinatorFixture.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage.PrepareTxn;
import meridian.commit.TxnStatus;
import meridian.coordinate.CoordinatorFixture;
import meridian.entry.Ballot;
import meridian.entry.Decision;
import meridian.entry.Electorate;
import meridian.model.Limits;
import meridian.model.Outcome;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.txn.ClientMessage;
import org.junit.jupiter.api.Test;

/// Tests the queueing of large commits. A shard can hold only one transaction of maximum size, so
/// sending several, or resending one that is still in transit, would stall them all.
class LargeCommitQueueTest {
  private static final Value LARGEST = Value.wrap(new byte[Limits.PORTABLE_VALUE_BYTES_MAX]);
  private final CoordinatorFixture fixture = new CoordinatorFixture();

  private static Write[] large(String prefix) {
    return IntStream.range(0, 9)
        .mapToObj(i -> new Write.Put(key(prefix + i), LARGEST))
        .toArray(Write[]::new);
  }

  private List<TxnId> asked() {
    return fixture.take(PrepareTxn.class).stream().map(m -> m.part().txn()).toList();
  }

  private void settle(TxnId txn) {
    fixture.status(LOW, txn, new TxnStatus.Settled(new Decision.Commit(new Timestamp(70))));
  }

  @Test
  void theyBeginOneAfterTheOtherAndSmallOnesAtOnce() {
    TxnId first = fixture.commit(large("a"));
    TxnId second = fixture.commit(large("b"));
    TxnId third = fixture.commit(large("c"));
    TxnId small = fixture.commit(put("d"));
    assertEquals(List.of(first, small), asked());
    settle(first);
    fixture.pass(100_000);
    assertEquals(List.of(second), asked());
    settle(second);
    fixture.pass(100_000);
    assertEquals(List.of(third), asked());
    assertEquals(
        2, fixture.outcomes().stream().filter(Outcome.Committed.class::isInstance).count());
  }

  @Test
  void aTurnThatComesTooLateIsRefusedSinceNothingHasHappened() {
    TxnId first = fixture.commit(large("a"));
    fixture.commit(large("b"));
    fixture.pass(3_100_000); // the commit's timeout is 3 s
    var refused = fixture.takeOne(ClientMessage.Refused.class);
    assertEquals(ClientMessage.Code.DEADLINE_EXCEEDED, refused.code());
    settle(first);
    fixture.pass(1_000_000);
    assertEquals(List.of(first), asked());
  }

  @Test
  void aClientThatAsksAgainHasOneTurn() {
    TxnId first = fixture.commit(large("a"));
    TxnId second = fixture.txn();
    fixture.from(CLIENT, fixture.request(second, large("b")));
    fixture.from(CLIENT, fixture.request(second, large("b")));
    settle(first);
    fixture.pass(100_000);
    assertEquals(List.of(first, second), asked());
  }

  @Test
  void thereIsAnEndToWhatWaits() {
    for (int i = 0; i < 9; i++) {
      fixture.commit(large("a" + i));
    }
    assertEquals(List.of(), fixture.take(ClientMessage.Refused.class));
    fixture.commit(large("b"));
    var refused = fixture.takeOne(ClientMessage.Refused.class);
    assertEquals(ClientMessage.Code.RESOURCE_EXHAUSTED, refused.code());
  }

  @Test
  void whatMayStillBeOnItsWayIsNotSentAgain() {
    fixture.commit(large("a"));
    assertEquals(1, asked().size());
    fixture.pass(2_900_000);
    assertEquals(List.of(), asked());
  }

  @Test
  void aLeaderThatHasItAndHadNoRoomIsAskedAloneAndNotAtOnce() {
    TxnId txn = fixture.commit(large("a"));
    asked();
    fixture.from(A, new CoordinatorMessage.Busy(LOW, txn, 50_000, "test"));
    fixture.pass(1_000_000);
    assertEquals(List.of(), asked());
    fixture.pass(1_000_000);
    assertEquals(List.of(txn), asked());
  }

  /// Sends a small part to LOW and 9 MiB to HIGH, which may take 4.7 s.
  private TxnPart smallPartOfALargeCommit() {
    List<Write> writes = new ArrayList<>(List.of(put("a")));
    writes.addAll(List.of(large("x")));
    fixture.from(
        CLIENT,
        new ClientMessage.Commit(1, fixture.txn(), List.of(), writes, Timestamp.ZERO, 30_000_000));
    return fixture.part(LOW);
  }

  /// If the small part went first, its shard would treat it as abandoned while the large part is
  /// still on the same link.
  @Test
  void theLargestPartLeavesFirst() {
    smallPartOfALargeCommit();
    assertEquals(
        List.of(HIGH, LOW),
        fixture.take(PrepareTxn.class).stream().map(PrepareTxn::shard).toList());
  }

  /// An elector near by would report its vote as stale, and the far leader would refuse the
  /// transaction before it has arrived.
  @Test
  void electorsAreNotAskedAboutAnyPart() {
    var electorate = new Electorate(List.of(A, CoordinatorFixture.B));
    fixture.from(A, new CoordinatorMessage.Voted(LOW, new Ballot(1, A), electorate, List.of()));
    fixture.commit(put("b"), put("y"));
    assertTrue(fixture.take(PrepareTxn.class).stream().anyMatch(PrepareTxn::fast));
    TxnId large = smallPartOfALargeCommit().txn();
    fixture.pass(6_000_000);
    List<Boolean> fast =
        fixture.take(PrepareTxn.class).stream()
            .filter(m -> m.part().txn().equals(large) && m.shard().equals(LOW))
            .map(PrepareTxn::fast)
            .toList();
    assertEquals(List.of(false, false, false, false), fast, "the leader, then all replicas");
  }

  @Test
  void aShardThatAsksIsToldToWaitWhileALargePartMayBeInTransit() {
    TxnPart small = smallPartOfALargeCommit();
    fixture.chosen(LOW, CoordinatorFixture.yes(small, 5, 50));
    fixture.sent.clear();
    var question = new CoordinatorMessage.WhatBecameOf(LOW, small.txn());
    fixture.pass(1_500_000);
    fixture.from(A, question);
    assertEquals(new PrepareTxn(small.bare()), fixture.takeOne(PrepareTxn.class));
    // An earlier release refuses the part without content. That causes no early resend.
    fixture.from(A, new CoordinatorMessage.Busy(LOW, small.txn(), 50_000, "wrong hash"));
    fixture.pass(3_300_000);
    fixture.from(A, question);
    assertEquals(List.of(), asked());
  }
}
