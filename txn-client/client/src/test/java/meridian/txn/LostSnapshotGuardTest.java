package meridian.txn;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import meridian.model.ClusterEpoch;
import meridian.model.RegionId;
import meridian.model.Timestamp;
import org.junit.jupiter.api.Test;

/// Snapshots through coordinators that are in different epochs (rule N38).
class LostSnapshotGuardTest {
  private static final int STALE = 0;
  private static final int CURRENT = 1;

  private final LostSnapshotGuard guard = new LostSnapshotGuard();

  @Test
  void aSnapshotThatBeginsLateInAnEndedEpochDoesNotContinue() {
    assertTrue(admits(STALE, 5, 10));
    assertTrue(admits(CURRENT, -7, 20));
    assertTrue(admits(STALE, 5, 30));
    assertFalse(admits(CURRENT, -7, 30));
    assertTrue(admits(CURRENT, -7, 31));
  }

  @Test
  void aSnapshotDoesNotContinueInTheFirstEpoch() {
    greet(new ClusterEpoch(1, 0, 0));
    assertTrue(admits(CURRENT, 7, 20));
    assertFalse(admits(STALE, 0, 20));
    assertTrue(admits(CURRENT, 7, 20));
  }

  @Test
  void aSnapshotContinuesThroughAReleasedCoordinator() {
    greet(ClusterEpoch.UNKNOWN);
    assertTrue(admits(CURRENT, 7, 20));
    assertTrue(admits(STALE, 0, 20));
    assertTrue(admits(CURRENT, 7, 20));
  }

  private void greet(ClusterEpoch epoch) {
    guard.checked(
        STALE,
        new ClientMessage.Welcome(
            1,
            Timestamp.ZERO,
            new RegionId("oregon"),
            0,
            true,
            "",
            false,
            Optional.empty(),
            0,
            true,
            epoch,
            false,
            0));
  }

  private boolean admits(int endpoint, long epochId, long millis) {
    Timestamp at = Timestamp.ofMillis(millis);
    var done = new ClientMessage.ReadDone(1, List.of(), false, at, at, at).inEpoch(epochId);
    return guard.checked(endpoint, done).equals(done);
  }
}
