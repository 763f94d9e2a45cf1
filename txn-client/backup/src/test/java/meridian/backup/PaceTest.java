package meridian.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class PaceTest {
  private static final int THREADS = 3;

  private final AtomicInteger questions = new AtomicInteger();

  @Test
  void threadsReadTogetherWhereNobodyWaits() throws Exception {
    var together = new CyclicBarrier(THREADS);
    Together.run(THREADS, () -> read(Pace.free(), together::await));
    assertEquals(0, together.getNumberWaiting());
  }

  /// The first answers come at once, and then they take long.
  @Test
  void threadsTakeTurnsWhileSomebodyWaits() throws Exception {
    var pace = new Pace(0, () -> answerAfter(questions.incrementAndGet() < 4 ? 0 : 50));
    read(pace, () -> {});
    var reading = new AtomicInteger();
    Together.run(
        THREADS,
        () ->
            read(
                pace,
                () -> {
                  assertEquals(1, reading.incrementAndGet(), "they read at the same time");
                  Thread.sleep(5);
                  reading.decrementAndGet();
                }));
  }

  private interface Read {
    void run() throws Exception;
  }

  private static void read(Pace pace, Read read) {
    try {
      pace.read(
          () -> {
            try {
              read.run();
              return true;
            } catch (Exception failed) {
              throw new IllegalStateException(failed);
            }
          });
    } catch (InterruptedException interrupted) {
      throw new IllegalStateException(interrupted);
    }
  }

  private static void answerAfter(long millis) {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException interrupted) {
      throw new IllegalStateException(interrupted);
    }
  }
}
