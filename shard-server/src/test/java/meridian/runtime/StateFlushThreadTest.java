package meridian.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import meridian.storage.StateFlush;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class StateFlushThreadTest implements StateFlushThread.Listener {
  private static final String NAME = "idle-state";

  private final List<Throwable> failures = new CopyOnWriteArrayList<>();

  @Test
  @Timeout(30)
  void anIdleThreadWakesOnlyToStop() throws InterruptedException {
    var flusher = new StateFlushThread(NAME, new RecordingState(), new Meters(), 1, this);
    flusher.start();
    Thread thread =
        Thread.getAllStackTraces().keySet().stream()
            .filter(one -> one.getName().equals(NAME))
            .findAny()
            .orElseThrow();
    while (waits(thread) == 0) {
      Thread.sleep(1);
    }
    Thread.sleep(100);
    assertEquals(1, waits(thread));

    flusher.stop();
    flusher.join();
    assertEquals(List.of(), failures);
  }

  private static long waits(Thread thread) {
    return ManagementFactory.getThreadMXBean().getThreadInfo(thread.threadId()).getWaitedCount();
  }

  @Override
  public void flushed(StateFlush flush) {}

  @Override
  public void outOfSpace(boolean full) {}

  @Override
  public void failed(Throwable why) {
    failures.add(why);
  }
}
