package meridian.bench.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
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

  private static final Store.Done COMMITTED = new Store.Done(Store.Ending.COMMITTED, 1);

  private static Tally atRate(int rate, int clients, Runner store, Loop.Watcher watcher)
      throws InterruptedException {
    var plan = new Plan(Workload.PUT, clients, Plan.ONE, 0, 200, 1, OptionalInt.of(rate));
    return Loop.run(store, new Records(10, 16), new Zipf(10), plan, watcher);
  }

  @Test
  void aFixedRateSendsNothingEarly() throws InterruptedException {
    var sent = new AtomicLong();
    long start = System.nanoTime();
    atRate(
        10,
        500,
        _ -> {
          sent.incrementAndGet();
          return COMMITTED;
        },
        Loop.Watcher.until(() -> false));
    long due = 1 + (System.nanoTime() - start) / 100_000_000;
    assertTrue(sent.get() <= due && due < 500, sent + " of " + due);
  }

  @Test
  void aStallCountsForEveryRequestThatWasDue() throws InterruptedException {
    var reply = new CompletableFuture<Store.Done>();
    var watcher =
        new Loop.Watcher() {
          @Override
          public void begins() {}

          @Override
          public void goesOn(long millis, long ended) {}

          @Override
          public void ends() {
            reply.complete(COMMITTED);
          }
        };
    Tally tally = atRate(1_000, 1, _ -> reply.join(), watcher);
    assertEquals(0, tally.committed());
    assertTrue(tally.latencies().getTotalCount() >= 199);
    assertTrue(tally.latencies().getValueAtPercentile(50) >= 95_000_000);
  }
}
