package meridian.txn;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import meridian.model.Key;
import meridian.model.LeaseId;
import meridian.model.Timestamp;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests lock acquisition and fencing, which keep two clients from acting as the holder (rules X9
/// and X10).
class LockClaimTest extends SessionFixture {
  private static final LeaseId LEASE = new LeaseId("", 1);

  private final LockClaim steps = LockClaim.of(A, LEASE, Timestamp.MAX, 0);

  @BeforeEach
  void grant() {
    transact(
        attempt -> {
          LeaseOperations.grant(attempt, LEASE, 60_000);
          attempt.commit();
        });
    world.run(SECOND);
  }

  private <T> void assertAnswer(
      T expected, BiConsumer<Attempt, Consumer<CallbackResult<T>>> operation) {
    List<CallbackResult<T>> answers = new ArrayList<>();
    transact(
        attempt ->
            operation.accept(
                attempt,
                answer -> {
                  answers.add(answer);
                  attempt.commit();
                }));
    world.run(SECOND);
    assertEquals(new CallbackResult.Ok<>(expected), answers.getLast());
  }

  private Timestamp take(Optional<Key> obstacle) {
    assertAnswer(obstacle, (attempt, done) -> steps.take(attempt, ONE, false, done));
    return ((TxnEnd.Committed) result().end()).ts().orElseThrow();
  }

  @Test
  void aHeldLockIsNotTaken() {
    take(Optional.empty());
    take(Optional.of(A));
  }

  @Test
  void onlyTheCurrentTokenHolds() {
    Timestamp first = take(Optional.empty());
    assertAnswer(true, (attempt, done) -> steps.release(attempt, first, done));
    Timestamp second = take(Optional.empty());
    assertAnswer(false, (attempt, done) -> steps.release(attempt, first, done));
    assertAnswer(false, (attempt, done) -> LockClaim.isHeld(attempt, A, first, done));
    assertAnswer(true, (attempt, done) -> LockClaim.isHeld(attempt, A, second, done));
  }
}
