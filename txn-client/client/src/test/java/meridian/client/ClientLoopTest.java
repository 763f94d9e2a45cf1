package meridian.client;

import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ClientLoopTest {
  @Test
  void theLoopRunsUntilItsLastUserReleasesIt() throws Exception {
    var loop = new ClientLoop();
    var first = loop.acquire();
    assertSame(first, loop.acquire());
    loop.release();
    var thread = new CompletableFuture<Thread>();
    first.runOnContext(now -> thread.complete(Thread.currentThread()));
    Thread running = thread.get(30, TimeUnit.SECONDS);
    loop.release();
    assertTrue(running.join(Duration.ofSeconds(30)));
    assertNotSame(first, loop.acquire());
    loop.release();
  }
}
