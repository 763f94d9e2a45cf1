package meridian.storage.wal;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import meridian.storage.FullDiskLogTruncation;
import meridian.storage.LogModel;
import meridian.storage.LogWrite;
import org.junit.jupiter.api.Test;

/// Tests that truncations that overtake queued writes, in order to free a full disk, leave the same
/// log as the original order (rule M19).
class EarlyCutsTest {
  @Test
  void theReorderedLogEqualsTheModel() {
    int cuts = 0;
    for (int seed = 1; seed <= Integer.getInteger("cuts.seeds", 3); seed++) {
      LogFixture fixture = new LogFixture(seed);
      for (int round = 0; round < 20; round++) {
        cuts += commitAfterEarlyCuts(fixture);
        fixture.assertSurvivesPowerLoss();
      }
    }
    assertTrue(cuts > 10, cuts + " early cuts");
  }

  /// Returns the number of early cuts.
  private static int commitAfterEarlyCuts(LogFixture fixture) {
    LogModel ahead = fixture.model.copy();
    List<LogWrite> backlog = new ArrayList<>();
    int count = 0;
    for (int retry = 0; retry < 3; retry++) {
      List<LogWrite> batch = ahead.nextBatch(fixture.random);
      ahead.take(batch);
      backlog.addAll(batch);
      List<LogWrite> cuts = FullDiskLogTruncation.of(backlog);
      fixture.log.commit(cuts);
      count += cuts.size();
    }
    fixture.commit(backlog);
    return count;
  }
}
