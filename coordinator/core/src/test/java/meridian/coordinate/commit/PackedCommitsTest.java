package meridian.coordinate.commit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.util.List;
import java.util.Optional;
import meridian.coordinate.routing.CoordinatorLimits;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.node.Now;
import org.junit.jupiter.api.Test;

/// Tests how long, and how many, commits a coordinator remembers.
class PackedCommitsTest {
  private static final CoordinatorLimits LIMITS = CoordinatorLimits.DEFAULT;

  private final PackedCommits commits = new PackedCommits(LIMITS);

  @Test
  void theNewestCommitsAreKeptWithinTwiceTheLimit() {
    int limit = LIMITS.inFlightMax();
    for (int i = 0; i <= 2 * limit; i++) {
      commits.put(txn(i), commit(i), at(0));
    }

    assertEquals(Optional.empty(), commits.find(txn(limit - 1)));
    for (int i = limit; i <= 2 * limit; i++) {
      assertEquals(Optional.of(commit(i)), commits.find(txn(i)));
    }
    assertEquals(Optional.empty(), commits.find(txn(limit).nextAttempt()));
  }

  @Test
  void aCommitIsKeptForItsTimeAndAtMostAsLongAgain() {
    int steps = 10;
    for (int i = 0; i < 5 * steps; i++) {
      Now now = at(LIMITS.rememberMicros() / steps * i);
      commits.put(txn(i), commit(i), now);
      commits.tick(now);

      int oldest = Math.max(0, i - steps);
      assertEquals(Optional.of(commit(oldest)), commits.find(txn(oldest)));
      assertEquals(Optional.empty(), commits.find(txn(i - 2 * steps - 1)));
    }
  }

  @Test
  void commitsShareTheirListOfParticipants() {
    commits.put(txn(0), commit(0), at(0));
    commits.put(txn(3), commit(3), at(0));

    assertSame(
        commits.find(txn(0)).orElseThrow().participants(),
        commits.find(txn(3)).orElseThrow().participants());
  }

  private static TxnId txn(int number) {
    return new TxnId(Timestamp.ofMillis(1), 7, number, 0);
  }

  private static PackedCommits.Commit commit(int number) {
    return new PackedCommits.Commit(
        Timestamp.ofMillis(number), List.of(new ShardId(1 + number % 3)));
  }

  private static Now at(long micros) {
    return new Now(micros, micros);
  }
}
