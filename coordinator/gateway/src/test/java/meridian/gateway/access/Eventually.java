package meridian.gateway.access;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/// Waits for a condition.
public final class Eventually {
  private Eventually() {}

  public static void eventually(Callable<Boolean> condition) throws Exception {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
    while (!condition.call()) {
      assertTrue(System.nanoTime() < end, "the condition did not come true");
      Thread.sleep(20);
    }
  }
}
