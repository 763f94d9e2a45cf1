package meridian.txn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.function.Consumer;
import meridian.model.AbortReason;
import meridian.model.Key;
import meridian.model.Limits;
import meridian.model.Value;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests that large requests are queued in the client, and are not resent needlessly.
class SendWindowTest extends SessionFixture {
  private static final Value LARGEST = Value.wrap(new byte[Limits.PORTABLE_VALUE_BYTES_MAX]);
  private static final int AT_ONCE = 2;

  @BeforeEach
  void connect() {
    session.connect(SECOND, () -> {});
    world.run(SECOND);
  }

  /// Returns a transaction that writes nearly the maximum size.
  private static Consumer<Attempt> largest(int number) {
    return attempt -> {
      for (int i = 0; i < 9; i++) {
        attempt.put(Key.utf8("large-" + number + "-" + i), LARGEST);
      }
      attempt.commit();
    };
  }

  @Test
  void manyLargeTransactionsAtOnceTakeTurnsAndAllCommit() {
    world.coordinator(0).busy(true);
    for (int i = 0; i < 24; i++) {
      transact(TxnOptions.within(30 * SECOND), largest(i));
    }
    transact(write(A));
    world.run(SECOND);
    assertEquals(AT_ONCE + 1, client.commitsSent().size(), "a small one waits for none of them");

    world.coordinator(0).busy(false);
    world.run(30 * SECOND);
    assertEquals(25, results.size());
    results.forEach(result -> assertInstanceOf(TxnEnd.Committed.class, result.end()));
  }

  @Test
  void whatHasNotLeftIsNotSentAgain() {
    world.coordinator(0).mute(true);
    transact(TxnOptions.within(60 * SECOND), largest(1));
    world.run(1_000);
    session.onHeldUp(0, true);
    world.run(20 * SECOND);
    assertEquals(1, client.commitsSent().size());

    session.onHeldUp(0, false);
    world.run(SECOND);
    assertEquals(1, client.commitsSent().size(), "its time begins when it has left");
    world.run(2 * SECOND);
    assertEquals(2, client.commitsSent().size());
    assertEquals(1, client.sent().getLast().endpoint(), "the first one is silent");
    assertInstanceOf(TxnEnd.Committed.class, result().end());
  }

  /// A large commit is expensive to resend, and a live coordinator already has it.
  @Test
  void aLargeOneIsNotSentAgainToWhoIsAtWorkOnIt() {
    world.coordinator(0).busy(true);
    transact(TxnOptions.within(60 * SECOND), largest(1));
    world.run(9 * SECOND);
    assertEquals(1, client.commitsSent().size());
    world.run(10 * SECOND);
    assertEquals(2, client.commitsSent().size(), "its answer may have been lost");
  }

  @Test
  void whatNeverLeftHasNotHappened() {
    world.coordinator(0).mute(true);
    world.coordinator(1).mute(true);
    for (int i = 0; i <= AT_ONCE; i++) {
      transact(TxnOptions.within(2 * SECOND), largest(i));
    }
    world.run(10 * SECOND);
    var never = results.stream().filter(any -> any.end() instanceof TxnEnd.Aborted).toList();
    assertEquals(1, never.size(), results.toString());
    var aborted = assertInstanceOf(TxnEnd.Aborted.class, never.getFirst().end());
    assertEquals(AbortReason.Kind.DEADLINE, aborted.reason().kind());
    assertTrue(
        client.commitsSent().stream().noneMatch(c -> c.txn().equals(never.getFirst().txn())));
    assertEquals(
        AT_ONCE, results.stream().filter(any -> any.end() instanceof TxnEnd.Unknown).count());
  }
}
