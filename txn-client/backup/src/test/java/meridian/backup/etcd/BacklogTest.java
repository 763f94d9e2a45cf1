package meridian.backup.etcd;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class BacklogTest {
  private final Backlog backlog = new Backlog();

  @Test
  void slowCommitsStayWithinSecondsOfASteadyWriter() {
    long applied = 0;
    for (long millis = 0; millis < 60_000; millis += 400) {
      long written = 1 + millis / 100;
      backlog.observe(written, millis * 1_000_000);
      do {
        applied++;
      } while (backlog.isLate(applied));
      assertTrue(applied <= written && written - applied <= 40, applied + " of " + written);
    }
  }

  @Test
  void onlyALongBacklogIsLateAtOnce() {
    backlog.observe(5_000, 0);
    assertTrue(backlog.isLate(3_999));
    assertFalse(backlog.isLate(4_000));
  }
}
