package meridian.server.telemetry;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import meridian.admin.NodeStats;
import meridian.model.Key;
import meridian.model.LeaseId;
import meridian.model.LeaseSpace;
import meridian.model.Timestamp;
import meridian.txn.LockClaim;
import org.junit.jupiter.api.Test;

class HotKeyNamesTest {
  @Test
  void theKeysOfLocksAndLeasesAreNamed() {
    var lease = new LeaseId("ada", 1);
    var hot = new HotKeys();
    hot.conflicted(LeaseSpace.keepAlive(lease));
    hot.conflicted(LockClaim.of(Key.utf8("payer"), lease, Timestamp.ZERO, 7).place());
    hot.conflicted(Key.wrap(new byte[] {-2, -1}));
    assertEquals(
        List.of("(a lease)", "0xfeff", "payer (queue of the lock)"),
        hot.hottest(_ -> true, Map.of(), Key::toString).stream()
            .map(NodeStats.KeyLoad::key)
            .sorted()
            .toList());
  }
}
