package meridian.server.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import meridian.model.EtcdLeaseRows;
import org.junit.jupiter.api.Test;

class LeaseClockTest {
  private final LeaseClock clock = new LeaseClock();

  @Test
  void slowCommitsLoseNoTime() {
    long stored = clock.observe(5_000, 77_000_000);
    assertEquals(5_000, stored);
    for (int tick = 1; tick <= 100; tick++) {
      stored = clock.observe(stored, 77_000_000 + tick * 500_000L);
      var _ = clock.observe(stored, 77_200_000 + tick * 500_000L);
    }
    assertEquals(55_000, stored);
  }

  @Test
  void anOutageCountsAsOneSecond() {
    var _ = clock.observe(5_000, 0);
    assertEquals(6_000, clock.observe(5_000, 3_600_000_000L));
  }

  @Test
  void aClockThatARecoveryHasSetBackIsFollowed() {
    var _ = clock.observe(50_000, 0);
    assertEquals(6_000, clock.observe(5_000, 1));
  }

  /// Three servers with unrelated clocks tick, pause, restart and commit late. No deadline that a
  /// renewal could have computed is reached before its time.
  @Test
  void theStoredClockNeverEndsALeaseEarly() {
    for (int seed = 0; seed < 200; seed++) {
      var random = new Random(seed);
      List<Server> servers = new ArrayList<>(List.of(new Server(1), new Server(2), new Server(3)));
      long stored = 0;
      long leastLead = Long.MAX_VALUE;
      long realMillis = 0;
      for (int step = 0; step < 500; step++) {
        realMillis += random.nextInt(random.nextInt(20) == 0 ? 5_000 : 200);
        leastLead = Math.min(leastLead, EtcdLeaseRows.deadlineAfter(stored, 0) - realMillis);
        int one = random.nextInt(seed % 3 + 1);
        if (random.nextInt(50) == 0) {
          servers.set(one, new Server(random.nextInt()));
        }
        stored = servers.get(one).step(stored, realMillis);
        assertTrue(stored - realMillis <= leastLead, "seed " + seed + ", step " + step);
      }
      assertTrue(stored > realMillis / 4, "seed " + seed + ": the clock hardly runs");
    }
  }

  /// Alternates between reading the row, and committing if that is unchanged.
  private static final class Server {
    private final LeaseClock clock = new LeaseClock();
    private final long originMicros;
    private long read = -1;
    private long proposed;

    Server(long originSeconds) {
      this.originMicros = originSeconds * 1_000_000;
    }

    long step(long stored, long realMillis) {
      long micros = originMicros + 1_000 * realMillis;
      if (read != stored) {
        read = stored;
        proposed = clock.observe(stored, micros);
        return stored;
      }
      read = -1;
      var _ = clock.observe(proposed, micros);
      return proposed;
    }
  }
}
