package meridian.bench.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class LoopTest {
  @Test
  void aClientWithoutAReplyFailsTheRun() {
    var reply = new CompletableFuture<String>();
    Thread client = Thread.ofVirtual().name("client-3").start(reply::join);
    var failure =
        assertThrows(
            IllegalStateException.class,
            () -> Loop.awaitLastReplies(List.of(client), Duration.ZERO));
    reply.complete("late");
    assertEquals(
        "client-3 had no reply 0 s after the run ended: try fewer --clients", failure.getMessage());
  }
}
